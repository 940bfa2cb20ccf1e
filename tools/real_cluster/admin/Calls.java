import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Sends one kind of request every 100 ms from one admin client, and prints when each call began and ended. */
public class Calls {
  static final long INTERVAL_MS = 100;

  /** Arguments: bootstrap servers, then pairs of a request and its number of calls. */
  public static void main(String[] arguments) throws Exception {
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", arguments[0]))) {
      for (int i = 1; i < arguments.length; i += 2) {
        for (int call = 0; call < Integer.parseInt(arguments[i + 1]); call++) {
          long began = micros();
          send(admin, arguments[i], call);
          long ended = micros();
          System.out.println(arguments[i] + " " + began + " " + ended);
          Thread.sleep(Math.max(0, INTERVAL_MS - (ended - began) / 1000));
        }
      }
    }
  }

  static long micros() {
    var now = java.time.Instant.now();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
  }

  static void send(Admin admin, String request, int call) throws Exception {
    switch (request) {
      case "createTopics" -> admin.createTopics(List.of(new NewTopic("t" + call, 1, (short) 3))).all().get();
      case "createTopics/10" -> admin.createTopics(List.of(new NewTopic("u" + call, 10, (short) 3))).all().get();
      case "deleteTopics" -> admin.deleteTopics(List.of("t" + call)).all().get();
      case "incrementalAlterConfigs" -> {
        var change = new AlterConfigOp(new ConfigEntry("retention.ms", "" + (60_000 + call)), AlterConfigOp.OpType.SET);
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t0");
        admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all().get();
      }
      case "createAcls" -> {
        var topic = new ResourcePattern(ResourceType.TOPIC, "t" + call % 50, PatternType.LITERAL);
        var entry = new AccessControlEntry("User:u" + call, "*", AclOperation.READ, AclPermissionType.ALLOW);
        admin.createAcls(List.of(new AclBinding(topic, entry))).all().get();
      }
      default -> throw new IllegalArgumentException("unknown request " + request);
    }
  }
}
