// Loses acknowledged records in a clean election. The metadata record of an earlier ISR change makes the leader discard
// a pending ISR expansion, so the high watermark advances without a follower that the controller then adds to the ISR.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.protocol.ApiKeys;

public final class IsrExpansionForgotten {
  private static final int LEADER = 2;
  private static final int FOLLOWER = 3;
  private static final int RECORDS = 10;
  private static final int WRITES = 3;
  private static final Duration MAX_LAG = Duration.ofSeconds(5);
  /** Longer than MAX_LAG, during which the high watermark also waits for a follower outside the ISR. */
  private static final Duration LIMIT = MAX_LAG.multipliedBy(3);

  public static void main(String[] arguments) {
    Experiment.run(arguments, IsrExpansionForgotten::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    LocalQuorum quorum = topic.quorum;
    var proxy = new ControllerProxy(quorum, OneTopic.CONTROLLER);
    startAndWrite(topic);

    // The next steps read logs, because an Admin API request might go to the paused or the outdated broker.
    Experiment.step("Delay the metadata fetches of %d, and pause %d until it leaves the ISR", LEADER, FOLLOWER);
    var metadata = proxy.hold(ApiKeys.FETCH, "raft-client-" + LEADER);
    metadata.awaitRequest();
    pauseFollower(quorum);
    topic.write(LEADER, "all", 1, RECORDS);
    Experiment.require(quorum.logsWithin(LIMIT, LEADER, "version updated to 1"), "the ISR has not shrunk");

    Experiment.step("Resume %d, delay the AlterPartition request that adds it, and pause it again", FOLLOWER);
    var expansion = proxy.hold(ApiKeys.ALTER_PARTITION, String.valueOf(LEADER));
    quorum.signal(FOLLOWER, "CONT");
    expansion.awaitRequest();
    pauseFollower(quorum);

    Experiment.step("Control: write with acks=all while the metadata is delayed");
    Future<?> write = Executors.newSingleThreadExecutor().submit(() -> {
      topic.write(LEADER, "all", 1, RECORDS);
      return null;
    });
    Experiment.require(!isAcknowledged(write), "the leader does not wait for the joining follower");

    Experiment.step("Deliver the metadata record of the ISR shrink");
    metadata.release();
    if (!isAcknowledged(write)) return Experiment.notReproduced("the leader still waits for the joining follower");
    quorum.logsWithin(Duration.ZERO, LEADER, "partitionEpoch=1");

    Experiment.step("Deliver the AlterPartition request, kill %d, and resume %d", LEADER, FOLLOWER);
    proxy.hold(ApiKeys.ALTER_PARTITION, String.valueOf(LEADER)); // another shrink must not precede the kill
    expansion.release();
    Experiment.require(quorum.logsWithin(LIMIT, LEADER, "partitionEpoch=2"), "the ISR has not expanded");
    quorum.kill(LEADER);
    quorum.signal(FOLLOWER, "CONT");
    return checkNextLeader(topic);
  }

  private static void startAndWrite(OneTopic topic) throws Exception {
    topic.quorum.configure("replica.lag.time.max.ms", MAX_LAG.toMillis(), LEADER);
    topic.quorum.configure("broker.session.timeout.ms", 45_000, OneTopic.CONTROLLER); // outlasts each pause
    Experiment.step("Write to three replicas with acks=all and min.insync.replicas=2");
    topic.quorum.start(OneTopic.CONTROLLER, LEADER, FOLLOWER);
    topic.create(1, List.of(LEADER, FOLLOWER, OneTopic.CONTROLLER), Map.of("min.insync.replicas", "2"));
    topic.write(LEADER, "all", 1, RECORDS);
    topic.print(0);
    Experiment.require(topic.quorum.logLines(LEADER, "Shrinking ISR").isEmpty(), "a follower was too slow");
  }

  private static void pauseFollower(LocalQuorum quorum) throws Exception {
    quorum.signal(FOLLOWER, "STOP");
    Thread.sleep(2000); // its last fetch must expire, or the response would contain the next write
  }

  private static boolean isAcknowledged(Future<?> write) throws Exception {
    boolean done = Experiment.holdsWithin(LIMIT, write::isDone);
    if (done) write.get();
    Experiment.observe("%s within %d s", done ? "acknowledged" : "not acknowledged", LIMIT.toSeconds());
    return done;
  }

  private static Experiment.Outcome checkNextLeader(OneTopic topic) throws Exception {
    topic.awaitLeader(FOLLOWER, 0);
    topic.print(0);
    topic.quorum.logsWithin(LIMIT, OneTopic.CONTROLLER, "below high watermark");
    long end = topic.offset(0, OffsetSpec.latest());
    Experiment.observe("end offset %d after %d acknowledged records", end, WRITES * RECORDS);
    if (end >= WRITES * RECORDS) return Experiment.notReproduced("the new leader has all records");
    return Experiment.reproduced("a leader elected from the ISR lacks acknowledged records");
  }
}
