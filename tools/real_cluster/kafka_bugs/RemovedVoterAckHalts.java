// Halts the leader. A paused voter is removed, and then responds to an earlier BeginQuorumEpoch request.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class RemovedVoterAckHalts {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  public static void main(String[] arguments) {
    Experiment.run(arguments, RemovedVoterAckHalts::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 3, List.of(1, 2, 3));
    quorum.configure("controller.quorum.request.timeout.ms", LIMIT.toMillis(), 1, 2, 3); // longer than the pause
    Experiment.step("Start voters 1, 2 and 3");
    quorum.start(1, 2, 3);
    int leader = Requests.describe(quorum, 1).leaderId();
    int follower = leader % 3 + 1;
    Requests.awaitCatchUp(quorum, leader, follower);

    Experiment.step("Pause follower %d, remove it from the voters, and resume it", follower);
    quorum.signal(follower, "STOP");
    Thread.sleep(LocalQuorum.FETCH_TIMEOUT.toMillis()); // until the leader has sent BeginQuorumEpoch
    quorum.call(leader, admin -> Requests.removeVoter(admin, follower));
    quorum.signal(follower, "CONT");
    return quorum.haltsWithin(LIMIT, leader, "Unexpected acknowledgement from non-voter");
  }
}
