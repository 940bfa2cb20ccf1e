// Shows that a single voter acknowledges a write before the fsync of its metadata log returns. strace delays the
// leader's fsync calls and records their return. A quorum of two voters is the control.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

public final class CommitBeforeFsync {
  private static final Duration FSYNC_DELAY = Duration.ofSeconds(4);
  private static final String SEGMENT = "00000000000000000000.log";

  public static void main(String[] arguments) {
    Experiment.run(arguments, CommitBeforeFsync::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    Experiment.step("Start a single voter, and delay each fsync of its metadata log by %d s", FSYNC_DELAY.toSeconds());
    LocalQuorum single = new LocalQuorum(directory.resolve("single"), 1, List.of(1));
    boolean early = acknowledgesBeforeFsync(single);
    single.kill(1);
    if (!early) return Experiment.notReproduced("the single voter waits for its fsync");

    Experiment.step("Control: start two voters, with the same delay on the leader only");
    LocalQuorum pair = new LocalQuorum(directory.resolve("pair"), 2, List.of(1, 2));
    pair.preventCandidacy(2);
    pair.start(2);
    Experiment.require(!acknowledgesBeforeFsync(pair), "the control also acknowledged the write before the fsync");
    return Experiment.reproduced("a single voter acknowledges a write that is not yet durable");
  }

  private static boolean acknowledgesBeforeFsync(LocalQuorum quorum) throws Exception {
    quorum.configure("metadata.max.idle.interval.ms", 0, 1); // no no-op records, so only the write causes an fsync
    Path trace = quorum.startWithSlowFsync(1, quorum.metadataDirectory(1).resolve(SEGMENT), FSYNC_DELAY);
    quorum.call(1, Requests::quorumInfo);
    long before = awaitIdle(trace);
    Experiment.require(Requests.describe(quorum, 1).leaderId() == 1, "controller 1 is not the leader");

    Experiment.step("Set %s=%s", Requests.SETTING.name(), Requests.SETTING.value());
    long atResponse;
    try (Admin admin = quorum.connect(1)) {
      Requests.writeSetting(admin);
      atResponse = returnedFsyncs(trace) - before;
    }
    long inTotal = awaitIdle(trace) - before;
    Experiment.observe("acknowledged when %d of %d fsync calls had returned", atResponse, inTotal);
    Experiment.require(inTotal > 0, "strace recorded no fsync for the write");
    return atResponse == 0;
  }

  /** Waits until no fsync is in progress, and returns the number of calls so far. */
  private static long awaitIdle(Path trace) throws Exception {
    long[] count = {returnedFsyncs(trace)};
    Experiment.await("an idle metadata log", () -> {
      long previous = count[0];
      Thread.sleep(FSYNC_DELAY.multipliedBy(2).toMillis());
      count[0] = returnedFsyncs(trace);
      return count[0] == previous;
    });
    return count[0];
  }

  private static long returnedFsyncs(Path trace) throws IOException {
    return Files.readAllLines(trace).stream().filter(line -> line.contains("= 0")).count();
  }
}
