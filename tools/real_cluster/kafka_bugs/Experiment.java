// The entry point, output and waiting that all reproductions share.
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

final class Experiment {
  static final Duration WAIT_LIMIT = Duration.ofMinutes(5);

  enum Outcome { REPRODUCED, NOT_REPRODUCED }

  /** The steps of a reproduction. They throw an exception if the bug's preconditions could not be established. */
  interface Steps {
    Outcome run(Path directory) throws Exception;
  }

  private static final int EXIT_NOT_REPRODUCED = 0;
  private static final int EXIT_REPRODUCED = 10;
  private static final int EXIT_INCOMPLETE = 11;

  private Experiment() {}

  /** Runs the steps in the empty directory that the first argument names, and exits. */
  static void run(String[] arguments, Steps steps) {
    try {
      Outcome outcome = steps.run(Path.of(arguments[0]).toAbsolutePath());
      System.exit(outcome == Outcome.REPRODUCED ? EXIT_REPRODUCED : EXIT_NOT_REPRODUCED);
    } catch (Exception error) {
      error.printStackTrace();
      System.exit(EXIT_INCOMPLETE);
    }
  }

  static Outcome reproduced(String effect) {
    step("Reproduced: %s.", effect);
    return Outcome.REPRODUCED;
  }

  static Outcome notReproduced(String reason) {
    step("Not reproduced: %s.", reason);
    return Outcome.NOT_REPRODUCED;
  }

  static void step(String format, Object... values) {
    System.out.println(String.format(format, values));
  }

  static void observe(String format, Object... values) {
    step("  " + format, values);
  }

  static void require(boolean precondition, String failure) {
    if (!precondition) throw new IllegalStateException(failure);
  }

  static void await(String description, Callable<Boolean> condition) throws Exception {
    if (!holdsWithin(WAIT_LIMIT, condition)) throw new TimeoutException("timed out waiting for " + description);
  }

  static boolean holdsWithin(Duration limit, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - deadline > 0) return false;
      Thread.sleep(200);
    }
    return true;
  }
}
