// Kafka's QuorumController on one node, stepped by the controller operations of the engine protocol.
package org.kraftsim.engine.controller;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.FieldReader;
import org.kraftsim.engine.InboundRequest;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.NodeController;
import org.kraftsim.engine.ServerClasses;
import org.kraftsim.engine.SteppedEventQueue;
import org.kraftsim.engine.schema.Inputs;
import org.kraftsim.engine.schema.RequestGenerator;
import org.kraftsim.engine.schema.Vocabulary;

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
  private final ServerApis apis; // null if the jars lack the server
  private final Registration registration; // null if the jars lack the server, or if controllers do not register
  private final ImageLoader loader;
  private final MetricChecks metrics;
  private final NodeConfig config;
  private long wakeAt = Long.MAX_VALUE;

  public KafkaController(NodeContext node) {
    effects = node.effects();
    clock = new ControllerClock(node.clock());
    DelegationTokens tokens = new DelegationTokens();
    raft = new RaftLink(node.raft(), effects, tokens);
    ControllerFactory factory = new ControllerFactory(node.config(), node.streams());
    controller = factory.build(clock, raft.client(), tokens, faults);
    queue = new SteppedEventQueue(controller, "queue", clock);
    requests = new RequestDispatcher(controller, clock, effects, factory.heartbeatIntervalMs());
    boolean hasServer = ServerClasses.areAvailable();
    apis = hasServer ? new ServerApis(node, controller, clock, factory.heartbeatIntervalMs(), faults) : null;
    registration = hasServer ? node.config().incarnationId().map(id -> new Registration(node, id)).orElse(null) : null;
    List<MetadataPublisher> publishers = new ArrayList<>();
    config = node.config();
    metrics = new MetricChecks(effects, faults);
    publishers.add(metrics);
    if (apis != null) publishers.add(apis.publisher());
    if (registration != null) publishers.add(registration.publisher());
    loader = new ImageLoader(node, faults, publishers);
  }

  @Override
  public void request(long token, long arrivalNanos, ByteBuffer bytes) {
    clock.advanceTo(arrivalNanos);
    InboundRequest request = InboundRequest.parse(token, bytes);
    DelegationTokens.replaceIdWithHmac(request.body().data());
    ApiKeys api = request.header().apiKey();
    if (apis == null || api == ApiKeys.CREATE_ACLS || api == ApiKeys.DELETE_ACLS) {
      requests.dispatch(request, arrivalNanos);
    } else {
      apis.handle(request, arrivalNanos);
    }
    // After a pause, a request handler can be faster than the controller thread, which then runs with its timer.
    if (arrivalNanos - PAUSE_NANOS < wakeAt) runQueue();
    reportState();
  }

  @Override
  public void poll(long arrivalNanos, int epoch, long committedEnd) {
    clock.advanceTo(arrivalNanos);
    raft.deliver(epoch, committedEnd);
    runQueue();
    reportState();
  }

  @Override
  public void generate(FieldReader in) {
    Random random = new Random(in.i64());
    Map<ApiKeys, Short> versions = new TreeMap<>();
    for (int left = in.count(); left > 0; left--) versions.put(ApiKeys.forId(in.i16()), in.i16());
    Vocabulary vocabulary = new Vocabulary(random, metrics.image(), Vocabulary.NO_LOGS);
    ByteBuffer request = new RequestGenerator(config.schemaSeed().orElseThrow(), vocabulary).forController(versions);
    Inputs.report(effects);
    effects.begin(Effect.GENERATED).bytes(request).end();
  }

  @Override
  public void onChannelEvent(int peer, ByteBuffer response) {
    registration.onArrival(peer, response);
    reportState();
  }

  @Override
  public boolean answerApiVersions(InboundRequest request) {
    if (apis != null) apis.handle(request, clock.nanoseconds());
    return apis != null;
  }

  @Override
  public void afterRaftPoll() {
    raft.catchUp();
    loader.run();
  }

  private void runQueue() {
    if (apis != null) apis.activate();
    wakeAt = queue.run();
  }

  private void reportState() {
    long nextWakeUp = registration == null ? wakeAt : Math.min(wakeAt, registration.run());
    effects.begin(Effect.CONTROLLER_STATE)
        .i32(controller.curClaimEpoch())
        .i64(nextWakeUp)
        .string(faults.takeNonFatal())
        .end();
  }
}
