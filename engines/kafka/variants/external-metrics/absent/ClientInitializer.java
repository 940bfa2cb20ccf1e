// Calls KafkaRaftClient.initialize, before Kafka 4.0.
package org.kraftsim.engine;

import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumStateStore;

final class ClientInitializer {
  private ClientInitializer() {}

  static void initialize(
      KafkaRaftClient<?> client, Map<Integer, InetSocketAddress> voters, QuorumStateStore store, Metrics metrics) {
    client.initialize(voters, store, metrics);
  }
}
