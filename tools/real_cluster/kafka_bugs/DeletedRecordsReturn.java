// Kills a leader between DeleteRecords and the next checkpoint of the log start offset. The deleted records return
// without their leader epochs, so a follower whose log diverges among them does not truncate it.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;

public final class DeletedRecordsReturn {
  private static final int FORMER_LEADER = 2;
  private static final int LEADER = 3;
  /** The former leader's log ends between two of the leader's batches. */
  private static final int ALIGNED = 0;
  /** The former leader's log ends inside one of the leader's batches. */
  private static final int UNALIGNED = 1;
  /** Like ALIGNED, but with a checkpoint after DeleteRecords. */
  private static final int CONTROL = 2;
  private static final int[] PARTITIONS = {ALIGNED, UNALIGNED, CONTROL};
  private static final int BATCH = 10;
  private static final int START_OFFSET = 3 * BATCH;
  private static final String CHECKPOINT = "log-start-offset-checkpoint";

  public static void main(String[] arguments) {
    Experiment.run(arguments, DeletedRecordsReturn::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    topic.quorum.configure("broker.session.timeout.ms", 18_000, OneTopic.CONTROLLER); // outlasts the pause
    topic.quorum.configure("auto.leader.rebalance.enable", false, OneTopic.CONTROLLER);
    topic.quorum.start(OneTopic.CONTROLLER, FORMER_LEADER, LEADER);
    topic.create(PARTITIONS.length, List.of(FORMER_LEADER, LEADER), Map.of());
    topic.write(FORMER_LEADER, "all", 1, BATCH);
    diverge(topic);

    Experiment.step("Delete records before a checkpoint in the control partition, and after it in the others");
    topic.deleteRecords(CONTROL, START_OFFSET);
    Experiment.await("the checkpoint", () -> topic.checkpointed(LEADER, CHECKPOINT, CONTROL) == START_OFFSET);
    for (int index : List.of(ALIGNED, UNALIGNED)) {
      topic.deleteRecords(index, START_OFFSET);
      Experiment.require(topic.offset(index, OffsetSpec.earliest()) == START_OFFSET, "the records are not deleted");
      Experiment.await("the truncation of the leader epoch cache",
          () -> topic.leaderEpochs(LEADER, index).get(0).endsWith(" " + START_OFFSET));
    }

    Experiment.step("Kill and restart %d", LEADER);
    topic.killAndAwaitFencing(LEADER);
    topic.startAndAwaitUnfencing(LEADER);
    for (int index : PARTITIONS) {
      topic.awaitLeader(LEADER, index);
      Experiment.observe("partition %d: %d deleted records readable, leader epochs %s", index,
          deletedRecordEpochs(topic, index).size(), topic.leaderEpochs(LEADER, index));
    }
    Experiment.require(deletedRecordEpochs(topic, CONTROL).isEmpty(), "records returned in the control partition");
    if (deletedRecordEpochs(topic, ALIGNED).isEmpty()) return Experiment.notReproduced("the records stay deleted");
    observeFormerLeader(topic);
    return Experiment.reproduced("deleted records are readable again");
  }

  private static void diverge(OneTopic topic) throws Exception {
    Experiment.step(
        "Pause %d, write with acks=1, kill %d, and write other records to %d", LEADER, FORMER_LEADER, LEADER);
    topic.quorum.signal(LEADER, "STOP");
    Thread.sleep(2000); // its last fetch must expire, or the response would contain the next write
    topic.write(FORMER_LEADER, "1", Map.of(ALIGNED, BATCH, UNALIGNED, BATCH / 2, CONTROL, BATCH));
    topic.quorum.kill(FORMER_LEADER);
    topic.quorum.signal(LEADER, "CONT");
    for (int index : PARTITIONS) {
      topic.awaitLeader(LEADER, index);
      Experiment.require(topic.offset(index, OffsetSpec.latest()) == BATCH, "the paused follower received the write");
    }
    topic.write(LEADER, "all", 3, BATCH);
  }

  private static void observeFormerLeader(OneTopic topic) throws Exception {
    Experiment.step("Start %d, and elect it in partition %d", FORMER_LEADER, ALIGNED);
    List<Integer> before = deletedRecordEpochs(topic, ALIGNED);
    topic.startAndAwaitUnfencing(FORMER_LEADER);
    topic.awaitIsrSize(2, ALIGNED, CONTROL);
    Experiment.holdsWithin(Duration.ofSeconds(20), () -> topic.partition(UNALIGNED).isr().size() == 2);
    topic.print(PARTITIONS);
    topic.quorum.logsWithin(Duration.ZERO, FORMER_LEADER, "UnexpectedAppendOffsetException");
    topic.elect(ElectionType.PREFERRED, ALIGNED);
    topic.awaitLeader(FORMER_LEADER, ALIGNED);
    Experiment.observe("leader epochs of the records on %d: %s", LEADER, before);
    Experiment.observe("leader epochs of the records on %d: %s", FORMER_LEADER, deletedRecordEpochs(topic, ALIGNED));

    Experiment.step("Workaround: repeat DeleteRecords, and restart %d", FORMER_LEADER);
    topic.stopAndAwaitFencing(FORMER_LEADER);
    for (int index : List.of(ALIGNED, UNALIGNED)) topic.deleteRecords(index, START_OFFSET);
    topic.startAndAwaitUnfencing(FORMER_LEADER);
    Experiment.holdsWithin(Duration.ofSeconds(20), () -> topic.partition(UNALIGNED).isr().size() == 2);
    topic.print(UNALIGNED);
  }

  /** The leader epoch of each deleted record that a consumer can read. */
  private static List<Integer> deletedRecordEpochs(OneTopic topic, int index) throws Exception {
    var deleted = topic.read(index).stream().filter(record -> record.offset() < START_OFFSET);
    return deleted.map(record -> record.leaderEpoch().orElseThrow()).toList();
  }
}
