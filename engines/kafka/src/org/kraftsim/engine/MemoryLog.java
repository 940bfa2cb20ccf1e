// A model of Kafka's metadata log, for the jars with which FileLog is not available.
package org.kraftsim.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.ValidOffsetAndEpoch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;

/** It has no segments. Public methods without {@code @Override} are in the interface of some releases only. */
final class MemoryLog implements KafkaLog {
  /** The limit of a read in the releases whose client passes none. */
  private static final int MAX_FETCH_BYTES = 8 * 1024 * 1024;

  private final Disk disk;
  private final NodeClock clock;
  private final long retentionBytes;
  private final long retentionMs;
  private final BatchList batches = new BatchList();
  private final EpochIndex epochs = new EpochIndex();
  private final TreeMap<OffsetAndEpoch, StoredSnapshot> snapshots = new TreeMap<>();
  private long highWatermark;
  private long flushedOffset;

  MemoryLog(NodeConfig config, NodeClock clock, Disk disk, StoredLog stored) {
    this.disk = disk;
    this.clock = clock;
    retentionBytes = config.longSetting("metadata.max.retention.bytes", -1);
    retentionMs = config.longSetting("metadata.max.retention.ms", -1);
    resetTo(stored.startOffset());
    for (StoredSnapshot snapshot : stored.snapshots()) {
      if (snapshot.snapshotId().offset() >= startOffset()) snapshots.put(snapshot.snapshotId(), snapshot);
    }
    if (startOffset() > 0 && snapshots.isEmpty()) {
      throw new IllegalStateException("The log starts at offset " + startOffset() + ", but no snapshot covers it");
    }
    for (RecordBatch batch : stored.batches()) {
      epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
      batches.append(batch);
    }
    // Completes the installation of a fetched snapshot that a crash has interrupted.
    boolean startsAtLatestSnapshot = !snapshots.isEmpty() && snapshots.lastKey().offset() == startOffset();
    if (!startsAtLatestSnapshot || batches.sizeInBytes() > 0) truncateToLatestSnapshot();
  }

  @Override
  public LogAppendInfo appendAsLeader(Records records, int epoch) {
    for (RecordBatch batch : records.batches()) {
      if (batch.partitionLeaderEpoch() != epoch) {
        throw new InvalidRecordException("Expected a batch of epoch " + epoch + ", got " + batch);
      }
    }
    return append(records, epoch);
  }

  public LogAppendInfo appendAsFollower(Records records, int epoch) {
    return append(records, epoch);
  }

  public LogAppendInfo appendAsFollower(Records records) {
    return append(records, Integer.MAX_VALUE);
  }

  /** Appends the batches before the first one of a later epoch than {@code maxEpoch}, or none if one is invalid. */
  private LogAppendInfo append(Records records, int maxEpoch) {
    if (records.sizeInBytes() == 0) throw new IllegalArgumentException("Attempt to append an empty record set");
    List<RecordBatch> accepted = new ArrayList<>();
    long nextOffset = batches.endOffset();
    for (RecordBatch batch : records.batches()) {
      if (batch.partitionLeaderEpoch() > maxEpoch) break;
      batch.ensureValid();
      if (batch.baseOffset() < nextOffset) {
        throw new KafkaException("Unexpected offset " + batch.baseOffset() + " in an append at offset " + nextOffset);
      }
      nextOffset = batch.nextOffset();
      accepted.add(batch);
    }
    if (accepted.isEmpty()) throw new CorruptRecordException("Append failed because no batch is valid");
    for (RecordBatch batch : accepted) {
      epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
      disk.appendBatch(batches.append(batch));
    }
    return new LogAppendInfo(accepted.get(0).baseOffset(), nextOffset - 1);
  }

  public LogFetchInfo read(long offset, Isolation isolation) {
    return read(offset, isolation, MAX_FETCH_BYTES);
  }

  public LogFetchInfo read(long offset, Isolation isolation, int maxBytes) {
    if (offset < startOffset() || offset > batches.endOffset()) {
      throw new OffsetOutOfRangeException(
          "Cannot read offset " + offset + " of a log from " + startOffset() + " to " + batches.endOffset());
    }
    long limit = isolation == Isolation.COMMITTED ? highWatermark : batches.endOffset();
    return new LogFetchInfo(batches.read(offset, limit, maxBytes), new LogOffsetMetadata(batches.baseOffsetOf(offset)));
  }

  @Override
  public int lastFetchedEpoch() {
    return epochs.latestEpoch().orElseGet(() -> {
      if (snapshots.isEmpty()) return 0;
      OffsetAndEpoch latest = snapshots.lastKey();
      if (latest.offset() == startOffset() && latest.offset() == batches.endOffset()) return latest.epoch();
      throw new KafkaException("The log has no epoch and does not start and end at its snapshot " + latest);
    });
  }

  @Override
  public OffsetAndEpoch endOffsetForEpoch(int epoch) {
    Optional<OffsetAndEpoch> found = epochs.endOf(epoch, batches.endOffset());
    if (found.isEmpty()) return new OffsetAndEpoch(batches.endOffset(), lastFetchedEpoch());
    OffsetAndEpoch end = found.get();
    boolean endsAtSnapshot = !snapshots.isEmpty() && snapshots.firstKey().offset() == end.offset();
    return endsAtSnapshot && end.epoch() == epoch ? snapshots.firstKey() : end;
  }

  @Override
  public LogOffsetMetadata endOffset() {
    return new LogOffsetMetadata(batches.endOffset());
  }

  @Override
  public LogOffsetMetadata highWatermark() {
    return new LogOffsetMetadata(highWatermark);
  }

  @Override
  public long startOffset() {
    return batches.startOffset();
  }

  @Override
  public void initializeLeaderEpoch(int epoch) {
    epochs.assign(epoch, batches.endOffset());
  }

  @Override
  public void updateHighWatermark(LogOffsetMetadata offset) {
    highWatermark = Math.max(startOffset(), Math.min(offset.offset(), batches.endOffset()));
  }

  /** Inside a batch, which only a violation of log matching asks for, Kafka would leave a gap up to the offset. */
  @Override
  public void truncateTo(long offset) {
    if (offset < highWatermark) {
      throw new IllegalArgumentException(
          "Attempt to truncate to offset " + offset + ", which is below the current high watermark " + highWatermark);
    }
    epochs.truncateFromEnd(Math.min(offset, batches.endOffset()));
    if (offset >= batches.endOffset()) return;
    batches.truncateFromEnd(offset);
    highWatermark = Math.min(highWatermark, batches.endOffset());
    flushedOffset = Math.min(flushedOffset, batches.endOffset());
    disk.truncateLog(batches.endOffset());
  }

  @Override
  public boolean truncateToLatestSnapshot() {
    if (snapshots.isEmpty()) return false;
    OffsetAndEpoch latest = snapshots.lastKey();
    int epoch = epochs.latestEpoch().orElse(0);
    if (latest.epoch() < epoch || (latest.epoch() == epoch && latest.offset() <= batches.endOffset())) return false;
    resetTo(latest.offset());
    snapshots.headMap(latest).clear();
    disk.resetLog(latest);
    disk.sync();
    return true;
  }

  private void resetTo(long offset) {
    batches.resetTo(offset);
    epochs.clear();
    highWatermark = offset;
    flushedOffset = offset;
  }

  /** Like Kafka's log, does not sync if nothing has been appended since the last flush. */
  @Override
  public void flush(boolean forceActiveSegment) {
    if (flushedOffset >= batches.endOffset() && !forceActiveSegment) return;
    flushedOffset = batches.endOffset();
    disk.sync();
  }

  @Override
  public boolean maybeClean() {
    long before = startOffset();
    while (snapshots.size() > 1 && exceedsRetention()) {
      if (!trimTo(snapshots.higherKey(snapshots.firstKey()))) break;
    }
    if (startOffset() == before) return false;
    persistTrim();
    return true;
  }

  @Override
  public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
    boolean deletesSnapshots = snapshots.lowerKey(id) != null;
    if (!trimTo(id)) return false;
    persistTrim();
    return deletesSnapshots;
  }

  private boolean exceedsRetention() {
    long bytes = batches.sizeInBytes();
    for (StoredSnapshot snapshot : snapshots.values()) bytes += snapshot.sizeInBytes();
    long ageMs = clock.milliseconds() - snapshots.firstEntry().getValue().lastContainedLogTimestamp();
    return (retentionBytes >= 0 && bytes > retentionBytes) || (retentionMs >= 0 && ageMs > retentionMs);
  }

  private boolean trimTo(OffsetAndEpoch id) {
    if (!snapshots.containsKey(id) || id.offset() <= startOffset() || id.offset() > highWatermark) return false;
    batches.truncateFromStart(id.offset());
    epochs.truncateFromStart(id.offset());
    snapshots.headMap(id).clear();
    return true;
  }

  private void persistTrim() {
    disk.trimLog(snapshots.firstKey());
    disk.sync();
  }

  @Override
  public TopicPartition topicPartition() {
    return Topic.CLUSTER_METADATA_TOPIC_PARTITION;
  }

  @Override
  public Uuid topicId() {
    return Uuid.METADATA_TOPIC_ID;
  }

  /** Starts a snapshot of the node's own state. Kafka syncs it on another thread, so the client does not wait. */
  @Override
  public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) {
    if (id.offset() < startOffset()) return Optional.empty();
    if (id.offset() > highWatermark) {
      throw new IllegalArgumentException("Snapshot " + id + " ends after the high watermark " + highWatermark);
    }
    if (validateOffsetAndEpoch(id.offset(), id.epoch()).kind() != ValidOffsetAndEpoch.Kind.VALID
        || batches.baseOffsetOf(id.offset()) != id.offset()) {
      throw new IllegalArgumentException("Snapshot " + id + " does not end where a batch of the log ends");
    }
    return newSnapshot(id, false);
  }

  /** Starts a snapshot that is fetched from the leader. The client waits for its sync. */
  @Override
  public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) {
    return newSnapshot(id, true);
  }

  private Optional<RawSnapshotWriter> newSnapshot(OffsetAndEpoch id, boolean sync) {
    if (snapshots.containsKey(id)) return Optional.empty();
    return Optional.of(new PartialSnapshot(id, snapshot -> {
      snapshots.put(id, snapshot);
      disk.writeSnapshot(id, snapshot.bytes());
      if (sync) disk.sync();
    }));
  }

  /** The writers of this log register their snapshots themselves. */
  @Override
  public void onSnapshotFrozen(OffsetAndEpoch id) {
    if (!snapshots.containsKey(id)) throw new HostException("Kafka wrote the snapshot " + id + " outside its log");
  }

  @Override
  public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) {
    return Optional.ofNullable(snapshots.get(id));
  }

  @Override
  public Optional<RawSnapshotReader> latestSnapshot() {
    return Optional.ofNullable(snapshots.lastEntry()).map(Map.Entry::getValue);
  }

  @Override
  public Optional<OffsetAndEpoch> latestSnapshotId() {
    return snapshots.isEmpty() ? Optional.empty() : Optional.of(snapshots.lastKey());
  }

  @Override
  public Optional<OffsetAndEpoch> earliestSnapshotId() {
    return snapshots.isEmpty() ? Optional.empty() : Optional.of(snapshots.firstKey());
  }
}
