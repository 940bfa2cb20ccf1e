// Writes to the cluster's metadata every 50 ms, through the brokers, one change after the other, and prints when each
// was acknowledged: milliseconds since 1970.
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;

public class Writer {
  public static void main(String[] brokers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", String.join(",", brokers)))) {
      admin.createTopics(List.of(new NewTopic("topic", 1, (short) 2))).all().get();
      ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "topic");
      for (int change = 0; ; ++change) {
        long due = System.currentTimeMillis() + 50;
        ConfigEntry entry = new ConfigEntry("retention.ms", Integer.toString(1_000_000 + change));
        try {
          admin.incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
              .all().get();
          System.out.println(System.currentTimeMillis());
        } catch (java.util.concurrent.ExecutionException refused) {
          // Nothing was acknowledged: the gap goes on.
        }
        Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
      }
    }
  }
}
