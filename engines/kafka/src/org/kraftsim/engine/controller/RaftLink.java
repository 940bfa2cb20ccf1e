// The connection between Kafka's controller and Kafka's Raft client, in both directions.
package org.kraftsim.engine.controller;

import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.internals.MemoryBatchReader;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotReader;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.Interceptor.Call;
import org.kraftsim.engine.MetadataRecords;
import org.kraftsim.engine.Reflection;

/**
 * Reports the controller's appends to the simulator. Holds the Raft client's listener calls back until the simulator
 * delivers the same change to the controller thread, so that they keep their place among the queued requests.
 */
final class RaftLink {
  /** A listener call, with the node's epoch at that moment and the committed offset that it implies. */
  private record Notification(int epoch, long committedEnd, Runnable delivery) {}

  private final RaftClient<ApiMessageAndVersion> raft;
  private final Effects effects;
  private final DelegationTokens tokens;
  private final Queue<Notification> pending = new ArrayDeque<>();
  private long receivedEnd;

  RaftLink(RaftClient<ApiMessageAndVersion> raft, Effects effects, DelegationTokens tokens) {
    this.raft = raft;
    this.effects = effects;
    this.tokens = tokens;
  }

  /** Returns the client to give to the controller. */
  RaftClient<ApiMessageAndVersion> client() {
    return Interceptor.wrap(RaftClient.class, raft, this::onClientCall);
  }

  /** Delivers the listener calls up to the given state of the Raft client. */
  void deliver(int epoch, long committedEnd) {
    while (!pending.isEmpty()) {
      Notification next = pending.peek();
      if (next.epoch() > epoch || (next.epoch() == epoch && next.committedEnd() > committedEnd)) return;
      pending.remove().delivery().run();
    }
  }

  /**
   * The Raft client passes one segment to a listener in each poll, but the simulator reports a commit to the controller
   * thread only once. So all committed batches must be pending when a Raft operation ends.
   */
  void catchUp() {
    long highWatermark = raft.highWatermark().orElse(0);
    for (long before = -1; receivedEnd < highWatermark && receivedEnd > before;) {
      before = receivedEnd;
      Reflection.call(raft, "pollListeners");
    }
  }

  private Object onClientCall(Call call) {
    if (call.name().equals("prepareAppend")) return append(call.argument(0), call.argument(1));
    if (!call.name().equals("register")) return call.proceed();
    raft.register(new HoldingListener(call.argument(0)));
    return null;
  }

  private long append(int epoch, List<ApiMessageAndVersion> records) {
    long lastOffset = raft.prepareAppend(epoch, records);
    List<ByteBuffer> values = records.stream().map(MetadataRecords::serialize).toList();
    effects.begin(Effect.CONTROLLER_APPEND).i32(epoch).i64(lastOffset).i32(values.size());
    values.forEach(effects::bytes);
    effects.end();
    return lastOffset;
  }

  private void hold(long committedEnd, Runnable delivery) {
    receivedEnd = Math.max(receivedEnd, committedEnd);
    pending.add(new Notification(raft.leaderAndEpoch().epoch(), committedEnd, delivery));
  }

  private static SnapshotReader<ApiMessageAndVersion> rewound(
      SnapshotReader<ApiMessageAndVersion> reader, Iterator<Batch<ApiMessageAndVersion>> batches) {
    return Interceptor.wrap(SnapshotReader.class, reader, call -> {
      boolean iterates = call.name().equals("hasNext") || call.name().equals("next");
      if (!iterates) return call.proceed();
      return call.name().equals("next") ? batches.next() : batches.hasNext();
    });
  }

  private static List<Batch<ApiMessageAndVersion>> readAll(Iterator<Batch<ApiMessageAndVersion>> reader) {
    List<Batch<ApiMessageAndVersion>> batches = new ArrayList<>();
    reader.forEachRemaining(batches::add);
    return batches;
  }

  private final class HoldingListener implements RaftClient.Listener<ApiMessageAndVersion> {
    private final RaftClient.Listener<ApiMessageAndVersion> controller;

    HoldingListener(RaftClient.Listener<ApiMessageAndVersion> controller) {
      this.controller = controller;
    }

    /** Closes the reader at once, because the Raft client sends nothing more to a listener that has an open one. */
    @Override
    public void handleCommit(BatchReader<ApiMessageAndVersion> reader) {
      List<Batch<ApiMessageAndVersion>> batches = readAll(reader);
      reader.close();
      if (batches.isEmpty()) return;
      hold(batches.get(batches.size() - 1).lastOffset() + 1, () -> {
        tokens.commit(batches);
        controller.handleCommit(MemoryBatchReader.of(batches, closed -> {}));
      });
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<ApiMessageAndVersion> reader) {
      List<Batch<ApiMessageAndVersion>> batches = readAll(reader);
      long endOffset = reader.lastContainedLogOffset() + 1;
      hold(endOffset, () -> {
        tokens.load(batches);
        controller.handleLoadSnapshot(rewound(reader, batches.iterator()));
      });
    }

    /** Only newer releases have this method. */
    public void handleLoadBootstrap(SnapshotReader<ApiMessageAndVersion> reader) {
      Method method = Reflection.findMethod(RaftClient.Listener.class, "handleLoadBootstrap");
      hold(0, () -> Reflection.invoke(method, controller, reader));
    }

    @Override
    public void handleLeaderChange(LeaderAndEpoch leader) {
      hold(0, () -> controller.handleLeaderChange(leader));
    }

    @Override
    public void beginShutdown() {
      hold(0, controller::beginShutdown);
    }
  }
}
