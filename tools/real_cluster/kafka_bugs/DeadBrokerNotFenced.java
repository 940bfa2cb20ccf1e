// KAFKA-18106: a newly active controller checks broker sessions only after it has received a heartbeat or a
// registration, so it never fences the only broker if that broker is dead.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.NewTopic;

public final class DeadBrokerNotFenced {
  private static final int BROKER = 4;
  /** The default of broker.session.timeout.ms. */
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(9);
  private static final Duration FENCING_LIMIT = SESSION_TIMEOUT.multipliedBy(6);
  private static final String FENCED = "Fencing broker " + BROKER;

  public static void main(String[] arguments) {
    Experiment.run(arguments, DeadBrokerNotFenced::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    var controller = LocalQuorum.Role.CONTROLLER;
    var roles = List.of(controller, controller, controller, LocalQuorum.Role.BROKER);
    LocalQuorum quorum = new LocalQuorum(directory, roles, List.of(1, 2, 3));

    Experiment.step("Start voters 1, 2 and 3 and broker %d, and create a topic", BROKER);
    quorum.start(1, 2, 3, BROKER);
    quorum.call(BROKER, admin -> admin.describeCluster().nodes().get().iterator().next());
    try (var admin = quorum.connect(BROKER)) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get(); // needs an unfenced broker
    }
    int former = Requests.describe(quorum, 1).leaderId();

    Experiment.step("Kill the broker and leader %d", former);
    quorum.kill(BROKER, former);
    Experiment.require(quorum.logLines(former, FENCED).isEmpty(), "the broker was fenced before the failover");
    int survivor = former % 3 + 1;
    quorum.call(survivor, Requests::writeSetting); // succeeds once a controller is active
    var elected = Requests.describe(quorum, survivor);

    Experiment.step("Wait up to %d s for the broker's session of %d s to expire", FENCING_LIMIT.toSeconds(),
        SESSION_TIMEOUT.toSeconds());
    if (Experiment.holdsWithin(FENCING_LIMIT, () -> !quorum.logLines(elected.leaderId(), FENCED).isEmpty())) {
      return Experiment.notReproduced("the new leader fenced the broker");
    }
    Experiment.require(
        Requests.describe(quorum, survivor).leaderEpoch() == elected.leaderEpoch(), "the leader changed");
    return Experiment.reproduced("the new leader has not fenced the dead broker");
  }
}
