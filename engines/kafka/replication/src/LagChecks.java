// Checks the invariant IsrFollowsLag on the leader of one partition.
package org.kraftsim.engine.replication;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.kraftsim.engine.Invariant;
import org.kraftsim.engine.Reflection;

/** Reads only the offset and the time of each follower's last fetch, and derives the lag itself. */
final class LagChecks {
  private static final class Follower {
    long offset;
    long fetchedAtEndMs;
    long stalledMs; // in the ISR, at the same offset before the leader's end, and without a pending change
  }

  private final BrokerParts parts;
  private final ObservedReplica replica;
  private final long maxLagMs;
  private final Map<Integer, Follower> followers = new HashMap<>();
  private Object lastState;
  private long lastCheckMs;

  LagChecks(BrokerParts parts, ObservedReplica replica) {
    this.parts = parts;
    this.replica = replica;
    maxLagMs = Long.parseLong(parts.stated.get("replica.lag.time.max.ms"));
  }

  void reset() {
    followers.clear();
  }

  void check() {
    if (parts.clock.setBackNanos() > 0) return; // Kafka measures the lag by the wall clock
    long now = parts.clock.milliseconds();
    long elapsed = Math.min(now - lastCheckMs, maxLagMs / 2); // the leader checks this often, unless it is paused
    lastCheckMs = now;
    var state = replica.partition.partitionState();
    boolean isPending = state.isInflight() || parts.channel.hasRequest();
    Collection<Integer> isr = replica.isr();
    followers.keySet().retainAll(isr);
    for (int id : isr) {
      var remote = replica.partition.getReplica(id);
      if (remote.isEmpty()) continue;
      var fetched = remote.get().stateSnapshot();
      Follower follower = followers.computeIfAbsent(id, any -> new Follower());
      boolean isAtEnd = fetched.logEndOffset() == replica.log.logEndOffset();
      if (isAtEnd && fetched.lastFetchTimeMs() == now) follower.fetchedAtEndMs = now;
      boolean isStalled = !isAtEnd && fetched.logEndOffset() == follower.offset && !isPending;
      follower.stalledMs = isStalled ? follower.stalledMs + elapsed : 0;
      follower.offset = fetched.logEndOffset();
      if (follower.stalledMs > 3 * maxLagMs)
        violated(id, "stays in the ISR after " + follower.stalledMs + " ms without progress");
      if (state != lastState && state.isInflight() && !proposedIsr(state).contains(id)) onRemoval(id, follower);
    }
    lastState = state;
  }

  private static Collection<Integer> proposedIsr(Object pendingState) {
    return ((LeaderAndIsr) Reflection.call(pendingState, "sentLeaderAndIsr")).isr();
  }

  private void onRemoval(int id, Follower follower) {
    replica.reportFetchProblem(id, Errors.NONE);
    long lagMs = lastCheckMs - follower.fetchedAtEndMs;
    if (lagMs <= maxLagMs) violated(id, "is removed from the ISR " + lagMs + " ms after it fetched at the log's end");
  }

  private void violated(int id, String reason) {
    Invariant.ISR_FOLLOWS_LAG.violated(
        parts.effects, "follower n" + id + " of " + replica.log.topicPartition() + " " + reason);
  }
}
