// Restarts a broker that has lost the end of its metadata log, and delays its fetches after it has received a snapshot.
// It applies that outdated snapshot, which replaces the leader epochs of one log and sets a newer log aside as stray.
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;

public final class StaleLeaderAtStart {
  private static final int BROKER = 2;
  private static final int OTHER = OneTopic.CONTROLLER;
  private static final String RAFT_CLIENT = "raft-client-" + BROKER;
  /** In the snapshot, the broker leads this partition. */
  private static final int OLD = 0;
  /** The snapshot lacks this partition, whose only replica is on the broker. */
  private static final int NEW = 1;
  private static final int RECORDS = 10;
  private static final int SNAPSHOT_BYTES = 20_000;
  private static final String PUBLISHERS_INSTALLED = "Finished waiting for the broker metadata publishers";
  private static final Duration DELAY = Duration.ofSeconds(5);

  public static void main(String[] arguments) {
    Experiment.run(arguments, StaleLeaderAtStart::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 1);
    LocalQuorum quorum = topic.quorum;
    var proxy = new ControllerProxy(quorum, OneTopic.CONTROLLER);
    quorum.configure("metadata.log.max.record.bytes.between.snapshots", SNAPSHOT_BYTES, OneTopic.CONTROLLER);
    quorum.configure("metadata.max.retention.bytes", 0, OneTopic.CONTROLLER);
    quorum.start(Duration.ZERO, OneTopic.CONTROLLER); // no-op records would cause further snapshots
    topic.startAndAwaitUnfencing(BROKER);
    Path backup = directory.resolve("metadata-backup");
    copy(quorum.metadataDirectory(BROKER), backup);
    Path snapshot = writeAroundSnapshot(topic);
    List<String> epochs = topic.leaderEpochs(BROKER, OLD);
    Experiment.observe("leader epochs %s", epochs);
    Experiment.require(epochs.size() == 2, "the log does not have two leader epochs");

    Experiment.step("Control: kill and restart %d with its metadata log, and delay its fetches", BROKER);
    topic.killAndAwaitFencing(BROKER);
    var fetches = proxy.hold(ApiKeys.FETCH, RAFT_CLIENT);
    quorum.start(BROKER);
    delayStart(topic, fetches, 2);
    Experiment.require(isIntact(topic, epochs), "the control changed a log");

    Experiment.step("Kill %d, restore an earlier metadata log, and restart it without a delay", BROKER);
    killAndRestore(topic, backup);
    quorum.start(BROKER);
    if (isIntact(topic, epochs)) {
      Experiment.step("Repeat this, and delay its fetches after the snapshot");
      killAndRestore(topic, backup);
      var transfer = proxy.hold(ApiKeys.FETCH_SNAPSHOT, RAFT_CLIENT);
      quorum.start(BROKER);
      transfer.awaitRequest();
      fetches = proxy.hold(ApiKeys.FETCH, RAFT_CLIENT);
      transfer.release();
      delayStart(topic, fetches, 4);
      Experiment.require(Collections.max(snapshots(quorum)).equals(snapshot), "there is a newer snapshot");
      if (isIntact(topic, epochs)) return Experiment.notReproduced("the logs are unchanged");
    }
    for (String text : List.of("caused truncation of conflicting entries", "due to leader epoch", "marked stray")) {
      quorum.logsWithin(Duration.ZERO, BROKER, text);
    }
    return Experiment.reproduced("the broker applies outdated metadata to its logs");
  }

  /** Returns the controller's latest snapshot. */
  private static Path writeAroundSnapshot(OneTopic topic) throws Exception {
    LocalQuorum quorum = topic.quorum;
    Experiment.step("Write while %d leads, and make the controller write a snapshot", BROKER);
    topic.create(1, List.of(BROKER, OTHER), Map.of());
    topic.write(BROKER, "all", 1, RECORDS);
    // The controller deletes the beginning of its log only if it has two snapshots, and checks that once a minute.
    for (String side : List.of("leader", "follower")) {
      List<Path> earlier = snapshots(quorum);
      // A large metadata record without an effect: these replicas do not exist.
      var replicas = IntStream.range(0, SNAPSHOT_BYTES / 6).mapToObj(i -> "0:" + (1000 + i));
      topic.set(side + ".replication.throttled.replicas", replicas.collect(Collectors.joining(",")));
      Experiment.await("a snapshot", () -> !earlier.containsAll(snapshots(quorum)));
    }
    Experiment.require(quorum.logsWithin(Experiment.WAIT_LIMIT, OneTopic.CONTROLLER, "due to snapshot generated"),
        "the controller keeps its whole log");
    Path snapshot = Collections.max(snapshots(quorum));

    Experiment.step("Elect %d, add a partition on %d, and write to both", OTHER, BROKER);
    topic.reassign(OLD, Optional.of(List.of(OTHER, BROKER)));
    topic.elect(ElectionType.PREFERRED, OLD);
    topic.awaitLeader(OTHER, OLD);
    var addition = Map.of(OneTopic.NAME, NewPartitions.increaseTo(2, List.of(List.of(BROKER, OTHER))));
    quorum.call(OneTopic.CONTROLLER, admin -> admin.createPartitions(addition).all().get());
    topic.reassign(NEW, Optional.of(List.of(BROKER)));
    topic.write(OTHER, "all", Map.of(OLD, RECORDS, NEW, RECORDS));
    topic.awaitIsrSize(1, NEW);
    return snapshot;
  }

  private static List<Path> snapshots(LocalQuorum quorum) throws Exception {
    try (var files = Files.list(quorum.metadataDirectory(OneTopic.CONTROLLER))) {
      return files.filter(file -> file.toString().endsWith(".checkpoint")).toList();
    }
  }

  /** A power loss can have this effect, because an observer does not fsync the records that it fetches. */
  private static void killAndRestore(OneTopic topic, Path backup) throws Exception {
    topic.killAndAwaitFencing(BROKER);
    Utils.delete(topic.quorum.metadataDirectory(BROKER).toFile());
    copy(backup, topic.quorum.metadataDirectory(BROKER));
  }

  private static void copy(Path from, Path to) throws Exception {
    Files.createDirectory(to);
    try (var files = Files.list(from)) {
      for (Path file : files.toList()) Files.copy(file, to.resolve(file.getFileName()));
    }
  }

  /** Releases the fetches once the broker has had time to apply its metadata. {@code start} counts its starts. */
  private static void delayStart(OneTopic topic, ControllerProxy.Hold fetches, int start) throws Exception {
    fetches.awaitRequest();
    long begin = System.nanoTime();
    Experiment.await(
        "the metadata publishers", () -> topic.quorum.logLines(BROKER, PUBLISHERS_INSTALLED).size() == start);
    Thread.sleep(DELAY.toMillis());
    Experiment.observe("leader epochs %s after a delay of %d s", topic.leaderEpochs(BROKER, OLD),
        Duration.ofNanos(System.nanoTime() - begin).toSeconds());
    fetches.release();
  }

  private static boolean isIntact(OneTopic topic, List<String> epochs) throws Exception {
    topic.awaitListed(BROKER, true);
    topic.awaitIsrSize(2, OLD);
    topic.awaitLeader(BROKER, NEW);
    int readable = topic.read(NEW).size();
    Experiment.observe("in sync with leader epochs %s; %d of %d records readable in the new partition",
        topic.leaderEpochs(BROKER, OLD), readable, RECORDS);
    return topic.leaderEpochs(BROKER, OLD).equals(epochs) && readable == RECORDS;
  }
}
