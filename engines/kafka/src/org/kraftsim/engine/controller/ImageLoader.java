// Kafka's MetadataLoader and SnapshotGenerator on one controller. Their threads run at the end of Raft operations.
package org.kraftsim.engine.controller;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.image.publisher.MetadataPublisher;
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
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.SteppedEventQueue;

/**
 * In half of the processes the loader's thread is scheduled late. The Raft client then hands it several batches at
 * once, which end up in one MetadataDelta.
 */
final class ImageLoader {
  private static final long LAG_STREAM = 0x6a09e667f3bcc909L; // separates this generator from the others of the node
  private static final int MAX_LAG_MS = 400;

  private final NodeClock clock;
  private final RaftClient<?> raft;
  private final MetadataLoader loader;
  private final Random random;
  private final int maxLagMs;
  private final SteppedEventQueue loaderQueue;
  private final SteppedEventQueue generatorQueue;
  private final SnapshotChecks checks;
  private long lastRun;
  private long lagNanos;

  ImageLoader(NodeContext node, ControllerFaults faults, List<MetadataPublisher> publishers) {
    NodeConfig config = node.config().withOverrides();
    clock = node.clock();
    random = node.streams().create(config.seed() ^ LAG_STREAM);
    maxLagMs = random.nextBoolean() ? MAX_LAG_MS : 0;
    raft = node.raft();
    loader = new MetadataLoader.Builder()
                 .setNodeId(config.id())
                 .setTime(clock)
                 .setFaultHandler(faults::onFatal)
                 .setHighWaterMarkAccessor(node.raft()::highWatermark)
                 .build();
    loaderQueue = new SteppedEventQueue(loader, "eventQueue", clock);
    SnapshotEmitter emitter =
        new SnapshotEmitter.Builder().setNodeId(config.id()).setTime(clock).setRaftClient(node.raft()).build();
    checks = new SnapshotChecks(node);
    SnapshotGenerator.Emitter checkedEmitter = image -> {
      checks.onSnapshot();
      emitter.maybeEmit(image);
    };
    SnapshotGenerator generator = new SnapshotGenerator.Builder(checkedEmitter)
                                      .setNodeId(config.id())
                                      .setTime(clock)
                                      .setFaultHandler(faults::onNonFatal)
                                      .setMaxBytesSinceLastSnapshot(SnapshotChecks.maxBytes(config))
                                      .setMaxTimeSinceLastSnapshotNs(SnapshotChecks.maxNanos(config))
                                      .build();
    generatorQueue = new SteppedEventQueue(generator, "eventQueue", clock);
    loader.installPublishers(Stream.concat(Stream.of(generator, checks), publishers.stream()).toList());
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
    replayStoredSegments();
    generatorQueue.run();
    checks.endRound();
  }

  /** The Raft client passes one segment in each poll. A step for each one would look like a busy loop. */
  private void replayStoredSegments() {
    for (Object before = null; (Boolean) Reflection.get(loader, "catchingUp") && !loadedUpTo().equals(before);) {
      before = loadedUpTo();
      Reflection.call(raft, "pollListeners");
      loaderQueue.run();
    }
  }

  private Object loadedUpTo() {
    return Reflection.get(Reflection.get(loader, "batchLoader"), "lastOffset");
  }
}
