// Exhausts the heap of the active controller with one CreatePartitions request.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;

public final class UnboundedPartitionCount {
  private static final int CONTROLLER = 1;
  private static final int BROKER = 2;
  private static final Duration LIMIT = Duration.ofSeconds(90);

  public static void main(String[] arguments) {
    Experiment.run(arguments, UnboundedPartitionCount::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    return exhaustsHeap(directory, admin -> {
      Experiment.step("Increase its partitions to %d", Integer.MAX_VALUE);
      admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(Integer.MAX_VALUE)));
    });
  }

  /** Sends a request to a cluster that has the topic "orders". */
  static Experiment.Outcome exhaustsHeap(Path directory, Consumer<Admin> request) throws Exception {
    var roles = List.of(LocalQuorum.Role.CONTROLLER, LocalQuorum.Role.BROKER);
    LocalQuorum quorum = new LocalQuorum(directory, roles, List.of(CONTROLLER));
    Experiment.step("Start a controller and a broker, and create a topic");
    quorum.start(CONTROLLER, BROKER);
    quorum.call(BROKER, admin -> admin.describeCluster().nodes().get().iterator().next());
    try (Admin admin = quorum.connect(BROKER)) {
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      request.accept(admin);
      if (!quorum.logsWithin(LIMIT, CONTROLLER, "OutOfMemoryError")) {
        return Experiment.notReproduced("the controller does not run out of memory");
      }
    }
    boolean halts = Experiment.holdsWithin(Duration.ofSeconds(20), () -> !quorum.isAlive(CONTROLLER));
    return Experiment.reproduced(
        "the controller runs out of memory, and its process " + (halts ? "halts" : "continues"));
  }
}
