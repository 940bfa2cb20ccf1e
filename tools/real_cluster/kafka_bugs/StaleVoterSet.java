// Loses an acknowledged metadata write on unmodified Kafka controllers. A former leader truncates its log, misses the
// growth of the quorum from three voters to five, and is then elected by two of the five.
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

public final class StaleVoterSet {
  private static final Duration NO_OPS = LocalQuorum.DEFAULT_NO_OP_INTERVAL;

  private final LocalQuorum quorum;

  StaleVoterSet(LocalQuorum quorum) {
    this.quorum = quorum;
  }

  public static void main(String[] arguments) {
    boolean workaround = List.of(arguments).contains("--workaround");
    Experiment.run(
        arguments, directory -> new StaleVoterSet(new LocalQuorum(directory, 5, List.of(1, 2, 3))).run(workaround));
  }

  private Experiment.Outcome run(boolean workaround) throws IOException, InterruptedException, TimeoutException {
    int stale = killLeaderWithUncommittedRecords();
    int second = stale % 3 + 1;
    int third = second % 3 + 1;

    Experiment.step("Start %d, %d, 4 and 5, and add 4 and 5 to the voters", second, third);
    quorum.start(NO_OPS, second, third, 4, 5);
    Requests.addVoter(quorum, second, 4);
    Requests.addVoter(quorum, second, 5);

    Experiment.step("Start %d, which truncates its log and catches up", stale);
    startAndCatchUp(stale, second);
    if (workaround) {
      Experiment.step("Restart %d", stale);
      quorum.kill(stale);
      startAndCatchUp(stale, second);
    }
    int killed = Requests.describe(quorum, second).leaderId() == second ? second : third;
    int survivor = killed == second ? third : second;

    Experiment.step("Kill %d, 4 and 5, which leaves two of five voters", killed);
    quorum.kill(killed, 4, 5);
    if (Requests.awaitElection(quorum, stale).isEmpty())
      return Experiment.notReproduced("the minority elected no leader");

    Experiment.step("Set %s=%s on the minority", Requests.SETTING.name(), Requests.SETTING.value());
    quorum.call(stale, Requests::writeSetting);
    String written = quorum.call(stale, admin -> Requests.readSetting(admin).orElseThrow());
    Experiment.observe("acknowledged; the minority reads %s", written);

    Experiment.step("Kill the minority, and start %d, 4 and 5", killed);
    quorum.kill(stale, survivor);
    quorum.start(NO_OPS, killed, 4, 5);
    Requests.describe(quorum, killed);
    Thread.sleep(5000); // until the new leader has applied its log
    Optional<String> value = quorum.call(killed, Requests::readSetting);
    Experiment.observe("the majority reads %s", value.orElse("no value"));
    Experiment.require(value.isEmpty(), "the majority has a write that it cannot have received");
    return Experiment.reproduced("an acknowledged write is lost");
  }

  /** Starts and kills voters 1 to 3, and returns their leader. */
  int killLeaderWithUncommittedRecords() throws IOException, InterruptedException, TimeoutException {
    Experiment.step("Start voters 1, 2 and 3, with a no-op record every 10 ms as the write load");
    quorum.start(Duration.ofMillis(10), 1, 2, 3);
    int leader = Requests.describe(quorum, 1).leaderId();

    Experiment.step("Kill both followers, and then leader %d, which has uncommitted records by then", leader);
    quorum.kill(leader % 3 + 1, (leader + 1) % 3 + 1);
    Thread.sleep(LocalQuorum.FETCH_TIMEOUT.toMillis());
    quorum.kill(leader);
    return leader;
  }

  void startAndCatchUp(int node, int bootstrap) throws IOException, InterruptedException, TimeoutException {
    quorum.start(NO_OPS, node);
    Requests.awaitCatchUp(quorum, bootstrap, node);
    Thread.sleep(5000); // until its controller has started too
  }
}
