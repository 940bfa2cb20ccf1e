// Restarts a former leader that has to truncate its log in an idle partition. It ignores the high watermark in the
// Fetch response that reports the divergence, and receives no other. A consumer that fetches from it stalls.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;

public final class FollowerMissesHighWatermark {
  private static final int FORMER_LEADER = 2;
  private static final int LEADER = 3;
  private static final int AFFECTED = 0;
  private static final int CONTROL = 1;
  private static final int RECORDS = 10;
  private static final String RACK = "a";
  private static final String CHECKPOINT = "replication-offset-checkpoint";
  private static final String CHECKPOINT_INTERVAL = "replica.high.watermark.checkpoint.interval.ms";
  private static final Duration LIMIT = Duration.ofSeconds(45);

  public static void main(String[] arguments) {
    Experiment.run(arguments, FollowerMissesHighWatermark::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    LocalQuorum quorum = topic.quorum;
    quorum.configure("broker.session.timeout.ms", 18_000, OneTopic.CONTROLLER); // outlasts the pause
    quorum.configure("auto.leader.rebalance.enable", false, OneTopic.CONTROLLER);
    quorum.configure("broker.rack", RACK, FORMER_LEADER);
    quorum.configure("broker.rack", "b", OneTopic.CONTROLLER, LEADER);
    quorum.configure("replica.selector.class", RackAwareReplicaSelector.class.getName(), FORMER_LEADER, LEADER);
    quorum.configure(CHECKPOINT_INTERVAL, 600_000, FORMER_LEADER);
    quorum.start(OneTopic.CONTROLLER, FORMER_LEADER, LEADER);
    topic.create(2, List.of(FORMER_LEADER, LEADER), Map.of());
    topic.write(FORMER_LEADER, "all", 1, RECORDS);
    divergeAndRestart(topic);

    Experiment.step("Consume in the rack of %d, for up to %d s", FORMER_LEADER, LIMIT.toSeconds());
    Experiment.require(consume(topic, CONTROL, RACK) == RECORDS, "the control partition is not readable");
    if (consume(topic, AFFECTED, RACK) == RECORDS) return Experiment.notReproduced("the consumer receives all records");
    topic.print(AFFECTED, CONTROL);
    Experiment.require(topic.checkpointed(FORMER_LEADER, CHECKPOINT, CONTROL) == RECORDS, "there is no new checkpoint");
    Experiment.require(
        topic.checkpointed(FORMER_LEADER, CHECKPOINT, AFFECTED) < RECORDS, "the consumer stalls for another reason");

    Experiment.step("Consume without a rack");
    Experiment.require(consume(topic, AFFECTED, "") == RECORDS, "the leader lacks records");
    Experiment.step("Write one more record, and consume in the rack of %d", FORMER_LEADER);
    topic.write(LEADER, "all", Map.of(AFFECTED, 1));
    consume(topic, AFFECTED, RACK);
    return Experiment.reproduced("an in-sync follower withholds committed records until the next write");
  }

  private static void divergeAndRestart(OneTopic topic) throws Exception {
    LocalQuorum quorum = topic.quorum;
    Experiment.step(
        "Pause %d, write to partition %d with acks=1, and kill and restart %d", LEADER, AFFECTED, FORMER_LEADER);
    quorum.signal(LEADER, "STOP");
    Thread.sleep(2000); // its last fetch must expire, or the response would contain the next write
    topic.write(FORMER_LEADER, "1", Map.of(AFFECTED, 1));
    quorum.kill(FORMER_LEADER);
    quorum.signal(LEADER, "CONT");
    for (int index : List.of(AFFECTED, CONTROL)) {
      topic.awaitLeader(LEADER, index);
      Experiment.require(topic.offset(index, OffsetSpec.latest()) == RECORDS, "the paused follower received the write");
      Experiment.require(topic.checkpointed(FORMER_LEADER, CHECKPOINT, index) < RECORDS, "the checkpoint is current");
    }
    quorum.configure(CHECKPOINT_INTERVAL, 1000, FORMER_LEADER);
    topic.startAndAwaitUnfencing(FORMER_LEADER);
    topic.awaitIsrSize(2, AFFECTED, CONTROL);
    Experiment.require(quorum.logsWithin(Duration.ZERO, FORMER_LEADER, "Truncating to offset " + RECORDS),
        "the follower has not truncated its log");
  }

  private static int consume(OneTopic topic, int index, String rack) throws Exception {
    int count = topic.read(index, rack, LIMIT).size();
    Experiment.observe("partition %d: %d of %d records received, checkpointed high watermark %d on the follower", index,
        count, topic.offset(index, OffsetSpec.latest()), topic.checkpointed(FORMER_LEADER, CHECKPOINT, index));
    return count;
  }
}
