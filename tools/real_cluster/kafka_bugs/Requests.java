// Admin API requests that several reproductions send to the controllers.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

final class Requests {
  /** A cluster-wide broker setting, which serves as a metadata write that needs no broker. */
  static final ConfigEntry SETTING = new ConfigEntry("log.retention.ms", "123456789");
  private static final ConfigResource CLUSTER_DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final Duration ELECTION_LIMIT = LocalQuorum.FETCH_TIMEOUT.multipliedBy(9);

  private Requests() {}

  /** Waits for a leader, and prints its view of the quorum. */
  static QuorumInfo describe(LocalQuorum quorum, int bootstrap) throws InterruptedException, TimeoutException {
    return print(quorum.call(bootstrap, Requests::quorumInfo));
  }

  /** Like {@link #describe}, for running controllers that may be unable to elect a leader. */
  static Optional<QuorumInfo> awaitElection(LocalQuorum quorum, int bootstrap) throws InterruptedException {
    try {
      return Optional.of(print(quorum.call(bootstrap, ELECTION_LIMIT, Requests::quorumInfo)));
    } catch (TimeoutException expected) {
      Experiment.observe("no leader after %d s", ELECTION_LIMIT.toSeconds());
      return Optional.empty();
    }
  }

  static QuorumInfo quorumInfo(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeMetadataQuorum().quorumInfo().get();
  }

  static List<Integer> voterIds(QuorumInfo info) {
    return info.voters().stream().map(QuorumInfo.ReplicaState::replicaId).sorted().toList();
  }

  static Void writeSetting(Admin admin) throws ExecutionException, InterruptedException {
    var change = List.of(new AlterConfigOp(SETTING, AlterConfigOp.OpType.SET));
    return admin.incrementalAlterConfigs(Map.of(CLUSTER_DEFAULTS, change)).all().get();
  }

  static Optional<String> readSetting(Admin admin) throws ExecutionException, InterruptedException {
    var config = admin.describeConfigs(List.of(CLUSTER_DEFAULTS)).all().get().get(CLUSTER_DEFAULTS);
    return Optional.ofNullable(config.get(SETTING.name())).map(ConfigEntry::value);
  }

  static void addVoter(LocalQuorum quorum, int bootstrap, int node) throws InterruptedException, TimeoutException {
    var endpoints = Set.of(new RaftVoterEndpoint(LocalQuorum.LISTENER, LocalQuorum.HOST, quorum.port(node)));
    quorum.call(bootstrap, admin -> {
      QuorumInfo info = quorumInfo(admin);
      if (find(info.voters(), node).isPresent()) return null; // an earlier attempt succeeded after its timeout
      Uuid directory = find(info.observers(), node).orElseThrow().replicaDirectoryId();
      return admin.addRaftVoter(node, directory, endpoints).all().get();
    });
  }

  static Void removeVoter(Admin admin, int node) throws ExecutionException, InterruptedException {
    var voter = find(quorumInfo(admin).voters(), node);
    if (voter.isEmpty()) return null; // an earlier attempt succeeded after its timeout
    return admin.removeRaftVoter(node, voter.get().replicaDirectoryId()).all().get();
  }

  /** Waits until the leader reports that the voter has caught up since this call. */
  static void awaitCatchUp(LocalQuorum quorum, int bootstrap, int node) throws InterruptedException, TimeoutException {
    long now = System.currentTimeMillis();
    quorum.call(bootstrap, admin -> {
      var voter = find(quorumInfo(admin).voters(), node);
      return voter.filter(state -> state.lastCaughtUpTimestamp().orElse(0) > now).orElseThrow();
    });
  }

  private static QuorumInfo print(QuorumInfo info) {
    Experiment.observe("leader %d, epoch %d, high watermark %d, voters %s", info.leaderId(), info.leaderEpoch(),
        info.highWatermark(), voterIds(info));
    return info;
  }

  private static Optional<QuorumInfo.ReplicaState> find(List<QuorumInfo.ReplicaState> replicas, int node) {
    return replicas.stream().filter(replica -> replica.replicaId() == node).findAny();
  }
}
