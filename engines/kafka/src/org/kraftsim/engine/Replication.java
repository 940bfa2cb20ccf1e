// The interface between a broker's node and Kafka's replication code, which is compiled separately.
package org.kraftsim.engine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/** An exception from any method becomes a Fault effect, unless it is a {@link HostException}. */
public interface Replication {
  /** Why these jars cannot replicate, or an empty string. */
  static String obstacle() {
    if (!ServerClasses.areAvailable()) return "its jars lack the server (kafka_2.13) of Kafka 4.1 or later";
    try (InputStream errors = Replication.class.getResourceAsStream("/replication-errors.txt")) {
      return errors == null ? "" : new String(errors.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Handles the operation ReplicationStart. */
  static Replication start(NodeContext node, FieldReader in) {
    Class<?> type = Reflection.requireClass("org.kraftsim.engine.replication.ReplicatingBroker");
    return (Replication) Reflection.construct(type, node, in);
  }

  /** Handles the operation ReplicationEvent. The response must end with ReplicationState. */
  void handle(FieldReader in);

  /** From Kafka's clean shutdown file. */
  OptionalLong previousEpoch();

  /** The last offset of the metadata that the replicas follow, or -1. */
  long publishedOffset();

  void onRegistered(long brokerEpoch);

  void beginControlledShutdown();

  /** Flushes and closes the logs. */
  void shutDown();

  /** Ends the threads and releases the files, without writing to the logs. */
  void kill();
}
