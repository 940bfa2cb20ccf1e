// Makes the controller resign. A log directory fails that held a partition which was deleted with an empty ISR.
import java.nio.file.Path;

public final class StaleDirectoryIndex {
  private static final int BROKER = 2;

  public static void main(String[] arguments) {
    Experiment.run(arguments, StaleDirectoryIndex::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    Path second = topic.addLogDirectory(BROKER);
    Experiment.step("Create a topic with a partition in each log directory of broker %d", BROKER);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(2, BROKER);
    topic.awaitPartitionIn(second);

    Experiment.step("Kill the broker, delete the topic, and start the broker");
    topic.killAndAwaitFencing(BROKER);
    topic.delete();
    topic.quorum.start(BROKER);
    topic.awaitListed(BROKER, true);

    Experiment.step("Fail the second directory");
    OneTopic.fail(second);
    Experiment.require(
        topic.quorum.logsWithin(StaleElrIndex.LIMIT, BROKER, "Stopping serving logs"), "the directory has not failed");
    if (!topic.quorum.logsWithin(StaleElrIndex.LIMIT, OneTopic.CONTROLLER, StaleElrIndex.FAILURE)) {
      return Experiment.notReproduced("the controller accepts the heartbeat");
    }
    boolean exits = Experiment.holdsWithin(StaleElrIndex.LIMIT, () -> !topic.quorum.isAlive(BROKER));
    Experiment.observe("the broker %s", exits ? "exits" : "keeps running");
    Requests.describe(topic.quorum, OneTopic.CONTROLLER);
    return Experiment.reproduced("the controller resigns at the heartbeat that reports the directory");
  }
}
