// Makes a broker exit while it loads its logs after a clean shutdown. An active segment's index is larger than the
// segment.index.bytes that applies at the start.
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

public final class LargeIndexPreventsStart {
  private static final int BROKER = 2;
  private static final String INDEX_BYTES = "segment.index.bytes";
  private static final String SMALL = "120";
  private static final String LARGE = String.valueOf(20 << 20); // twice the default
  private static final int BATCHES = 50;
  private static final String LOAD_ERROR = "java.lang.IllegalArgumentException";

  public static void main(String[] arguments) {
    Experiment.run(arguments, LargeIndexPreventsStart::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    boolean afterLowering = exitsAfterLowering(topic);
    boolean withStrayLog = exitsWithStrayLog(topic);
    if (!afterLowering && !withStrayLog) return Experiment.notReproduced("the broker starts");
    return Experiment.reproduced("the broker exits while it loads its logs");
  }

  private static boolean exitsAfterLowering(OneTopic topic) throws Exception {
    Experiment.step("Control: write %d indexed batches, and restart %d", BATCHES, BROKER);
    createAndRestart(topic);
    Experiment.step("Lower %s to %s, and restart %d", INDEX_BYTES, SMALL, BROKER);
    topic.set(INDEX_BYTES, SMALL);
    topic.stopAndAwaitFencing(BROKER);
    if (starts(topic)) return false;
    if (!starts(topic)) {
      Experiment.step("Workaround: restore the setting");
      topic.set(INDEX_BYTES, LARGE);
      Experiment.require(starts(topic), "the workaround has no effect");
    }
    Experiment.observe("end offset %d", topic.offset(0, OffsetSpec.latest()));
    return true;
  }

  /** A stray log is loaded with the configuration of the topic of its name, and no shutdown trims its indexes. */
  private static boolean exitsWithStrayLog(OneTopic topic) throws Exception {
    Experiment.step("Delete the topic while %d is stopped, which leaves a stray log", BROKER);
    topic.stopAndAwaitFencing(BROKER);
    topic.delete();
    Experiment.require(starts(topic), "the broker cannot load the deleted topic's log");
    Experiment.step("Control: create the topic again, and restart %d", BROKER);
    createAndRestart(topic);
    Experiment.step("Delete the topic, and restart %d", BROKER);
    topic.delete();
    topic.stopAndAwaitFencing(BROKER);
    if (starts(topic)) return false;
    starts(topic);
    return true;
  }

  private static void createAndRestart(OneTopic topic) throws Exception {
    topic.create(1, List.of(BROKER), Map.of(INDEX_BYTES, LARGE, "index.interval.bytes", "1"));
    topic.write(BROKER, "all", BATCHES, 1);
    topic.stopAndAwaitFencing(BROKER);
    Experiment.require(starts(topic), "the broker cannot load the unchanged topic");
  }

  private static boolean starts(OneTopic topic) throws Exception {
    int earlier = topic.quorum.logLines(BROKER, LOAD_ERROR).size();
    topic.quorum.start(BROKER);
    Experiment.await("the start or exit", () -> !topic.quorum.isAlive(BROKER) || topic.isListed(BROKER));
    if (topic.quorum.isAlive(BROKER)) {
      Experiment.observe("the broker starts");
      return true;
    }
    List<String> errors = topic.quorum.logLines(BROKER, LOAD_ERROR);
    Experiment.require(errors.size() > earlier, "the broker exited for another reason");
    Experiment.observe("the broker exits: %s", errors.get(earlier));
    return false;
  }
}
