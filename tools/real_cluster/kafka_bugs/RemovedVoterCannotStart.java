// Leaves a controller unable to start. It loses an election, follows the winner, and is removed from the voters and
// restarted in the same epoch.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class RemovedVoterCannotStart {
  private static final Duration FSYNC_DELAY = Duration.ofSeconds(2);
  private static final String STARTED = "Kafka Server started";
  private static final String FAILURE = "must be in the set of voters";
  private static final String VOTER_SET_READ = "Latest set of voters";

  public static void main(String[] arguments) {
    Experiment.run(arguments, RemovedVoterCannotStart::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 3, List.of(1, 2, 3));
    Path state = quorum.metadataDirectory(1).resolve("quorum-state");

    // A split vote would do too, but cannot be timed. A candidate syncs the directory after it has renamed the state
    // file and before it sends Vote requests, so a slow fsync leaves time to kill it.
    Experiment.step("Start voters 1 and 2, and kill 1 after it has voted for itself and before it requests votes");
    quorum.preventCandidacy(2);
    quorum.start(2);
    quorum.startWithSlowFsync(1, state.getParent(), FSYNC_DELAY);
    Experiment.await("the candidacy of 1", () -> hasField(state, "votedId", 1));
    quorum.kill(1);

    Experiment.step("Start 3, which wins that epoch, and then 1, which follows it");
    quorum.start(3);
    Requests.describe(quorum, 3);
    quorum.start(1);
    Requests.awaitCatchUp(quorum, 3, 1);
    Experiment.await("the start of 1", () -> !quorum.logLines(1, STARTED).isEmpty());
    Experiment.observe("quorum-state of 1: %s", Files.readString(state).strip());
    Experiment.require(hasField(state, "leaderEpoch", 1) && hasField(state, "leaderId", 3), "3 did not win epoch 1");

    Experiment.step("Remove 1 from the voters, and shut it down cleanly");
    int voterSets = quorum.logLines(1, VOTER_SET_READ).size();
    quorum.call(3, admin -> Requests.removeVoter(admin, 1));
    Experiment.await("1 to fetch its removal", () -> quorum.logLines(1, VOTER_SET_READ).size() > voterSets);
    Requests.describe(quorum, 3);
    quorum.stop(1);

    Experiment.step("Start 1 twice");
    if (starts(quorum) || starts(quorum)) return Experiment.notReproduced("the removed voter starts");

    Experiment.step("Recover: delete the quorum-state file of 1, and start it");
    Files.delete(state);
    starts(quorum);
    return Experiment.reproduced("the removed voter exits at every start");
  }

  private static boolean starts(LocalQuorum quorum) throws Exception {
    int starts = quorum.logLines(1, STARTED).size();
    int failures = quorum.logLines(1, FAILURE).size();
    quorum.start(1);
    Experiment.await("1 to start or exit", () -> !quorum.isAlive(1) || quorum.logLines(1, STARTED).size() > starts);
    if (quorum.isAlive(1)) {
      Experiment.observe("it starts");
      return true;
    }
    List<String> errors = quorum.logLines(1, FAILURE);
    Experiment.require(errors.size() > failures, "controller 1 exited for another reason");
    String error = errors.get(failures);
    Experiment.observe("it exits with %s", error.substring(0, error.indexOf(FAILURE) + FAILURE.length()));
    return false;
  }

  private static boolean hasField(Path state, String name, int value) throws IOException {
    return Files.exists(state) && Files.readString(state).contains("\"" + name + "\":" + value + ",");
  }
}
