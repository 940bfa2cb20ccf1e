// Loses acknowledged records on all three replicas. A broker that was down while a topic was deleted keeps that topic's
// log start offsets in its checkpoint. If it crashes before the next one, it applies them to a new topic of that name.
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;

public final class RecreatedTopicKeepsStartOffset {
  private static final int BROKER = 2;
  private static final int OTHER = 3;
  private static final List<Integer> REPLICAS = List.of(BROKER, OTHER, OneTopic.CONTROLLER);
  private static final int[] PARTITIONS = {0, 1, 2};
  private static final int BATCH = 10;
  private static final int RECORDS = 2 * BATCH;
  /** By partition: none as a control, one inside the new log, and one beyond its end. */
  private static final List<Integer> FORMER_START_OFFSETS = List.of(0, BATCH, RECORDS + BATCH);
  private static final String CHECKPOINT = "log-start-offset-checkpoint";
  /** The default of log.initial.task.delay.ms. */
  private static final Duration FIRST_CHECKPOINT = Duration.ofSeconds(30);

  public static void main(String[] arguments) {
    Experiment.run(arguments, RecreatedTopicKeepsStartOffset::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    topic.quorum.start(OneTopic.CONTROLLER, BROKER, OTHER);
    createAndWrite(topic);

    Experiment.step("Control: create the topic again while %d is running, write, and kill %d", BROKER, BROKER);
    deleteRecordsAndStop(topic);
    topic.startAndAwaitUnfencing(BROKER);
    topic.delete();
    Path replica = topic.quorum.logDirectory(BROKER).resolve(OneTopic.NAME + "-0");
    Experiment.await("the deletion of the replica", () -> !Files.exists(replica));
    createAndWrite(topic);
    topic.killAndAwaitFencing(BROKER);
    Experiment.require(restartAndRead(topic).stream().allMatch(count -> count == RECORDS), "the control lost records");

    Experiment.step("Control: delete the topic while %d is stopped, and kill it after its first checkpoint", BROKER);
    recreateAfterDowntime(topic);
    Experiment.await("the checkpoint", () -> topic.checkpointed(BROKER, CHECKPOINT, 1) == 0);
    topic.killAndAwaitFencing(BROKER);
    Experiment.require(restartAndRead(topic).stream().allMatch(count -> count == RECORDS), "the control lost records");

    Experiment.step("Delete the topic while %d is stopped, and kill it before its first checkpoint", BROKER);
    recreateAfterDowntime(topic);
    topic.quorum.kill(BROKER);
    Duration uptime = timeSinceLogsLoaded(topic.quorum);
    Experiment.observe("killed %d s after it loaded its logs", uptime.toSeconds());
    Experiment.require(uptime.compareTo(FIRST_CHECKPOINT) < 0, "the broker was killed too late");
    topic.awaitListed(BROKER, false);
    List<Integer> counts = restartAndRead(topic);
    Experiment.require(counts.get(0) == RECORDS, "the control partition lost records");
    if (counts.stream().allMatch(count -> count == RECORDS))
      return Experiment.notReproduced("all records are readable");
    topic.quorum.logsWithin(Duration.ZERO, BROKER, "Deleting all segments because");

    Experiment.step("Write, stop %d, and read from the next leader", BROKER);
    topic.write(BROKER, "all", 1, 1); // the followers receive the log start offset with this record at the latest
    topic.stopAndAwaitFencing(BROKER);
    readFrom(topic, OTHER);
    return Experiment.reproduced("acknowledged records are unreadable");
  }

  private static void createAndWrite(OneTopic topic) throws Exception {
    topic.create(PARTITIONS.length, REPLICAS, Map.of("min.insync.replicas", "2"));
    topic.write(BROKER, "all", RECORDS / BATCH, BATCH);
    topic.awaitIsrSize(REPLICAS.size(), PARTITIONS);
    for (int index : PARTITIONS) {
      Experiment.require(topic.offset(index, OffsetSpec.earliest()) == 0, "the new log does not start at 0");
      Experiment.require(topic.offset(index, OffsetSpec.latest()) == RECORDS, "the new log has other records");
    }
  }

  /** A clean shutdown writes the checkpoint. */
  private static void deleteRecordsAndStop(OneTopic topic) throws Exception {
    topic.write(BROKER, "all", RECORDS / BATCH, BATCH);
    for (int index : PARTITIONS) topic.deleteRecords(index, FORMER_START_OFFSETS.get(index));
    topic.stopAndAwaitFencing(BROKER);
    for (int index : PARTITIONS) {
      Experiment.require(topic.checkpointed(BROKER, CHECKPOINT, index) == FORMER_START_OFFSETS.get(index),
          "the checkpoint lacks the log start offset");
    }
  }

  private static void recreateAfterDowntime(OneTopic topic) throws Exception {
    deleteRecordsAndStop(topic);
    topic.delete();
    topic.startAndAwaitUnfencing(BROKER);
    createAndWrite(topic);
  }

  private static Duration timeSinceLogsLoaded(LocalQuorum quorum) throws Exception {
    List<String> lines = quorum.logLines(BROKER, "Starting log cleanup with a period");
    return Duration.ofMillis(System.currentTimeMillis() - Long.parseLong(lines.get(lines.size() - 1).split(" ")[0]));
  }

  private static List<Integer> restartAndRead(OneTopic topic) throws Exception {
    topic.startAndAwaitUnfencing(BROKER);
    topic.awaitIsrSize(REPLICAS.size(), PARTITIONS);
    for (int index : PARTITIONS) {
      if (!topic.leads(BROKER, index)) topic.elect(ElectionType.PREFERRED, index);
    }
    return readFrom(topic, BROKER);
  }

  /** Returns how many of the first records are readable in each partition. */
  private static List<Integer> readFrom(OneTopic topic, int leader) throws Exception {
    List<Integer> counts = new ArrayList<>();
    for (int index : PARTITIONS) {
      topic.awaitLeader(leader, index);
      counts.add((int) topic.read(index).stream().filter(record -> record.offset() < RECORDS).count());
      Experiment.observe("partition %d: leader %d, log start offset %d (formerly %d), %d of %d records readable", index,
          leader, topic.offset(index, OffsetSpec.earliest()), FORMER_START_OFFSETS.get(index), counts.get(index),
          RECORDS);
    }
    return counts;
  }
}
