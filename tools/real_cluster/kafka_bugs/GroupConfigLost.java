// Loses a group's configuration on one combined node, which is rolled back to Kafka 3.9 and upgraded again.
// The second argument is the directory with the jars of 3.9.
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

public final class GroupConfigLost {
  private static final int NODE = 1;
  private static final ConfigResource GROUP = new ConfigResource(ConfigResource.Type.GROUP, "billing");
  private static final ConfigEntry TIMEOUT = new ConfigEntry("consumer.session.timeout.ms", "55000");

  public static void main(String[] arguments) {
    Experiment.run(arguments, directory -> run(directory, Path.of(arguments[1])));
  }

  private static Experiment.Outcome run(Path directory, Path olderJars) throws Exception {
    LocalQuorum quorum =
        new LocalQuorum(directory, List.of(LocalQuorum.Role.COMBINED), List.of(NODE), List.of("--release-version=3.9"));
    Experiment.step("Start a node at metadata.version 3.9, and set %s on a group", TIMEOUT.name());
    quorum.start(NODE);
    var change = List.of(new AlterConfigOp(TIMEOUT, AlterConfigOp.OpType.SET));
    quorum.call(NODE, admin -> admin.incrementalAlterConfigs(Map.of(GROUP, change)).all().get());
    Experiment.await("the configuration", () -> timeout(quorum).equals(TIMEOUT.value()));
    quorum.stop(NODE);

    Experiment.step("Roll it back to 3.9 until it has written snapshots");
    quorum.useJars(NODE, olderJars);
    quorum.configure("metadata.log.max.snapshot.interval.ms", 1000, NODE);
    quorum.start(NODE);
    Experiment.await("two snapshots", () -> quorum.logLines(NODE, "Successfully wrote snapshot").size() >= 2);
    quorum.stop(NODE);

    Experiment.step("Upgrade it again");
    quorum.useOwnJars(NODE);
    quorum.start(NODE);
    String value = timeout(quorum);
    Experiment.observe("%s is %s", TIMEOUT.name(), value);
    return value.equals(TIMEOUT.value()) ? Experiment.notReproduced("the group keeps its configuration")
                                         : Experiment.reproduced("the group has lost its configuration");
  }

  private static String timeout(LocalQuorum quorum) throws Exception {
    return quorum.call(
        NODE, admin -> admin.describeConfigs(List.of(GROUP)).all().get().get(GROUP).get(TIMEOUT.name()).value());
  }
}
