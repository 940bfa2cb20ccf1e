// Leaves a quorum with a leader that is not a voter. Its removal commits after the request has timed out.
// A broker that starts afterwards finds no controller.
import static java.util.Collections.nCopies;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

public final class RemovedLeaderKeepsLeading {
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30); // longer than the pause
  private static final int BROKER = 4;
  private static final String REGISTERED = "Successfully registered broker";

  public static void main(String[] arguments) {
    Experiment.run(arguments, RemovedLeaderKeepsLeading::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    List<LocalQuorum.Role> roles = new ArrayList<>(nCopies(3, LocalQuorum.Role.CONTROLLER));
    roles.add(LocalQuorum.Role.BROKER);
    LocalQuorum quorum = new LocalQuorum(directory, roles, List.of(1, 2, 3));
    quorum.configure("initial.broker.registration.timeout.ms", Duration.ofHours(1).toMillis(), BROKER);
    OptionalInt leader = removeLeaderSlowly(quorum);
    if (leader.isEmpty()) return Experiment.notReproduced("the removed leader resigns");

    Experiment.step("Start broker %d", BROKER);
    quorum.start(BROKER);
    boolean registers = quorum.logsWithin(Duration.ofSeconds(60), BROKER, REGISTERED);
    Experiment.observe(registers ? "it registers" : "it does not register within 60 s");

    Experiment.step("Workaround: stop the removed leader");
    quorum.stop(leader.getAsInt());
    Experiment.require(quorum.logsWithin(FETCH_TIMEOUT.multipliedBy(3), BROKER, REGISTERED), "it does not register");
    return Experiment.reproduced("controller " + leader.getAsInt() + " leads although it is not a voter");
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
