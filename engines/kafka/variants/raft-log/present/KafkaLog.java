// The interface of the Raft client's log, from Kafka 4.3 on.
package org.kraftsim.engine;

import org.apache.kafka.raft.RaftLog;

public interface KafkaLog extends RaftLog {}
