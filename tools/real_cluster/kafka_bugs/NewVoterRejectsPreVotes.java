// Leaves three of four voters without a leader. The leader is killed before the new voter has fetched its addition.
// A slow fsync on the new voter only makes that interval long enough to hit.
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class NewVoterRejectsPreVotes {
  private static final int ADDED = 4;
  private static final Duration FSYNC_DELAY = Duration.ofSeconds(6);
  private static final String VOTER_SET_READ = "Latest set of voters";

  public static void main(String[] arguments) {
    Experiment.run(arguments, NewVoterRejectsPreVotes::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, ADDED, List.of(1, 2, 3));
    Experiment.step("Start voters 1, 2 and 3, and observer %d with a slow disk", ADDED);
    quorum.start(1, 2, 3);
    int leader = Requests.describe(quorum, 1).leaderId();
    int follower = leader % 3 + 1;
    quorum.startWithSlowFsync(ADDED, quorum.metadataDirectory(ADDED).resolve("00000000000000000000.log"), FSYNC_DELAY);
    Experiment.await("the start of the observer", () -> !quorum.logLines(ADDED, "Kafka Server started").isEmpty());

    Experiment.step("Add %d to the voters, and kill leader %d", ADDED, leader);
    Requests.addVoter(quorum, leader, ADDED);
    quorum.kill(leader);
    boolean elects = Requests.awaitElection(quorum, follower).isPresent();
    if (elects) return Experiment.notReproduced("the other three voters elected a leader");
    Experiment.require(hasAddition(quorum, follower) && !hasAddition(quorum, ADDED), "the kill was mistimed");
    Experiment.observe("%d has rejected %d vote requests", ADDED, quorum.logLines(ADDED, "is rejected").size());

    Experiment.step("Recover: restart %d", ADDED);
    quorum.kill(ADDED);
    quorum.start(ADDED);
    Requests.awaitElection(quorum, follower);
    return Experiment.reproduced("three of four voters elect no leader");
  }

  private static boolean hasAddition(LocalQuorum quorum, int node) throws IOException {
    return quorum.logLines(node, VOTER_SET_READ).stream().anyMatch(line -> line.contains("ReplicaKey(id=" + ADDED));
  }
}
