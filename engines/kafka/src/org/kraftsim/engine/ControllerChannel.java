// Kafka's channel from a node to the active controller: NodeToControllerRequestThread and RaftControllerNodeProvider.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.raft.KafkaRaftClient;
import org.kraftsim.engine.ChannelNetwork.Notice;
import org.kraftsim.engine.Interceptor.Call;

/** The thread is never started. Its loop runs on the engine's thread, together with the event queue of its user. */
public final class ControllerChannel {
  private static final String PACKAGE = "org.apache.kafka.server";
  private static final Class<?> THREAD = ServerClasses.named(PACKAGE, "NodeToControllerRequestThread");
  private static final Class<?> PROVIDER = ServerClasses.named(PACKAGE, "RaftControllerNodeProvider");
  private static final Class<?> ITEM = ServerClasses.named(PACKAGE, "NodeToControllerQueueItem");
  private static final int MAX_ITERATIONS = 1000;

  private final NodeClock clock;
  private final KafkaRaftClient<?> raft;
  private final long retryTimeoutMs;
  private final ChannelNetwork network;
  private final Object thread;
  private Consumer<AbstractRequest.Builder<?>> onRequest = request -> {};
  private ApiKeys pending; // of the request whose handler has not been called
  private boolean succeeded;
  private boolean calledHandler;
  private boolean stopped;

  /** {@code config} is a KafkaConfig. A request fails if it is not in flight after {@code retryTimeoutMs}. */
  public ControllerChannel(NodeClock clock, Effects effects, KafkaRaftClient<?> raft, AbstractConfig config,
      long retryTimeoutMs, Map<ApiKeys, Short> versions) {
    this.clock = clock;
    this.raft = raft;
    this.retryTimeoutMs = retryTimeoutMs;
    network = new ChannelNetwork(clock, effects, versions);
    Object provider = Reflection.construct(
        PROVIDER, new Reflection.ByType(this::onRaftManagerCall), Addresses.LISTENER, SecurityProtocol.PLAINTEXT, "");
    thread = Reflection.construct(THREAD, network.client(), new ManualMetadataUpdater(), provider, config,
        config.getInt("controller.socket.timeout.ms"), clock, "channel", retryTimeoutMs);
    Reflection.set(thread, "started", true);
  }

  /** Returns a NodeToControllerChannelManager, whose package differs between releases. */
  public Object asManager(Class<?> type) {
    return Interceptor.wrap(type, null, call -> {
      if (call.name().equals("sendRequest")) enqueue(call);
      if (call.name().equals("shutdown")) stopped = true;
      return null;
    });
  }

  void observeRequests(Consumer<AbstractRequest.Builder<?>> observer) {
    onRequest = observer;
  }

  /** Whether a request is queued or in flight. */
  public boolean hasRequest() {
    return pending != null;
  }

  /** Whether the last request has received a response without errors. */
  boolean hasSucceeded() {
    return pending == null && succeeded;
  }

  /** {@code response} is empty if the connection was lost. */
  public void onArrival(int node, ByteBuffer response) {
    network.onArrival(node, response);
  }

  /** Runs the queue and the thread until both wait. Returns the time at which the next event of the queue is due. */
  public long runWith(SteppedEventQueue queue) {
    long wakeAt;
    do {
      wakeAt = queue.run();
      calledHandler = false;
      runThread();
    } while (calledHandler);
    return wakeAt;
  }

  public long wakeAt() {
    return stopped ? NodeClock.NEVER : network.wakeAt();
  }

  /** Runs the thread until it waits. */
  public void runThread() {
    for (int iteration = 0; wakeAt() <= clock.nanoseconds(); iteration++) {
      if (iteration == MAX_ITERATIONS) throw new IllegalStateException("the channel to the controller never waits");
      network.resume();
      Reflection.call(thread, "doWork");
    }
  }

  private void enqueue(Call call) {
    AbstractRequest.Builder<?> request = call.argument(0);
    onRequest.accept(request);
    pending = request.apiKey();
    Object handler = Interceptor.wrap(call.method().getParameterTypes()[1], call.argument(1), completion -> {
      if (completion.name().equals("onTimeout")) network.report(Notice.EXPIRED, request.apiKey(), retryTimeoutMs);
      succeeded = completion.name().equals("onComplete") && hasNoErrors(completion.argument(0));
      pending = null;
      calledHandler = true;
      return completion.proceed();
    });
    Reflection.call(thread, "enqueue", Reflection.construct(ITEM, clock.milliseconds(), request, handler));
  }

  private static boolean hasNoErrors(ClientResponse response) {
    return response.hasResponse()
        && response.responseBody().errorCounts().keySet().stream().allMatch(e -> e.code() == 0);
  }

  /** The provider calls this only while the thread knows no controller. */
  private Object onRaftManagerCall(Call call) {
    if (pending != null && raft.leaderAndEpoch().leaderId().isEmpty()) network.report(Notice.NO_CONTROLLER, pending, 0);
    return switch (call.name()) {
      case "client" -> raft;
      case "leaderAndEpoch" -> raft.leaderAndEpoch();
      case "voterNode" -> {
        Optional<?> node = raft.voterNode(call.<Integer>argument(0), call.argument(1));
        yield call.method().getReturnType() == Optional.class ? node : ServerClasses.option(node.orElse(null));
      }
      default -> throw new HostException("the engine does not implement RaftManager." + call.name());
    };
  }
}
