// Leaves a partition without a leader after a clean restart of its only replica. A change of min.insync.replicas while
// the broker is down clears both the ELR and the last known leader.
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;

public final class ClearedElrBlocksElection {
  private static final int BROKER = 2;
  private static final int RECORDS = 10;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  public static void main(String[] arguments) {
    Experiment.run(arguments, ClearedElrBlocksElection::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    // Shows that the periodic election of preferred leaders does not end the outage.
    topic.quorum.configure("leader.imbalance.check.interval.seconds", 5, OneTopic.CONTROLLER);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(1, BROKER);
    topic.write(BROKER, "all", 1, RECORDS);

    Experiment.step("Control: restart %d cleanly", BROKER);
    topic.stopAndAwaitFencing(BROKER);
    Experiment.require(isElectedAfterStart(topic), "the broker is not elected after an ordinary restart");

    boolean byCluster = changeBlocksElection(topic, new ConfigResource(ConfigResource.Type.BROKER, ""));
    boolean byTopic = changeBlocksElection(topic, new ConfigResource(ConfigResource.Type.TOPIC, OneTopic.NAME));
    if (!byCluster && !byTopic) return Experiment.notReproduced("the only replica is elected");
    return Experiment.reproduced("the only replica is not elected until an unclean election is requested");
  }

  private static boolean changeBlocksElection(OneTopic topic, ConfigResource resource) throws Exception {
    String scope = resource.isDefault() ? "cluster" : "topic";
    Experiment.step("Stop %d cleanly, set the %s's min.insync.replicas to 2, and start it again", BROKER, scope);
    topic.stopAndAwaitFencing(BROKER);
    topic.print(0);
    topic.set(resource, "min.insync.replicas", "2");
    if (isElectedAfterStart(topic)) return false;

    Experiment.step("Workaround: request an unclean election");
    topic.elect(ElectionType.UNCLEAN, 0);
    topic.awaitLeader(BROKER, 0);
    topic.print(0);
    Experiment.observe("end offset %d after %d records", topic.offset(0, OffsetSpec.latest()), RECORDS);
    return true;
  }

  private static boolean isElectedAfterStart(OneTopic topic) throws Exception {
    topic.startAndAwaitUnfencing(BROKER);
    boolean elected = Experiment.holdsWithin(LIMIT, () -> topic.leads(BROKER, 0));
    topic.print(0);
    return elected;
  }
}
