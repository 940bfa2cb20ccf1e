// A cluster with one topic, whose replicas are on brokers 2 and up. Node 1 is the only voter, and is also a broker so
// that Admin API requests work while the others are down.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

final class OneTopic {
  static final int CONTROLLER = 1;
  static final String NAME = "orders";

  final LocalQuorum quorum;

  OneTopic(Path directory, int brokers) throws IOException {
    List<LocalQuorum.Role> roles = new ArrayList<>(List.of(LocalQuorum.Role.COMBINED));
    roles.addAll(Collections.nCopies(brokers, LocalQuorum.Role.BROKER));
    quorum = new LocalQuorum(directory, roles, List.of(CONTROLLER));
  }

  /** Each partition has one replica, on this broker. */
  void create(int partitions, int broker) throws Exception {
    create(partitions, List.of(broker), Map.of());
  }

  void create(int partitions, List<Integer> replicas, Map<String, String> configs) throws Exception {
    Map<Integer, List<Integer>> assignment = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) assignment.put(partition, replicas);
    for (int broker : replicas) awaitListed(broker, true);
    var topic = new NewTopic(NAME, assignment).configs(configs);
    quorum.call(CONTROLLER, admin -> admin.createTopics(List.of(topic)).all().get());
  }

  void delete() throws Exception {
    quorum.call(CONTROLLER, admin -> admin.deleteTopics(List.of(NAME)).all().get());
  }

  void set(String key, String value) throws Exception {
    set(new ConfigResource(ConfigResource.Type.TOPIC, NAME), key, value);
  }

  void set(ConfigResource resource, String key, String value) throws Exception {
    var change = List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    quorum.call(CONTROLLER, admin -> admin.incrementalAlterConfigs(Map.of(resource, change)).all().get());
  }

  /** Reassigns partition 0, or cancels its reassignment if there is no target. */
  void reassign(Optional<List<Integer>> target) throws Exception {
    reassign(0, target);
  }

  void reassign(int index, Optional<List<Integer>> target) throws Exception {
    var request = Map.of(new TopicPartition(NAME, index), target.map(NewPartitionReassignment::new));
    quorum.call(CONTROLLER, admin -> admin.alterPartitionReassignments(request).all().get());
  }

  TopicPartitionInfo partition(int index) throws Exception {
    return partitions().get(index);
  }

  List<Integer> leaderless() throws Exception {
    return partitions().stream().filter(info -> info.leader() == null).map(TopicPartitionInfo::partition).toList();
  }

  private List<TopicPartitionInfo> partitions() throws Exception {
    var topics = quorum.call(CONTROLLER, admin -> admin.describeTopics(List.of(NAME)).allTopicNames().get());
    return topics.get(NAME).partitions();
  }

  boolean leads(int broker, int index) throws Exception {
    Node leader = partition(index).leader();
    return leader != null && leader.id() == broker;
  }

  void awaitLeader(int broker, int index) throws Exception {
    Experiment.await("the election of broker " + broker, () -> leads(broker, index));
  }

  void awaitIsrSize(int size, int... indexes) throws Exception {
    for (int index : indexes) Experiment.await("an ISR of size " + size, () -> partition(index).isr().size() == size);
  }

  void print(int... indexes) throws Exception {
    for (int index : indexes) {
      TopicPartitionInfo info = partition(index);
      Experiment.observe("partition %d: leader %s, replicas %s, ISR %s, ELR %s", index,
          info.leader() == null ? "none" : info.leader().id(), ids(info.replicas()), ids(info.isr()),
          info.elr() == null ? "unknown" : ids(info.elr()));
    }
  }

  void elect(ElectionType type, int index) throws Exception {
    quorum.call(CONTROLLER, admin -> admin.electLeaders(type, Set.of(new TopicPartition(NAME, index))).all().get());
  }

  /** Writes batches of this many records to every partition, and waits for their acknowledgement. */
  void write(int leader, String acks, int batches, int records) throws Exception {
    try (var producer = producer(leader, acks)) {
      int partitions = producer.partitionsFor(NAME).size();
      for (int batch = 0; batch < batches; batch++) {
        var results = IntStream.range(0, records * partitions)
                          .mapToObj(i -> producer.send(new ProducerRecord<>(NAME, i % partitions, null, "value")))
                          .toList();
        producer.flush();
        for (var result : results) result.get();
      }
    }
  }

  /** Writes one batch to each of the given partitions, and waits for the acknowledgements. */
  void write(int leader, String acks, Map<Integer, Integer> recordsByPartition) throws Exception {
    try (var producer = producer(leader, acks)) {
      var results = recordsByPartition.entrySet()
                        .stream()
                        .flatMap(entry -> Collections.nCopies(entry.getValue(), entry.getKey()).stream())
                        .map(index -> producer.send(new ProducerRecord<>(NAME, index, null, "value")))
                        .toList();
      producer.flush();
      for (var result : results) result.get();
    }
  }

  private KafkaProducer<String, String> producer(int leader, String acks) {
    // Idempotence and client metrics send requests to arbitrary brokers, which may be paused.
    Map<String, Object> config = Map.of("bootstrap.servers", quorum.brokerAddress(leader), "acks", acks, "linger.ms",
        60_000, "enable.idempotence", false, "enable.metrics.push", false);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** Consumes a partition from its beginning to the leader's high watermark. */
  List<ConsumerRecord<String, String>> read(int index) throws Exception {
    return read(index, "", Experiment.WAIT_LIMIT);
  }

  /** The same with a client.rack. Returns the records so far when the time limit expires. */
  List<ConsumerRecord<String, String>> read(int index, String rack, Duration limit) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", quorum.brokerAddress(CONTROLLER), "client.rack", rack,
        "auto.offset.reset", "earliest", "enable.metrics.push", false);
    var id = new TopicPartition(NAME, index);
    long end = offset(index, OffsetSpec.latest());
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(id));
      Experiment.holdsWithin(limit, () -> {
        consumer.poll(Duration.ofMillis(500)).forEach(records::add);
        return consumer.position(id) >= end;
      });
    }
    return records;
  }

  /** The partition's entry in a checkpoint file of the broker's first log directory, or 0 if there is none. */
  long checkpointed(int broker, String fileName, int index) throws IOException {
    String prefix = NAME + " " + index + " ";
    var entry = Files.readAllLines(quorum.logDirectory(broker).resolve(fileName))
                    .stream()
                    .filter(line -> line.startsWith(prefix));
    return entry.mapToLong(line -> Long.parseLong(line.substring(prefix.length()))).findAny().orElse(0);
  }

  /** The entries of a replica's leader-epoch-checkpoint file, each an epoch and its start offset. */
  List<String> leaderEpochs(int broker, int index) throws IOException {
    Path file = quorum.logDirectory(broker).resolve(NAME + "-" + index).resolve("leader-epoch-checkpoint");
    return Files.readAllLines(file).stream().skip(2).toList(); // the version and the number of entries
  }

  void deleteRecords(int index, long before) throws Exception {
    var request = Map.of(new TopicPartition(NAME, index), RecordsToDelete.beforeOffset(before));
    quorum.call(CONTROLLER, admin -> admin.deleteRecords(request).all().get());
  }

  long offset(int index, OffsetSpec spec) throws Exception {
    var id = new TopicPartition(NAME, index);
    return quorum.call(CONTROLLER, admin -> admin.listOffsets(Map.of(id, spec)).partitionResult(id).get().offset());
  }

  /** Metadata responses list only unfenced brokers. */
  boolean isListed(int broker) throws Exception {
    return quorum.call(CONTROLLER, admin -> ids(List.copyOf(admin.describeCluster().nodes().get())).contains(broker));
  }

  void awaitListed(int broker, boolean listed) throws Exception {
    Experiment.await("the fencing or unfencing of broker " + broker, () -> isListed(broker) == listed);
  }

  void killAndAwaitFencing(int broker) throws Exception {
    quorum.kill(broker);
    awaitListed(broker, false);
  }

  void stopAndAwaitFencing(int broker) throws Exception {
    quorum.stop(broker);
    awaitListed(broker, false);
  }

  void startAndAwaitUnfencing(int broker) throws Exception {
    quorum.start(broker);
    awaitListed(broker, true);
  }

  /** Adds a log directory that the broker writes to every second, so that it soon notices a failure. */
  Path addLogDirectory(int broker) throws IOException {
    quorum.configure("log.flush.offset.checkpoint.interval.ms", 1000, broker);
    return quorum.addLogDirectory(broker);
  }

  /** Waits until the controller knows that a partition is in the directory, and returns that partition. */
  int awaitPartitionIn(Path logDirectory) throws Exception {
    Path first = logDirectory.resolve(NAME + "-0");
    Experiment.await("a partition", () -> Files.exists(first) || Files.exists(logDirectory.resolve(NAME + "-1")));
    Thread.sleep(5000); // neither side logs the AssignReplicasToDirs request
    return Files.exists(first) ? 0 : 1;
  }

  /** Replaces the directory with a file. Permissions would have no effect on root. */
  static void fail(Path logDirectory) throws IOException {
    Files.move(logDirectory, logDirectory.resolveSibling(logDirectory.getFileName() + "-failed"));
    Files.createFile(logDirectory);
  }

  static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }
}
