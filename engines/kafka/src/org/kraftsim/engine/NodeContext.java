// The parts of a node that its controller or its replicas are built from.
package org.kraftsim.engine;

import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The Raft client is initialized and has not been polled. */
public record NodeContext(NodeConfig config, NodeClock clock, Effects effects, RandomStreams streams,
    KafkaRaftClient<ApiMessageAndVersion> raft) {}
