// Keeps a dead broker unfenced. A topic has min.insync.replicas with a leading space, and its broker dies.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

public final class PaddedMinIsr {
  private static final int CONTROLLER = 1;
  private static final int BROKER = 2;
  private static final Duration LIMIT = Duration.ofSeconds(45); // five sessions

  public static void main(String[] arguments) {
    Experiment.run(arguments, PaddedMinIsr::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    var roles = List.of(LocalQuorum.Role.CONTROLLER, LocalQuorum.Role.BROKER);
    LocalQuorum quorum = new LocalQuorum(directory, roles, List.of(CONTROLLER));
    Experiment.step("Start a controller and a broker, and create a topic with min.insync.replicas=\" 1\"");
    quorum.start(CONTROLLER, BROKER);
    quorum.call(BROKER, admin -> admin.describeCluster().nodes().get().iterator().next());
    try (Admin admin = quorum.connect(BROKER)) {
      var topic = new NewTopic("orders", 1, (short) 1).configs(Map.of("min.insync.replicas", " 1"));
      admin.createTopics(List.of(topic)).all().get();
    }

    Experiment.step("Kill the broker, so that the controller must fence it");
    quorum.kill(BROKER);
    if (Experiment.holdsWithin(LIMIT, () -> !quorum.logLines(CONTROLLER, " fenced=1,").isEmpty())) {
      return Experiment.notReproduced("the broker is fenced");
    }
    List<String> failures = quorum.logLines(CONTROLLER, "maybeFenceStaleBroker: periodic task failed");
    Experiment.require(!failures.isEmpty(), "the broker is unfenced for another reason");
    Experiment.observe("%s", failures.get(0));
    return Experiment.reproduced("the dead broker is still unfenced after " + LIMIT.toSeconds() + " s");
  }
}
