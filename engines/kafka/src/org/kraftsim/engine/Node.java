// One incarnation of a node: Kafka's Raft client, the parts that surround it, and optionally Kafka's controller or
// a broker's lifecycle manager and replicas.
package org.kraftsim.engine;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.utils.Timer;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftAccess;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.common.serialization.RecordSerde;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.kraftsim.engine.controller.KafkaController;

/** {@code T} is the type of a record in the Raft client. */
class Node<T> {
  private final NodeConfig config;
  private final RecordSerde<T> serde;
  private final Effects effects;
  private final NodeClock clock = new NodeClock();
  private final Expirations expirations = new Expirations(clock);
  final RandomStreams streams = new RandomStreams();
  private final Random raftRandom;
  private final Random entropy;
  private final StateReporter reporter;
  private final Disk disk;
  private final PollLoop loop;
  private final OutboundRequests outbound;
  private KafkaRaftClient<T> client;
  private KRaftVersionUpgrades upgrades;
  private RaftApis apis;
  private QuorumDescription description;
  private KafkaLog log;
  private BrokerLifecycle lifecycle;
  private Optional<Replication> replication = Optional.empty();

  private Node(NodeConfig config, RecordSerde<T> serde, long now, Effects effects) {
    this.config = config;
    this.serde = serde;
    this.effects = effects;
    clock.set(now);
    SplittableRandom seeds = new SplittableRandom(config.seed());
    raftRandom = streams.create(seeds.nextLong());
    entropy = streams.create(seeds.nextLong());
    reporter = new StateReporter(effects);
    disk = new Disk(effects, reporter);
    loop = new PollLoop(clock, expirations, reporter, disk);
    outbound = new OutboundRequests(config.id(), effects, reporter, new RaftSettingChecks(config, effects));
  }

  static Node<?> create(NodeConfig config, long now, Effects effects) {
    if (config.runsController()) return new WithController(config, now, effects);
    if (config.replicates()) return new Node<>(config, MetadataRecordSerde.INSTANCE, now, effects);
    return new Node<>(config, new OpaqueSerde(), now, effects);
  }

  /** Creates the Raft client from the fields of Start that describe the disk. */
  final void start(FieldReader in) {
    Determinism.useEntropy(entropy);
    Path directory = Scratch.emptyDirectory(config.id());
    QuorumStateFile quorumState = new QuorumStateFile(disk, in, directory);
    StoredLog stored = StoredLog.read(in);
    log = FileLog.isAvailable() ? FileLog.open(config, clock, disk, stored, directory, new Random(config.seed()))
                                : new MemoryLog(config, clock, disk, stored);
    Endpoints listeners = config.isBroker() ? Endpoints.empty() : Addresses.listenersOf(config.id());
    client = RaftAccess.newClient(config, serde, Messaging.channel(outbound), Messaging.queue(loop), log,
        new GrowingBufferPool(), clock, expirations, config.bootstrapServers().stream().map(Addresses::of).toList(),
        listeners, SupportedVersions.kraftVersions(), raftRandom, quorumConfig());
    setCleanInterval();
    reporter.observe(client);
    upgrades = new KRaftVersionUpgrades(client, effects, reporter);
    apis = new RaftApis(client, clock, effects, reporter, upgrades);
    description = new QuorumDescription(client, reporter, clock);
    ClientInitializer.initialize(client, staticVoters(), quorumState, new Metrics(clock));
    onInitialized();
    loop.reportState(client, effects);
  }

  final void handle(Operation operation, long now, FieldReader in) {
    clock.set(now);
    Determinism.useEntropy(entropy);
    switch (operation) {
      case CONTROLLER_REQUEST -> controller().request(in.i64(), in.i64(), in.bytes());
      case CONTROLLER_POLL -> controller().poll(in.i64(), in.i32(), in.i64());
      case BROKER_START -> lifecycle = BrokerLifecycle.start(config, clock, effects, client, replication, in);
      case REPLICATION_START -> replication = Optional.of(Replication.start(context(), in));
      case REPLICATION_EVENT -> replication.orElseThrow().handle(in);
      case REPLICATION_STOP -> {
        if (in.bool()) replication.ifPresent(Replication::shutDown);
      }
      case GENERATE -> controller().generate(in);
      case BROKER_EVENT -> lifecycle.handle(in);
      case CHANNEL_EVENT -> onChannelEvent(in.i64(), in.i32(), in.bytes());
      case RESEED -> streams.reseed(in.i64());
      default -> handleRaftOperation(operation, in);
    }
  }

  /** Releases the log's files. Event queues have no threads, and the controller's metrics are in no registry. */
  final void close() {
    try {
      replication.ifPresent(Replication::kill);
      if (log != null) log.close();
    } catch (Exception e) {
      throw new HostException("cannot close the log of node " + config.id(), e);
    }
  }

  void onInitialized() {}

  /** Only of a node whose Raft client parses metadata records. */
  @SuppressWarnings("unchecked")
  final NodeContext context() {
    return new NodeContext(config, clock, effects, streams, (KafkaRaftClient<ApiMessageAndVersion>) client);
  }

  NodeController controller() {
    throw new HostException("node " + config.id() + " does not run a controller");
  }

  void afterPoll() {}

  void onChannelEvent(long appliedOffset, int peer, ByteBuffer response) {
    lifecycle.onChannelEvent(appliedOffset, peer, response);
  }

  void onRequest(InboundRequest request) {
    apis.handle(request);
  }

  /** Kafka's interval of one minute is a constant. */
  private void setCleanInterval() {
    long intervalMs = config.longSetting("metadata.log.clean.interval.ms", 0);
    if (intervalMs == 0) return;
    Object cleaner = Reflection.get(client, "snapshotCleaner");
    Reflection.set(cleaner, "delayMs", intervalMs);
    ((Timer) Reflection.get(cleaner, "timer")).reset(intervalMs);
  }

  private void handleRaftOperation(Operation operation, FieldReader in) {
    boolean poll = true;
    switch (operation) {
      case POLL -> {
      }
      case REQUEST -> onRequest(InboundRequest.parse(in.i64(), in.bytes()));
      case RESPONSE -> outbound.onResponse(in.i32(), in.bytes());
      case VERSIONED_RESPONSE -> outbound.onResponse(in.i32(), in.i16(), in.bytes());
      case REQUEST_FAILED -> outbound.onFailure(in.i32());
      case APPEND -> {
        int epoch = in.i32();
        poll = in.bool();
        append(epoch, readRecords(in));
      }
      case RESIGN -> client.resign(in.i32());
      case SHUTDOWN -> client.shutdown(in.i32());
      case CREATE_SNAPSHOT -> createSnapshot(in.position(), in.i64(), in.list(() -> readRecords(in)));
      default -> throw new HostException(operation + " is not a Raft operation");
    }
    if (poll) {
      loop.run(client, this::afterPoll);
      upgrades.completePending();
      description.afterPoll();
    }
    loop.reportState(client, effects);
  }

  private void append(int epoch, List<T> records) {
    if (records.isEmpty()) return;
    QuorumState quorum = RaftAccess.quorum(client);
    if (!quorum.isLeader() || quorum.epoch() != epoch) {
      effects.begin(Effect.APPEND_REFUSED).end();
      return;
    }
    try {
      client.prepareAppend(epoch, records);
    } catch (RuntimeException e) {
      // Kafka's controller survives this, so a Fault would report a crash that Kafka does not have.
      throw new HostException("the Raft client rejected " + records.size() + " records: " + e, e);
    }
    client.schedulePreparedAppend();
  }

  private void createSnapshot(OffsetAndEpoch id, long lastTimestampMs, List<List<T>> batches) {
    if (config.runsController()) return; // its SnapshotGenerator decides
    client.createSnapshot(id, lastTimestampMs).ifPresent(created -> {
      try (SnapshotWriter<T> writer = created) {
        for (List<T> batch : batches) {
          if (config.replicates()) batch.forEach(record -> addListener(((ApiMessageAndVersion) record).message()));
          if (!batch.isEmpty()) writer.append(batch);
        }
        writer.freeze();
      }
    });
  }

  /** The simulator's image has no listeners, without which Kafka finds no leader to fetch from. */
  private static void addListener(ApiMessage record) {
    if (!(record instanceof RegisterBrokerRecord broker)) return;
    broker.endPoints().add(new RegisterBrokerRecord.BrokerEndpoint()
            .setName(Addresses.BROKER_LISTENER.value())
            .setHost(Addresses.ofBroker(broker.brokerId()))
            .setPort(Addresses.BROKER_PORT));
  }

  private List<T> readRecords(FieldReader in) {
    return in.list(() -> {
      ByteBuffer bytes = in.bytes();
      try {
        return serde.read(new ByteBufferAccessor(bytes), bytes.remaining());
      } catch (RuntimeException e) {
        throw new HostException("cannot parse a metadata record from the simulator", e);
      }
    });
  }

  private Map<Integer, InetSocketAddress> staticVoters() {
    Map<Integer, InetSocketAddress> voters = new TreeMap<>();
    for (int voter : config.staticVoters()) voters.put(voter, Addresses.of(voter));
    return voters;
  }

  /** Keys that this release does not define are ignored. */
  private QuorumConfig quorumConfig() {
    try {
      return new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, config.withOverrides().settings(), false));
    } catch (ConfigException e) {
      throw new HostException("Kafka rejects the settings of node " + config.id() + ": " + e.getMessage());
    }
  }

  private static final class WithController extends Node<ApiMessageAndVersion> {
    private NodeController controller;

    WithController(NodeConfig config, long now, Effects effects) {
      super(config, MetadataRecordSerde.INSTANCE, now, effects);
    }

    @Override
    void onInitialized() {
      controller = new KafkaController(context());
    }

    @Override
    NodeController controller() {
      return controller;
    }

    @Override
    void afterPoll() {
      controller.afterRaftPoll();
    }

    @Override
    void onChannelEvent(long appliedOffset, int peer, ByteBuffer response) {
      controller.onChannelEvent(peer, response);
    }

    @Override
    void onRequest(InboundRequest request) {
      if (request.header().apiKey() != ApiKeys.API_VERSIONS || !controller.answerApiVersions(request)) {
        super.onRequest(request);
      }
    }
  }
}
