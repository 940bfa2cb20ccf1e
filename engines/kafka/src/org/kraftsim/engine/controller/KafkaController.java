// Kafka's QuorumController on one node, stepped by the controller operations of the engine protocol.
package org.kraftsim.engine.controller;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.queue.KafkaEventQueue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.InboundRequest;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.NodeController;
import org.kraftsim.engine.Reflection;

public final class KafkaController implements NodeController {
  private final Effects effects;
  private final ControllerClock clock;
  private final CommittedImage image = new CommittedImage();
  private final ControllerFaults faults = new ControllerFaults();
  private final RaftLink raft;
  private final QuorumController controller;
  private final SteppedEventQueue queue;
  private final RequestDispatcher requests;

  public KafkaController(NodeContext node) {
    effects = node.effects();
    clock = new ControllerClock(node.clock());
    DelegationTokens tokens = new DelegationTokens();
    raft = new RaftLink(node.raft(), effects, image, tokens);
    ControllerFactory factory = new ControllerFactory(node.config());
    controller = factory.build(clock, raft.client(), tokens, faults);
    queue = new SteppedEventQueue((KafkaEventQueue) Reflection.get(controller, "queue"), clock);
    requests = new RequestDispatcher(controller, clock, effects, factory.heartbeatTimeoutMs());
  }

  @Override
  public void request(long token, long arrivalNanos, ByteBuffer request) {
    clock.advanceTo(arrivalNanos);
    requests.dispatch(InboundRequest.parse(token, request), arrivalNanos);
    runQueue();
  }

  @Override
  public void poll(long arrivalNanos, int epoch, long committedEnd) {
    clock.advanceTo(arrivalNanos);
    raft.deliver(epoch, committedEnd);
    runQueue();
  }

  /** The proposed records are ignored: the simulator's image lacks fields that only Kafka uses. */
  @Override
  public List<List<ApiMessageAndVersion>> snapshotBatches(long endOffset, List<List<ApiMessageAndVersion>> proposed) {
    return image.snapshotBatches(endOffset);
  }

  /** There is nothing to release: the queue's thread has ended, and the metrics are in no registry. */
  @Override
  public void close() {}

  private void runQueue() {
    long wakeAt = queue.run();
    effects.begin(Effect.CONTROLLER_STATE)
        .i32(controller.curClaimEpoch())
        .i64(wakeAt)
        .string(faults.takeNonFatal())
        .end();
  }
}
