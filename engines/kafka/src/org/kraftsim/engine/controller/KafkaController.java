// Kafka's QuorumController on one node, stepped by the controller operations of the engine protocol.
package org.kraftsim.engine.controller;

import java.nio.ByteBuffer;
import org.apache.kafka.controller.QuorumController;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.InboundRequest;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.NodeController;
import org.kraftsim.engine.SteppedEventQueue;

public final class KafkaController implements NodeController {
  private final Effects effects;
  /** Only a pause lets a request arrive this long after the controller thread should have woken up. */
  private static final long PAUSE_NANOS = 100_000_000;

  private final ControllerClock clock;
  private final ControllerFaults faults = new ControllerFaults();
  private final RaftLink raft;
  private final QuorumController controller;
  private final SteppedEventQueue queue;
  private final RequestDispatcher requests;
  private final ImageLoader loader;
  private long wakeAt = Long.MAX_VALUE;

  public KafkaController(NodeContext node) {
    effects = node.effects();
    clock = new ControllerClock(node.clock());
    DelegationTokens tokens = new DelegationTokens();
    raft = new RaftLink(node.raft(), effects, tokens);
    ControllerFactory factory = new ControllerFactory(node.config(), node.streams());
    controller = factory.build(clock, raft.client(), tokens, faults);
    queue = new SteppedEventQueue(controller, "queue", clock);
    requests = new RequestDispatcher(controller, clock, effects, factory.heartbeatTimeoutMs());
    loader = new ImageLoader(node, faults);
  }

  @Override
  public void request(long token, long arrivalNanos, ByteBuffer request) {
    clock.advanceTo(arrivalNanos);
    requests.dispatch(InboundRequest.parse(token, request), arrivalNanos);
    // After a pause, a request handler can be faster than the controller thread, which then runs with its timer.
    if (arrivalNanos - PAUSE_NANOS < wakeAt) wakeAt = queue.run();
    reportState();
  }

  @Override
  public void poll(long arrivalNanos, int epoch, long committedEnd) {
    clock.advanceTo(arrivalNanos);
    raft.deliver(epoch, committedEnd);
    wakeAt = queue.run();
    reportState();
  }

  @Override
  public void afterRaftPoll() {
    raft.catchUp();
    loader.run();
  }

  private void reportState() {
    effects.begin(Effect.CONTROLLER_STATE)
        .i32(controller.curClaimEpoch())
        .i64(wakeAt)
        .string(faults.takeNonFatal())
        .end();
  }
}
