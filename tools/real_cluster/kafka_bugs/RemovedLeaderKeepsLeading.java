// Leaves a quorum with a leader that is not a voter. Its removal commits after the request has timed out.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

public final class RemovedLeaderKeepsLeading {
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30); // longer than the pause

  public static void main(String[] arguments) {
    Experiment.run(arguments, directory -> {
      OptionalInt leader = removeLeaderSlowly(new LocalQuorum(directory, 3, List.of(1, 2, 3)));
      if (leader.isEmpty()) return Experiment.notReproduced("the removed leader resigns");
      return Experiment.reproduced("controller " + leader.getAsInt() + " leads although it is not a voter");
    });
  }

  /** Returns the removed leader if it still leads. */
  static OptionalInt removeLeaderSlowly(LocalQuorum quorum) throws Exception {
    quorum.configure("controller.quorum.fetch.timeout.ms", FETCH_TIMEOUT.toMillis(), 1, 2, 3);
    Experiment.step("Start voters 1, 2 and 3");
    quorum.start(1, 2, 3);
    int leader = Requests.describe(quorum, 1).leaderId();
    int follower = leader % 3 + 1;
    Requests.awaitCatchUp(quorum, leader, follower);

    Experiment.step("Pause follower %d until the removal of leader %d has timed out", follower, leader);
    quorum.signal(follower, "STOP");
    try (Admin admin = quorum.connect(leader)) {
      Requests.removeVoter(admin, leader);
    } catch (ExecutionException expected) {
      Experiment.observe("the request fails with %s", expected.getCause().getClass().getSimpleName());
    }
    quorum.signal(follower, "CONT");
    quorum.call(follower, Requests::writeSetting); // commits the removal too
    Thread.sleep(FETCH_TIMEOUT.multipliedBy(2).toMillis());
    var after = Requests.describe(quorum, follower);
    Experiment.require(!Requests.voterIds(after).contains(leader), "the leader was not removed");
    return after.leaderId() == leader ? OptionalInt.of(leader) : OptionalInt.empty();
  }
}
