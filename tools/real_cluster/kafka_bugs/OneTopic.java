// A cluster with one topic, whose replicas are on brokers 2 and up. Node 1 is the only voter, and is also a broker so
// that Admin API requests work while the others are down.
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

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
    Map<Integer, List<Integer>> assignment = new HashMap<>();
    for (int partition = 0; partition < partitions; partition++) assignment.put(partition, List.of(broker));
    awaitListed(broker, true);
    quorum.call(CONTROLLER, admin -> admin.createTopics(List.of(new NewTopic(NAME, assignment))).all().get());
  }

  void delete() throws Exception {
    quorum.call(CONTROLLER, admin -> admin.deleteTopics(List.of(NAME)).all().get());
  }

  void set(String key, String value) throws Exception {
    var change = List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, NAME);
    quorum.call(CONTROLLER, admin -> admin.incrementalAlterConfigs(Map.of(topic, change)).all().get());
  }

  /** Reassigns partition 0, or cancels its reassignment if there is no target. */
  void reassign(Optional<List<Integer>> target) throws Exception {
    var request = Map.of(new TopicPartition(NAME, 0), target.map(NewPartitionReassignment::new));
    quorum.call(CONTROLLER, admin -> admin.alterPartitionReassignments(request).all().get());
  }

  TopicPartitionInfo partition(int index) throws Exception {
    var topics = quorum.call(CONTROLLER, admin -> admin.describeTopics(List.of(NAME)).allTopicNames().get());
    return topics.get(NAME).partitions().get(index);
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
