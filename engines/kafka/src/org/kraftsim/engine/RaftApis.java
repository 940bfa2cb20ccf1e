// Routes inbound requests to the Raft client, as Kafka's ControllerApis does.
package org.kraftsim.engine;

import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftRequest;

final class RaftApis {
  private final KafkaRaftClient<?> client;
  private final NodeClock clock;
  private final Effects effects;
  private final StateReporter reporter;
  private final KRaftVersionUpgrades upgrades;

  RaftApis(KafkaRaftClient<?> client, NodeClock clock, Effects effects, StateReporter reporter,
      KRaftVersionUpgrades upgrades) {
    this.client = client;
    this.clock = clock;
    this.effects = effects;
    this.reporter = reporter;
    this.upgrades = upgrades;
  }

  void handle(InboundRequest request) {
    switch (request.header().apiKey()) {
      case API_VERSIONS -> request.respond(effects, SupportedVersions.response(request.header().apiVersion()));
      case UPDATE_FEATURES -> upgrades.handle(request);
      case FETCH, FETCH_SNAPSHOT, VOTE, BEGIN_QUORUM_EPOCH, END_QUORUM_EPOCH -> forward(request);
      case DESCRIBE_QUORUM, ADD_RAFT_VOTER, REMOVE_RAFT_VOTER, UPDATE_RAFT_VOTER -> forward(request);
      default -> throw new HostException("expected a Raft request, got " + request.header().apiKey());
    }
  }

  private void forward(InboundRequest request) {
    RequestHeader header = request.header();
    RaftRequest.Inbound inbound = new RaftRequest.Inbound(
        Addresses.LISTENER, header.correlationId(), header.apiVersion(), request.body().data(), clock.milliseconds());
    Messaging.handle(client, inbound).whenComplete((response, error) -> {
      // The future would absorb an exception, and the request would silently stay unanswered.
      try {
        reporter.reportChanges();
        if (error == null) {
          respond(request, response.data());
        } else {
          request.fail(effects, error instanceof CompletionException ? error.getCause() : error);
        }
      } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
        throw new HostException("cannot respond to " + header, e);
      }
    });
  }

  private void respond(InboundRequest request, ApiMessage response) {
    if (response instanceof FetchSnapshotResponseData) {
      // Kafka cannot serialize a partition error, whose records are null. ControllerApis sends UNKNOWN_SERVER_ERROR.
      try {
        response.size(new ObjectSerializationCache(), request.header().apiVersion());
      } catch (NullPointerException e) {
        request.fail(effects, new UnknownServerException());
        return;
      }
    }
    request.respond(effects, serializable(response));
  }

  /** Kafka writes a snapshot chunk directly to the socket. Only MemoryRecords can be written to a buffer. */
  private static ApiMessage serializable(ApiMessage response) {
    if (response instanceof FetchSnapshotResponseData snapshots) {
      for (var topic : snapshots.topics()) {
        for (var partition : topic.partitions()) {
          if (partition.unalignedRecords() instanceof UnalignedMemoryRecords chunk) {
            partition.setUnalignedRecords(MemoryRecords.readableRecords(chunk.buffer()));
          }
        }
      }
    }
    return response;
  }
}
