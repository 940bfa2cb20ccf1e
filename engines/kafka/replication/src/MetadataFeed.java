// Kafka's MetadataLoader and BrokerMetadataPublisher, which turn committed metadata into leaders and followers.
package org.kraftsim.engine.replication;

import java.util.List;
import kafka.server.BrokerConfigHandler;
import kafka.server.ConfigHandler;
import kafka.server.TopicConfigHandler;
import kafka.server.metadata.BrokerMetadataPublisher;
import kafka.server.metadata.DynamicConfigPublisher;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.security.DelegationTokenManager;
import org.apache.kafka.server.config.ConfigType;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.server.fault.LoggingFaultHandler;
import org.apache.kafka.server.util.ShutdownableThread;
import org.kraftsim.engine.NodeClock;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.SteppedEventQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loader's thread runs when the simulator has charged a broker for applying the same records. */
final class MetadataFeed implements MetadataPublisher {
  /** The parts of a delta that only concern components that brokers do not run. */
  private static final List<String> WITHHELD =
      List.of("clientQuotasDelta", "scramDelta", "delegationTokenDelta", "aclsDelta", "featuresDelta");

  private final BrokerParts parts;
  private final KafkaRaftClient<?> raft;
  private final BrokerMetadataPublisher publisher;
  private final MetadataLoader loader;
  private final SteppedEventQueue queue;
  private final Runnable onChange;
  private long wakeAt = NodeClock.NEVER;
  private long publishedOffset = -1;
  private boolean isTooOld;

  /** {@code onChange} runs after each delta that concerns topics or settings, and after the first. */
  MetadataFeed(NodeContext node, BrokerParts parts, Runnable onChange) {
    this.parts = parts;
    this.onChange = onChange;
    raft = node.raft();
    FaultHandler faults = this::handleFault;
    var handlers = new scala.collection.immutable.Map.Map2<ConfigType, ConfigHandler>(ConfigType.TOPIC,
        new TopicConfigHandler(parts.replicas, parts.config, parts.quotas), ConfigType.BROKER,
        new BrokerConfigHandler(parts.config, parts.quotas));
    DelegationTokenManager tokens = new DelegationTokenManager(
        new DelegationTokenManagerConfigs(parts.config), new DelegationTokenCache(List.of()));
    publisher = Wiring.build(BrokerMetadataPublisher.class, parts.config, parts.cache, parts.logs, parts.replicas,
        new DynamicConfigPublisher(parts.config, faults, handlers, "broker"), parts.quotas, tokens, faults, parts.id,
        "broker");
    loader = new MetadataLoader.Builder()
                 .setNodeId(parts.id)
                 .setTime(parts.clock)
                 .setFaultHandler(faults)
                 .setHighWaterMarkAccessor(raft::highWatermark)
                 .build();
    queue = new SteppedEventQueue(loader, "eventQueue", parts.clock);
    loader.installPublishers(List.of(this));
    node.raft().register(loader);
  }

  /** A broker that was rolled back after a finalization cannot load the metadata. The controller keeps it out. */
  private RuntimeException handleFault(String message, Throwable cause) {
    isTooOld |= cause != null && String.valueOf(cause.getMessage()).startsWith("Unsupported metadata version");
    Logger log = LoggerFactory.getLogger(LoggingFaultHandler.class);
    String text = "Encountered metadata publishing fault: " + message;
    if (isTooOld) {
      log.warn(text, cause);
    } else {
      log.error(text, cause);
    }
    return new FaultHandlerException(message, cause);
  }

  long publishedOffset() {
    return publishedOffset;
  }

  long wakeAt() {
    return wakeAt;
  }

  void wake() {
    wakeAt = 0;
  }

  /** The Raft client passes one segment to the loader at a time. */
  void run() {
    Object batches = Reflection.get(loader, "batchLoader");
    Object before;
    do {
      before = Reflection.get(batches, "lastOffset");
      Reflection.call(raft, "pollListeners");
      wakeAt = queue.run();
    } while (!before.equals(Reflection.get(batches, "lastOffset")));
  }

  @Override
  public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    for (String part : WITHHELD) Reflection.set(delta, part, null);
    publisher.onMetadataUpdate(delta, image, manifest);
    boolean isFirst = publishedOffset < 0;
    if (isFirst && Reflection.get(parts.replicas, "logDirFailureHandler") instanceof ShutdownableThread handler) {
      handler.initiateShutdown();
    }
    publishedOffset = image.offset();
    if (isFirst || delta.topicsDelta() != null || delta.configsDelta() != null) onChange.run();
  }

  @Override
  public String name() {
    return publisher.name();
  }

  @Override
  public void close() {}
}
