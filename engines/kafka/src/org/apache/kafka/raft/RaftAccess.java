// Gives the engine access to package-private members of Kafka's Raft module.
package org.apache.kafka.raft;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.server.common.serialization.RecordSerde;
import org.kraftsim.engine.KafkaLog;
import org.kraftsim.engine.NodeConfig;

public final class RaftAccess {
  /** The value that the client's public constructor passes. */
  private static final int MAX_FETCH_WAIT_MS = 500;

  private RaftAccess() {}

  /** Calls the constructor that accepts a message queue and a random number generator. A broker does not sync. */
  public static <T> KafkaRaftClient<T> newClient(NodeConfig node, RecordSerde<T> serde, NetworkChannel channel,
      RaftMessageQueue queue, KafkaLog log, MemoryPool pool, Time time, ExpirationService expiration,
      List<InetSocketAddress> bootstrapServers, Endpoints listeners, SupportedVersionRange kraftVersions, Random random,
      QuorumConfig config) {
    LogContext logContext = new LogContext("[RaftManager id=" + node.id() + "] ");
    return new KafkaRaftClient<>(OptionalInt.of(node.id()), node.directoryId(), serde, channel, queue, log, pool, time,
        expiration, MAX_FETCH_WAIT_MS, !node.isBroker(), node.clusterId(), bootstrapServers, listeners, kraftVersions,
        logContext, random, config);
  }

  /** Returns null until {@code initialize} has created the quorum state. */
  public static QuorumState quorum(KafkaRaftClient<?> client) {
    return client.quorum();
  }

  public static AbstractRequest.Builder<?> requestBuilder(ApiMessage request) {
    return KafkaNetworkChannel.buildRequest(request);
  }
}
