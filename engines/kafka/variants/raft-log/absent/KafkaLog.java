// The interface of the Raft client's log, before Kafka 4.3.
package org.kraftsim.engine;

import org.apache.kafka.raft.ReplicatedLog;

public interface KafkaLog extends ReplicatedLog {}
