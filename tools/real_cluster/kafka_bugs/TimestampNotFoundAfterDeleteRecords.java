// Makes ListOffsets find no record at or after a timestamp, although there are five. The search ends in a segment that
// lies before the log start offset, and that the retention check has not yet removed.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;

public final class TimestampNotFoundAfterDeleteRecords {
  private static final int BROKER = 2;
  private static final int AFFECTED = 0;
  private static final int CONTROL = 1;

  public static void main(String[] arguments) {
    Experiment.run(arguments, TimestampNotFoundAfterDeleteRecords::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    topic.quorum.configure("log.initial.task.delay.ms", Duration.ofHours(1).toMillis(), BROKER);
    Experiment.step("Write two segments of five records");
    topic.quorum.start(OneTopic.CONTROLLER, BROKER);
    topic.create(2, List.of(BROKER), Map.of("segment.ms", "1000"));
    OffsetSpec timestamp = OffsetSpec.forTimestamp(System.currentTimeMillis());
    topic.write(BROKER, "all", 1, 5);
    Thread.sleep(2000);
    topic.write(BROKER, "all", 1, 5);
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, BROKER, "Rolled new log segment at offset 5"),
        "there is no second segment");

    Experiment.step("Delete the records before offset 5, or 4 in the control partition, and look up the first write");
    topic.deleteRecords(AFFECTED, 5);
    topic.deleteRecords(CONTROL, 4);
    long found = topic.offset(AFFECTED, timestamp);
    long control = topic.offset(CONTROL, timestamp);
    Experiment.observe("offset %d, and %d in the control partition", found, control);
    Experiment.require(control == 4, "the control partition does not return its log start offset");
    if (found == 5) return Experiment.notReproduced("ListOffsets returns the log start offset");

    Experiment.step("Restart %d with an immediate retention check", BROKER);
    topic.stopAndAwaitFencing(BROKER);
    topic.quorum.configure("log.initial.task.delay.ms", 0, BROKER);
    topic.startAndAwaitUnfencing(BROKER);
    Experiment.require(
        topic.quorum.logsWithin(Experiment.WAIT_LIMIT, BROKER, "Deleting segments due to log start offset"),
        "the first segment was not removed");
    Experiment.observe("offset %d", topic.offset(AFFECTED, timestamp));
    return Experiment.reproduced("ListOffsets does not find the remaining records");
  }
}
