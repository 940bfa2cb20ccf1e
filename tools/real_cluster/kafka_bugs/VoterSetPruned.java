// Leaves a voter without a voter set. It writes a snapshot that ends just before an uncommitted voter change, and then
// truncates that change. A snapshot after every commit only makes that coincidence easy to arrange.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

public final class VoterSetPruned {
  private static final List<Integer> VOTERS = List.of(1, 2, 3, 4, 5);
  private static final int[] ALL = VOTERS.stream().mapToInt(Integer::intValue).toArray();
  private static final int VICTIM = 5;
  private static final String FETCH_TIMEOUT = "controller.quorum.fetch.timeout.ms";
  private static final String VOTER_SET_READ = "Latest set of voters";
  private static final String SNAPSHOT_WRITTEN = "Successfully wrote snapshot";
  private static final String STARTED = "Kafka Server started";

  public static void main(String[] arguments) {
    Experiment.run(arguments, VoterSetPruned::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, VOTERS.size(), VOTERS);
    quorum.configure(FETCH_TIMEOUT, Experiment.WAIT_LIMIT.toMillis(), ALL);
    quorum.configure("metadata.log.max.record.bytes.between.snapshots", 1, VICTIM);
    quorum.preventCandidacy(VICTIM);
    Experiment.step("Start five voters without no-op records");
    quorum.start(Duration.ZERO, ALL);
    for (int node : ALL) Experiment.await("the start of " + node, () -> !quorum.logLines(node, STARTED).isEmpty());
    int leader = Requests.describe(quorum, 1).leaderId();
    int[] others =
        VOTERS.stream().mapToInt(Integer::intValue).filter(node -> node != leader && node != VICTIM).toArray();
    Thread.sleep(5000); // until the controllers have registered

    Experiment.step(
        "Pause %d, commit a write, kill the other followers, and remove %d from the voters", VICTIM, others[0]);
    quorum.signal(VICTIM, "STOP");
    Thread.sleep(2000); // until its last Fetch has completed
    quorum.call(leader, Requests::writeSetting);
    quorum.kill(others);
    try (Admin admin = quorum.connect(leader)) {
      Requests.removeVoter(admin, others[0]);
    } catch (ExecutionException expected) {
      Experiment.observe("the request fails with %s", expected.getCause().getClass().getSimpleName());
    }

    Experiment.step("Resume %d, which fetches both and writes a snapshot of the write", VICTIM);
    resumeUntilSnapshot(quorum);

    Experiment.step("Pause %d again, kill leader %d, and start the others", VICTIM, leader);
    quorum.signal(VICTIM, "STOP");
    quorum.kill(leader);
    quorum.configure(FETCH_TIMEOUT, LocalQuorum.FETCH_TIMEOUT.toMillis(), others);
    quorum.start(LocalQuorum.DEFAULT_NO_OP_INTERVAL, others);
    Requests.describe(quorum, others[0]);

    Experiment.step("Resume %d, which truncates the removal and writes another snapshot, and restart it", VICTIM);
    resumeUntilSnapshot(quorum);
    Experiment.require(quorum.logsWithin(Duration.ZERO, VICTIM, "Truncated to offset"), "it did not truncate its log");
    quorum.kill(VICTIM);
    int voterSets = quorum.logLines(VICTIM, VOTER_SET_READ).size();
    quorum.start(VICTIM);
    Experiment.await("the restart", () -> quorum.logLines(VICTIM, STARTED).size() > 1);
    if (quorum.logLines(VICTIM, VOTER_SET_READ).size() > voterSets) {
      return Experiment.notReproduced("the voter reads a voter set when it starts");
    }
    return Experiment.reproduced("a voter has no voter set, even after a restart");
  }

  private static void resumeUntilSnapshot(LocalQuorum quorum) throws Exception {
    int snapshots = quorum.logLines(VICTIM, SNAPSHOT_WRITTEN).size();
    quorum.signal(VICTIM, "CONT");
    Experiment.await("a snapshot", () -> quorum.logLines(VICTIM, SNAPSHOT_WRITTEN).size() > snapshots);
  }
}
