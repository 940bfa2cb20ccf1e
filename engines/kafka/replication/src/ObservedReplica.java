// One replica of a broker, whose changes are reported to the simulator.
package org.kraftsim.engine.replication;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kafka.cluster.Partition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Invariant;

/** Exists for as long as Kafka has the same log for the partition. */
final class ObservedReplica {
  /** In the order of their codes in the effect Replica. */
  enum Change { LOADED, CREATED, CHANGED, REMOVED }

  final Partition partition;
  final ObservedLog stored;
  final UnifiedLog log;
  private final BrokerParts parts;
  private final int index;
  private final Uuid topicId;
  private final LagChecks lag;
  final ForgottenExpansion forgotten;
  private final Map<Integer, Long> followerStarts = new HashMap<>();
  private int leader;
  private int epoch;
  private long kafkasHighWatermark;
  private long highWatermark; // the same, but for the known bug that lowers it
  private long committedEnd;
  private int committedTruncations;
  private long leaderStart;
  private long leaderHighWatermark;
  private int fetchEpoch = -1; // the leader epoch in the fetch session
  private long ignoredHighWatermark = -1;
  private long reportedIgnored = -1;
  private int formerMinIsr; // before this step, which applies the partitions of a delta before its settings
  private Errors fetchError = Errors.NONE;

  /** {@code index} is its place among the partitions that clients use, or -1. */
  ObservedReplica(BrokerParts parts, TopicDisk disk, Partition partition, int index) {
    this.parts = parts;
    this.partition = partition;
    this.index = index;
    log = partition.log().get();
    topicId = log.topicId().orElse(Uuid.ZERO_UUID);
    stored = new ObservedLog(parts, disk, log);
    lag = new LagChecks(parts, this);
    forgotten = new ForgottenExpansion(partition);
  }

  int leader() {
    return partition.leaderReplicaIdOpt().isEmpty() ? -1 : (Integer) partition.leaderReplicaIdOpt().get();
  }

  long highWatermark() {
    return highWatermark;
  }

  /** The highest high watermark since the last truncation. A follower's high watermark can fall without one. */
  long committedEnd() {
    return Math.max(committedEnd, log.highWatermark());
  }

  /** How often committed records were truncated. The simulator's invariants decide whether Kafka permits that. */
  int committedTruncations() {
    return committedTruncations;
  }

  Collection<Integer> isr() {
    return Wiring.elements(partition.inSyncReplicaIds());
  }

  /** The highest log start offset that a follower has reported to this leader. It can fall in a crash. */
  long highestStartOf(int follower) {
    var remote = partition.getReplica(follower);
    long start = remote.isEmpty() ? -1 : remote.get().stateSnapshot().logStartOffset();
    return followerStarts.merge(follower, start, Math::max);
  }

  boolean isUnderMinIsr() {
    return leadsWithFewerThan(log.config().minInSyncReplicas);
  }

  private boolean leadsWithFewerThan(int minIsr) {
    int replicas = parts.registration(log.topicPartition()).replicas.length;
    return partition.isLeader() && isr().size() < Math.min(minIsr, replicas);
  }

  void observe() throws IOException {
    boolean hasNewRole = leader() != leader || partition.getLeaderEpoch() != epoch;
    if (hasNewRole) {
      lag.reset();
      followerStarts.clear();
    }
    forgotten.observe();
    boolean hasNewHighWatermark = log.highWatermark() != kafkasHighWatermark || ignoredHighWatermark != reportedIgnored;
    if (hasNewRole || hasNewHighWatermark || stored.hasChanged()) report(Change.CHANGED);
    if (leader == parts.id) {
      lag.check();
      isr().forEach(this::highestStartOf);
    }
    formerMinIsr = log.config().minInSyncReplicas;
  }

  void report(Change change) throws IOException {
    boolean exists = change != Change.REMOVED;
    long kept = exists ? stored.refresh(change == Change.LOADED) : 0;
    leader = exists ? leader() : -1;
    epoch = partition.getLeaderEpoch();
    if (exists) readHighWatermark();
    reportedIgnored = ignoredHighWatermark;
    if (kept < committedEnd) committedTruncations++;
    committedEnd = Math.max(Math.min(committedEnd, kept), highWatermark);
    Collection<ObservedLog.Stored> added = exists ? stored.from(kept) : List.of();
    int[] replicas = exists ? parts.registration(log.topicPartition()).replicas : new int[0];

    Effects out = parts.effects.begin(Effect.REPLICA).i32(index).i8(change.ordinal());
    out.uuid(topicId).i32(partition.partitionId()).string(log.topicPartition().toString()).i32(leader).i32(epoch);
    out.i64(log.logStartOffset()).i64(highWatermark).i64(log.logEndOffset()).i64(stored.deletable()).i64(kept);
    out.i32(forgotten.follower()).i64(ignoredHighWatermark);
    out.bool(exists && isUnderMinIsr() && leadsWithFewerThan(formerMinIsr)).i32(added.size());
    added.forEach(batch -> out.i64(batch.base()).i64(batch.end()).i32(batch.epoch()).i32(batch.checksum()));
    out.i32(replicas.length);
    for (int replica : replicas) out.i32(replica);
    out.end();
  }

  /** UnifiedLog.fetchHighWatermarkMetadata replaces an offset by the first offset of its batch. */
  private void readHighWatermark() {
    boolean staysLow = kafkasHighWatermark < highWatermark && log.highWatermark() == kafkasHighWatermark;
    kafkasHighWatermark = log.highWatermark();
    if (staysLow) { // even if a truncation has removed that batch
      highWatermark = Math.min(Math.max(highWatermark, log.logStartOffset()), log.logEndOffset());
      return;
    }
    long before = Math.max(highWatermark, log.logStartOffset());
    ObservedLog.Stored batch = stored.at(before);
    if (batch != null && kafkasHighWatermark < before && kafkasHighWatermark == batch.base()) {
      highWatermark = before;
      Invariant.LOG_IS_WELL_FORMED.violated(parts.effects,
          "the high watermark of " + log.topicPartition() + " fell from " + before + " to " + batch.base(),
          "high_watermark_inside_batch");
      return;
    }
    highWatermark = kafkasHighWatermark;
    if (highWatermark < log.logStartOffset() || highWatermark > log.logEndOffset()) {
      stored.malformed("its high watermark " + highWatermark + " is outside of its offsets");
    }
  }

  /** Whether it has records, and its last fetch has asked for the leader's log start offset. */
  boolean endsWhereLeaderStarts() {
    return log.logStartOffset() < leaderStart && log.logEndOffset() == leaderStart;
  }

  boolean leaderStartsAfterHighWatermark() {
    return leaderHighWatermark < leaderStart;
  }

  void onFetching(int leaderEpoch) {
    fetchEpoch = leaderEpoch;
  }

  /** AbstractFetcherThread.processFetchRequest ignores the offsets after a divergence or a change of the epoch. */
  void onFetched(FetchResponseData.PartitionData result) {
    leaderStart = result.logStartOffset();
    leaderHighWatermark = result.highWatermark();
    boolean isIgnored = FetchResponse.isDivergingEpoch(result) || fetchEpoch != partition.getLeaderEpoch();
    ignoredHighWatermark = isIgnored ? leaderHighWatermark : -1;
    onFetched(Errors.forCode(result.errorCode()));
  }

  /** An error that repeats is reported once. No backoff follows a fenced epoch. */
  void onFetched(Errors error) {
    boolean isNew = error != fetchError && error != Errors.NONE && error != Errors.FENCED_LEADER_EPOCH;
    fetchError = error;
    if (isNew) reportFetchProblem(leader, error);
  }

  /** Without an error, the peer is a follower that lags. */
  void reportFetchProblem(int peer, Errors error) {
    if (index >= 0) parts.effects.begin(Effect.FETCH_PROBLEM).i32(index).i32(peer).i16(error.code()).end();
  }
}
