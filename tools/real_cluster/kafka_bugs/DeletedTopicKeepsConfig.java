// Loses a topic's records on one combined node, without any fault. A clean restart gives the topic the retention.ms of
// a deleted topic of the same name.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

public final class DeletedTopicKeepsConfig {
  private static final String TOPIC = "orders";
  private static final String RETENTION = "retention.ms";
  private static final String SHORT_RETENTION = "1000";
  private static final int RECORDS = 10;
  private static final Duration RETENTION_CHECK_INTERVAL = Duration.ofSeconds(2);

  private record TopicState(ConfigEntry retention, long records) {
    boolean hasShortRetention() {
      return retention.value().equals(SHORT_RETENTION);
    }
  }

  public static void main(String[] arguments) {
    Experiment.run(arguments, DeletedTopicKeepsConfig::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    LocalQuorum quorum = new LocalQuorum(directory, List.of(LocalQuorum.Role.COMBINED), List.of(1));
    quorum.configure("log.retention.check.interval.ms", RETENTION_CHECK_INTERVAL.toMillis(), 1);
    quorum.configure("log.initial.task.delay.ms", RETENTION_CHECK_INTERVAL.toMillis(), 1);

    Experiment.step("Start a combined node, and create topic %s with %s=%s", TOPIC, RETENTION, SHORT_RETENTION);
    quorum.start(1);
    quorum.call(1, admin -> admin.describeCluster().nodes().get().iterator().next());
    try (Admin admin = quorum.connect(1)) {
      create(admin, Map.of(RETENTION, SHORT_RETENTION));
      describe(quorum);

      Experiment.step("Delete the topic, create it again without configuration, and write %d records", RECORDS);
      admin.deleteTopics(List.of(TOPIC)).all().get();
      Experiment.await("the deletion", () -> !admin.listTopics().names().get().contains(TOPIC));
      create(admin, Map.of());
    }
    produce(quorum.brokerAddress(1));
    TopicState before = describeAfterRetentionChecks(quorum);
    Experiment.require(!before.hasShortRetention() && before.records() == RECORDS, "the new topic is not intact");

    Experiment.step("Restart the node cleanly");
    quorum.stop(1);
    quorum.start(1);
    quorum.call(1, DeletedTopicKeepsConfig::state);
    TopicState after = describeAfterRetentionChecks(quorum);
    if (!after.hasShortRetention()) return Experiment.notReproduced("the topic keeps the default retention");
    Experiment.require(after.records() == 0, "the topic has the short retention, but its records were not deleted");
    return Experiment.reproduced("the retention of the deleted topic has deleted the records of the new topic");
  }

  private static void create(Admin admin, Map<String, String> configs) throws ExecutionException, InterruptedException {
    admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(configs))).all().get();
  }

  private static void produce(String broker) throws ExecutionException, InterruptedException {
    Map<String, Object> config = Map.of("bootstrap.servers", broker);
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) producer.send(new ProducerRecord<>(TOPIC, "record " + i)).get();
    }
  }

  private static TopicState describeAfterRetentionChecks(LocalQuorum quorum) throws Exception {
    Thread.sleep(RETENTION_CHECK_INTERVAL.multipliedBy(4).toMillis());
    return describe(quorum);
  }

  private static TopicState describe(LocalQuorum quorum) throws Exception {
    TopicState state = quorum.call(1, DeletedTopicKeepsConfig::state);
    ConfigEntry retention = state.retention();
    Experiment.observe("%s=%s (%s), %d records", RETENTION, retention.value(), retention.source(), state.records());
    return state;
  }

  private static TopicState state(Admin admin) throws ExecutionException, InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
    ConfigEntry retention = admin.describeConfigs(List.of(resource)).all().get().get(resource).get(RETENTION);
    return new TopicState(retention, offset(admin, OffsetSpec.latest()) - offset(admin, OffsetSpec.earliest()));
  }

  private static long offset(Admin admin, OffsetSpec spec) throws ExecutionException, InterruptedException {
    var partition = new TopicPartition(TOPIC, 0);
    return admin.listOffsets(Map.of(partition, spec)).partitionResult(partition).get().offset();
  }
}
