// Leaves a partition without a leader after its only replica has crashed and returned. A removed replica is still in
// the ELR, which prevents the election of the last known leader.
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;

public final class RemovedReplicaBlocksElection {
  private static final int KEPT = EmptyReplicaElected.KEPT;
  private static final int AFFECTED = EmptyReplicaElected.AFFECTED;
  private static final int CONTROL = EmptyReplicaElected.CONTROL;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  public static void main(String[] arguments) {
    Experiment.run(arguments, RemovedReplicaBlocksElection::run);
  }

  private static Experiment.Outcome run(Path directory) throws Exception {
    OneTopic topic = EmptyReplicaElected.writeAndRemoveReplica(directory);
    Experiment.step("Kill and restart %d", KEPT);
    topic.killAndAwaitFencing(KEPT);
    topic.startAndAwaitUnfencing(KEPT);
    topic.awaitLeader(KEPT, CONTROL);
    boolean elected = Experiment.holdsWithin(LIMIT, () -> topic.leads(KEPT, AFFECTED));
    topic.print(AFFECTED, CONTROL);
    if (elected) return Experiment.notReproduced("the last known leader is elected");

    Experiment.step("Workaround: request an unclean election");
    topic.elect(ElectionType.UNCLEAN, AFFECTED);
    topic.awaitLeader(KEPT, AFFECTED);
    topic.print(AFFECTED);
    Experiment.observe("end offset %d", topic.offset(AFFECTED, OffsetSpec.latest()));
    return Experiment.reproduced("the only replica is not elected until an unclean election is requested");
  }
}
