// Keeps a broker from registering. It was in the ELR of a topic whose ELRs were cleared, and which was then deleted.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class StaleElrIndex {
  static final String FAILURE = "but not in the topics map";
  static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int BROKER = 2;

  public static void main(String[] arguments) {
    Experiment.run(arguments, StaleElrIndex::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    Experiment.step("Create a topic on broker %d, and kill that broker", BROKER);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(1, BROKER);
    topic.killAndAwaitFencing(BROKER);
    Experiment.require(OneTopic.ids(topic.partition(0).elr()).equals(List.of(BROKER)), "ELR is not enabled");

    Experiment.step("Set the topic's min.insync.replicas, delete the topic, and start the broker");
    topic.set("min.insync.replicas", "2");
    topic.delete();
    topic.quorum.start(BROKER);
    if (Experiment.holdsWithin(LIMIT, () -> topic.isListed(BROKER))) {
      return Experiment.notReproduced("the broker registers");
    }
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, OneTopic.CONTROLLER, FAILURE),
        "the broker is fenced for another reason");
    Requests.describe(topic.quorum, OneTopic.CONTROLLER);
    return Experiment.reproduced("the broker cannot register, and the controller resigns at every attempt");
  }
}
