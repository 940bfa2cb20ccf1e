// Formats, starts and kills the controller processes of a dynamic quorum on the loopback interface,
// and sends Admin API requests to them.
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

final class LocalQuorum {
  static final String HOST = "127.0.0.1";
  static final String LISTENER = "CONTROLLER";
  /** Much longer than the default, so that a busy machine causes no elections. */
  static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);
  static final Duration DEFAULT_NO_OP_INTERVAL = Duration.ofMillis(500);
  private static final Duration RETRY_LIMIT = Duration.ofMinutes(5);

  /** An Admin API call. It throws NoSuchElementException if the response does not yet contain the expected entry. */
  interface Call<T> {
    T apply(Admin admin) throws ExecutionException, InterruptedException;
  }

  private final Path directory;
  private final List<Integer> initialVoters;
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final Map<Integer, Process> running = new ConcurrentSkipListMap<>();

  /** Formats the log directories of nodes 1 to {@code size}. Their processes are killed when this JVM exits. */
  LocalQuorum(Path directory, int size, List<Integer> initialVoters) throws IOException {
    this.directory = directory;
    this.initialVoters = initialVoters;
    Runtime.getRuntime().addShutdownHook(new Thread(() -> running.values().forEach(Process::destroyForcibly)));
    choosePorts(size);
    format();
  }

  int port(int node) {
    return ports.get(node);
  }

  void start(Duration noOpInterval, int... nodes) throws IOException {
    for (int node : nodes) {
      List<String> command = new ArrayList<>(List.of("java", "-Xmx256m", "-XX:+UseSerialGC"));
      command.add("-XX:TieredStopAtLevel=1");
      command.add("-Dlog=" + directory.resolve(node + ".log"));
      for (String key : List.of("log4j2.configurationFile", "log4j.configuration")) {
        if (System.getProperty(key) != null) command.add("-D" + key + "=" + System.getProperty(key));
      }
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), "kafka.Kafka"));
      command.add(writeConfiguration(node, noOpInterval));
      var output = ProcessBuilder.Redirect.appendTo(directory.resolve(node + ".out").toFile());
      running.put(node, new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start());
    }
  }

  void kill(int... nodes) throws InterruptedException {
    for (int node : nodes) running.get(node).destroyForcibly();
    for (int node : nodes) running.remove(node).waitFor();
  }

  <T> T call(int node, Call<T> call) throws InterruptedException, TimeoutException {
    return call(node, RETRY_LIMIT, call);
  }

  /** Retries the call until it succeeds, with {@code node} as the bootstrap controller. */
  <T> T call(int node, Duration limit, Call<T> call) throws InterruptedException, TimeoutException {
    Map<String, Object> config =
        Map.of("bootstrap.controllers", address(node), "request.timeout.ms", 8000, "default.api.timeout.ms", 8000);
    long deadline = System.nanoTime() + limit.toNanos();
    while (true) {
      if (!running.get(node).isAlive()) throw new IllegalStateException("controller " + node + " has exited");
      try (Admin admin = Admin.create(config)) {
        return call.apply(admin);
      } catch (ExecutionException | NoSuchElementException error) {
        if (System.nanoTime() - deadline > 0) throw new TimeoutException("controller " + node + ": " + error);
      }
      Thread.sleep(2000);
    }
  }

  private String address(int node) {
    return HOST + ":" + port(node);
  }

  private void choosePorts(int size) throws IOException {
    while (ports.size() < size) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
        if (!ports.containsValue(socket.getLocalPort())) ports.put(ports.size() + 1, socket.getLocalPort());
      }
    }
  }

  private void format() throws IOException {
    String clusterId = Uuid.randomUuid().toString();
    String voters = initialVoters.stream()
                        .map(node -> node + "@" + address(node) + ":" + Uuid.randomUuid())
                        .collect(Collectors.joining(","));
    for (int node : ports.keySet()) {
      String membership = initialVoters.contains(node) ? "--initial-controllers=" + voters : "--no-initial-controllers";
      String[] arguments = {
          "format", "-t", clusterId, "-c", writeConfiguration(node, DEFAULT_NO_OP_INTERVAL), membership};
      if (StorageTool.execute(arguments, new PrintStream(OutputStream.nullOutputStream())) != 0) {
        throw new IOException("cannot format the log directory of controller " + node);
      }
    }
  }

  private String writeConfiguration(int node, Duration noOpInterval) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("process.roles=controller");
    lines.add("node.id=" + node);
    lines.add("listeners=" + LISTENER + "://" + address(node));
    lines.add("controller.listener.names=" + LISTENER);
    lines.add("log.dirs=" + directory.resolve("data-" + node));
    lines.add("controller.quorum.bootstrap.servers="
        + initialVoters.stream().map(this::address).collect(Collectors.joining(",")));
    lines.add("controller.quorum.fetch.timeout.ms=" + FETCH_TIMEOUT.toMillis());
    lines.add("controller.quorum.election.timeout.ms=4000");
    lines.add("metadata.max.idle.interval.ms=" + noOpInterval.toMillis());
    return Files.write(directory.resolve(node + ".properties"), lines).toString();
  }
}
