// Replaces a partition's ISR with a dead broker, by cancelling a reassignment while only an added replica is in sync.
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

public final class UncleanCancellation {
  static final int ORIGINAL = 2;
  static final int ADDED = 3;
  private static final int ABSENT = 4; // keeps the reassignment from completing

  public static void main(String[] arguments) {
    Experiment.run(arguments, UncleanCancellation::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = reassignAndKillOriginal(directory);
    List<Integer> isr = cancel(topic);
    if (!isr.equals(List.of(ORIGINAL))) return Experiment.notReproduced("the ISR is " + isr);
    return Experiment.reproduced("the fenced broker " + ORIGINAL + " is the ISR");
  }

  static OneTopic reassignAndKillOriginal(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 3);
    Experiment.step(
        "Create a topic on broker %d, and reassign it to %d and the dead broker %d", ORIGINAL, ADDED, ABSENT);
    topic.quorum.start(OneTopic.CONTROLLER, ORIGINAL, ADDED, ABSENT);
    topic.create(1, ORIGINAL);
    topic.awaitListed(ADDED, true);
    topic.awaitListed(ABSENT, true);
    topic.killAndAwaitFencing(ABSENT);
    topic.reassign(Optional.of(List.of(ADDED, ABSENT)));
    Experiment.await("the added replica", () -> OneTopic.ids(topic.partition(0).isr()).contains(ADDED));

    Experiment.step("Kill %d", ORIGINAL);
    topic.killAndAwaitFencing(ORIGINAL);
    return topic;
  }

  /** Returns the ISR after the cancellation. */
  static List<Integer> cancel(OneTopic topic) throws Exception {
    Experiment.step("Allow unclean elections, and cancel the reassignment");
    topic.set("unclean.leader.election.enable", "true");
    topic.reassign(Optional.empty());
    Experiment.await("the cancellation", () -> topic.partition(0).replicas().size() == 1);
    return OneTopic.ids(topic.partition(0).isr());
  }
}
