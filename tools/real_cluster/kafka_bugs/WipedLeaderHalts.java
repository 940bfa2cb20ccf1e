// Halts a former leader that starts on a new disk before the other voters have replaced it.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class WipedLeaderHalts {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  public static void main(String[] arguments) {
    Experiment.run(arguments, WipedLeaderHalts::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 3, List.of(1, 2, 3));
    quorum.configure("controller.quorum.fetch.timeout.ms", LIMIT.toMillis(), 1, 2, 3); // longer than a start takes
    Experiment.step("Start voters 1, 2 and 3");
    quorum.start(1, 2, 3);
    int leader = Requests.describe(quorum, 1).leaderId();

    Experiment.step("Kill leader %d, and start it on a new disk", leader);
    quorum.kill(leader);
    quorum.replaceDisk(leader);
    quorum.start(leader);
    return quorum.haltsWithin(LIMIT, leader, "inconsistent with current leader");
  }
}
