// Kafka's replication code on one broker, stepped by the replication operations of the engine protocol.
package org.kraftsim.engine.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.clients.producer.internals.Sender;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.network.BrokerEndPoint;
import org.kraftsim.engine.Determinism;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.EffectLogger;
import org.kraftsim.engine.FieldReader;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.NodeClock;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.NodeContext;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.Replication;

/** Each operation ends when no task is due, and the logs are observed after every task. */
public final class ReplicatingBroker implements Replication {
  /** In the order of their codes. */
  private enum Event {
    POLL,
    PUBLISH,
    PRODUCE,
    CONSUME,
    METADATA,
    PEER_REQUEST,
    PEER_RESPONSE,
    CONTROLLER_RESPONSE,
    ADMINISTER
  }

  private static final long RECORD_STREAM = 0x3c6ef372fe94f82bL; // separates this generator from the others of the node
  private static final int GENERATED_PER_EVENT = 2;
  private static final int MAX_TASKS_PER_EVENT = 100_000;
  private static final Time REAL_TIME = Time.SYSTEM;
  private static volatile Time systemTime = REAL_TIME;

  static {
    // PartitionFetchState measures a fetcher's backoff with this clock.
    Determinism.overwrite(Time.class.getName(), "SYSTEM", "putReference", Interceptor.wrap(Time.class, null, call -> {
      Time time = call.name().equals("milliseconds") ? systemTime : REAL_TIME;
      return new Interceptor.Call(time, call.method(), call.arguments()).proceed();
    }));
  }

  private final NodeConfig node;
  private final TopicDisk disk;
  private final BrokerParts parts;
  private final LocalReplicas replicas;
  private final LeaderConnections leaders;
  private final List<Fetcher> fetchers = new ArrayList<>();
  private final MetadataFeed metadata;
  private final BrokerApis apis;
  private final ClientRequests clients;

  public ReplicatingBroker(NodeContext context, FieldReader in) throws IOException {
    node = context.config();
    Random random = context.streams().create(node.seed() ^ RECORD_STREAM);
    disk = new TopicDisk(node, in.string());
    long lostSince = in.i64();
    Optional<Random> tear = in.bool() ? Optional.of(random) : Optional.empty();
    if (lostSince != NodeClock.NEVER) disk.losePower(lostSince, tear);
    parts = new BrokerParts(context, in.settings(), disk.logDirectory(), in.i16());
    List<TopicPartition> inUse = in.list(() -> new TopicPartition(in.string(), in.i32()));
    replicas = new LocalReplicas(parts, disk, inUse);
    leaders = new LeaderConnections(parts.effects, parts.config, replicas);
    Reflection.set(parts.replicas, "replicaFetcherManager", new FetcherManager(parts) {
      @Override
      public ReplicaFetcherThread createFetcherThread(int number, BrokerEndPoint leader) {
        String name = "ReplicaFetcherThread-" + number + "-" + leader.id();
        Fetcher fetcher = new Fetcher(parts, name, failedPartitions(), leaders.new Sender(leader));
        fetchers.removeIf(former -> !former.isRunning());
        fetchers.add(fetcher);
        return fetcher;
      }
    });
    metadata = new MetadataFeed(context, parts, replicas::onMetadata);
    apis = new BrokerApis(parts, node.clusterId());
    clients = new ClientRequests(parts, apis, replicas, inUse, random);
    parts.effects.begin(Effect.TOPIC_DIRECTORY).string(disk.root().toString()).end();
  }

  @Override
  public void handle(FieldReader in) {
    step(() -> {
      dispatch(Event.values()[in.i8()], in);
      settle();
    });
    clients.checkUnanswered();
    long channelWakeAt = parts.channel.hasRequest() ? parts.channel.wakeAt() : NodeClock.NEVER;
    long wakeAt = Math.min(Math.min(parts.timers.nextDeadline(), channelWakeAt), metadataWakeAt());
    parts.effects.begin(Effect.REPLICATION_STATE).i64(wakeAt).end();
  }

  private void step(Runnable action) {
    systemTime = parts.clock;
    EffectLogger.observeErrors((message, error) -> LoggedErrors.check(parts.effects, replicas, message, error));
    try {
      action.run();
    } finally {
      EffectLogger.observeErrors(null);
      systemTime = REAL_TIME;
    }
  }

  private void dispatch(Event event, FieldReader in) {
    switch (event) {
      case POLL -> {
      }
      case PUBLISH -> metadata.wake();
      case PRODUCE -> clients.produce(in);
      case CONSUME -> clients.consume(in);
      case METADATA -> clients.describe(in);
      case PEER_REQUEST -> servePeer(in.i64(), in.bytes());
      case PEER_RESPONSE -> leaders.onArrival(in.i32(), in.bytes());
      case CONTROLLER_RESPONSE -> parts.channel.onArrival(in.i32(), in.bytes());
      case ADMINISTER -> {
        GeneratedRequests requests = new GeneratedRequests(parts, replicas, new Random(in.i64()));
        for (int i = 0; i < GENERATED_PER_EVENT; i++) {
          settle();
          requests.sendOne(node.schemaSeed().orElseThrow(), clients);
        }
      }
    }
  }

  private void servePeer(long token, ByteBuffer request) {
    apis.serve(request, (response, bytes) -> {
      int appends = 0;
      if (response instanceof FetchResponse fetched) {
        for (var topic : fetched.data().responses()) {
          for (var partition : topic.partitions()) appends += FetchResponse.recordsSize(partition) > 0 ? 1 : 0;
        }
      }
      parts.effects.begin(Effect.PEER_RESPONSE).i64(token).i32(appends).bytes(bytes).end();
    });
  }

  private void settle() {
    long now = parts.clock.nanoseconds();
    for (int tasks = 0; tasks < MAX_TASKS_PER_EVENT; tasks++) {
      replicas.observe();
      if (parts.timers.runNext()) continue;
      if (parts.channel.hasRequest() && parts.channel.wakeAt() <= now) {
        parts.channel.runThread();
      } else if (metadataWakeAt() <= now) {
        metadata.run();
      } else {
        return;
      }
    }
    throw new IllegalStateException("the broker's tasks never wait");
  }

  /** Publishing a change of leaders takes the lock of every fetcher. */
  private long metadataWakeAt() {
    return fetchers.stream().anyMatch(Fetcher::isInLock) ? NodeClock.NEVER : metadata.wakeAt();
  }

  @Override
  public OptionalLong previousEpoch() {
    return (OptionalLong) Reflection.call(parts.logs, "readBrokerEpochFromCleanShutdownFiles");
  }

  @Override
  public long publishedOffset() {
    return metadata.publishedOffset();
  }

  @Override
  public void onRegistered(long brokerEpoch) {
    parts.setBrokerEpoch(brokerEpoch);
  }

  @Override
  public void beginControlledShutdown() {
    parts.replicas.beginControlledShutdown();
  }

  @Override
  public void shutDown() {
    step(() -> {
      fetchers.forEach(Fetcher::kill); // a later change of a log would not be observed
      parts.replicas.checkpointHighWatermarks();
      Reflection.call(parts.logs, "shutdown", parts.brokerEpoch());
    });
  }

  @Override
  public void kill() {
    fetchers.forEach(Fetcher::kill);
    try {
      replicas.release();
      for (Object lock : Wiring.elements(Reflection.get(parts.logs, "dirLocks"))) {
        ((FileChannel) Reflection.get(lock, "channel")).close();
      }
      disk.save();
    } catch (IOException e) {
      throw new HostException("cannot release the topic logs of node " + parts.id, e);
    }
    BrokerParts.clearMetrics();
  }
}
