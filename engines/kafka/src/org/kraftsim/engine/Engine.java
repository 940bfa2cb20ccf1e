// Holds the nodes of a run and dispatches each request of the simulator to one of them.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.kraftsim.engine.schema.Inputs;

final class Engine {
  private static final short PROTOCOL_VERSION = 1;

  private final Effects effects;
  private final String replicationObstacle = Replication.obstacle();
  private final Map<Integer, Node<?>> nodes = new TreeMap<>();

  Engine(Effects effects) {
    this.effects = effects;
  }

  void handle(FieldReader in) {
    Operation operation = Operation.fromCode(in.i8());
    int logLevel = in.i8();
    int id = in.i32();
    long now = in.i64();
    if (operation == Operation.HELLO) {
      hello(in);
      return;
    }
    if (operation == Operation.CONVERT) {
      ByteBuffer converted = OutboundRequests.convert(in.i16(), in.bytes());
      effects.begin(Effect.CONVERTED).bytes(converted).end();
      return;
    }
    if (operation == Operation.START) discard(id);
    if (operation == Operation.REPLICATION_STOP && !nodes.containsKey(id)) return; // a fault has halted it
    EffectLogger.setLevel(logLevel);
    try {
      if (operation == Operation.START) {
        Node<?> node = Node.create(NodeConfig.read(id, in), now, effects);
        nodes.put(id, node);
        node.start(in);
      } else {
        Node<?> node = nodes.get(id);
        if (node == null) throw new HostException("received " + operation + " for node " + id + ", which is down");
        node.handle(operation, now, in);
      }
      in.expectEnd();
    } catch (Throwable e) {
      effects.abandonOpenEffect();
      Faults.report("", e);
    }
    HostException.rethrowIfAny();
    String fault = Faults.take();
    if (fault != null) effects.begin(Effect.FAULT).string(fault).end();
    if (fault != null || operation == Operation.REPLICATION_STOP) discard(id);
  }

  /** Answers with the engine's protocol version whatever the simulator's is, so that it can report a mismatch. */
  private void hello(FieldReader in) {
    in.i16();
    for (int id : List.copyOf(nodes.keySet())) discard(id);
    Inputs.reset();
    String release = AppInfoParser.getVersion();
    List<ApiVersion> apis = SupportedVersions.apis();
    effects.begin(Effect.HELLO).i16(PROTOCOL_VERSION).string(release).i32(apis.size());
    for (ApiVersion api : apis) effects.i16(api.apiKey()).i16(api.minVersion()).i16(api.maxVersion());
    boolean negotiatesVersions = true;
    boolean generatesRequests = true;
    effects.bool(negotiatesVersions).bool(ServerClasses.areAvailable()).bool(generatesRequests);
    effects.string(replicationObstacle).end();
  }

  /** A discarded node has crashed, so nothing that it does while it closes may reach the simulator. */
  private void discard(int id) {
    EffectLogger.setLevel(0);
    Node<?> node = nodes.remove(id);
    if (node == null) return;
    effects.suppress(node::close);
    Faults.take();
  }
}
