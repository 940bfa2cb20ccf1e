// Elects a leader with two of four voters. A former leader replaces its log with a snapshot that ends before that log
// did, and ignores the snapshot's voter set.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

public final class StaleVoterSetAfterSnapshot {
  private static final List<Integer> INITIAL_VOTERS = List.of(1, 2, 3);

  public static void main(String[] arguments) {
    Experiment.run(arguments, StaleVoterSetAfterSnapshot::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 4, INITIAL_VOTERS);
    StaleVoterSet steps = new StaleVoterSet(quorum);
    int stale = steps.killLeaderWithUncommittedRecords();
    int second = stale % 3 + 1;
    int third = second % 3 + 1;

    Experiment.step("Start %d, %d and 4 with frequent snapshots, and add 4 to the voters", second, third);
    quorum.configure("metadata.log.max.record.bytes.between.snapshots", 1000, second, third, 4);
    quorum.configure("metadata.max.retention.bytes", 1000, second, third, 4);
    quorum.start(LocalQuorum.DEFAULT_NO_OP_INTERVAL, second, third, 4);
    Requests.addVoter(quorum, second, 4);
    var grown = Requests.describe(quorum, second);

    Experiment.step("Wait until the leader has deleted its log beyond that change");
    Path leaderLog = quorum.metadataDirectory(grown.leaderId());
    Experiment.await("the log's deletion", () -> logStartOffset(leaderLog) >= grown.highWatermark());

    Experiment.step("Start %d, which fetches a snapshot and catches up", stale);
    steps.startAndCatchUp(stale, second);
    List<String> replacements = quorum.logLines(stale, "Fully truncated the log");
    Experiment.require(!replacements.isEmpty(), "the former leader did not fetch a snapshot");
    Experiment.require(quorum.logLines(stale, "Truncated to offset").isEmpty(), "the former leader truncated its log");
    Experiment.observe("its log starts at offset %d", logStartOffset(quorum.metadataDirectory(stale)));
    int killed = Requests.describe(quorum, second).leaderId() == second ? second : third;

    Experiment.step("Kill %d and 4, which leaves two of four voters", killed);
    quorum.kill(killed, 4);
    var elected = Requests.awaitElection(quorum, stale);
    if (elected.isEmpty()) return Experiment.notReproduced("two of four voters elected no leader");
    Experiment.require(
        Requests.voterIds(elected.get()).equals(INITIAL_VOTERS), "the leader has an unexpected voter set");
    return Experiment.reproduced("a replica leads with the voter set from before the snapshot that it fetched");
  }

  /** The end offset of the oldest snapshot. Until the first deletion, that is the bootstrap snapshot at offset 0. */
  private static long logStartOffset(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString())
          .filter(name -> name.matches("\\d+-\\d+\\.checkpoint"))
          .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('-'))))
          .min()
          .orElse(0);
    }
  }
}
