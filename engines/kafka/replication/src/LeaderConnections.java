// The connections of a broker's fetchers, in place of Kafka's BrokerBlockingSender. The simulator carries the bytes.
package org.kraftsim.engine.replication;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.BlockingSend;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;

/** The fetchers of one leader share a connection, and each has at most one request in flight. */
final class LeaderConnections {
  interface Observer {
    void onFetching(FetchRequestData request);

    /** {@code response} is null if the request has failed. */
    void onFetched(int leader, FetchResponseData response);
  }

  private final Effects effects;
  private final KafkaConfig config;
  private final Observer observer;
  private final Map<Integer, Sender> inFlight = new TreeMap<>(); // by correlation ID
  private int nextCorrelationId;

  LeaderConnections(Effects effects, KafkaConfig config, Observer observer) {
    this.effects = effects;
    this.config = config;
    this.observer = observer;
  }

  /** {@code response} is empty if the connection was lost. */
  void onArrival(int leader, ByteBuffer response) {
    if (!response.hasRemaining()) {
      failRequestsTo(leader);
      return;
    }
    Sender sender = inFlight.remove(response.getInt(response.position()));
    if (sender == null) return;
    sender.arrived = response;
    sender.coroutine.wake();
  }

  private void failRequestsTo(int leader) {
    inFlight.values().removeIf(sender -> {
      if (sender.leader.id() == leader) sender.coroutine.wake();
      return sender.leader.id() == leader;
    });
  }

  private void disconnect(int leader) {
    effects.begin(Effect.PEER_REQUEST).i32(leader).bytes(ByteBuffer.allocate(0)).end();
    failRequestsTo(leader);
  }

  final class Sender implements BlockingSend {
    private final BrokerEndPoint leader;
    private Coroutine coroutine;
    private ByteBuffer arrived;
    private boolean isConnected;
    private boolean isClosed;

    Sender(BrokerEndPoint leader) {
      this.leader = leader;
    }

    void waitIn(Coroutine fetcher) {
      coroutine = fetcher;
    }

    @Override
    public BrokerEndPoint brokerEndPoint() {
      return leader;
    }

    @Override
    public ClientResponse sendRequest(AbstractRequest.Builder<? extends AbstractRequest> builder) {
      AbstractRequest request = builder.build();
      RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "fetcher", nextCorrelationId++);
      if (request instanceof FetchRequest fetch) observer.onFetching(fetch.data());
      if (!isClosed) exchange(header.correlationId(), request.serializeWithHeader(header));
      isConnected = arrived != null && !isClosed;
      if (!isConnected) {
        if (!isClosed) observer.onFetched(leader.id(), null);
        throw new DisconnectException("no response from broker " + leader.id());
      }
      AbstractResponse response = AbstractResponse.parseResponse(arrived, header);
      if (response instanceof FetchResponse fetched) observer.onFetched(leader.id(), fetched.data());
      return new ClientResponse(header, null, "", 0, 0, false, null, null, response);
    }

    private void exchange(int correlationId, ByteBuffer request) {
      effects.begin(Effect.PEER_REQUEST).i32(leader.id()).bytes(request).end();
      arrived = null;
      inFlight.put(correlationId, this);
      coroutine.suspend(config.getInt(isConnected ? "request.timeout.ms" : "replica.socket.timeout.ms"));
      boolean isUnanswered = inFlight.remove(correlationId) != null;
      if (isUnanswered && !isClosed) disconnect(leader.id());
    }

    @Override
    public void initiateClose() {
      isClosed = true;
    }

    @Override
    public void close() {
      if (inFlight.values().stream().noneMatch(other -> other.leader.id() == leader.id())) disconnect(leader.id());
    }
  }
}
