// The feature levels of Kafka 3.9.
package org.kraftsim.engine.controller;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.Features;
import org.apache.kafka.server.common.MetadataVersion;

final class ReleaseFeatures {
  private ReleaseFeatures() {}

  /** The unstable levels of this release differ from those that later releases have under the same numbers. */
  static Map<String, VersionRange> supported(boolean withUnstableLevels) {
    return QuorumFeatures.defaultFeatureMap(false);
  }

  /** The levels of a new cluster, without metadata.version. */
  static Map<String, Short> defaults(MetadataVersion version) {
    Map<String, Short> levels = new TreeMap<>();
    Features.PRODUCTION_FEATURES.forEach(feature -> levels.put(feature.featureName(), feature.defaultValue(version)));
    return levels;
  }
}
