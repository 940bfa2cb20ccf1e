// Leaves partitions without a leader after their only replica's disk has been replaced. The broker's unfencing races with
// its AssignReplicasToDirs requests, and a request that arrives second causes no election.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.ElectionType;

public final class ReplacedDiskNotElected {
  private static final int BROKER = 2;
  private static final int PARTITIONS = 20;
  private static final int ATTEMPTS = 3;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  public static void main(String[] arguments) {
    Experiment.run(arguments, ReplacedDiskNotElected::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(PARTITIONS, BROKER);
    topic.write(BROKER, "all", 1, 1);
    Experiment.step("Control: kill %d, and restart it with the same disk", BROKER);
    topic.killAndAwaitFencing(BROKER);
    Experiment.require(leaderlessAfterStart(topic).isEmpty(), "the broker is not elected with the same disk");

    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Experiment.step("Kill %d, and restart it with a new disk", BROKER);
      topic.killAndAwaitFencing(BROKER);
      topic.quorum.replaceDisk(BROKER);
      List<Integer> leaderless = leaderlessAfterStart(topic);
      if (leaderless.isEmpty()) continue;
      int index = leaderless.get(0);
      topic.print(index);
      Experiment.step("Workaround: request a preferred election");
      topic.elect(ElectionType.PREFERRED, index);
      topic.awaitLeader(BROKER, index);
      topic.print(index);
      return Experiment.reproduced("the only replica is not elected although its broker is unfenced");
    }
    return Experiment.notReproduced("the broker leads all partitions");
  }

  private static List<Integer> leaderlessAfterStart(OneTopic topic) throws Exception {
    topic.startAndAwaitUnfencing(BROKER);
    Experiment.holdsWithin(LIMIT, () -> topic.leaderless().isEmpty());
    List<Integer> leaderless = topic.leaderless();
    Experiment.observe("%d of %d partitions have no leader", leaderless.size(), PARTITIONS);
    return leaderless;
  }
}
