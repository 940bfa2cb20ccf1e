// Leaves an observer behind for good. It is paused while it fetches a snapshot, which the leader deletes meanwhile.
// Small responses, frequent snapshots and a short retention only make that coincidence easy to arrange.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class SnapshotFetchStalls {
  private static final int LEADER = 1;
  private static final int OBSERVER = 2;
  private static final int BOOTSTRAP = 3; // a Fetch request to the leader as a bootstrap server would end the transfer
  private static final String FIRST_SEGMENT = "00000000000000000000.log";
  private static final Duration LIMIT = LocalQuorum.FETCH_TIMEOUT.multipliedBy(6);

  public static void main(String[] arguments) {
    Experiment.run(arguments, SnapshotFetchStalls::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 3, List.of(LEADER));
    quorum.configure("controller.quorum.bootstrap.servers", LocalQuorum.HOST + ":" + quorum.port(BOOTSTRAP), OBSERVER);
    quorum.configure("metadata.log.max.record.bytes.between.snapshots", 1000, LEADER);
    quorum.configure("metadata.log.segment.ms", 1000, LEADER);
    quorum.configure("metadata.max.retention.bytes", 1, LEADER);
    quorum.configure("controller.quorum.fetch.snapshot.max.bytes", 1, LEADER, OBSERVER);
    Path leaderLog = quorum.metadataDirectory(LEADER);

    Experiment.step("Start the only voter, and wait until it has deleted the start of its log");
    quorum.start(LEADER, BOOTSTRAP);
    Requests.describe(quorum, LEADER);
    Experiment.await("the first cleaning of the log", () -> !Files.exists(leaderLog.resolve(FIRST_SEGMENT)));

    Experiment.step("Start an observer, and pause it while it fetches a snapshot");
    quorum.start(OBSERVER);
    Experiment.await("a snapshot transfer", () -> !partialSnapshots(quorum).isEmpty());
    quorum.signal(OBSERVER, "STOP");
    List<String> partial = partialSnapshots(quorum);
    Experiment.require(!partial.isEmpty(), "the transfer ended before the pause");
    String snapshot = partial.get(0).substring(0, "00000000000000000000-0000000000".length()) + ".checkpoint";

    Experiment.step("Resume it once the leader has deleted %s", snapshot);
    Experiment.await("the deletion of the snapshot", () -> !Files.exists(leaderLog.resolve(snapshot)));
    quorum.signal(OBSERVER, "CONT");
    boolean abandons = Experiment.holdsWithin(LIMIT, () -> !partialSnapshots(quorum).contains(partial.get(0)));
    int errors = quorum.logLines(OBSERVER, "UNKNOWN_SERVER_ERROR in FETCH_SNAPSHOT response").size();
    Experiment.observe("%d FetchSnapshot requests failed with UNKNOWN_SERVER_ERROR", errors);
    if (abandons) return Experiment.notReproduced("the observer abandons the transfer");
    Experiment.require(errors > 0, "the transfer has stalled for another reason");
    return Experiment.reproduced("after " + LIMIT.toSeconds() + " s the observer still asks for the deleted snapshot");
  }

  private static List<String> partialSnapshots(LocalQuorum quorum) throws IOException {
    Path log = quorum.metadataDirectory(OBSERVER);
    if (!Files.isDirectory(log)) return List.of();
    try (var files = Files.list(log)) {
      return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".part")).toList();
    }
  }
}
