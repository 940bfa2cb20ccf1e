// Loses an acknowledged metadata write on unmodified Kafka controllers. A former leader truncates its log, misses the
// growth of the quorum from three voters to five, and is then elected by two of the five.
//
// Usage: StaleVoterSet EMPTY_DIRECTORY [--workaround], with org.apache.kafka:kafka_2.13 on the class path.
import java.io.IOException;
import java.nio.file.Path;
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

public final class StaleVoterSet {
  private static final int NO_MINORITY_LEADER = 0;
  private static final int WRITE_LOST = 10;
  private static final int INCOMPLETE = 11;

  private static final ConfigResource CLUSTER_DEFAULTS = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final ConfigEntry SETTING = new ConfigEntry("log.retention.ms", "123456789");
  private static final Duration NO_OPS = LocalQuorum.DEFAULT_NO_OP_INTERVAL;

  private final LocalQuorum quorum;

  private StaleVoterSet(LocalQuorum quorum) {
    this.quorum = quorum;
  }

  public static void main(String[] arguments) {
    try {
      LocalQuorum quorum = new LocalQuorum(Path.of(arguments[0]).toAbsolutePath(), 5, List.of(1, 2, 3));
      System.exit(new StaleVoterSet(quorum).run(List.of(arguments).contains("--workaround")));
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(INCOMPLETE);
    }
  }

  private int run(boolean workaround) throws IOException, InterruptedException, TimeoutException {
    step("Start voters 1, 2 and 3, with a no-op record every 10 ms as the write load");
    quorum.start(Duration.ofMillis(10), 1, 2, 3);
    int stale = describe(1).leaderId();
    int second = stale % 3 + 1;
    int third = second % 3 + 1;

    step("Kill both followers, and then leader %d, which has uncommitted records by then", stale);
    quorum.kill(second, third);
    Thread.sleep(LocalQuorum.FETCH_TIMEOUT.toMillis());
    quorum.kill(stale);

    step("Start %d, %d, 4 and 5, and add 4 and 5 to the voters", second, third);
    quorum.start(NO_OPS, second, third, 4, 5);
    addVoter(second, 4);
    addVoter(second, 5);

    step("Start %d, which truncates its log and catches up", stale);
    startAndCatchUp(stale, second);
    if (workaround) {
      step("Restart %d", stale);
      quorum.kill(stale);
      startAndCatchUp(stale, second);
    }
    int killed = describe(second).leaderId() == second ? second : third;
    int survivor = killed == second ? third : second;

    step("Kill %d, 4 and 5, which leaves two of five voters", killed);
    quorum.kill(killed, 4, 5);
    try {
      print(quorum.call(stale, LocalQuorum.FETCH_TIMEOUT.multipliedBy(9), StaleVoterSet::quorumInfo));
    } catch (TimeoutException expected) {
      System.out.println("Not reproduced: the minority elected no leader.");
      return NO_MINORITY_LEADER;
    }

    step("Set %s=%s on the minority", SETTING.name(), SETTING.value());
    var change = List.of(new AlterConfigOp(SETTING, AlterConfigOp.OpType.SET));
    quorum.call(stale, admin -> admin.incrementalAlterConfigs(Map.of(CLUSTER_DEFAULTS, change)).all().get());
    System.out.println("  acknowledged; the minority reads " + quorum.call(stale, admin -> read(admin).orElseThrow()));

    step("Kill the minority, and start %d, 4 and 5", killed);
    quorum.kill(stale, survivor);
    quorum.start(NO_OPS, killed, 4, 5);
    describe(killed);
    Thread.sleep(5000); // until the new leader has applied its log
    Optional<String> value = quorum.call(killed, StaleVoterSet::read);
    System.out.println("  the majority reads " + value.orElse("no value"));
    if (value.isPresent()) throw new IllegalStateException("the majority has a write that it cannot have received");
    System.out.println("Reproduced: an acknowledged write is lost.");
    return WRITE_LOST;
  }

  private void addVoter(int bootstrap, int node) throws InterruptedException, TimeoutException {
    var endpoints = Set.of(new RaftVoterEndpoint(LocalQuorum.LISTENER, LocalQuorum.HOST, quorum.port(node)));
    quorum.call(bootstrap, admin -> {
      QuorumInfo info = quorumInfo(admin);
      if (find(info.voters(), node).isPresent()) return null; // an earlier attempt succeeded after its timeout
      Uuid directory = find(info.observers(), node).orElseThrow().replicaDirectoryId();
      return admin.addRaftVoter(node, directory, endpoints).all().get();
    });
  }

  private void startAndCatchUp(int node, int bootstrap) throws IOException, InterruptedException, TimeoutException {
    long started = System.currentTimeMillis();
    quorum.start(NO_OPS, node);
    quorum.call(bootstrap, admin -> {
      var voter = find(quorumInfo(admin).voters(), node);
      return voter.filter(state -> state.lastCaughtUpTimestamp().orElse(0) > started).orElseThrow();
    });
    Thread.sleep(5000); // until its controller has started too
  }

  private QuorumInfo describe(int bootstrap) throws InterruptedException, TimeoutException {
    QuorumInfo info = quorum.call(bootstrap, StaleVoterSet::quorumInfo);
    print(info);
    return info;
  }

  private static void print(QuorumInfo info) {
    var voters = info.voters().stream().map(QuorumInfo.ReplicaState::replicaId).sorted().toList();
    System.out.printf("  leader %d, epoch %d, high watermark %d, voters %s%n", info.leaderId(), info.leaderEpoch(),
        info.highWatermark(), voters);
  }

  private static void step(String format, Object... values) {
    System.out.println(String.format(format, values));
  }

  private static Optional<QuorumInfo.ReplicaState> find(List<QuorumInfo.ReplicaState> replicas, int node) {
    return replicas.stream().filter(replica -> replica.replicaId() == node).findAny();
  }

  private static QuorumInfo quorumInfo(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeMetadataQuorum().quorumInfo().get();
  }

  private static Optional<String> read(Admin admin) throws ExecutionException, InterruptedException {
    var config = admin.describeConfigs(List.of(CLUSTER_DEFAULTS)).all().get().get(CLUSTER_DEFAULTS);
    return Optional.ofNullable(config.get(SETTING.name())).map(ConfigEntry::value);
  }
}
