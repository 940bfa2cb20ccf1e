// The generated requests that trigger known bugs. docs/kafka_bugs.md describes them.
package org.kraftsim.engine.schema;

import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Most seeds omit these requests, because the bugs end a run. */
final class KnownTriggers {
  private KnownTriggers() {}

  /** The same seeds avoid the triggers in generated scenarios (sim/analysis/swarm/detail/known_triggers.hpp). */
  static boolean areAvoided(long runSeed) {
    return Long.remainderUnsigned(runSeed, 3) != 0;
  }

  static boolean include(ApiMessage request, boolean hasElr) {
    if (request instanceof DeleteTopicsRequestData) return true;
    return hasElr
        && (alteredSettings(request).anyMatch(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG::equals)
            || leavesOneReplica(request));
  }

  private static Stream<String> alteredSettings(ApiMessage request) {
    if (request instanceof IncrementalAlterConfigsRequestData incremental) {
      return incremental.resources().stream().flatMap(each -> each.configs().stream()).map(config -> config.name());
    }
    if (request instanceof AlterConfigsRequestData legacy) {
      return legacy.resources().stream().flatMap(each -> each.configs().stream()).map(config -> config.name());
    }
    return Stream.empty();
  }

  /** The removed replicas then enter the ELR, unless the minimum ISR is 1. */
  private static boolean leavesOneReplica(ApiMessage request) {
    return request instanceof AlterPartitionReassignmentsRequestData reassignment
        && reassignment.topics()
               .stream()
               .flatMap(topic -> topic.partitions().stream())
               .anyMatch(partition -> partition.replicas() != null && partition.replicas().size() == 1);
  }
}
