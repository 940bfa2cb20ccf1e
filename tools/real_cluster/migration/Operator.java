// What an operator does beside a migration, in one process: reads commands from its input, answers each with a line that
// begins with "done" or "failed". Meanwhile it changes a topic every second and prints "written" and when that was
// acknowledged, in ms since 1970. It must not do so more often: each change makes every broker read the notices of all
// changes of the last 15 minutes (Kafka 3.9, ZkNodeChangeNotificationListener.purgeObsoleteNotifications).
//   create TOPICS PARTITIONS REPLICAS   topics, and a few settings, quotas, ACLs and credentials beside them
//   write                               begins with the changes
//   in-sync BROKERS                     waits until that many brokers hold every replica in sync; 120 s at most
//   produce PARTITIONS                  writes to 24 partitions, of topics with so many, ten times a second, with acks=all; prints "gap PARTITION FROM
//                                       TO" when one has taken nothing for half a second and more
//   silent SECONDS                      answers how many of them have taken nothing for so long until now
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class Operator {
  static final long[] taken = new long[24];  // when each partition took the last record

  public static void main(String[] brokers) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", String.join(",", brokers), "request.timeout.ms", "3000"))) {
      for (String line; (line = in.readLine()) != null;) {
        String[] words = line.split(" ");
        try {
          if (words[0].equals("create")) create(admin, number(words, 1), number(words, 2), number(words, 3));
          if (words[0].equals("write")) new Thread(() -> write(admin)).start();
          if (words[0].equals("in-sync")) waitUntilInSync(admin, number(words, 1));
          if (words[0].equals("produce")) new Thread(() -> produce(String.join(",", brokers), number(words, 1))).start();
          say("done " + (words[0].equals("silent") ? silent(number(words, 1)) : line));
        } catch (Exception failed) {
          say("failed " + line + ": " + failed);
        }
      }
      System.exit(0);
    }
  }

  static int number(String[] words, int at) {
    return Integer.parseInt(words[at]);
  }

  static synchronized void say(String line) {
    System.out.println(line);
  }

  static void set(Admin admin, ConfigResource.Type type, String name, String key, String value) throws Exception {
    AlterConfigOp set = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(set))).all().get();
  }

  static void create(Admin admin, int topics, int partitions, int replicas) throws Exception {
    admin.createTopics(List.of(new NewTopic("probe", 1, (short) replicas))).all().get();
    for (int first = 0; first < topics; first += 50) {
      List<NewTopic> some = new ArrayList<>();
      for (int i = first; i < Math.min(topics, first + 50); ++i) {
        NewTopic topic = new NewTopic("topic-" + i, partitions, (short) replicas);
        some.add(i % 10 == 0 ? topic.configs(Map.of("retention.ms", "86400000")) : topic);
      }
      for (var created : admin.createTopics(some).values().values()) {
        try {
          created.get();
        } catch (java.util.concurrent.ExecutionException late) {  // it is being created, and in-sync waits for it
          if (!(late.getCause() instanceof org.apache.kafka.common.errors.TimeoutException)) throw late;
        }
      }
    }
    set(admin, ConfigResource.Type.BROKER, "", "log.cleaner.threads", "2");
    admin.createAcls(List.of(
        new AclBinding(new ResourcePattern(ResourceType.TOPIC, "topic-0", PatternType.LITERAL),
                       new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW)),
        new AclBinding(new ResourcePattern(ResourceType.GROUP, "team-", PatternType.PREFIXED),
                       new AccessControlEntry("User:bob", "10.0.0.1", AclOperation.ALL, AclPermissionType.DENY))))
        .all().get();
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice")),
        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1048576.0))))).all().get();
    admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
        "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "not a secret"))).all().get();
  }

  static void write(Admin admin) {
    for (int change = 0; ; ++change) {
      long due = System.currentTimeMillis() + 1000;
      try {
        set(admin, ConfigResource.Type.TOPIC, "probe", "retention.ms", Integer.toString(1_000_000 + change));
        say("written " + System.currentTimeMillis());
        Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
      } catch (InterruptedException ended) {
        return;
      } catch (Exception refused) {
        // Nothing was acknowledged: the gap goes on.
      }
    }
  }

  static void produce(String brokers, int ofATopic) {
    ByteArraySerializer bytes = new ByteArraySerializer();
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", brokers, "acks", "all"), bytes, bytes);
    synchronized (taken) {
      Arrays.fill(taken, System.currentTimeMillis());
    }
    while (true) {
      for (int i = 0; i < taken.length; ++i) {
        int partition = i;
        String topic = "topic-" + i / ofATopic;
        producer.send(new ProducerRecord<>(topic, i % ofATopic, null, new byte[] {1}), (where, failed) -> {
          if (failed == null) note(partition);
        });
      }
      try {
        Thread.sleep(100);
      } catch (InterruptedException ended) {
        return;
      }
    }
  }

  static void note(int partition) {
    synchronized (taken) {
      long now = System.currentTimeMillis();
      if (now - taken[partition] >= 500) say("gap " + partition + " " + taken[partition] + " " + now);
      taken[partition] = now;
    }
  }

  static long silent(int seconds) {
    synchronized (taken) {
      return Arrays.stream(taken).filter(last -> System.currentTimeMillis() - last >= 1000L * seconds).count();
    }
  }

  static void waitUntilInSync(Admin admin, int brokers) throws Exception {
    for (long end = System.currentTimeMillis() + 120_000; System.currentTimeMillis() < end; Thread.sleep(250)) {
      try {
        if (admin.describeCluster().nodes().get().size() < brokers) continue;
        boolean all = true;
        for (var topic : admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values()) {
          for (var partition : topic.partitions()) {
            all = all && partition.leader() != null && partition.isr().size() == partition.replicas().size();
          }
        }
        if (all) return;
      } catch (java.util.concurrent.ExecutionException later) {
        // A broker that restarts does not answer.
      }
    }
    throw new IllegalStateException("some replicas are not in sync");
  }
}
