// Kafka's BrokerLifecycleManager and its channel on one broker, stepped by the broker operations of the engine protocol.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.ListenerCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.BrokerRegistrationRequest;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.raft.KafkaRaftClient;

/** The simulator adds the listeners and the supported features to a registration. */
final class BrokerLifecycle {
  /** In the order of their codes. Only an engine without a channel receives RESPONSE and TIMEOUT. */
  private enum Event { POLL, RESPONSE, TIMEOUT, LOGS_LOADED, CONTROLLED_SHUTDOWN, SHUTDOWN, DIRECTORY_FAILED }

  private static final String HEARTBEAT_INTERVAL = "broker.heartbeat.interval.ms";
  private static final String RACK = "broker.rack";

  private final NodeClock clock;
  private final Effects effects;
  private final Map<String, String> settings;
  private final LifecycleManager manager;
  private final SteppedEventQueue queue;
  private final ControllerChannel channel;
  private final Optional<Replication> replication;
  private final long registrationDeadline;
  private long appliedOffset = -1;
  private boolean hasFailedDirectory;
  private boolean directoryTimedOut;

  /** Handles the operation BrokerStart. Returns null, without any effect, if the jars lack the manager. */
  static BrokerLifecycle start(NodeConfig node, NodeClock clock, Effects effects, KafkaRaftClient<?> raft,
      Optional<Replication> replication, FieldReader in) {
    Map<String, String> settings = in.settings();
    long previousEpoch = in.i64();
    List<Uuid> directories = in.list(in::uuid);
    Map<ApiKeys, Short> versions = Map.of(ApiKeys.BROKER_REGISTRATION, in.i16(), ApiKeys.BROKER_HEARTBEAT, in.i16());
    if (!ServerClasses.areAvailable()) return null;
    Map<String, String> given = NodeConfig.withOverrides(settings);
    given.keySet().retainAll(settings.keySet()); // a broker's KafkaConfig rejects some keys of a controller
    AbstractConfig config = ServerClasses.config(node.id(), given);
    long retryTimeoutMs = Long.parseLong(settings.get("kraftsim.channel.timeout.ms"));
    ControllerChannel channel = new ControllerChannel(clock, effects, raft, config, retryTimeoutMs, versions);
    BrokerLifecycle lifecycle =
        new BrokerLifecycle(clock, effects, settings, config, directories, channel, replication);
    OptionalLong previous = previousEpoch < 0 ? OptionalLong.empty() : OptionalLong.of(previousEpoch);
    if (replication.isPresent()) previous = replication.get().previousEpoch();
    lifecycle.manager.start(lifecycle::appliedOffset, channel, node.clusterId(), new ListenerCollection(), previous);
    lifecycle.reportState(channel.runWith(lifecycle.queue));
    return lifecycle;
  }

  private BrokerLifecycle(NodeClock clock, Effects effects, Map<String, String> settings, AbstractConfig config,
      List<Uuid> directories, ControllerChannel channel, Optional<Replication> replication) {
    this.replication = replication;
    this.clock = clock;
    this.effects = effects;
    this.settings = settings;
    this.channel = channel;
    registrationDeadline = clock.afterMs(config.getInt("initial.broker.registration.timeout.ms"));
    manager = new LifecycleManager(config, clock, directories, () -> directoryTimedOut = true);
    queue = manager.takeOverQueue(clock);
    channel.observeRequests(this::checkRack);
  }

  /** Handles the operation BrokerEvent. */
  void handle(FieldReader in) {
    Event event = Event.values()[in.i8()];
    appliedOffset = in.i64();
    ByteBuffer payload = in.bytes();
    switch (event) {
      case POLL -> {
      }
      case RESPONSE, TIMEOUT -> throw new HostException("expected ChannelEvent, got the broker event " + event);
      case LOGS_LOADED -> manager.call("setReadyToUnfence");
      case CONTROLLED_SHUTDOWN -> {
        replication.ifPresent(Replication::beginControlledShutdown);
        manager.call("beginControlledShutdown");
      }
      case SHUTDOWN -> manager.call("beginShutdown");
      case DIRECTORY_FAILED -> {
        hasFailedDirectory = true;
        long timeoutMs = Long.parseLong(settings.get("log.dir.failure.timeout.ms"));
        manager.call("propagateDirectoryFailure", new FieldReader(payload).uuid(), timeoutMs);
      }
    }
    reportState(channel.runWith(queue));
  }

  void onChannelEvent(long applied, int peer, ByteBuffer response) {
    appliedOffset = applied;
    boolean wasRunning = state() == BrokerState.RUNNING;
    channel.onArrival(peer, response);
    long nextEvent = channel.runWith(queue);
    // The queue then has only the next heartbeat, and the timeout of the registration, which Kafka never cancels.
    boolean isHeartbeat = nextEvent - 1 != registrationDeadline;
    if (wasRunning && state() == BrokerState.RUNNING && channel.hasSucceeded() && !hasFailedDirectory && isHeartbeat) {
      checkHeartbeatInterval(TimeUnit.NANOSECONDS.toMillis(nextEvent - clock.nanoseconds()));
    }
    reportState(nextEvent);
  }

  private void checkHeartbeatInterval(long plannedMs) {
    String intervalMs = settings.get(HEARTBEAT_INTERVAL);
    if (plannedMs != Long.parseLong(intervalMs)) {
      effects.ignoredSetting(HEARTBEAT_INTERVAL, intervalMs, "its next heartbeat is due in " + plannedMs + " ms");
    }
  }

  private void checkRack(AbstractRequest.Builder<?> request) {
    if (!(request instanceof BrokerRegistrationRequest.Builder registration)) return;
    String rack = registration.build().data().rack();
    if (!Objects.equals(rack, settings.get(RACK))) {
      effects.ignoredSetting(RACK, settings.get(RACK), "it registers in the rack " + rack);
    }
  }

  private long appliedOffset() {
    return Math.min(appliedOffset, replication.map(Replication::publishedOffset).orElse(appliedOffset));
  }

  private BrokerState state() {
    return (BrokerState) manager.call("state");
  }

  private void reportState(long nextEvent) {
    BrokerState state = state();
    long epoch = (Long) manager.call("brokerEpoch");
    replication.ifPresent(replicas -> replicas.onRegistered(epoch));
    long wakeAt = Math.min(nextEvent, channel.wakeAt());
    effects.begin(Effect.BROKER_STATE).i8(state.value()).i64(epoch).bool(directoryTimedOut).i64(wakeAt).end();
    directoryTimedOut = false;
  }
}
