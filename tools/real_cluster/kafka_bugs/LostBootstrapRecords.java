// Before Kafka 4.1, a controller that resigns before it has appended the bootstrap records does not write them again.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public final class LostBootstrapRecords {
  /** Longer than the 1.5 fetch timeouts after which a leader without followers resigns. */
  private static final Duration LINGER = LocalQuorum.FETCH_TIMEOUT.multipliedBy(2);
  private static final String ACTIVATION = "Performing controller activation";

  public static void main(String[] arguments) {
    Experiment.run(arguments, LostBootstrapRecords::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, 2, List.of(1, 2));
    quorum.configure("controller.quorum.append.linger.ms", LINGER.toMillis(), 1);
    quorum.configure("controller.quorum.fetch.timeout.ms", Duration.ofHours(1).toMillis(), 2);
    quorum.preventCandidacy(2);

    Experiment.step("Start voters 1 and 2 of a new cluster");
    quorum.start(1, 2);
    Experiment.await("the first activation", () -> quorum.logLines(1, ACTIVATION).size() == 1);

    Experiment.step("Kill voter 2, and restart it after leader 1 has resigned");
    quorum.kill(2);
    // Until then, its EndQuorumEpoch request would make voter 2 a candidate.
    Experiment.await("the end of the resignation", () -> !quorum.logLines(1, "from ResignedState").isEmpty());
    quorum.start(2);
    Experiment.await("the second activation", () -> quorum.logLines(1, ACTIVATION).size() == 2);

    List<String> activations = quorum.logLines(1, ACTIVATION);
    activations.forEach(line -> Experiment.observe("%s", line));
    if (activations.get(1).contains("bootstrap record")) {
      return Experiment.notReproduced("the controller writes the bootstrap records again");
    }
    return Experiment.reproduced("the controller is active without the bootstrap records");
  }
}
