// The network client of a channel to the controller, in place of Kafka's NetworkClient. The simulator carries the bytes.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.kraftsim.engine.Interceptor.Call;

/**
 * Has at most one request in flight. It never blocks: where the thread would wait in {@code poll}, it notes until when,
 * and the thread's loop is run again at that time or when something arrives.
 */
final class ChannelNetwork {
  /** In the order of their codes in the effect ChannelNotice. */
  enum Notice { CLOSED, ATTEMPT_TIMED_OUT, EXPIRED, NO_CONTROLLER }

  /** NodeToControllerChannelManagerImpl has this constant. */
  private static final long RECONNECT_BACKOFF_MS = 50;
  private static final int NO_NODE = -1;

  private record InFlight(ClientRequest request, RequestHeader header, int node, long deadline) {}

  private final NodeClock clock;
  private final Effects effects;
  private final Map<ApiKeys, Short> versions;
  private final Map<Integer, Long> reconnectAt = new HashMap<>();
  private InFlight inFlight;
  private ByteBuffer arrived; // the response to the request in flight; empty if its connection was lost
  private int backingOff = NO_NODE; // whose backoff the thread has waited for
  private boolean waiting;
  private long waitsUntil;
  private int nextCorrelationId;

  /** An API that {@code versions} omits is sent in its newest version. */
  ChannelNetwork(NodeClock clock, Effects effects, Map<ApiKeys, Short> versions) {
    this.clock = clock;
    this.effects = effects;
    this.versions = versions;
  }

  KafkaClient client() {
    return Interceptor.wrap(KafkaClient.class, null, this::onCall);
  }

  /** The time at which the thread continues. It is not in the future if the thread has work to do. */
  long wakeAt() {
    return waiting ? waitsUntil : clock.nanoseconds();
  }

  /** Ends the wait. An iteration of the thread that does not poll is followed by another. */
  void resume() {
    waiting = false;
  }

  void onArrival(int node, ByteBuffer response) {
    if (inFlight == null || inFlight.node() != node) {
      throw new HostException("the channel has no request in flight to node " + node);
    }
    arrived = response;
    waiting = false;
  }

  void report(Notice notice, ApiKeys api, long timeoutMs) {
    report(notice, NO_NODE, api, timeoutMs);
  }

  private void report(Notice notice, int node, ApiKeys api, long timeoutMs) {
    effects.begin(Effect.CHANNEL_NOTICE).i8(notice.ordinal()).i32(node).i16(api.id).i32((int) timeoutMs).end();
  }

  private Object onCall(Call call) {
    switch (call.name()) {
      case "newClientRequest":
        return new ClientRequest(call.argument(0), call.argument(1), nextCorrelationId++, "channel",
            call.<Long>argument(2), true, call.<Integer>argument(4), call.argument(5));
      case "ready": return isReady(call.<Node>argument(0).id());
      case "connectionDelay": return connectionDelayMs(call.<Node>argument(0).id());
      case "connectionFailed": return takeConnectionFailure(call.<Node>argument(0).id());
      case "send": send(call.argument(0)); break;
      case "poll": poll(call.<Long>argument(0)); break;
      case "disconnect": close(Integer.parseInt(call.argument(0))); break;
      case "wakeup": waiting = false; break;
      case "authenticationException": break;
      default: throw new HostException("the engine does not implement KafkaClient." + call.name());
    }
    return null;
  }

  private long backoffLeftNanos(int node) {
    return Math.max(0, reconnectAt.getOrDefault(node, 0L) - clock.nanoseconds());
  }

  private boolean isReady(int node) {
    if (inFlight != null) return false;
    if (backoffLeftNanos(node) > 0) backingOff = node;
    return backingOff != node;
  }

  private long connectionDelayMs(int node) {
    if (inFlight != null) return Long.MAX_VALUE;
    long left = backoffLeftNanos(node);
    return left == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(left - 1) + 1;
  }

  /** A thread that has waited for a backoff finds the connection still closed, and looks for the controller again. */
  private boolean takeConnectionFailure(int node) {
    if (backingOff != node || backoffLeftNanos(node) > 0) return false;
    backingOff = NO_NODE;
    return true;
  }

  private void send(ClientRequest request) {
    short version = versions.getOrDefault(request.apiKey(), request.requestBuilder().latestAllowedVersion());
    RequestHeader header = request.makeHeader(version);
    ByteBuffer bytes = request.requestBuilder().build(version).serializeWithHeader(header);
    int node = Integer.parseInt(request.destination());
    inFlight = new InFlight(request, header, node, clock.afterMs(request.requestTimeoutMs()));
    effects.begin(Effect.CHANNEL_REQUEST).i32(node).bytes(bytes).end();
  }

  private void poll(long timeoutMs) {
    if (arrived != null) {
      complete(arrived.hasRemaining() ? AbstractResponse.parseResponse(arrived, inFlight.header()) : null);
    } else if (inFlight != null && inFlight.deadline() <= clock.nanoseconds()) {
      report(
          Notice.ATTEMPT_TIMED_OUT, inFlight.node(), inFlight.header().apiKey(), inFlight.request().requestTimeoutMs());
      complete(null);
    } else if (timeoutMs > 0) {
      waiting = true;
      waitsUntil = Math.min(clock.afterMs(timeoutMs), inFlight == null ? NodeClock.NEVER : inFlight.deadline());
    }
  }

  /** {@code response} is null if the connection is closed. */
  private void complete(AbstractResponse response) {
    InFlight sent = inFlight;
    inFlight = null;
    arrived = null;
    if (response == null) reconnectAt.put(sent.node(), clock.afterMs(RECONNECT_BACKOFF_MS));
    ClientRequest request = sent.request();
    new ClientResponse(sent.header(), request.callback(), request.destination(), request.createdTimeMs(),
        clock.milliseconds(), response == null, null, null, response)
        .onComplete();
  }

  private void close(int node) {
    reconnectAt.put(node, clock.afterMs(RECONNECT_BACKOFF_MS));
    report(Notice.CLOSED, node, ApiKeys.BROKER_HEARTBEAT, 0);
  }
}
