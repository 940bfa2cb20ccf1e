// Kafka's ControllerRegistrationManager and its channel on one controller.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.ListenerInfo;
import org.kraftsim.engine.Addresses;
import org.kraftsim.engine.ControllerChannel;
import org.kraftsim.engine.NodeClock;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.ServerClasses;
import org.kraftsim.engine.SteppedEventQueue;

/**
 * The MetadataLoader publishes during Raft operations, but the manager may only send during controller operations. It is
 * therefore polled until it has seen its registration.
 */
final class Registration {
  /** The values of ControllerServer. The backoff has no jitter, which Kafka draws from an unseeded generator. */
  private static final long RETRY_TIMEOUT_MS = 5000;
  private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(100, 2, 120_000, 0);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final NodeClock clock;
  private final MetadataPublisher manager;
  private final SteppedEventQueue queue;
  private final ControllerChannel channel;

  Registration(NodeContext node, Uuid incarnationId) {
    clock = node.clock();
    int id = node.config().id();
    InetSocketAddress address = Addresses.of(id);
    Endpoint listener = new Endpoint(
        Addresses.LISTENER.value(), SecurityProtocol.PLAINTEXT, address.getHostString(), address.getPort());
    Class<?> type = ServerClasses.named("org.apache.kafka.server.controller", "ControllerRegistrationManager");
    manager = (MetadataPublisher) Reflection.construct(type, id, node.config().clusterId(), "", clock,
        ReleaseFeatures.supported(false), incarnationId, ListenerInfo.create(List.of(listener)), BACKOFF);
    queue = new SteppedEventQueue(manager, "eventQueue", clock);
    channel = new ControllerChannel(
        clock, node.effects(), node.raft(), ServerClasses.config(id, Map.of()), RETRY_TIMEOUT_MS, Map.of());
    Method start = Reflection.findMethod(type, "start");
    Reflection.invoke(start, manager, channel.asManager(start.getParameterTypes()[0]));
  }

  MetadataPublisher publisher() {
    return manager;
  }

  void onArrival(int peer, ByteBuffer response) {
    channel.onArrival(peer, response);
  }

  /** Returns the time at which it must run again. */
  long run() {
    long wakeAt = Math.min(channel.runWith(queue), channel.wakeAt());
    if ((Boolean) Reflection.call(manager, "registeredInLog")) return wakeAt;
    return Math.min(wakeAt, (clock.nanoseconds() / POLL_NANOS + 1) * POLL_NANOS);
  }
}
