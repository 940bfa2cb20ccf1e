// The batches of one replica, as read from its segment files after each step of Kafka's code.
package org.kraftsim.engine.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.kraftsim.engine.Invariant;
import org.kraftsim.engine.Reflection;

/** Checks the invariant LogIsWellFormed. No step both truncates a segment and appends to it. */
final class ObservedLog {
  /** {@code identity} is that of TestRecords. {@code end} is exclusive. */
  record Stored(
      long base, long end, int epoch, int checksum, long identity, long timestamp, long producer, int sequence) {
    static Stored of(RecordBatch batch) {
      return new Stored(batch.baseOffset(), batch.nextOffset(), batch.partitionLeaderEpoch(), (int) batch.checksum(),
          TestRecords.identityOf(batch), batch.maxTimestamp(), batch.producerId(), batch.baseSequence());
    }
  }

  /** A segment file, of which {@code read} bytes have been parsed. */
  private static final class Segment {
    FileRecords file;
    TopicDisk.Writes writes;
    int read;
  }

  final UnifiedLog log;
  private final BrokerParts parts;
  private final TopicDisk disk;
  private final TreeMap<Long, Stored> batches = new TreeMap<>(); // by end offset
  private final TreeMap<Long, Segment> segments = new TreeMap<>(); // by base offset
  private final List<FileChannel> channels = new ArrayList<>(); // also of deleted segments, which Kafka closes later
  private long start;
  private long end;
  private long recoveryPoint;
  private long deletable;
  private long loadedEnd;
  private long epochsStart; // a crash brings deleted records back before this offset, but not their leader epochs
  private boolean hasLedAtStart; // before anything was appended
  private long gapsEnd; // the simulator's invariants decide whether the records before it may be missing

  ObservedLog(BrokerParts parts, TopicDisk disk, UnifiedLog log) {
    this.parts = parts;
    this.disk = disk;
    this.log = log;
  }

  /** The batches that end after this offset. */
  Collection<Stored> from(long offset) {
    return batches.tailMap(offset, false).values();
  }

  /** The batch with this offset, or null. */
  Stored at(long offset) {
    var next = batches.higherEntry(offset);
    return next == null || next.getValue().base() > offset ? null : next.getValue();
  }

  Optional<Stored> lastOf(long producer) {
    return batches.descendingMap().values().stream().filter(batch -> batch.producer() == producer).findFirst();
  }

  long deletable() {
    return deletable;
  }

  void permitDeletionBefore(long offset) {
    deletable = Math.max(deletable, Math.min(offset, log.highWatermark()));
  }

  boolean hasChanged() {
    return log.logEndOffset() != end || log.logStartOffset() != start || log.recoveryPoint() != recoveryPoint
        || segments.isEmpty() || segments.lastEntry().getValue().file != log.activeSegment().log();
  }

  /** Returns the offset up to which the batches are those of the previous call. */
  long refresh(boolean isLoaded) throws IOException {
    if (log.logStartOffset() > start) applyRetention();
    start = log.logStartOffset();
    long kept = Math.min(end, log.logEndOffset());
    end = log.logEndOffset();
    loadedEnd = isLoaded ? end : Math.min(loadedEnd, kept);
    if (isLoaded) epochsStart = log.leaderEpochCache().earliestEntry().map(ObservedLog::startOf).orElse(end);
    epochsStart = Math.min(epochsStart, loadedEnd);
    hasLedAtStart |= end == loadedEnd && isLeader();
    List<Stored> added = readSegments(isLoaded);
    if (!added.isEmpty()) kept = Math.min(kept, added.get(0).base());
    // A truncation inside a batch removes the whole batch, but leaves the end offset. The leader has deleted that range.
    if (at(kept) != null && at(kept).base() < kept) gapsEnd = Math.max(gapsEnd, kept);
    // Deleted records that return after a crash need not have been synced, and an earlier gap may remain.
    if (isLoaded) gapsEnd = end;
    batches.tailMap(kept, false).clear();
    batches.headMap(start, true).clear();
    added.stream().filter(batch -> batch.end() > start).forEach(this::append);

    long first = Math.max(start, gapsEnd);
    if (first < end && (at(first) == null || batches.lastKey() != end))
      hasGap("its batches do not cover the offsets " + start + " to " + end);
    for (Stored last : new Stored[] {at(loadedEnd - 1), at(end - 1)}) {
      if (last != null) checkEpochCache(last);
    }
    if (!isLoaded && log.recoveryPoint() > recoveryPoint) checkRecoveryPoint();
    recoveryPoint = log.recoveryPoint();
    return kept;
  }

  /** Releases the files without a write. */
  void release() throws IOException {
    for (LogSegment segment : log.logSegments()) {
      for (String index : List.of("lazyOffsetIndex", "lazyTimeIndex")) {
        Object wrapper = Reflection.get(Reflection.get(segment, index), "indexWrapper");
        if (wrapper.getClass().getSimpleName().equals("IndexValue")) {
          Reflection.call(Reflection.get(wrapper, "index"), "safeForceUnmap");
        }
      }
    }
    for (FileChannel channel : channels) channel.close();
  }

  private void applyRetention() {
    LogConfig config = log.config();
    if (!config.delete) return;
    long expiredBefore = config.retentionMs < 0 ? Long.MIN_VALUE : parts.clock.milliseconds() - config.retentionMs;
    boolean isLargeEnough = config.retentionSize >= 0 && log.size() >= config.retentionSize;
    for (Stored batch : batches.values()) {
      if (!isLargeEnough && batch.timestamp() >= expiredBefore) return;
      permitDeletionBefore(batch.end());
    }
  }

  private List<Stored> readSegments(boolean isLoaded) throws IOException {
    List<Stored> added = new ArrayList<>();
    segments.tailMap(log.activeSegment().baseOffset(), false).clear();
    for (LogSegment each : log.logSegments()) {
      Segment segment = segments.get(each.baseOffset());
      if (segment == null || segment.file != each.log()) segment = observe(each, isLoaded);
      int size = each.size();
      if (size == segment.read) continue;
      segment.writes.resize(parts.clock.nanoseconds(), size);
      ByteBuffer bytes = ByteBuffer.allocate(Math.max(0, size - segment.read));
      Utils.readFully(segment.file.channel(), bytes, segment.read);
      segment.read = size;
      MemoryRecords records = MemoryRecords.readableRecords(bytes.flip());
      boolean isTorn = records.validBytes() != bytes.capacity();
      if (isTorn && each == log.activeSegment()) malformed("its active segment ends within a batch");
      for (RecordBatch batch : records.batches()) {
        if (!batch.isValid()) malformed("the batch at offset " + batch.baseOffset() + " is corrupt");
        added.add(Stored.of(batch));
      }
    }
    return added;
  }

  /** A sync in the step that has created or loaded the segment shows only in the recovery point. */
  private Segment observe(LogSegment real, boolean isLoaded) throws IOException {
    Segment segment = new Segment();
    segment.file = real.log();
    segment.writes = disk.writesTo(segment.file.file(), real.size());
    if (!isLoaded) segment.writes.sync(real.readNextOffset() <= log.recoveryPoint() ? real.size() : 0);
    FileChannel channel = new SyncedChannel(segment.file.channel(), () -> segment.writes.sync(real.size()));
    Reflection.set(segment.file, "channel", channel);
    channels.add(channel);
    segments.put(real.baseOffset(), segment);
    return segment;
  }

  private void append(Stored batch) {
    Stored last = batches.isEmpty() ? null : batches.lastEntry().getValue();
    if (last != null && last.end() < batch.base() && batch.base() > gapsEnd) {
      hasGap("offset " + batch.base() + " follows offset " + (last.end() - 1));
    }
    if (last != null && (last.end() > batch.base() || last.epoch() > batch.epoch())) {
      malformed("offset " + batch.base() + " of leader epoch " + batch.epoch() + " follows offset " + (last.end() - 1)
          + " of epoch " + last.epoch());
    }
    // A loaded or fetched batch can repeat one that was deleted when it was written, and that has returned since.
    if (batch.producer() >= 0 && batch.base() >= loadedEnd && isLeader()
        && lastOf(batch.producer()).filter(own -> own.identity() == batch.identity()).isPresent()) {
      malformed("the batch at offset " + batch.base() + " repeats the previous one of its idempotent producer");
    }
    checkEpochCache(batch);
    batches.put(batch.end(), batch);
  }

  /** EpochEntry has an accessor only in newer releases. */
  private static long startOf(Object epochEntry) {
    return (Long) Reflection.get(epochEntry, "startOffset");
  }

  private void checkEpochCache(Stored batch) {
    for (long offset : new long[] {Math.max(start, batch.base()), batch.end() - 1}) {
      int cached = log.leaderEpochCache().epochForOffset(offset).orElse(-1);
      if (cached == batch.epoch() || (cached == -1 && offset < epochsStart)) continue;
      Invariant.LOG_IS_WELL_FORMED.violated(parts.effects,
          "offset " + offset + " of " + log.topicPartition() + " has leader epoch " + batch.epoch() + ", but " + cached
              + " in the epoch cache",
          offset < loadedEnd && hasLedAtStart ? "stale_leader_at_start" : "");
    }
  }

  private void checkRecoveryPoint() throws IOException {
    for (LogSegment each : log.logSegments()) {
      boolean isSynced = segments.get(each.baseOffset()).writes.syncedSize() >= each.size();
      if (isSynced || each.readNextOffset() <= start || each.readNextOffset() > log.recoveryPoint()) continue;
      malformed(
          "segment " + each.baseOffset() + " is before the recovery point " + log.recoveryPoint() + ", but not synced");
    }
  }

  /** A follower copies the gaps of its leader. The simulator accepts the bug only if deleted records have returned. */
  private void hasGap(String reason) {
    malformed(reason, isLeader() ? "" : "deleted_records_return");
  }

  private boolean isLeader() {
    return parts.registration(log.topicPartition()).leader == parts.id;
  }

  void malformed(String reason) {
    malformed(reason, "");
  }

  private void malformed(String reason, String knownBug) {
    Invariant.LOG_IS_WELL_FORMED.violated(
        parts.effects, "the log of " + log.topicPartition() + ": " + reason, knownBug);
  }
}
