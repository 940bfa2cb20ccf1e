// Leaves a quorum without a leader although every disk is intact. The leader of two voters removes itself and is killed
// before the other voter has the record. It then never becomes a candidate, and rejects the other voter's shorter log.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;

public final class TwoVoterDeadlock {
  private static final String VOTER_SET_READ = "Latest set of voters";
  private static final String VOTE_REJECTED = "is rejected";
  private static final String QUORUM_STATE = "quorum-state";

  public static void main(String[] arguments) {
    Experiment.run(arguments, TwoVoterDeadlock::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 2, List.of(1, 2));
    Experiment.step("Start voters 1 and 2, and set %s=%s", Requests.SETTING.name(), Requests.SETTING.value());
    quorum.start(1, 2);
    quorum.call(1, Requests::writeSetting);
    int leader = Requests.describe(quorum, 1).leaderId();
    int follower = 3 - leader;

    Experiment.step("Kill follower %d, and remove leader %d from the voters", follower, leader);
    int voterSets = quorum.logLines(leader, VOTER_SET_READ).size();
    quorum.kill(follower);
    try (Admin admin = quorum.connect(leader)) {
      Requests.removeVoter(admin, leader);
    } catch (ExecutionException expected) {
      Experiment.observe("the request fails with %s", expected.getCause().getClass().getSimpleName());
    }
    Experiment.require(quorum.logLines(leader, VOTER_SET_READ).size() > voterSets, "the removal was not appended");

    Experiment.step("Kill %d, and start both", leader);
    quorum.kill(leader);
    int earlierRejections = quorum.logLines(leader, VOTE_REJECTED).size();
    quorum.start(1, 2);
    if (Requests.awaitElection(quorum, follower).isPresent()) {
      return Experiment.notReproduced("the quorum elected a leader");
    }
    int rejections = quorum.logLines(leader, VOTE_REJECTED).size() - earlierRejections;
    Experiment.observe("%d has rejected %d vote requests", leader, rejections);
    Experiment.require(quorum.isAlive(leader) && rejections > 0, "the former leader does not respond to vote requests");

    Experiment.step("Recover: kill both, copy the metadata log of %d to %d except %s, and start %d", leader, follower,
        QUORUM_STATE, follower);
    quorum.kill(1, 2);
    copyLog(quorum.metadataDirectory(leader), quorum.metadataDirectory(follower));
    quorum.start(follower);
    if (Requests.awaitElection(quorum, follower).isPresent()) {
      String value = quorum.call(follower, admin -> Requests.readSetting(admin).orElseThrow());
      Experiment.observe("it reads %s", value);
    }
    return Experiment.reproduced("two running controllers with intact disks elect no leader");
  }

  /** The target keeps its own epoch and vote. */
  private static void copyLog(Path source, Path target) throws IOException {
    for (Path file : logFiles(target)) Files.delete(file);
    for (Path file : logFiles(source)) Files.copy(file, target.resolve(file.getFileName()));
  }

  private static List<Path> logFiles(Path directory) throws IOException {
    try (var files = Files.list(directory)) {
      return files.filter(file -> !file.endsWith(QUORUM_STATE)).toList();
    }
  }
}
