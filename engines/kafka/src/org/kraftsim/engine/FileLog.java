// Kafka's own metadata log, on files in the scratch directory. Its changes are reported to the simulator's disk.
package org.kraftsim.engine;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.apache.kafka.snapshot.Snapshots;
import org.kraftsim.engine.Interceptor.Call;

/** The effects follow from the log's offsets before and after a call, so that a defect of the log shows in them. */
final class FileLog {
  private static final Class<?> CONFIG = Reflection.findClass("org.apache.kafka.raft.MetadataLogConfig");
  private static final Class<?> LOG =
      Reflection.findClass("org.apache.kafka.raft.internals.KafkaRaftLog", "kafka.raft.KafkaMetadataLog");

  private final Path directory;
  private final Disk disk;
  private final NodeClock clock;
  private final InlineScheduler scheduler;
  private final Object log;
  private final KafkaLog direct; // bypasses intercept
  private final Object unifiedLog;
  private final Method recoveryPoint;
  private StoredSnapshot lastRead;

  /** False before Kafka 4.1, and before 4.3 if the jars lack the server. */
  static boolean isAvailable() {
    return CONFIG != null && LOG != null;
  }

  /** Runs Kafka's recovery on the stored log, and returns the log for the Raft client. */
  static KafkaLog open(NodeConfig config, NodeClock clock, Disk disk, StoredLog stored, Path directory, Random random) {
    try {
      long endOffset = stored.writeTo(directory, config.longSetting("metadata.log.segment.ms", Long.MAX_VALUE), random);
      FileLog files = new FileLog(config, clock, disk, directory);
      files.reportRecovery(stored.startOffset(), endOffset);
      return Interceptor.wrap(KafkaLog.class, files.log, files::intercept);
    } catch (IOException | ReflectiveOperationException e) {
      throw new HostException("cannot open Kafka's metadata log", e);
    }
  }

  private FileLog(NodeConfig config, NodeClock clock, Disk disk, Path directory) throws ReflectiveOperationException {
    this.directory = directory;
    this.disk = disk;
    this.clock = clock;
    scheduler = new InlineScheduler(clock);
    ConfigDef keys = (ConfigDef) CONFIG.getField("CONFIG_DEF").get(null);
    Object logConfig =
        CONFIG.getConstructor(AbstractConfig.class).newInstance(new AbstractConfig(keys, config.settings(), false));
    Method create = Reflection.findMethod(LOG, "createLog");
    log = Reflection.invoke(create == null ? Reflection.findMethod(LOG, "apply") : create, null,
        Topic.CLUSTER_METADATA_TOPIC_PARTITION, Uuid.METADATA_TOPIC_ID, directory.toFile(), clock,
        scheduler.scheduler(), logConfig, config.id());
    direct = Interceptor.wrap(KafkaLog.class, log, Call::proceed);
    unifiedLog = Reflection.get(log, "log");
    recoveryPoint = Reflection.findMethod(unifiedLog.getClass(), "recoveryPoint");
  }

  private Object intercept(Call call) {
    return switch (call.name()) {
      case "appendAsLeader", "appendAsFollower" -> append(call);
      case "truncateTo", "truncateToEndOffset" -> truncate(call);
      case "truncateToLatestSnapshot" -> reset(call);
      case "maybeClean", "deleteBeforeSnapshot" -> clean(call);
      case "flush" -> flush(call);
      case "read" -> inMemory((LogFetchInfo) call.proceed());
      case "readSnapshot", "latestSnapshot" -> ((Optional<?>) call.proceed()).map(this::inMemory);
      // Kafka syncs its own snapshots on another thread. The Raft client waits only for one that it has fetched.
      case "createNewSnapshot" -> ((Optional<?>) call.proceed()).map(writer -> reporting(writer, false));
      case "createNewSnapshotUnchecked" -> ((Optional<?>) call.proceed()).map(writer -> reporting(writer, true));
      case "close" -> close(call);
      default -> call.proceed();
    };
  }

  private long endOffset() {
    return direct.endOffset().offset();
  }

  private void reportRecovery(long storedStart, long storedEnd) {
    boolean isEmpty = direct.startOffset() == endOffset();
    Optional<OffsetAndEpoch> snapshot = direct.latestSnapshotId().filter(id -> id.offset() == direct.startOffset());
    if (isEmpty && snapshot.isPresent() && (storedStart != endOffset() || storedEnd != endOffset())) {
      reportReset();
    } else if (endOffset() < storedEnd) {
      disk.truncateLog(endOffset());
    } else if (endOffset() > storedEnd) {
      throw new IllegalStateException("The recovery kept a torn write at offset " + storedEnd);
    }
  }

  private Object append(Call call) {
    long before = endOffset();
    Object result = call.proceed();
    long after = endOffset();
    for (RecordBatch batch : call.<Records>argument(0).batches()) {
      if (batch.baseOffset() < before || batch.nextOffset() > after) continue;
      ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
      batch.writeTo(bytes);
      disk.appendBatch(bytes.flip());
    }
    return result;
  }

  private Object truncate(Call call) {
    long before = endOffset();
    Object result = call.proceed();
    if (endOffset() < before) disk.truncateLog(endOffset());
    return result;
  }

  private Object reset(Call call) {
    boolean truncated = (Boolean) call.proceed();
    if (truncated) reportReset();
    return truncated;
  }

  private void reportReset() {
    disk.resetLog(direct.latestSnapshotId().orElseThrow());
    disk.sync();
  }

  private Object clean(Call call) {
    scheduler.runUntil(clock.milliseconds());
    long before = direct.startOffset();
    Object result = call.proceed();
    if (direct.startOffset() > before) {
      disk.trimLog(direct.earliestSnapshotId().orElseThrow());
      disk.sync();
    }
    return result;
  }

  private Object flush(Call call) {
    Object before = Reflection.invoke(recoveryPoint, unifiedLog);
    call.proceed();
    if (call.<Boolean>argument(0) || !before.equals(Reflection.invoke(recoveryPoint, unifiedLog))) disk.sync();
    return null;
  }

  private Object close(Call call) {
    scheduler.runUntil(Long.MAX_VALUE);
    return call.proceed();
  }

  /** Kafka sends the bytes from the file to the socket. Only MemoryRecords can be written to a buffer. */
  private static LogFetchInfo inMemory(LogFetchInfo fetched) {
    return new LogFetchInfo(MemoryRecords.readableRecords(bytesOf(fetched.records)), fetched.startOffsetMetadata);
  }

  private StoredSnapshot inMemory(Object file) {
    RawSnapshotReader reader = (RawSnapshotReader) file;
    if (lastRead == null || !lastRead.snapshotId().equals(reader.snapshotId())) {
      lastRead = new StoredSnapshot(reader.snapshotId(), bytesOf(reader.records()));
    }
    return lastRead;
  }

  private static ByteBuffer bytesOf(Records records) {
    if (records instanceof MemoryRecords memory) return memory.buffer();
    ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
    try {
      ((FileRecords) records).readInto(bytes, 0);
    } catch (IOException e) {
      throw new HostException("cannot read from the scratch directory", e);
    }
    return bytes;
  }

  private RawSnapshotWriter reporting(Object writer, boolean sync) {
    OffsetAndEpoch id = ((RawSnapshotWriter) writer).snapshotId();
    return Interceptor.wrap(RawSnapshotWriter.class, writer, call -> {
      Object result = call.proceed();
      if (!call.name().equals("freeze")) return result;
      try {
        disk.writeSnapshot(id, ByteBuffer.wrap(Files.readAllBytes(Snapshots.snapshotPath(directory, id))));
      } catch (IOException e) {
        throw new HostException("cannot read the snapshot " + id, e);
      }
      if (sync) disk.sync();
      return result;
    });
  }
}
