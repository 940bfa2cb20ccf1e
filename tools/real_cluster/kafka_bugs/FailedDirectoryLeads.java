// Elects a replica in a failed log directory. The broker's heartbeat interval is longer than its session, which makes it
// easy to fail the directory while the broker is running but fenced.
import java.nio.file.Path;
import org.apache.kafka.common.Node;

public final class FailedDirectoryLeads {
  private static final int BROKER = 2;

  public static void main(String[] arguments) {
    Experiment.run(arguments, FailedDirectoryLeads::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    Path second = topic.addLogDirectory(BROKER);
    topic.quorum.configure("broker.heartbeat.interval.ms", 25_000, BROKER);
    Experiment.step("Create a topic with a partition in each log directory of broker %d", BROKER);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(2, BROKER);
    int partition = topic.awaitPartitionIn(second);

    Experiment.step("Fail the directory of partition %d just after the broker has been fenced", partition);
    topic.awaitListed(BROKER, true);
    topic.awaitListed(BROKER, false);
    OneTopic.fail(second);
    topic.awaitListed(BROKER, true);
    Experiment.require(!topic.quorum.logLines(OneTopic.CONTROLLER, "marked offline").isEmpty(),
        "the heartbeat did not report the directory");
    Node leader = topic.partition(partition).leader();
    if (leader == null || leader.id() != BROKER) return Experiment.notReproduced("the partition has no leader");
    return Experiment.reproduced("the broker leads the partition in the directory that it reported as failed");
  }
}
