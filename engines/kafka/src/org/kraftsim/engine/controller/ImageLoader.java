// Kafka's MetadataLoader and SnapshotGenerator on one controller. Their threads run at the end of Raft operations.
package org.kraftsim.engine.controller;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.publisher.SnapshotEmitter;
import org.apache.kafka.image.publisher.SnapshotGenerator;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.NodeClock;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.SteppedEventQueue;

/**
 * In half of the processes the loader's thread is scheduled late. The Raft client then hands it several batches at
 * once, which end up in one MetadataDelta.
 */
final class ImageLoader {
  private static final long LAG_STREAM = 0x6a09e667f3bcc909L; // separates this generator from the others of the node
  private static final int MAX_LAG_MS = 400;

  private final NodeClock clock;
  private final Random random;
  private final int maxLagMs;
  private final SteppedEventQueue loaderQueue;
  private final SteppedEventQueue generatorQueue;
  private long lastRun;
  private long lagNanos;

  ImageLoader(NodeContext node, ControllerFaults faults) {
    NodeConfig config = node.config();
    clock = node.clock();
    random = node.streams().create(config.seed() ^ LAG_STREAM);
    maxLagMs = random.nextBoolean() ? MAX_LAG_MS : 0;
    MetadataLoader loader = new MetadataLoader.Builder()
                                .setNodeId(config.id())
                                .setTime(clock)
                                .setFaultHandler(faults::onFatal)
                                .setHighWaterMarkAccessor(node.raft()::highWatermark)
                                .build();
    loaderQueue = new SteppedEventQueue(loader, "eventQueue", clock);
    SnapshotEmitter emitter =
        new SnapshotEmitter.Builder().setNodeId(config.id()).setTime(clock).setRaftClient(node.raft()).build();
    long intervalMs = config.longSetting("metadata.log.max.snapshot.interval.ms", 0);
    SnapshotGenerator generator = new SnapshotGenerator.Builder(emitter)
                                      .setNodeId(config.id())
                                      .setTime(clock)
                                      .setFaultHandler(faults::onNonFatal)
                                      .setMaxBytesSinceLastSnapshot(config.longSetting(
                                          "metadata.log.max.record.bytes.between.snapshots", Long.MAX_VALUE))
                                      .setMaxTimeSinceLastSnapshotNs(TimeUnit.MILLISECONDS.toNanos(intervalMs))
                                      .build();
    generatorQueue = new SteppedEventQueue(generator, "eventQueue", clock);
    loader.installPublishers(List.of(generator));
    node.raft().register(
        Interceptor.<RaftClient.Listener<ApiMessageAndVersion>>wrap(RaftClient.Listener.class, loader, call -> {
          if (call.name().equals("handleCommit")) {
            long baseOffset = call.<BatchReader<?>>argument(0).baseOffset();
            node.effects().begin(Effect.DELTA_START).i64(baseOffset).end();
          }
          return call.proceed();
        }));
  }

  void run() {
    if (Math.abs(clock.nanoseconds() - lastRun) < lagNanos) return;
    lastRun = clock.nanoseconds();
    lagNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxLagMs + 1));
    loaderQueue.run();
    generatorQueue.run();
  }
}
