// Loses acknowledged records without a crash or an unclean election. A reassignment puts the replica that it removes in
// the ELR. When that replica is added again, it is elected with an empty log.
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.OffsetSpec;

public final class EmptyReplicaElected {
  static final int KEPT = 2;
  static final int AFFECTED = 0;
  static final int CONTROL = 1;
  private static final int REMOVED = 3;
  private static final int RECORDS = 10;

  public static void main(String[] arguments) {
    Experiment.run(arguments, EmptyReplicaElected::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = writeAndRemoveReplica(directory);
    Experiment.step("Stop both brokers cleanly, and add %d again", REMOVED);
    topic.stopAndAwaitFencing(REMOVED); // otherwise the reassignment fails with IllegalArgumentException
    topic.stopAndAwaitFencing(KEPT);
    reassignBoth(topic, List.of(KEPT, REMOVED));

    Experiment.step("Start %d, and then %d", REMOVED, KEPT);
    topic.startAndAwaitUnfencing(REMOVED);
    topic.print(AFFECTED, CONTROL);
    topic.quorum.start(KEPT);
    topic.awaitIsrSize(2, AFFECTED, CONTROL);
    topic.print(AFFECTED, CONTROL);
    long end = topic.offset(AFFECTED, OffsetSpec.latest());
    long controlEnd = topic.offset(CONTROL, OffsetSpec.latest());
    Experiment.observe("end offset %d, and %d in the control partition", end, controlEnd);
    Experiment.require(controlEnd == RECORDS, "the control partition is not intact");
    if (end == RECORDS) return Experiment.notReproduced("the partition keeps its records");
    return Experiment.reproduced("both replicas have lost the acknowledged records");
  }

  /**
 * The controller limits a topic's minimum ISR to the replication factor of partition 0. It is therefore already 1 when the control partition is reassigned, whose ELR stays empty.
 */
  static OneTopic writeAndRemoveReplica(Path directory) throws Exception {
    OneTopic topic = new OneTopic(directory, 2);
    // Shows that the periodic election of preferred leaders changes neither outcome.
    topic.quorum.configure("leader.imbalance.check.interval.seconds", 5, OneTopic.CONTROLLER);
    Experiment.step(
        "Write %d records with acks=all and min.insync.replicas=2, and remove replica %d", RECORDS, REMOVED);
    topic.quorum.start(OneTopic.CONTROLLER, KEPT, REMOVED);
    topic.create(2, List.of(KEPT, REMOVED), Map.of("min.insync.replicas", "2"));
    topic.write(KEPT, "all", 1, RECORDS);
    reassignBoth(topic, List.of(KEPT));
    return topic;
  }

  private static void reassignBoth(OneTopic topic, List<Integer> target) throws Exception {
    for (int index : List.of(AFFECTED, CONTROL)) {
      topic.reassign(index, Optional.of(target));
      Experiment.await("the new replicas", () -> OneTopic.ids(topic.partition(index).replicas()).equals(target));
    }
    topic.print(AFFECTED, CONTROL);
  }
}
