// Prints the feature levels and server configuration keys of the Kafka release on the class path, as JSON.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.KafkaConfig;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

public class Release {
  static Map<String, Object> describe(MetadataVersion version) {
    var defaults = new TreeMap<String, Short>();
    for (Feature feature : Feature.PRODUCTION_FEATURES)
      defaults.put(feature.featureName(), feature.defaultLevel(version));
    return Map.of("name", version.version(), "level", version.featureLevel(), "features", defaults);
  }

  public static void main(String[] arguments) throws Exception {
    var features = new TreeMap<String, Short>();
    for (Feature feature : Feature.PRODUCTION_FEATURES) features.put(feature.featureName(), feature.latestProduction());
    var keys = new TreeMap<String, Object>();
    for (var key : KafkaConfig.configDef().configKeys().values()) {
      keys.put(key.name,
          Map.of("type", key.type.name(), "default", key.hasDefault() ? String.valueOf(key.defaultValue) : "null",
              "validator", String.valueOf(key.validator)));
    }
    var versions = Arrays.stream(MetadataVersion.VERSIONS).filter(MetadataVersion::isProduction).map(Release::describe);
    System.out.println(new ObjectMapper().writeValueAsString(
        Map.of("metadata_versions", versions.toList(), "features", features, "keys", keys)));
  }
}
