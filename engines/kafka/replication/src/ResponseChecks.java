// Checks the invariant ResponsesMatchState for the requests of clients, whether simulated or generated.
package org.kraftsim.engine.replication;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.Replicas;
import org.kraftsim.engine.Invariant;
import org.kraftsim.engine.Reflection;

/** Compares each successful part of a response with the observed logs and the broker's metadata. */
final class ResponseChecks {
  private final BrokerParts parts;
  private final LocalReplicas replicas;

  ResponseChecks(BrokerParts parts, LocalReplicas replicas) {
    this.parts = parts;
    this.replicas = replicas;
  }

  /** To be called before Kafka handles the request. Returns the check of its response. */
  Consumer<ApiMessage> expectFor(ApiMessage request) {
    Map<TopicPartition, Consumer<Object>> checks = new HashMap<>();
    forEachPartition(request, (id, asked) -> {
      ObservedReplica replica = replicas.get(id);
      if (replica == null) return;
      Consumer<Object> check = expectFor(request, asked, replica);
      int truncations = replica.committedTruncations();
      checks.put(id, result -> {
        // A response waits for all its partitions, so an unclean election can undo a part that has succeeded.
        boolean isSameLog = replicas.get(id) == replica && replica.committedTruncations() == truncations;
        if (isSameLog && (Short) Reflection.call(result, "errorCode") == 0) check.accept(result);
      });
    });
    return response -> {
      if (response instanceof MetadataResponseData || response instanceof DescribeTopicPartitionsResponseData) {
        forEachPartition(response, this::checkDescription);
      } else {
        forEachPartition(response, (id, result) -> checks.getOrDefault(id, any -> {}).accept(result));
      }
    };
  }

  /** Visits the partitions of the messages that have checks. */
  void forEachPartition(ApiMessage message, BiConsumer<TopicPartition, Object> visitor) {
    if (message instanceof ProduceRequestData m) {
      m.topicData().forEach(
          t -> t.partitionData().forEach(p -> visitor.accept(parts.partition(t.name(), t.topicId(), p.index()), p)));
    } else if (message instanceof ProduceResponseData m) {
      m.responses().forEach(t
          -> t.partitionResponses().forEach(p -> visitor.accept(parts.partition(t.name(), t.topicId(), p.index()), p)));
    } else if (message instanceof FetchRequestData m) {
      m.topics().forEach(
          t -> t.partitions().forEach(p -> visitor.accept(parts.partition(t.topic(), t.topicId(), p.partition()), p)));
    } else if (message instanceof FetchResponseData m) {
      m.responses().forEach(t
          -> t.partitions().forEach(
              p -> visitor.accept(parts.partition(t.topic(), t.topicId(), p.partitionIndex()), p)));
    } else if (message.apiKey() == ApiKeys.OFFSET_FOR_LEADER_EPOCH.id) {
      visitTopics(message, "topic", "partition", visitor);
    } else if (message.apiKey() == ApiKeys.LIST_OFFSETS.id || message.apiKey() == ApiKeys.DELETE_RECORDS.id
        || message instanceof MetadataResponseData || message instanceof DescribeTopicPartitionsResponseData) {
      visitTopics(message, "name", "partitionIndex", visitor);
    }
  }

  private static void visitTopics(
      ApiMessage message, String name, String index, BiConsumer<TopicPartition, Object> visitor) {
    for (Object topic : (Iterable<?>) Reflection.call(message, "topics")) {
      for (Object each : (Iterable<?>) Reflection.call(topic, "partitions")) {
        visitor.accept(
            new TopicPartition((String) Reflection.call(topic, name), (Integer) Reflection.call(each, index)), each);
      }
    }
  }

  private Consumer<Object> expectFor(ApiMessage request, Object asked, ObservedReplica replica) {
    if (asked instanceof ProduceRequestData.PartitionProduceData produce) {
      return expectProduced(((ProduceRequestData) request).acks(), (MemoryRecords) produce.records(), replica);
    }
    if (asked instanceof DeleteRecordsRequestData.DeleteRecordsPartition deletion) {
      return expectDeleted(deletion.offset(), replica);
    }
    int epoch = (Integer) Reflection.call(asked, "currentLeaderEpoch");
    if (epoch >= 0 && epoch != replica.partition.getLeaderEpoch()) {
      return result -> require(replica, false, "a request of leader epoch " + epoch + " has succeeded");
    }
    if (asked instanceof FetchRequestData.FetchPartition fetch) {
      return result -> checkFetched(fetch.fetchOffset(), (FetchResponseData.PartitionData) result, replica);
    }
    if (asked instanceof ListOffsetsRequestData.ListOffsetsPartition list)
      return expectOffset(list.timestamp(), replica);
    return expectEpochEnd((Integer) Reflection.call(asked, "leaderEpoch"), replica);
  }

  /** Only followers that stay in the ISR throughout are certain to be awaited. */
  private Consumer<Object> expectDeleted(long asked, ObservedReplica replica) {
    long offset = asked == DeleteRecordsRequest.HIGH_WATERMARK ? replica.log.highWatermark() : asked;
    if (replica.partition.isLeader()) replica.stored.permitDeletionBefore(offset);
    int partitionEpoch = replica.partition.getPartitionEpoch();
    List<Integer> awaited =
        replica.isr().stream().filter(id -> id != parts.id && parts.cache.hasAliveBroker(id)).toList();
    return result -> {
      require(replica, replica.log.logStartOffset() >= offset, "DeleteRecords has left records");
      if (replica.partition.getPartitionEpoch() != partitionEpoch) return;
      for (int id : awaited) {
        require(replica, replica.highestStartOf(id) >= offset, "DeleteRecords has left records on follower n" + id);
      }
    };
  }

  private Consumer<Object> expectProduced(short acks, MemoryRecords records, ObservedReplica replica) {
    long identity = TestRecords.identityOf(records.firstBatch());
    boolean isAcceptable = replica.partition.isLeader() && (acks != -1 || !replica.isUnderMinIsr());
    return result -> {
      require(replica, isAcceptable, "Produce has succeeded on a follower or below min.insync.replicas");
      long base = ((ProduceResponseData.PartitionProduceResponse) result).baseOffset();
      if (base < replica.log.logStartOffset()) return;
      ObservedLog.Stored batch = replica.stored.at(base);
      boolean isStored = batch != null && batch.base() == base && batch.identity() == identity;
      require(replica, isStored, "Produce has returned offset " + base + ", which does not hold its records");
      if (!isStored || acks != -1) return;
      require(replica, batch.end() <= replica.committedEnd(), "acks=all has acknowledged uncommitted offset " + base);
    };
  }

  private void checkFetched(long offset, FetchResponseData.PartitionData result, ObservedReplica replica) {
    long committed = replica.highWatermark();
    require(replica, result.highWatermark() <= committed, "Fetch has returned too large a high watermark");
    long next = offset;
    for (RecordBatch batch : FetchResponse.recordsOrFail(result).batches()) {
      boolean isStored =
          next < replica.log.logStartOffset() || ObservedLog.Stored.of(batch).equals(replica.stored.at(next));
      require(replica, isStored, "Fetch has returned other records than those at offset " + next);
      require(replica, batch.nextOffset() <= committed, "a consumer has read uncommitted offset " + batch.lastOffset());
      next = batch.nextOffset();
    }
  }

  private Consumer<Object> expectOffset(long timestamp, ObservedReplica replica) {
    long start = replica.log.logStartOffset();
    long committed = replica.log.highWatermark();
    ObservedLog.Stored uncommitted = replica.stored.at(committed);
    boolean mayBeStale = uncommitted != null && uncommitted.epoch() < replica.partition.getLeaderEpoch();
    long first = replica.stored.from(start)
                     .stream()
                     .filter(batch -> batch.timestamp() >= timestamp)
                     .mapToLong(batch -> Math.max(start, batch.base()))
                     .filter(offset -> offset < committed)
                     .findFirst()
                     .orElse(-1);
    return result -> {
      long found = ((ListOffsetsResponseData.ListOffsetsPartitionResponse) result).offset();
      if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) expect(replica, "the earliest offset", start, found);
      if (timestamp >= 0 && found != first) {
        Invariant.RESPONSES_MATCH_STATE.violated(parts.effects,
            "the offset of " + replica.log.topicPartition() + " for a timestamp: expected " + first + ", found "
                + found,
            found < 0 && searchesWrongSegment(replica, timestamp) ? "timestamp_not_found_after_delete_records" : "");
      }
      if (timestamp != ListOffsetsRequest.LATEST_TIMESTAMP) return;
      expect(replica, "the latest offset", committed, found);
      require(replica, !mayBeStale, "ListOffsets has returned a high watermark from before the leader's epoch");
    };
  }

  /** UnifiedLog.searchOffsetInLocalLog searches only one segment, which can be deleted or lack a largest timestamp. */
  private static boolean searchesWrongSegment(ObservedReplica replica, long timestamp) {
    for (var segment : replica.log.logSegments()) {
      if ((Long) Reflection.call(segment, "largestTimestamp") < timestamp) continue;
      boolean hasNoTimestamp = (Long) Reflection.call(segment, "maxTimestampSoFar") < 0;
      return hasNoTimestamp || segment.baseOffset() < replica.log.logStartOffset();
    }
    return false;
  }

  /** The end of an epoch is known only if the log has a batch that is no later. */
  private Consumer<Object> expectEpochEnd(int epoch, ObservedReplica replica) {
    OptionalLong end = replica.stored.from(0)
                           .stream()
                           .filter(batch -> batch.epoch() <= epoch)
                           .mapToLong(ObservedLog.Stored::end)
                           .max();
    if (end.isEmpty() || epoch > replica.partition.getLeaderEpoch()) return result -> {};
    // ObservedLog permits a missing epoch only for deleted records that have returned after a crash.
    if (replica.log.leaderEpochCache().epochForOffset(end.getAsLong() - 1).isEmpty()) return result -> {};
    return result
        -> expect(replica, "the end of leader epoch " + epoch, end.getAsLong(), Reflection.call(result, "endOffset"));
  }

  private void checkDescription(TopicPartition id, Object described) {
    if ((Short) Reflection.call(described, "errorCode") != 0) return;
    PartitionRegistration state = parts.registration(id);
    List<?> found =
        Stream.of("leaderId", "replicaNodes", "isrNodes").map(field -> Reflection.call(described, field)).toList();
    List<?> expected =
        state == null ? null : List.of(state.leader, Replicas.toList(state.replicas), Replicas.toList(state.isr));
    Invariant.RESPONSES_MATCH_STATE.expectEqual(
        parts.effects, "the leader, replicas and ISR of " + id, expected, found);
  }

  private void expect(ObservedReplica replica, String what, Object expected, Object found) {
    Invariant.RESPONSES_MATCH_STATE.expectEqual(
        parts.effects, what + " of " + replica.log.topicPartition(), expected, found);
  }

  private void require(ObservedReplica replica, boolean holds, String otherwise) {
    if (!holds)
      Invariant.RESPONSES_MATCH_STATE.violated(parts.effects, replica.log.topicPartition() + ": " + otherwise);
  }
}
