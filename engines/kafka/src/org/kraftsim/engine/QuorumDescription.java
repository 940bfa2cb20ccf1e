// Compares the leader's response to DescribeQuorum with the state that the engine reports to the simulator.
package org.kraftsim.engine;

import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftAccess;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftUtil;

/** Calls the handler directly, because a request in the client's queue would change the run. */
final class QuorumDescription {
  private static final int POLLS_BETWEEN_CHECKS = 32;

  private final KafkaRaftClient<?> client;
  private final StateReporter reporter;
  private final NodeClock clock;
  private int polls;

  QuorumDescription(KafkaRaftClient<?> client, StateReporter reporter, NodeClock clock) {
    this.client = client;
    this.reporter = reporter;
    this.clock = clock;
  }

  /** Reports a fault if the two differ. */
  void afterPoll() {
    if (++polls % POLLS_BETWEEN_CHECKS != 0) return;
    PartitionData described = describe();
    QuorumState quorum = RaftAccess.quorum(client);
    boolean agrees = quorum.isLeader() ? describesLeader(described, quorum) : described.errorCode() != 0;
    if (!agrees) Faults.report("DescribeQuorum contradicts the Raft client's state: " + described, null);
  }

  private boolean describesLeader(PartitionData described, QuorumState quorum) {
    Set<Integer> voters =
        described.currentVoters().stream().map(voter -> voter.replicaId()).collect(Collectors.toSet());
    return described.errorCode() == 0 && described.leaderId() == quorum.localIdOrThrow()
        && described.leaderEpoch() == quorum.epoch() && described.highWatermark() == reporter.highWatermark()
        && voters.equals(reporter.partitionState().lastVoterSet().voterIds())
        && described.currentVoters().stream().allMatch(voter -> voter.logEndOffset() <= client.logEndOffset());
  }

  private PartitionData describe() {
    long now = clock.milliseconds();
    var request = new RaftRequest.Inbound(Addresses.LISTENER, 0, ApiKeys.DESCRIBE_QUORUM.latestVersion(),
        RaftUtil.singletonDescribeQuorumRequest(Topic.CLUSTER_METADATA_TOPIC_PARTITION), now);
    var response = (DescribeQuorumResponseData) Reflection.call(client, "handleDescribeQuorumRequest", request, now);
    return response.topics().get(0).partitions().get(0);
  }
}
