// Kafka's BrokerLifecycleManager on one broker, stepped by the broker operations of the engine protocol.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.ListenerCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.metadata.BrokerState;

/** The simulator does the work of NodeToControllerChannelManager, and adds the listeners and supported features. */
final class BrokerLifecycle {
  /** In the order of their codes. */
  private enum Event { POLL, RESPONSE, TIMEOUT, LOGS_LOADED, CONTROLLED_SHUTDOWN, SHUTDOWN, DIRECTORY_FAILED }

  private final Effects effects;
  private final long directoryTimeoutMs;
  private final Map<ApiKeys, Short> versions;
  private final LifecycleManager manager;
  private final SteppedEventQueue queue;
  private long appliedOffset = -1;
  private boolean directoryTimedOut;
  private RequestHeader inFlight;
  private Object completionHandler;

  /** Handles the operation BrokerStart. Returns null, without any effect, if the jars lack the manager. */
  static BrokerLifecycle start(NodeConfig node, NodeClock clock, Effects effects, FieldReader in) {
    Map<String, String> settings = in.settings();
    long previousEpoch = in.i64();
    List<Uuid> directories = in.list(in::uuid);
    Map<ApiKeys, Short> versions = Map.of(ApiKeys.BROKER_REGISTRATION, in.i16(), ApiKeys.BROKER_HEARTBEAT, in.i16());
    if (!LifecycleManager.isAvailable()) return null;
    BrokerLifecycle lifecycle = new BrokerLifecycle(node, clock, effects, settings, directories, versions);
    lifecycle.manager.start(()
                                -> lifecycle.appliedOffset,
        lifecycle::send, node.clusterId(), new ListenerCollection(),
        previousEpoch < 0 ? OptionalLong.empty() : OptionalLong.of(previousEpoch));
    lifecycle.runQueue();
    return lifecycle;
  }

  private BrokerLifecycle(NodeConfig node, NodeClock clock, Effects effects, Map<String, String> settings,
      List<Uuid> directories, Map<ApiKeys, Short> versions) {
    this.effects = effects;
    this.versions = versions;
    directoryTimeoutMs = Long.parseLong(settings.get("log.dir.failure.timeout.ms"));
    manager = new LifecycleManager(node.id(), settings, clock, directories, () -> directoryTimedOut = true);
    queue = manager.takeOverQueue(clock);
  }

  /** Handles the operation BrokerEvent. */
  void handle(FieldReader in) {
    Event event = Event.values()[in.i8()];
    appliedOffset = in.i64();
    ByteBuffer payload = in.bytes();
    switch (event) {
      case POLL -> {
      }
      case RESPONSE -> {
        AbstractResponse response = AbstractResponse.parseResponse(payload, inFlight);
        Reflection.call(completionHandler, "onComplete",
            new ClientResponse(inFlight, null, "controller", 0, 0, false, null, null, response));
      }
      case TIMEOUT -> Reflection.call(completionHandler, "onTimeout");
      case LOGS_LOADED -> manager.call("setReadyToUnfence");
      case CONTROLLED_SHUTDOWN -> manager.call("beginControlledShutdown");
      case SHUTDOWN -> manager.call("beginShutdown");
      case DIRECTORY_FAILED ->
        manager.call("propagateDirectoryFailure", new FieldReader(payload).uuid(), directoryTimeoutMs);
    }
    runQueue();
  }

  private void send(AbstractRequest.Builder<?> request, Object handler) {
    short version = versions.get(request.apiKey());
    inFlight = new RequestHeader(request.apiKey(), version, "broker", 0);
    completionHandler = handler;
    ByteBuffer bytes = request.build(version).serializeWithHeader(inFlight);
    effects.begin(Effect.BROKER_REQUEST).bytes(bytes).end();
  }

  private void runQueue() {
    long wakeAt = queue.run();
    BrokerState state = (BrokerState) manager.call("state");
    long epoch = (Long) manager.call("brokerEpoch");
    effects.begin(Effect.BROKER_STATE).i8(state.value()).i64(epoch).bool(directoryTimedOut).i64(wakeAt).end();
    directoryTimedOut = false;
  }
}
