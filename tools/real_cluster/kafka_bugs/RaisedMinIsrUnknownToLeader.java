// Loses acknowledged records in a clean election. After min.insync.replicas is raised, the controller adds a follower
// that leaves the ISR to the ELR, while a leader that still has the old value advances the high watermark without it.
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;

public final class RaisedMinIsrUnknownToLeader {
  private static final int LEADER = 2;
  private static final int FOLLOWER = 3;
  private static final int RECORDS = 10;
  private static final String MIN_ISR = "min.insync.replicas";
  private static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, OneTopic.NAME);
  private static final Duration MAX_LAG = Duration.ofSeconds(5);
  /** Longer than an ISR shrink takes, which is up to 1.5 times MAX_LAG. */
  private static final Duration LIMIT = MAX_LAG.multipliedBy(3);

  /** When min.insync.replicas is raised, relative to the delay of the leader's metadata fetches. */
  private enum Raise { NEVER, BEFORE_DELAY, DURING_DELAY }

  private record Result(boolean inElr, boolean elected, int acknowledged, int lost) {}

  private final OneTopic topic;
  private final LocalQuorum quorum;
  private final ControllerProxy proxy;
  private int writes;

  private RaisedMinIsrUnknownToLeader(Path directory) throws Exception {
    topic = new OneTopic(directory, 2);
    quorum = topic.quorum;
    proxy = new ControllerProxy(quorum, OneTopic.CONTROLLER);
  }

  public static void main(String[] arguments) {
    Experiment.run(arguments, directory -> new RaisedMinIsrUnknownToLeader(directory).run());
  }

  private Experiment.Outcome run() throws Exception {
    quorum.configure("replica.lag.time.max.ms", MAX_LAG.toMillis(), LEADER);
    quorum.configure("broker.session.timeout.ms", 20_000, OneTopic.CONTROLLER); // the shrink must precede the fencing
    quorum.configure("auto.leader.rebalance.enable", false, OneTopic.CONTROLLER);
    quorum.start(OneTopic.CONTROLLER, LEADER, FOLLOWER);
    topic.create(1, List.of(LEADER, FOLLOWER), Map.of("unclean.leader.election.enable", "false"));

    Experiment.step("Control: leave %s at 1", MIN_ISR);
    Result control = trial(Raise.NEVER, CLUSTER);
    Experiment.require(control.equals(new Result(false, false, RECORDS, 0)), "the control ended with " + control);

    // The cluster's value comes first, because the topic's value overrides it.
    Experiment.step("Raise the cluster's %s to 2 while the leader's metadata is delayed", MIN_ISR);
    Result byCluster = trial(Raise.DURING_DELAY, CLUSTER);
    Experiment.step("Raise the topic's %s to 2 while the leader's metadata is delayed", MIN_ISR);
    Result byTopic = trial(Raise.DURING_DELAY, TOPIC);

    Experiment.step("Control: the leader applies the topic's new %s before the delay", MIN_ISR);
    Result applied = trial(Raise.BEFORE_DELAY, TOPIC);
    Experiment.require(applied.equals(new Result(true, true, 0, 0)), "the control ended with " + applied);

    if (byCluster.lost() + byTopic.lost() == 0) return Experiment.notReproduced("no acknowledged record is lost");
    return Experiment.reproduced("a leader elected from the ELR lacks acknowledged records");
  }

  private Result trial(Raise raise, ConfigResource resource) throws Exception {
    writeToFullIsr();
    if (raise == Raise.BEFORE_DELAY) setAndAwaitLeader(resource, 2);
    int updates = updatesOnLeader(2);
    var metadata = proxy.hold(ApiKeys.FETCH, "raft-client-" + LEADER);
    metadata.awaitRequest();
    if (raise == Raise.DURING_DELAY) topic.set(resource, MIN_ISR, "2");

    Set<String> acknowledged = writeWithoutFollower();
    quorum.kill(LEADER);
    Experiment.require(updatesOnLeader(2) == updates, "the leader has applied delayed metadata");
    metadata.release();
    quorum.signal(FOLLOWER, "CONT");

    int elrElections = elrElections();
    Experiment.await("the shrunk ISR", () -> OneTopic.ids(topic.partition(0).isr()).equals(List.of(LEADER)));
    boolean inElr = OneTopic.ids(topic.partition(0).elr()).contains(FOLLOWER);
    Experiment.observe("killed %d and resumed %d", LEADER, FOLLOWER);
    topic.print(0);
    topic.awaitListed(LEADER, false);
    topic.awaitListed(FOLLOWER, true);
    boolean elected = Experiment.holdsWithin(MAX_LAG, () -> topic.leads(FOLLOWER, 0));
    Experiment.require(!elected || elrElections() > elrElections, "the follower was not elected from the ELR");
    topic.print(0);
    int lost = restartAndCountLost(acknowledged);
    if (raise != Raise.NEVER) setAndAwaitLeader(resource, 1);
    return new Result(inElr, elected, acknowledged.size(), lost);
  }

  private void writeToFullIsr() throws Exception {
    if (!topic.leads(LEADER, 0)) topic.elect(ElectionType.PREFERRED, 0);
    topic.awaitLeader(LEADER, 0);
    topic.write(LEADER, "all", 1, RECORDS);
    topic.awaitIsrSize(2, 0);
  }

  /** Pauses the follower, makes the leader shrink the ISR with a write, and returns the acknowledged values. */
  private Set<String> writeWithoutFollower() throws Exception {
    // Reads the log, because an Admin API request might go to the paused or the outdated broker.
    String shrink = "ISR updated to " + LEADER + " ";
    int shrinks = quorum.logLines(LEADER, shrink).size();
    quorum.signal(FOLLOWER, "STOP");
    Thread.sleep(2000); // its last fetch must expire, or the response would contain the write
    Set<String> acknowledged = write();
    List<String> lines = quorum.logLines(LEADER, shrink);
    Experiment.require(lines.size() == shrinks + 1, "the leader has not shrunk the ISR exactly once");
    Experiment.observe("%d logs: %s", LEADER, lines.get(shrinks));
    return acknowledged;
  }

  /** Writes unique values with acks=all and no retries, and returns those that were acknowledged. */
  private Set<String> write() throws Exception {
    Map<String, Object> config =
        Map.of("bootstrap.servers", quorum.brokerAddress(LEADER), "acks", "all", "retries", 0, "linger.ms", 60_000,
            "request.timeout.ms", (int) LIMIT.toMillis(), "enable.idempotence", false, "enable.metrics.push", false);
    String prefix = "write-" + ++writes + "-";
    Set<String> acknowledged = new TreeSet<>();
    Set<String> errors = new TreeSet<>();
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var results = IntStream.range(0, RECORDS)
                        .mapToObj(i -> producer.send(new ProducerRecord<>(OneTopic.NAME, 0, null, prefix + i)))
                        .toList();
      producer.flush();
      for (int i = 0; i < RECORDS; i++) {
        try {
          results.get(i).get();
          acknowledged.add(prefix + i);
        } catch (ExecutionException error) {
          errors.add(error.getCause().getClass().getSimpleName());
        }
      }
    }
    Experiment.observe("%d of %d records acknowledged, errors %s", acknowledged.size(), RECORDS, errors);
    return acknowledged;
  }

  private int restartAndCountLost(Set<String> acknowledged) throws Exception {
    String truncation = "Truncating to offset";
    int truncations = quorum.logLines(LEADER, truncation).size();
    topic.startAndAwaitUnfencing(LEADER);
    topic.awaitIsrSize(2, 0);
    Experiment.observe("restarted %d", LEADER);
    topic.print(0);
    quorum.logLines(LEADER, truncation)
        .stream()
        .skip(truncations)
        .forEach(line -> Experiment.observe("%d logs: %s", LEADER, line));
    List<String> lost = new ArrayList<>(acknowledged);
    lost.removeAll(topic.read(0).stream().map(ConsumerRecord::value).toList());
    Experiment.observe("%d of %d acknowledged records lost", lost.size(), acknowledged.size());
    return lost.size();
  }

  private void setAndAwaitLeader(ConfigResource resource, int minimum) throws Exception {
    int updates = updatesOnLeader(minimum);
    topic.set(resource, MIN_ISR, String.valueOf(minimum));
    Experiment.await(MIN_ISR + "=" + minimum + " on the leader", () -> updatesOnLeader(minimum) > updates);
  }

  private int updatesOnLeader(int minimum) throws Exception {
    return quorum.logLines(LEADER, MIN_ISR + " -> " + minimum).size();
  }

  private int elrElections() throws Exception {
    return quorum.logLines(OneTopic.CONTROLLER, "to " + FOLLOWER + " using ELR").size();
  }
}
