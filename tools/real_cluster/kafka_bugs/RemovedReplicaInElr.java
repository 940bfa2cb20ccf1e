// Keeps a broker from registering. A cancelled reassignment has removed the last known leader of its partition.
import java.nio.file.Path;
import java.time.Duration;

public final class RemovedReplicaInElr {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  public static void main(String[] arguments) {
    Experiment.run(arguments, RemovedReplicaInElr::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    int original = UncleanCancellation.ORIGINAL;
    int added = UncleanCancellation.ADDED;
    OneTopic topic = UncleanCancellation.reassignAndKillOriginal(directory);
    Experiment.step("Kill %d, which becomes the last known leader", added);
    topic.killAndAwaitFencing(added);
    UncleanCancellation.cancel(topic);

    Experiment.step("Start %d, and then %d", added, original);
    topic.quorum.start(added);
    topic.awaitListed(added, true);
    topic.quorum.start(original);
    if (Experiment.holdsWithin(LIMIT, () -> topic.isListed(original))) {
      return Experiment.notReproduced("the broker registers");
    }
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, OneTopic.CONTROLLER, "is not assigned to this partition"),
        "the broker is fenced for another reason");
    return Experiment.reproduced("the only replica's broker cannot register");
  }
}
