// Replays saved kraftsim failures against a build of Kafka. Copy this file into the tests of a module.
//
// System properties:
//   kraftsim.failures    the directory with the saved *.json files; default src/test/resources/kraftsim
//   kraftsim.kafka.home  the Kafka source tree or distribution to test; default the parent of the working directory
//   kraftsim.command     the kraftsim program; default kraftsim, from PATH
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Has one test for each saved failure. It passes if the replay violates no invariant. */
public class KraftsimReplayTest {
  @TestFactory
  Stream<DynamicTest> savedFailures() throws IOException {
    Path directory = Path.of(System.getProperty("kraftsim.failures", "src/test/resources/kraftsim"));
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
    assertFalse(files.isEmpty(), "expected saved failures (*.json) in " + directory.toAbsolutePath());
    return files.stream().map(
        file -> DynamicTest.dynamicTest(directory.relativize(file).toString(), () -> replay(file.toAbsolutePath())));
  }

  private static void replay(Path file) throws IOException, InterruptedException {
    String kraftsim = System.getProperty("kraftsim.command", "kraftsim");
    String home = System.getProperty("kraftsim.kafka.home", "..");
    Process process =
        new ProcessBuilder(kraftsim, "replay", file.toString(), "--kafka-home", home).redirectErrorStream(true).start();
    try {
      String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, process.waitFor(), report);
    } finally {
      process.destroy();
    }
  }
}
