// Runs Kafka nodes and tools in one JVM, so that a test can restart them many times without paying for JVM start-up.
// Reads one tab-separated command per line, and ends each response with "=ok" or "=failed". See kafka_host.py.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import kafka.server.KafkaConfig;
import kafka.server.Server;
import org.apache.kafka.common.utils.Utils;

public class KafkaHost {
  static final class Node extends Thread {
    final String file;
    volatile Server server;
    volatile String status = "starting";

    Node(String file) {
      this.file = file;
    }

    @Override
    public void run() {
      try {
        var build = kafka.Kafka$.class.getDeclaredMethod("buildServer", Properties.class);
        build.setAccessible(true);
        server = (Server) build.invoke(kafka.Kafka$.MODULE$, Utils.loadProps(file));
        server.startup();
        status = "started";
      } catch (Throwable error) {
        status = "failed: " + error + ": " + error.getCause();
      }
    }
  }

  static final Map<String, Node> NODES = new ConcurrentHashMap<>();
  // The first one: some tools catch the error that replaces their exit, and exit again with 1.
  static final ThreadLocal<Integer> EXIT_CODE = new ThreadLocal<>();

  static void stop(Node node) throws InterruptedException {
    node.interrupt();
    node.join();
    if (node.server == null) return;
    node.server.shutdown();
    node.server.awaitShutdown();
  }

  static void tool(String name, String[] arguments) throws Exception {
    EXIT_CODE.remove();
    try {
      Class.forName(name).getMethod("main", String[].class).invoke(null, (Object) arguments);
    } catch (ReflectiveOperationException error) {
      if (!Integer.valueOf(0).equals(EXIT_CODE.get())) throw error;
    }
  }

  static void execute(String[] words) throws Exception {
    switch (words[0]) {
      case "start" -> {
        NODES.put(words[1], new Node(words[2]));
        NODES.get(words[1]).start();
      }
      case "status" -> System.out.println(NODES.get(words[1]).status);
      case "stop" -> stop(NODES.remove(words[1]));
      case "tool" -> tool(words[1], Arrays.copyOfRange(words, 2, words.length));
      case "validate" -> KafkaConfig.fromProps(Utils.loadProps(words[1]), false);
      case "property" -> System.out.println(Utils.loadProps(words[1]).getProperty(words[2]).chars().boxed().toList());
      case "keys" ->
        KafkaConfig.configDef().configKeys().values().forEach(
            key -> System.out.println(key.name + " " + key.type + " " + key.validator));
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  // By reflection, because Kafka 4.4 moved the class.
  static void interceptExit() throws Exception {
    Class<?> exit;
    try {
      exit = Class.forName("org.apache.kafka.common.utils.Exit");
    } catch (ClassNotFoundException moved) {
      exit = Class.forName("org.apache.kafka.common.utils.internals.Exit");
    }
    var procedure = Class.forName(exit.getName() + "$Procedure");
    var handler = Proxy.newProxyInstance(exit.getClassLoader(), new Class<?>[] {procedure}, (self, method, values) -> {
      if (EXIT_CODE.get() == null) EXIT_CODE.set((Integer) values[0]);
      throw new Error("exit " + values[0]);
    });
    exit.getMethod("setExitProcedure", procedure).invoke(null, handler);
    exit.getMethod("setHaltProcedure", procedure).invoke(null, handler);
  }

  public static void main(String[] arguments) throws Exception {
    interceptExit();
    var commands = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = commands.readLine()) != null;) {
      try {
        execute(line.split("\t"));
        System.out.println("\n=ok");
      } catch (Throwable error) {
        System.out.println(error + ": " + error.getCause() + "\n=failed");
      }
    }
    Runtime.getRuntime().halt(0);
  }
}
