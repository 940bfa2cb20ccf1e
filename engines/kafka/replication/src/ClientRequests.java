// Translates the requests of simulated clients to Kafka's messages, and the responses back.
package org.kraftsim.engine.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.metadata.PartitionRegistration;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.FieldReader;
import org.kraftsim.engine.Invariant;

/** Clients name a partition by its index among those in use. Producers are not idempotent, and consumers have no session. */
final class ClientRequests {
  private static final int MAX_FETCH_BYTES = 1 << 20; // max.partition.fetch.bytes
  /** The last version of Produce and of Fetch that names topics, as simulated clients do. */
  private static final short VERSION_WITH_NAMES = 12;

  /** A partition of a Produce request, with the broker's log end offset and leader epoch before the request. */
  private record Write(int index, TopicPartition id, int records, long base, int epoch) {}

  private record Read(TopicPartition id, int epoch, long offset) {}

  private final BrokerParts parts;
  private final BrokerApis apis;
  private final LocalReplicas replicas;
  private final ResponseChecks checks;
  private final List<TopicPartition> inUse;
  private final Random random;
  private final Map<Long, BooleanSupplier> isDue = new TreeMap<>(); // for each unanswered request, by token

  ClientRequests(
      BrokerParts parts, BrokerApis apis, LocalReplicas replicas, List<TopicPartition> inUse, Random random) {
    this.parts = parts;
    this.apis = apis;
    this.replicas = replicas;
    this.inUse = inUse;
    this.random = random;
    checks = new ResponseChecks(parts, replicas);
  }

  /** Passes the request of any client to Kafka, and checks the response. */
  void send(ApiMessage request, short version, Consumer<ApiMessage> onResponse) {
    RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), version, "client", 0);
    Consumer<ApiMessage> check = checks.expectFor(request);
    apis.serve(RequestUtils.serialize(header.data(), header.headerVersion(), request, version), (sent, bytes) -> {
      ApiMessage response = AbstractResponse.parseResponse(bytes, header).data();
      check.accept(response);
      onResponse.accept(response);
    });
  }

  /** To be called when the broker is idle. */
  void checkUnanswered() {
    if (!isDue.values().removeIf(BooleanSupplier::getAsBoolean)) return;
    Invariant.RESPONSES_MATCH_STATE.violated(
        parts.effects, "a client's request still waits although its records are committed");
  }

  void produce(FieldReader in) {
    long token = in.i64();
    ProduceRequestData request = new ProduceRequestData().setAcks(in.i16()).setTimeoutMs(in.i32());
    List<Write> writes = in.list(() -> {
      int index = in.i32();
      TopicPartition id = inUse.get(index);
      return new Write(index, id, Math.toIntExact(in.i64()), endOf(id), epochOf(id));
    });
    for (Write write : writes) {
      String topic = write.id().topic();
      if (request.topicData().find(topic, Uuid.ZERO_UUID) == null) {
        request.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic));
      }
      MemoryRecords records = TestRecords.batch(random, parts.clock.milliseconds(), write.records());
      request.topicData()
          .find(topic, Uuid.ZERO_UUID)
          .partitionData()
          .add(new ProduceRequestData.PartitionProduceData().setIndex(write.id().partition()).setRecords(records));
    }
    send(request, VERSION_WITH_NAMES, response -> respondToProduce(token, writes, byPartition(response)::get));

    List<Write> appended = writes.stream().filter(write -> endOf(write.id()) > write.base()).toList();
    appended.forEach(write -> parts.effects.begin(Effect.APPENDED).i32(write.index()).i64(write.base()).end());
    if (request.acks() != 0) {
      isDue.put(token, () -> appended.stream().allMatch(write -> isCommitted(write.id(), write.epoch(), write.base())));
    } else if (appended.size() < writes.size()) { // Kafka closes the connection
      var failed =
          new ProduceResponseData.PartitionProduceResponse().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
      respondToProduce(token, writes, id -> failed);
    }
  }

  private void respondToProduce(long token, List<Write> writes, Function<TopicPartition, Object> results) {
    isDue.remove(token);
    Effects out = parts.effects.begin(Effect.CLIENT_RESPONSE).i64(token);
    for (Write write : writes) {
      var result = (ProduceResponseData.PartitionProduceResponse) results.apply(write.id());
      out.i16(result.errorCode()).i64(result.baseOffset());
      if (result.errorCode() == 0) {
        out.i32(parts.id).i32(write.epoch());
      } else {
        out.i32(result.currentLeader().leaderId()).i32(result.currentLeader().leaderEpoch());
      }
    }
    out.end();
  }

  void consume(FieldReader in) {
    long token = in.i64();
    FetchRequestData request = new FetchRequestData().setMinBytes(1).setMaxWaitMs(in.i32());
    int interimEveryMs = in.i32();
    request.setRackId(in.string());
    List<Read> reads = in.list(() -> new Read(inUse.get(in.i32()), in.i32(), in.i64()));
    for (Read read : reads) {
      var partition = new FetchRequestData.FetchPartition()
                          .setPartition(read.id().partition())
                          .setCurrentLeaderEpoch(read.epoch())
                          .setFetchOffset(read.offset())
                          .setPartitionMaxBytes(MAX_FETCH_BYTES);
      request.topics().add(
          new FetchRequestData.FetchTopic().setTopic(read.id().topic()).setPartitions(List.of(partition)));
    }
    isDue.put(token, () -> reads.stream().anyMatch(read -> isCommitted(read.id(), read.epoch(), read.offset())));
    send(request, VERSION_WITH_NAMES, response -> {
      isDue.remove(token);
      respondToFetch(token, reads, byPartition(response), false);
    });
    if (interimEveryMs > 0) scheduleInterim(token, reads, 0, interimEveryMs);
  }

  /** An interim response lets the simulator tell an idle partition from an unavailable one during a long wait. */
  private void scheduleInterim(long token, List<Read> reads, int delayMs, int everyMs) {
    parts.timers.after(delayMs, () -> !isDue.containsKey(token), () -> {
      respondToFetch(token, reads, Map.of(), true);
      scheduleInterim(token, reads, everyMs, everyMs);
    });
  }

  private void respondToFetch(long token, List<Read> reads, Map<TopicPartition, Object> results, boolean isInterim) {
    Effects out = parts.effects.begin(Effect.CLIENT_RESPONSE).i64(token).bool(isInterim);
    for (Read read : reads) {
      writeFetched(out, read,
          (FetchResponseData.PartitionData) results.getOrDefault(read.id(), new FetchResponseData.PartitionData()));
    }
    out.end();
  }

  /** A consumer whose offset is out of the leader's range continues at the nearest one. */
  private void writeFetched(Effects out, Read read, FetchResponseData.PartitionData result) {
    ObservedReplica replica = replicas.get(read.id());
    PartitionRegistration state = parts.registration(read.id());
    boolean resets =
        result.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code() && replica != null && replica.partition.isLeader();
    long committed = replica == null ? 0 : replica.log.highWatermark();
    out.i16(resets ? 0 : result.errorCode())
        .i32(state == null ? -1 : state.leader)
        .i32(epochOf(read.id()))
        .i64(committed);
    out.i64(resets ? Math.max(replica.log.logStartOffset(), Math.min(read.offset(), endOf(read.id()))) : -1);
    out.i32(result.preferredReadReplica())
        .bool(committed < endOf(read.id()))
        .bool(replica != null && replica.isUnderMinIsr());
    List<RecordBatch> batches = new ArrayList<>();
    FetchResponse.recordsOrFail(result).batches().forEach(batches::add);
    out.i32(batches.size());
    for (RecordBatch batch : batches) {
      out.i32(batch.partitionLeaderEpoch()).i64(batch.nextOffset() - Math.max(read.offset(), batch.baseOffset()));
    }
  }

  void describe(FieldReader in) {
    long token = in.i64();
    MetadataRequest request =
        new MetadataRequest.Builder(inUse.stream().map(TopicPartition::topic).distinct().toList(), false).build();
    send(request.data(), request.version(), response -> {
      Map<TopicPartition, Object> described = byPartition(response);
      var unknown = new MetadataResponseData.MetadataResponsePartition().setLeaderId(-1);
      Effects out = parts.effects.begin(Effect.CLIENT_RESPONSE).i64(token).i32(inUse.size());
      for (TopicPartition id : inUse) {
        var partition = (MetadataResponseData.MetadataResponsePartition) described.getOrDefault(id, unknown);
        out.i32(partition.leaderId()).i32(partition.leaderEpoch());
      }
      var brokers = ((MetadataResponseData) response).brokers();
      out.i32(brokers.size());
      brokers.stream().map(broker -> broker.nodeId()).sorted().forEach(out::i32);
      out.end();
    });
  }

  private Map<TopicPartition, Object> byPartition(ApiMessage response) {
    Map<TopicPartition, Object> results = new HashMap<>();
    checks.forEachPartition(response, results::put);
    return results;
  }

  private long endOf(TopicPartition id) {
    return replicas.get(id) == null ? 0 : replicas.get(id).log.logEndOffset();
  }

  private int epochOf(TopicPartition id) {
    return parts.registration(id) == null ? -1 : parts.registration(id).leaderEpoch;
  }

  /** Whether the broker still leads in that epoch, and has committed the batch with that offset. */
  private boolean isCommitted(TopicPartition id, int epoch, long offset) {
    ObservedReplica replica = replicas.get(id);
    if (replica == null || !replica.partition.isLeader() || replica.partition.getLeaderEpoch() != epoch) return false;
    ObservedLog.Stored batch = replica.stored.at(offset);
    return batch != null && batch.end() <= replica.log.highWatermark();
  }
}
