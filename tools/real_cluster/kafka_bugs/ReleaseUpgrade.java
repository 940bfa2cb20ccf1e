// Upgrades three controllers and a broker one by one, and finalizes metadata.version after each roll.
// Arguments: DIRECTORY FIRST_RELEASE, then RELEASE JARS LEVEL for each roll. This process has the first release's jars.
// Prints "leader RELEASE" for the leader after each restart, and "feature NAME LEVEL" for each record in the log.
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.metadata.MetadataRecordSerde;

public final class ReleaseUpgrade {
  private static final List<Integer> CONTROLLERS = List.of(1, 2, 3);
  private static final List<Integer> NODES = List.of(1, 2, 3, 4);
  private static final int BROKER = 4;

  private final LocalQuorum quorum;
  private final Map<Integer, String> releases = new HashMap<>();

  private ReleaseUpgrade(Path directory, String release) throws Exception {
    var roles = NODES.stream().map(node -> node == BROKER ? LocalQuorum.Role.BROKER : LocalQuorum.Role.CONTROLLER);
    quorum = new LocalQuorum(directory, roles.toList(), CONTROLLERS);
    for (int node : NODES) releases.put(node, release);
  }

  public static void main(String[] arguments) {
    Experiment.run(arguments, directory -> new ReleaseUpgrade(directory, arguments[1]).run(arguments));
  }

  private Experiment.Outcome run(String[] arguments) throws Exception {
    for (int node : NODES) start(node);
    printLeader();
    for (int i = 2; i + 2 < arguments.length; i += 3) {
      for (int node : NODES) {
        quorum.stop(node);
        quorum.useJars(node, Path.of(arguments[i + 1]));
        releases.put(node, arguments[i]);
        start(node);
        printLeader();
      }
      var update = new FeatureUpdate(Short.parseShort(arguments[i + 2]), FeatureUpdate.UpgradeType.UPGRADE);
      var options = new UpdateFeaturesOptions();
      quorum.call(BROKER, admin -> admin.updateFeatures(Map.of("metadata.version", update), options).all().get());
    }
    printFeatures(leader());
    return Experiment.Outcome.REPRODUCED;
  }

  private void start(int node) throws Exception {
    int starts = quorum.logLines(node, "Kafka Server started").size();
    quorum.start(node);
    if (starts > 0) {
      Experiment.await(
          "the start of node " + node, () -> quorum.logLines(node, "Kafka Server started").size() > starts);
    }
  }

  private int leader() throws Exception {
    return quorum.call(BROKER, admin -> admin.describeMetadataQuorum().quorumInfo().get().leaderId());
  }

  private void printLeader() throws Exception {
    Experiment.step("leader %s", releases.get(leader()));
  }

  /** Parses no other records, because these jars cannot read the versions that later releases write. */
  private void printFeatures(int node) throws Exception {
    Path segment = quorum.metadataDirectory(node).resolve("00000000000000000000.log");
    try (FileRecords log = FileRecords.open(segment.toFile(), false)) {
      for (RecordBatch batch : log.batches()) {
        for (Record record : batch) {
          ByteBuffer value = record.value();
          if (batch.isControlBatch() || value.get(value.position() + 1) != new FeatureLevelRecord().apiKey()) continue;
          var parsed = MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(value), value.remaining());
          FeatureLevelRecord feature = (FeatureLevelRecord) parsed.message();
          Experiment.step("feature %s %d", feature.name(), feature.featureLevel());
        }
      }
    }
  }
}
