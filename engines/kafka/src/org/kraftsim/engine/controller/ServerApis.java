// Kafka's ControllerApis, which turns requests into calls of the controller and their results into responses.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.publisher.ControllerRegistrationsPublisher;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.publisher.FeaturesPublisher;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.fault.FaultHandler;
import org.kraftsim.engine.EffectLogger;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.InboundRequest;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.ServerClasses;

/**
 * ControllerApis and its quota managers start threads, and keep no state between requests without quotas and an
 * authorizer. So the process has one instance, whose collaborators delegate to the node that was activated last. Every
 * operation that runs the controller's queue must activate its node first.
 */
final class ServerApis {
  private static final Class<?> REQUEST =
      Reflection.requireClass("org.apache.kafka.network.Request", "kafka.network.RequestChannel$Request");
  private static final Object METRICS =
      Reflection.construct(Reflection.requireClass("org.apache.kafka.network.metrics.RequestChannelMetrics"),
          ListenerType.CONTROLLER, ApiKeys.controllerApis());
  private static final Object REQUEST_LOCAL = Reflection.invoke(
      Reflection.findMethod(Reflection.requireClass("org.apache.kafka.server.common.RequestLocal"), "noCaching"), null);
  private static final Map<Integer, AbstractConfig> CONFIG_BY_HEARTBEAT_INTERVAL = new HashMap<>();
  private static Object apis;
  private static ServerApis active;

  private final NodeContext node;
  private final Controller controller;
  private final ControllerClock clock;
  private final AbstractConfig config;
  private final FeaturesPublisher features;
  private long arrivalNanos;

  ServerApis(NodeContext node, Controller controller, ControllerClock clock, int heartbeatIntervalMs,
      ControllerFaults faults) {
    this.node = node;
    this.controller = controller;
    this.clock = clock;
    config = CONFIG_BY_HEARTBEAT_INTERVAL.computeIfAbsent(
        heartbeatIntervalMs, ms -> ServerClasses.config(0, Map.of("broker.heartbeat.interval.ms", ms.toString())));
    FaultHandler onFault = faults::onNonFatal;
    features = (FeaturesPublisher) Reflection.construct(FeaturesPublisher.class, new LogContext(), onFault);
    if (apis == null) apis = EffectLogger.silently(() -> createApis(config));
  }

  /** Provides the finalized features of ApiVersions. */
  MetadataPublisher publisher() {
    return features;
  }

  void activate() {
    if (active == this) return;
    active = this;
    Reflection.set(apis, "config", config);
    Reflection.set(apis, "clusterId", node.config().clusterId());
    Reflection.set(apis, "logIdent", "[ControllerApis nodeId=" + node.config().id() + "] ");
  }

  /** The response is emitted by the operation in which the controller completes it. */
  void handle(InboundRequest request, long arrivalNanos) {
    activate();
    this.arrivalNanos = arrivalNanos;
    ClientConnection connection = new ClientConnection(request, node.effects());
    Object received = Reflection.construct(REQUEST, 0, connection.context(), arrivalNanos, MemoryPool.NONE,
        connection.body(), METRICS, Optional.empty(), ServerClasses.option(null));
    Reflection.call(apis, "handle", received, REQUEST_LOCAL);
  }

  private static Object createApis(AbstractConfig config) {
    // A timeout counts from the arrival of its request.
    Time time = Interceptor.wrap(Time.class, null, call -> {
      if (call.name().equals("nanoseconds")) return active.clock.deadline(active.arrivalNanos, 0);
      return Reflection.invoke(call.method(), active.clock, call.arguments());
    });
    Controller controller = Interceptor.wrap(
        Controller.class, null, call -> Reflection.invoke(call.method(), active.controller, call.arguments()));
    Reflection.ByType raftManager = new Reflection.ByType(
        call -> { throw new HostException("the engine does not implement RaftManager." + call.name()); });
    Supplier<?> finalizedFeatures = () -> active.features.features();
    Object versions = Reflection.construct(Reflection.requireClass("org.apache.kafka.server.SimpleApiVersionManager"),
        ListenerType.CONTROLLER, false, finalizedFeatures);
    Supplier<KRaftVersion> kraftVersion = () -> active.node.raft().kraftVersion();
    Class<?> cache = Reflection.requireClass(
        "org.apache.kafka.metadata.KRaftMetadataCache", "kafka.server.metadata.KRaftMetadataCache");
    Object channel =
        Reflection.construct(Reflection.requireClass("kafka.network.RequestChannel"), 1, Time.SYSTEM, METRICS);
    return Reflection.construct(Reflection.requireClass("kafka.server.ControllerApis"), channel,
        ServerClasses.option(null), quotaManagers(config), time, controller, raftManager, config, "",
        new ControllerRegistrationsPublisher(), versions, Reflection.construct(cache, 0, kraftVersion));
  }

  /** They have no quotas, so their clock affects nothing. */
  private static Object quotaManagers(AbstractConfig config) {
    Method instantiate =
        Reflection.findMethod(ServerClasses.named("org.apache.kafka.server.quota", "QuotaFactory"), "instantiate");
    return Reflection.invoke(
        instantiate, null, Reflection.argumentsFor(instantiate, config, new Metrics(), Time.SYSTEM, "", "controller"));
  }
}
