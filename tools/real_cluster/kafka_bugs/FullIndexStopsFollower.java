// Lets a follower catch up on a topic with a small segment.index.bytes. One Fetch response has more batches than the
// index of its active segment can hold, at which the follower stops fetching.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

public final class FullIndexStopsFollower {
  private static final int LEADER = 2;
  private static final int FOLLOWER = 3;
  private static final String INDEX_BYTES = "segment.index.bytes";
  private static final String SMALL = "500";
  private static final String DEFAULT = String.valueOf(10 << 20);
  private static final int BATCHES = 60;

  public static void main(String[] arguments) {
    Experiment.run(arguments, FullIndexStopsFollower::run);
  }

  private static boolean rejoins(OneTopic topic) throws Exception {
    topic.startAndAwaitUnfencing(FOLLOWER);
    boolean rejoins = Experiment.holdsWithin(Duration.ofSeconds(20), () -> topic.partition(0).isr().size() == 2);
    topic.print(0);
    return rejoins;
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    topic.quorum.start(OneTopic.CONTROLLER, LEADER, FOLLOWER);
    topic.create(1, List.of(LEADER, FOLLOWER), Map.of("index.interval.bytes", "1"));

    Experiment.step("Control: write %d indexed batches while %d is stopped", BATCHES, FOLLOWER);
    topic.stopAndAwaitFencing(FOLLOWER);
    topic.write(LEADER, "all", BATCHES, 1);
    Experiment.require(rejoins(topic), "the follower does not rejoin with the default index size");

    Experiment.step("Give %d a new disk and an index of %s bytes", FOLLOWER, SMALL);
    topic.stopAndAwaitFencing(FOLLOWER);
    topic.quorum.replaceDisk(FOLLOWER);
    topic.set(INDEX_BYTES, SMALL);
    if (rejoins(topic)) return Experiment.notReproduced("the follower rejoins the ISR");
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, FOLLOWER, "Attempt to append to a full"),
        "the follower is out of sync for another reason");

    Experiment.step("Workaround: restore the setting, and restart %d", FOLLOWER);
    topic.set(INDEX_BYTES, DEFAULT);
    topic.stopAndAwaitFencing(FOLLOWER);
    Experiment.observe("the follower %s", rejoins(topic) ? "rejoins" : "stays out");
    return Experiment.reproduced("the follower stays out of the ISR");
  }
}
