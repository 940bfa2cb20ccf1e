// The feature levels of Kafka 4.0 and later.
package org.kraftsim.engine.controller;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

final class ReleaseFeatures {
  private ReleaseFeatures() {}

  static Map<String, VersionRange> supported(boolean withUnstableLevels) {
    return QuorumFeatures.defaultSupportedFeatureMap(withUnstableLevels);
  }

  /** The levels of a new cluster, without metadata.version. */
  static Map<String, Short> defaults(MetadataVersion version) {
    Map<String, Short> levels = new TreeMap<>();
    Feature.PRODUCTION_FEATURES.forEach(feature -> levels.put(feature.featureName(), feature.defaultLevel(version)));
    return levels;
  }
}
