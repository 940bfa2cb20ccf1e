// Writes to a topic of six partitions with acks=1 and with acks=all, a record to each partition every 20 ms, and reads
// it. Prints a line for each record: "1 <partition> <number> <sent> <acknowledged>" ("all ..." with acks=all), or
// "read <partition> <at>", all in ms since 1970. With "list" first, it prints what the topic holds instead, and ends:
// "1 <partition> <number>".
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Data {
  static final int PARTITIONS = 6;
  static final List<TopicPartition> ALL =
      IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition("data", p)).toList();

  public static void main(String[] args) throws Exception {
    boolean list = args[0].equals("list");
    String brokers = String.join(",", list ? List.of(args).subList(1, args.length) : List.of(args));
    if (list) {
      list(brokers);
      return;
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
      admin.createTopics(List.of(new NewTopic("data", PARTITIONS, (short) 3))).all().get();
    }
    Thread.sleep(2000);
    for (String acks : List.of("1", "all")) new Thread(() -> write(brokers, acks)).start();
    try (KafkaConsumer<String, String> consumer = consumer(brokers)) {
      consumer.assign(ALL);
      consumer.seekToEnd(ALL);
      while (true) {
        long last = -1;
        for (ConsumerRecord<String, String> read : consumer.poll(Duration.ofSeconds(1))) {
          if (read.partition() == last) continue;  // one line for those that come together
          last = read.partition();
          System.out.println("read " + read.partition() + " " + System.currentTimeMillis());
        }
      }
    }
  }

  static KafkaConsumer<String, String> consumer(String brokers) {
    return new KafkaConsumer<>(Map.of("bootstrap.servers", brokers), new StringDeserializer(), new StringDeserializer());
  }

  static void write(String brokers, String acks) {
    KafkaProducer<String, String> producer = new KafkaProducer<>(
        Map.of("bootstrap.servers", brokers, "acks", acks), new StringSerializer(), new StringSerializer());
    long due = System.currentTimeMillis();
    for (int number = 0; ; ++number) {
      for (int p = 0; p < PARTITIONS; ++p) {
        long sent = System.currentTimeMillis();
        String about = acks + " " + p + " " + number;
        producer.send(new ProducerRecord<>("data", p, null, about), (where, failure) -> {
          if (failure == null) System.out.println(about + " " + sent + " " + System.currentTimeMillis());
        });
      }
      due += 20;
      try {
        Thread.sleep(Math.max(0, due - System.currentTimeMillis()));
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  static void list(String brokers) {
    try (KafkaConsumer<String, String> consumer = consumer(brokers)) {
      consumer.assign(ALL);
      Map<TopicPartition, Long> ends = consumer.endOffsets(ALL);
      consumer.seekToBeginning(ALL);
      while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
      }
    }
  }
}
