// Applies random operations to the engine's in-memory log and to Kafka's own log, and compares every result.
// Usage: LogComparison DIRECTORY SEEDS. It needs Kafka 4.3 or later, whose Raft module contains the log.
package org.kraftsim.engine;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.snapshot.RawSnapshotWriter;

public final class LogComparison {
  private static final int OPERATIONS_PER_SEED = 50;
  /** A log start of 0-0, no snapshots and no batches, as in the operation Start. */
  private static final int EMPTY_DISK_BYTES = 20;

  /** How often each operation has succeeded, so that the caller can tell that none was always refused. */
  private static final Map<String, Integer> SUCCESSES = new TreeMap<>();

  private final RaftLog kafka;
  private final RaftLog engine;
  private final Random random;
  private final List<String> history = new ArrayList<>();
  private int epoch = 1;

  private LogComparison(RaftLog kafka, int seed) {
    this.kafka = kafka;
    random = new Random(seed * 7919L);
    Effects effects = new Effects();
    NodeConfig config = new NodeConfig(1, seed, "", Uuid.ONE_UUID, false, Map.of(), List.of(), List.of());
    engine = new MemoryLog(config, new NodeClock(), new Disk(effects, new StateReporter(effects)),
        StoredLog.read(new FieldReader(ByteBuffer.allocate(EMPTY_DISK_BYTES))));
  }

  public static void main(String[] args) throws IOException {
    Scheduler scheduler = new KafkaScheduler(1);
    scheduler.startup();
    MetadataLogConfig config = new MetadataLogConfig(new AbstractConfig(MetadataLogConfig.CONFIG_DEF, Map.of(), false));
    for (int seed = 0; seed < Integer.parseInt(args[1]); seed++) {
      File directory = Files.createDirectories(Path.of(args[0], "seed" + seed, "__cluster_metadata-0")).toFile();
      try (RaftLog kafka = KafkaRaftLog.createLog(Topic.CLUSTER_METADATA_TOPIC_PARTITION, Uuid.METADATA_TOPIC_ID,
               directory, Time.SYSTEM, scheduler, config, 1)) {
        LogComparison comparison = new LogComparison(kafka, seed);
        for (int step = 0; step < OPERATIONS_PER_SEED; step++) {
          comparison.mutate();
          comparison.observe();
        }
      }
    }
    SUCCESSES.forEach((operation, count) -> System.out.println(operation + " " + count));
  }

  private void mutate() {
    long end = kafka.endOffset().offset();
    switch (random.nextInt(10)) {
      case 0 -> {
        epoch += 1 + random.nextInt(2);
        change("initializeLeaderEpoch", epoch, log -> run(() -> log.initializeLeaderEpoch(epoch)));
      }
      case 1, 2 -> {
        ByteBuffer bytes = batches(end, epoch);
        change("appendAsLeader", epoch, log -> log.appendAsLeader(records(bytes), epoch));
      }
      case 3, 4 -> appendAsFollower(end);
      case 5 -> {
        long offset = random.nextInt(4) == 0 ? end + random.nextInt(2) : batchEndBetween(kafka.startOffset(), end);
        change("truncateTo", offset, log -> run(() -> log.truncateTo(offset)));
      }
      case 6 -> {
        long offset = batchEndBetween(kafka.highWatermark().offset(), end);
        change("updateHighWatermark", offset, log -> run(() -> log.updateHighWatermark(new LogOffsetMetadata(offset))));
      }
      case 7 -> {
        long offset = batchEndBetween(kafka.startOffset(), end);
        if (offset == kafka.startOffset()) return;
        int last = batchAt(offset - 1).partitionLeaderEpoch();
        OffsetAndEpoch id = new OffsetAndEpoch(offset, last);
        change("createNewSnapshot", id, log -> freeze(log.createNewSnapshot(id)));
      }
      case 8 -> kafka.latestSnapshotId().ifPresent(id -> change("trim", id, log -> log.deleteBeforeSnapshot(id)));
      default -> {
        if (random.nextInt(3) > 0) return;
        epoch += random.nextInt(2);
        OffsetAndEpoch id = new OffsetAndEpoch(end + 1 + random.nextInt(5), epoch);
        change("install", id, log -> freeze(log.createNewSnapshotUnchecked(id)) && log.truncateToLatestSnapshot());
      }
    }
  }

  /** Two batches, of which the second may be of a later epoch, cut short or corrupt. */
  private void appendAsFollower(long end) {
    ByteBuffer bytes = batches(end, epoch, epoch + random.nextInt(2));
    switch (random.nextInt(6)) {
      case 0 -> bytes.limit(bytes.limit() - 3);
      case 1 -> bytes.put(bytes.limit() - 2, (byte) 1);
      default -> epoch += random.nextInt(2);
    }
    change("appendAsFollower", epoch, log -> log.appendAsFollower(records(bytes), epoch));
  }

  private void observe() {
    compare("bounds", log -> List.of(log.startOffset(), log.highWatermark().offset(), log.endOffset().offset()));
    compare("lastFetchedEpoch", RaftLog::lastFetchedEpoch);
    compare("snapshots", log -> List.of(log.earliestSnapshotId(), log.latestSnapshotId()));
    for (int e = 0; e <= epoch + 1; e++) {
      int asked = e;
      long offset = random.nextLong(kafka.endOffset().offset() + 2);
      compare("endOffsetForEpoch " + asked, log -> log.endOffsetForEpoch(asked));
      compare("validate " + offset + " " + asked, log -> log.validateOffsetAndEpoch(offset, asked));
    }
    for (Isolation isolation : Isolation.values()) {
      long offset = random.nextLong(Math.max(0, kafka.startOffset() - 1), kafka.endOffset().offset() + 2);
      int maxBytes = 1 + random.nextInt(500);
      compare("read " + offset + " " + isolation + " " + maxBytes, log -> list(log.read(offset, isolation, maxBytes)));
    }
  }

  private void change(String operation, Object argument, Function<RaftLog, Object> call) {
    history.add(operation + " " + argument);
    Object result = compare(operation, call);
    if (!(result instanceof Class) && !result.equals(false)) SUCCESSES.merge(operation, 1, Integer::sum);
  }

  private Object compare(String what, Function<RaftLog, Object> call) {
    Object expected = outcome(kafka, call);
    Object actual = outcome(engine, call);
    if (!expected.equals(actual)) {
      throw new AssertionError(what + ": Kafka gives " + expected + ", the engine " + actual + ", after " + history);
    }
    return expected;
  }

  private static Object outcome(RaftLog log, Function<RaftLog, Object> call) {
    try {
      return call.apply(log);
    } catch (RuntimeException e) {
      return e.getClass();
    }
  }

  private long batchEndBetween(long from, long to) {
    long offset = random.nextLong(from, to + 1);
    return offset == to ? to : batchAt(offset).nextOffset();
  }

  private RecordBatch batchAt(long offset) {
    return kafka.read(offset, Isolation.UNCOMMITTED, 1).records.batches().iterator().next();
  }

  private ByteBuffer batches(long baseOffset, int... epochs) {
    ByteBuffer bytes = ByteBuffer.allocate(1024);
    for (int batchEpoch : epochs) {
      SimpleRecord[] values = new SimpleRecord[1 + random.nextInt(3)];
      for (int i = 0; i < values.length; i++) values[i] = new SimpleRecord(0, new byte[1 + random.nextInt(40)]);
      bytes.put(MemoryRecords.withRecords(baseOffset, Compression.NONE, batchEpoch, values).buffer());
      baseOffset += values.length;
    }
    return bytes.flip();
  }

  private static MemoryRecords records(ByteBuffer bytes) {
    return MemoryRecords.readableRecords(bytes.duplicate());
  }

  /** Kafka's read can end with part of a batch, which no reader sees. */
  private static List<String> list(LogFetchInfo read) {
    List<String> batches = new ArrayList<>();
    for (RecordBatch batch : read.records.batches()) {
      if (batches.isEmpty()) batches.add("from " + read.startOffsetMetadata.offset());
      batches.add(batch.baseOffset() + "/" + batch.partitionLeaderEpoch() + "/" + batch.checksum());
    }
    return batches;
  }

  private static boolean freeze(Optional<RawSnapshotWriter> writer) {
    writer.ifPresent(RawSnapshotWriter::freeze);
    return writer.isPresent();
  }

  private static boolean run(Runnable action) {
    action.run();
    return true;
  }
}
