// Formats, starts and kills the controller and broker processes of a dynamic quorum on the loopback interface,
// and sends Admin API requests to them.
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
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
  private static final String ELECTION_TIMEOUT = "controller.quorum.election.timeout.ms";
  private static final String NO_VOTERS = "--no-initial-controllers";

  enum Role { CONTROLLER, BROKER, COMBINED }

  /** An Admin API call. It throws NoSuchElementException if the response does not yet contain the expected entry. */
  interface Call<T> {
    T apply(Admin admin) throws ExecutionException, InterruptedException;
  }

  private record Node(Role role, int controllerPort, int brokerPort, Map<String, Object> overrides) {}

  private final Path directory;
  private final List<Integer> initialVoters;
  private final List<String> formatOptions;
  private final String clusterId = Uuid.randomUuid().toString();
  private final Set<Integer> usedPorts = new HashSet<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, String> classPaths = new TreeMap<>();
  private final Map<Integer, Process> running = new ConcurrentSkipListMap<>();

  /** A quorum of controllers 1 to {@code size}, without brokers. */
  LocalQuorum(Path directory, int size, List<Integer> initialVoters) throws IOException {
    this(directory, Collections.nCopies(size, Role.CONTROLLER), initialVoters);
  }

  /** Formats a log directory for each role, from node 1 on. The processes are killed when this JVM exits. */
  LocalQuorum(Path directory, List<Role> roles, List<Integer> initialVoters) throws IOException {
    this(directory, roles, initialVoters, List.of());
  }

  /** {@code formatOptions} are further options of kafka-storage.sh format, such as --release-version=3.9. */
  LocalQuorum(Path directory, List<Role> roles, List<Integer> initialVoters, List<String> formatOptions)
      throws IOException {
    this.formatOptions = formatOptions;
    this.directory = Files.createDirectories(directory);
    this.initialVoters = initialVoters;
    Runtime.getRuntime().addShutdownHook(new Thread(() -> running.values().forEach(Process::destroyForcibly)));
    for (Role role : roles) nodes.put(nodes.size() + 1, new Node(role, choosePort(), choosePort(), new TreeMap<>()));
    formatAll();
  }

  int port(int node) {
    return nodes.get(node).controllerPort();
  }

  String brokerAddress(int node) {
    return HOST + ":" + nodes.get(node).brokerPort();
  }

  Path logDirectory(int node) {
    return directory.resolve("data-" + node);
  }

  Path metadataDirectory(int node) {
    return logDirectory(node).resolve("__cluster_metadata-0");
  }

  /** Overrides a setting from the next start of the nodes on. */
  void configure(String key, Object value, int... ids) {
    for (int node : ids) nodes.get(node).overrides().put(key, value);
  }

  /** Binds a stopped node's controller listener to a new port, and returns it. The old port is still advertised. */
  int moveControllerListener(int node) throws IOException {
    int port = choosePort();
    String broker = nodes.get(node).role() == Role.COMBINED ? ",PLAINTEXT://" + brokerAddress(node) : "";
    configure("listeners", LISTENER + "://" + HOST + ":" + port + broker, node);
    configure("advertised.listeners", LISTENER + "://" + address(node) + broker, node);
    return port;
  }

  /** Runs the node with other jars than this process, from its next start on. */
  void useJars(int node, Path jars) {
    classPaths.put(node, jars + "/*");
  }

  void useOwnJars(int node) {
    classPaths.remove(node);
  }

  /** Gives a stopped broker a second log directory. The metadata log stays in the first. */
  Path addLogDirectory(int node) throws IOException {
    Path second = directory.resolve("data-" + node + "-second");
    configure("log.dirs", logDirectory(node) + "," + second, node);
    format(node, NO_VOTERS);
    return second;
  }

  /** Gives a stopped node an empty log directory with a new directory ID. */
  void replaceDisk(int node) throws IOException {
    Files.move(logDirectory(node), directory.resolve("data-" + node + "-replaced-" + Uuid.randomUuid()));
    format(node, NO_VOTERS);
  }

  /** Keeps a voter that has not yet followed a leader from starting an election. It still grants votes. */
  void preventCandidacy(int node) {
    configure(ELECTION_TIMEOUT, Duration.ofHours(1).toMillis(), node);
  }

  void start(int... ids) throws IOException {
    for (int node : ids) launch(List.of(), node);
  }

  void start(Duration noOpInterval, int... ids) throws IOException {
    configure("metadata.max.idle.interval.ms", noOpInterval.toMillis(), ids);
    start(ids);
  }

  /** Starts the node under strace, which delays each fsync of {@code path}. Returns the file that strace writes. */
  Path startWithSlowFsync(int node, Path path, Duration delay) throws IOException {
    Path trace = directory.resolve(node + ".strace");
    // With --daemonize, the child process is the JVM. strace exits with it.
    launch(List.of("strace", "--daemonize", "--follow-forks", "--seccomp-bpf", "-qq", "-ttt", "--signal=none",
               "--output=" + trace, "--trace-path=" + path, "--trace=fsync,fdatasync",
               "--inject=fsync,fdatasync:delay_enter=" + delay.toMillis() + "ms"),
        node);
    return trace;
  }

  void kill(int... ids) throws InterruptedException {
    for (int node : ids) running.get(node).destroyForcibly();
    for (int node : ids) running.remove(node).waitFor();
  }

  /** Shuts the node down cleanly, with SIGTERM. */
  void stop(int node) throws Exception {
    running.get(node).destroy();
    Experiment.await("the shutdown of node " + node, () -> !isAlive(node));
  }

  /** Sends a signal such as STOP or CONT. */
  void signal(int node, String name) throws IOException, InterruptedException {
    var kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + running.get(node).pid()).inheritIO().start();
    Experiment.require(kill.waitFor() == 0, "cannot signal node " + node);
  }

  boolean isAlive(int node) {
    return running.get(node).isAlive();
  }

  /** The lines of the node's server log, over all its starts, that contain the text. */
  List<String> logLines(int node, String text) throws IOException {
    if (!Files.exists(serverLog(node))) return List.of();
    try (var lines = Files.lines(serverLog(node), StandardCharsets.ISO_8859_1)) {
      return lines.filter(line -> line.contains(text)).toList();
    }
  }

  /** Waits until the node logs the text for the first time, and prints that line. */
  boolean logsWithin(Duration limit, int node, String text) throws Exception {
    if (!Experiment.holdsWithin(limit, () -> !logLines(node, text).isEmpty())) return false;
    Experiment.observe("%d logs: %s", node, logLines(node, text).get(0));
    return true;
  }

  /** The outcome of an experiment whose last step should make the node halt with this message. */
  Experiment.Outcome haltsWithin(Duration limit, int node, String message) throws Exception {
    if (!Experiment.holdsWithin(limit, () -> !isAlive(node))) return Experiment.notReproduced("the node keeps running");
    Experiment.require(logsWithin(Duration.ZERO, node, message), "node " + node + " exited for another reason");
    return Experiment.reproduced("node " + node + " halts");
  }

  <T> T call(int node, Call<T> call) throws InterruptedException, TimeoutException {
    return call(node, Experiment.WAIT_LIMIT, call);
  }

  /** Retries the call until it succeeds, with {@code node} as the bootstrap server. */
  <T> T call(int node, Duration limit, Call<T> call) throws InterruptedException, TimeoutException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (true) {
      if (!isAlive(node)) throw new IllegalStateException("node " + node + " has exited");
      try (Admin admin = connect(node)) {
        return call.apply(admin);
      } catch (ExecutionException | NoSuchElementException error) {
        if (System.nanoTime() - deadline > 0) throw new TimeoutException("node " + node + ": " + error);
      }
      Thread.sleep(2000);
    }
  }

  /** A client of the node's broker listener if it has one, and otherwise of its controller listener. */
  Admin connect(int node) {
    boolean broker = nodes.get(node).role() != Role.CONTROLLER;
    String key = broker ? "bootstrap.servers" : "bootstrap.controllers";
    String address = broker ? brokerAddress(node) : address(node);
    return Admin.create(Map.of(key, address, "request.timeout.ms", 8000, "default.api.timeout.ms", 8000));
  }

  private void launch(List<String> wrapper, int node) throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of("java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("-Dlog=" + serverLog(node));
    for (String key : List.of("log4j2.configurationFile", "log4j.configuration")) {
      if (System.getProperty(key) != null) command.add("-D" + key + "=" + System.getProperty(key));
    }
    command.addAll(List.of("-cp", classPaths.getOrDefault(node, System.getProperty("java.class.path")), "kafka.Kafka"));
    command.add(writeConfiguration(node));
    var output = ProcessBuilder.Redirect.appendTo(directory.resolve(node + ".out").toFile());
    running.put(node, new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output).start());
  }

  private String address(int node) {
    return HOST + ":" + port(node);
  }

  private Path serverLog(int node) {
    return directory.resolve(node + ".log");
  }

  private int choosePort() throws IOException {
    while (true) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
        if (usedPorts.add(socket.getLocalPort())) return socket.getLocalPort();
      }
    }
  }

  private void formatAll() throws IOException {
    String voters = initialVoters.stream()
                        .map(node -> node + "@" + address(node) + ":" + Uuid.randomUuid())
                        .collect(Collectors.joining(","));
    for (int node : nodes.keySet()) {
      format(node, initialVoters.contains(node) ? "--initial-controllers=" + voters : NO_VOTERS);
    }
  }

  private void format(int node, String membership) throws IOException {
    List<String> arguments = new ArrayList<>(
        List.of("format", "--ignore-formatted", "-t", clusterId, "-c", writeConfiguration(node), membership));
    arguments.addAll(formatOptions);
    if (StorageTool.execute(arguments.toArray(String[] ::new), new PrintStream(OutputStream.nullOutputStream())) != 0) {
      throw new IOException("cannot format the log directory of node " + node);
    }
  }

  private String writeConfiguration(int node) throws IOException {
    Role role = nodes.get(node).role();
    Map<String, String> listeners = new TreeMap<>(); // by process role
    Map<String, Object> settings = new TreeMap<>();
    if (role != Role.BROKER) listeners.put("controller", LISTENER + "://" + address(node));
    if (role != Role.CONTROLLER) {
      listeners.put("broker", "PLAINTEXT://" + brokerAddress(node));
      settings.put("log.cleaner.dedupe.buffer.size", 2 << 20); // the default would take half of the heap
    }
    settings.put("process.roles", String.join(",", listeners.keySet()));
    settings.put("node.id", node);
    settings.put("listeners", String.join(",", listeners.values()));
    settings.put("controller.listener.names", LISTENER);
    settings.put("log.dirs", logDirectory(node));
    settings.put("controller.quorum.bootstrap.servers",
        initialVoters.stream().map(this::address).collect(Collectors.joining(",")));
    settings.put("controller.quorum.fetch.timeout.ms", FETCH_TIMEOUT.toMillis());
    settings.put(ELECTION_TIMEOUT, 4000);
    settings.putAll(nodes.get(node).overrides());
    var lines = settings.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList();
    return Files.write(directory.resolve(node + ".properties"), lines).toString();
  }
}
