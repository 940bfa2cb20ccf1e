// Halts a voter that restarts while its leader is not in the voter set. RemovedLeaderKeepsLeading prolongs that state.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class UnattachedFetchHalts {
  public static void main(String[] arguments) {
    Experiment.run(arguments, UnattachedFetchHalts::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 3, List.of(1, 2, 3));
    int leader = RemovedLeaderKeepsLeading.removeLeaderSlowly(quorum).orElseThrow();
    int follower = leader % 3 + 1;
    Experiment.step("Restart follower %d", follower);
    quorum.kill(follower);
    quorum.start(follower);
    return quorum.haltsWithin(Duration.ofSeconds(60), follower, "Expected to be Follower");
  }
}
