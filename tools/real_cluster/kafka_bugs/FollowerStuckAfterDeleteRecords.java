// Keeps a former leader out of the ISR. DeleteRecords has moved its successor's log start offset into a batch, within
// the range of the former leader's uncommitted records.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

public final class FollowerStuckAfterDeleteRecords {
  private static final int FORMER = 2;
  private static final int SUCCESSOR = 3;
  private static final int AFFECTED = 0;
  private static final int CONTROL = 1;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  public static void main(String[] arguments) {
    Experiment.run(arguments, FollowerStuckAfterDeleteRecords::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    topic.quorum.configure("auto.leader.rebalance.enable", false, OneTopic.CONTROLLER);
    Experiment.step("Write offsets 0 to 4 to both replicas, and 5 to 14 only to %d, one in each batch", FORMER);
    topic.quorum.start(OneTopic.CONTROLLER, FORMER, SUCCESSOR);
    topic.create(2, List.of(FORMER, SUCCESSOR), Map.of());
    topic.write(FORMER, "all", 1, 5);
    topic.quorum.signal(SUCCESSOR, "STOP");
    Thread.sleep(1500); // until the pending fetch has expired
    topic.write(FORMER, "1", 10, 1);

    Experiment.step("Kill %d, and write offsets 5 to 19 to %d, five in each batch", FORMER, SUCCESSOR);
    topic.quorum.kill(FORMER);
    topic.quorum.signal(SUCCESSOR, "CONT");
    topic.awaitLeader(SUCCESSOR, AFFECTED);
    topic.write(SUCCESSOR, "all", 3, 5);
    Experiment.require(topic.offset(AFFECTED, OffsetSpec.latest()) == 20, "the successor's log has other records");

    Experiment.step("Delete the records before offset 12, or 10 in the control partition, and start %d", FORMER);
    topic.deleteRecords(AFFECTED, 12);
    topic.deleteRecords(CONTROL, 10);
    if (rejoinsAfterStart(topic)) return Experiment.notReproduced("the former leader rejoins the ISR");
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, FORMER, "UnexpectedAppendOffsetException"),
        "the follower is out of sync for another reason");

    Experiment.step("Restart %d", FORMER);
    topic.stopAndAwaitFencing(FORMER);
    if (rejoinsAfterStart(topic)) return Experiment.reproduced("the former leader needs a restart to rejoin the ISR");

    Experiment.step("Workaround: stop %d, delete the records before offset 15, and start it", FORMER);
    topic.stopAndAwaitFencing(FORMER);
    topic.deleteRecords(AFFECTED, 15);
    rejoinsAfterStart(topic);
    return Experiment.reproduced("the former leader does not rejoin the ISR, even after a restart");
  }

  private static boolean rejoinsAfterStart(OneTopic topic) throws Exception {
    topic.quorum.start(FORMER);
    topic.awaitIsrSize(2, CONTROL);
    boolean rejoins = Experiment.holdsWithin(LIMIT, () -> topic.partition(AFFECTED).isr().size() == 2);
    topic.print(AFFECTED, CONTROL);
    return rejoins;
  }
}
