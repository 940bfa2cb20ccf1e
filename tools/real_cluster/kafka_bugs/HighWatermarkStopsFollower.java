// Restarts a leader below the minimum ISR, with the log start offset inside a batch and an older checkpoint of the high
// watermark. Its high watermark falls below the log start offset, at which its follower stops fetching.
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class HighWatermarkStopsFollower {
  private static final int LEADER = 2;
  private static final int FOLLOWER = 3;
  private static final int AFFECTED = 0;
  private static final int CONTROL = 1;
  private static final int BATCH = 10;

  public static void main(String[] arguments) {
    Experiment.run(arguments, HighWatermarkStopsFollower::run);
  }

  /** A consumer's fetch makes the leader look up the position of its high watermark. */
  private static void consume(OneTopic topic) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", topic.quorum.brokerAddress(LEADER), "enable.metrics.push", false);
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(OneTopic.NAME, AFFECTED), new TopicPartition(OneTopic.NAME, CONTROL)));
      consumer.assignment().forEach(partition -> consumer.seek(partition, BATCH));
      consumer.poll(Duration.ofSeconds(5));
    }
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    topic.quorum.configure("replica.high.watermark.checkpoint.interval.ms", 600_000, LEADER);
    topic.quorum.configure("log.initial.task.delay.ms", 0, LEADER);
    topic.quorum.configure("log.flush.start.offset.checkpoint.interval.ms", 200, LEADER);
    topic.quorum.start(OneTopic.CONTROLLER, LEADER, FOLLOWER);
    topic.create(2, List.of(LEADER, FOLLOWER), Map.of("min.insync.replicas", "2"));
    topic.write(LEADER, "all", 2, BATCH);

    Experiment.step("Kill %d, write, and delete half of a batch, or a whole one in the control partition", FOLLOWER);
    topic.killAndAwaitFencing(FOLLOWER);
    topic.write(LEADER, "1", 1, BATCH);
    topic.deleteRecords(AFFECTED, BATCH / 2);
    topic.deleteRecords(CONTROL, BATCH);
    Thread.sleep(2000); // the checkpoint is not logged

    Experiment.step("Kill and restart %d, consume, and start %d", LEADER, FOLLOWER);
    topic.killAndAwaitFencing(LEADER);
    topic.startAndAwaitUnfencing(LEADER);
    for (int index : List.of(AFFECTED, CONTROL)) topic.elect(ElectionType.UNCLEAN, index); // the follower is in the ELR
    consume(topic);
    topic.startAndAwaitUnfencing(FOLLOWER);
    topic.awaitIsrSize(2, CONTROL);
    boolean rejoins = Experiment.holdsWithin(Duration.ofSeconds(20), () -> topic.partition(AFFECTED).isr().size() == 2);
    topic.print(AFFECTED, CONTROL);
    if (rejoins) return Experiment.notReproduced("the follower rejoins the ISR");
    Experiment.require(topic.quorum.logsWithin(Duration.ZERO, FOLLOWER, "Cannot increment the log start offset"),
        "the follower is out of sync for another reason");
    return Experiment.reproduced("the follower stays out of the ISR");
  }
}
