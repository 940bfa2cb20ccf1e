// Sends requests from Kafka's schemas to a broker, with offsets and records that fit its logs.
package org.kraftsim.engine.replication;

import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.kraftsim.engine.InboundRequest;
import org.kraftsim.engine.schema.Inputs;
import org.kraftsim.engine.schema.RequestGenerator;
import org.kraftsim.engine.schema.Vocabulary;
import org.slf4j.LoggerFactory;

/** Serves one event, all of whose choices follow from {@code random}. */
record GeneratedRequests(BrokerParts parts, LocalReplicas replicas, Random random) implements Vocabulary.Logs {
  private static final int MAX_RECORDS = 12;

  void sendOne(long runSeed, ClientRequests clients) {
    ByteBuffer bytes = new RequestGenerator(runSeed, new Vocabulary(random, parts.image(), this)).forBroker();
    AbstractRequest request = InboundRequest.parse(0, bytes).body();
    Inputs.report(parts.effects);
    LoggerFactory.getLogger(GeneratedRequests.class).info("Generated {}", request.data());
    clients.send(request.data(), request.version(), response -> {});
  }

  @Override
  public long[] offsets(TopicPartition partition) {
    ObservedReplica replica = replicas.get(partition);
    if (replica == null) return Vocabulary.NO_LOGS.offsets(partition);
    return new long[] {replica.log.logStartOffset(), replica.log.highWatermark(), replica.log.logEndOffset()};
  }

  @Override
  public MemoryRecords records(TopicPartition partition) {
    ObservedReplica replica = replicas.get(partition);
    if (replica != null && random.nextBoolean()) return TestRecords.idempotentBatch(random, timeMs(), replica.stored);
    return TestRecords.batch(random, timeMs(), 1 + random.nextInt(MAX_RECORDS));
  }

  @Override
  public long timeMs() {
    return parts.clock.milliseconds();
  }
}
