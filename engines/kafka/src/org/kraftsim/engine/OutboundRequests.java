// The requests that the Raft client has sent, in place of Kafka's KafkaNetworkChannel.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.raft.RaftAccess;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.RaftUtil;

final class OutboundRequests {
  private record InFlight(
      RaftRequest.Outbound request, RequestHeader header, CompletableFuture<RaftResponse.Inbound> response) {
    void complete(ApiMessage data) {
      response.complete(new RaftResponse.Inbound(request.correlationId(), data, request.destination()));
    }

    void fail() {
      complete(RaftUtil.errorResponse(header.apiKey(), Errors.BROKER_NOT_AVAILABLE));
    }
  }

  private final String clientId;
  private final Effects effects;
  private final StateReporter reporter;
  private final RaftSettingChecks checks;
  private final Map<Integer, InFlight> inFlight = new HashMap<>();
  private int nextCorrelationId;

  OutboundRequests(int node, Effects effects, StateReporter reporter, RaftSettingChecks checks) {
    this.checks = checks;
    this.clientId = "raft-client-" + node;
    this.effects = effects;
    this.reporter = reporter;
  }

  int newCorrelationId() {
    return nextCorrelationId++;
  }

  /** Sends the newest stable version. The simulator has it converted if the receiver runs an older release. */
  void send(RaftRequest.Outbound request, CompletableFuture<RaftResponse.Inbound> response) {
    checks.onRequest(request.data());
    AbstractRequest.Builder<?> builder = RaftAccess.requestBuilder(request.data());
    ApiKeys api = builder.apiKey();
    short version = (short) Math.min(builder.latestAllowedVersion(), api.latestVersion(false));
    RequestHeader header = new RequestHeader(api, version, clientId, request.correlationId());
    InFlight sent = new InFlight(request, header, response);
    if (request.destination() == null) {
      sent.fail();
      return;
    }
    ByteBuffer bytes = builder.build(version).serializeWithHeader(header);
    int destination = Addresses.nodeAt(request.destination().host());
    // The client gives negative IDs to bootstrap servers.
    boolean bootstrap = request.destination().id() < 0;
    inFlight.put(request.correlationId(), sent);
    reporter.reportChanges();
    effects.begin(Effect.SEND_REQUEST).i32(destination).bool(bootstrap).i32(request.correlationId()).bytes(bytes).end();
  }

  /** Writes a request again in an older version. The result is empty if that version cannot express the request. */
  static ByteBuffer convert(short version, ByteBuffer bytes) {
    InboundRequest original = InboundRequest.parse(0, bytes);
    try {
      RequestHeader header = inVersion(original.header(), version);
      return RaftAccess.requestBuilder(original.body().data()).build(version).serializeWithHeader(header);
    } catch (UnsupportedVersionException e) {
      return ByteBuffer.allocate(0);
    }
  }

  void onResponse(int correlationId, ByteBuffer bytes) {
    InFlight sent = take(correlationId);
    sent.complete(parse(bytes, sent.header()));
  }

  /** {@code version} is the negotiated one, or negative if the two nodes have none for this request. */
  void onResponse(int correlationId, short version, ByteBuffer bytes) {
    InFlight sent = take(correlationId);
    sent.complete(version < 0 ? RaftUtil.errorResponse(sent.header().apiKey(), Errors.UNSUPPORTED_VERSION)
                              : parse(bytes, inVersion(sent.header(), version)));
  }

  private static RequestHeader inVersion(RequestHeader header, short version) {
    return new RequestHeader(header.apiKey(), version, header.clientId(), header.correlationId());
  }

  private static ApiMessage parse(ByteBuffer response, RequestHeader request) {
    try {
      return AbstractResponse.parseResponse(response, request).data();
    } catch (RuntimeException e) {
      throw new HostException("cannot parse the response to " + request, e);
    }
  }

  void onFailure(int correlationId) {
    take(correlationId).fail();
  }

  private InFlight take(int correlationId) {
    InFlight sent = inFlight.remove(correlationId);
    if (sent == null) throw new HostException("no request with the correlation ID " + correlationId + " is in flight");
    return sent;
  }
}
