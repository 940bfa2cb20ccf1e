// Builds a QuorumController from a node's settings, as Kafka's ControllerServer does.
package org.kraftsim.engine.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.controller.ConfigurationValidator;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.placement.ReplicaPlacer;
import org.apache.kafka.metadata.placement.StripedReplicaPlacer;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.kraftsim.engine.Faults;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.NodeConfig;
import org.kraftsim.engine.RandomStreams;
import org.kraftsim.engine.Reflection;
import org.kraftsim.engine.ServerClasses;
import org.kraftsim.engine.schema.RequestGenerator;

final class ControllerFactory {
  private static final String ELR_FEATURE = "eligible.leader.replicas.version";
  private static final long PLACEMENT_STREAM = 0x9e3779b97f4a7c15L; // separates this generator from the Raft client's
  private static final int MAX_PLACED_PARTITIONS = 1_000_000;

  private final NodeConfig config;
  private final RandomStreams streams;

  ControllerFactory(NodeConfig config, RandomStreams streams) {
    this.config = config.withOverrides();
    this.streams = streams;
  }

  QuorumController build(
      Time time, RaftClient<ApiMessageAndVersion> raft, DelegationTokens tokens, ControllerFaults faults) {
    QuorumController.Builder builder = new QuorumController.Builder(config.id(), config.clusterId());
    builder.setTime(time);
    builder.setRaftClient(raft);
    builder.setFatalFaultHandler(faults::onFatal);
    builder.setNonFatalFaultHandler(faults::onNonFatal);
    builder.setBootstrapMetadata(bootstrapMetadata());
    builder.setQuorumFeatures(quorumFeatures());
    builder.setReplicaPlacer(replicaPlacer());
    builder.setDefaultReplicationFactor((short) 1); // a server's default, which differs from the builder's
    builder.setStaticConfig(new HashMap<>(config.settings()));
    builder.setConfigSchema(ConfigSchema.SCHEMA);
    builder.setConfigurationValidator(new ConfigValidator());
    config.schemaSeed().ifPresent(seed -> prepareForSchemas(builder, seed));
    builder.setDelegationTokenCache(tokens.cache());
    builder.setDelegationTokenSecretKey(DelegationTokens.SECRET_KEY);
    setIntervals(builder);
    try {
      QuorumController controller = builder.build();
      // The only part of the controller that would read the system clock.
      Reflection.set(Reflection.get(controller, "delegationTokenControlManager"), "time", tokenTime(time));
      return controller;
    } catch (Exception e) {
      throw new HostException("cannot build Kafka's QuorumController", e);
    }
  }

  /** Generated settings need Kafka's own validation. One run in eight also has a topic policy that can fail. */
  private void prepareForSchemas(QuorumController.Builder builder, long seed) {
    if (RequestGenerator.choiceOfRun(seed, "create.topic.policy.class.name", 8) == 0) {
      builder.setCreateTopicPolicy(Optional.of(Interceptor.wrap(CreateTopicPolicy.class, null, call -> {
        int settings = call.<CreateTopicPolicy.RequestMetadata>argument(0).configs().size();
        if (settings == 2) throw new PolicyViolationException("the policy rejects this topic");
        if (settings == 3) throw new IllegalStateException("the policy has failed");
        return null;
      })));
    }
    if (!ServerClasses.areAvailable()) return;
    Class<?> server = Reflection.requireClass("kafka.server.KafkaRaftServer");
    builder.setConfigSchema((KafkaConfigSchema) Reflection.invoke(Reflection.findMethod(server, "configSchema"), null));
    Class<?> validator = ServerClasses.named("org.apache.kafka.server", "ControllerConfigurationValidator");
    builder.setConfigurationValidator(
        (ConfigurationValidator) Reflection.construct(validator, ServerClasses.config(config.id(), Map.of())));
  }

  int heartbeatIntervalMs() {
    return Math.toIntExact(number("broker.heartbeat.interval.ms"));
  }

  /**
   * In a run that does not track releases, controllers do not register, so a feature update must not wait for the other
   * voters to do so. A native controller in such a quorum can finalize levels that are unstable in this release.
   */
  private QuorumFeatures quorumFeatures() {
    boolean registers = config.incarnationId().isPresent();
    List<Integer> voters = registers ? config.staticVoters() : List.of(config.id());
    return new QuorumFeatures(config.id(), ReleaseFeatures.supported(!registers), voters);
  }

  /** Halts the node where a real controller would run out of memory, because all nodes share the engine's heap. */
  private ReplicaPlacer replicaPlacer() {
    ReplicaPlacer placer = new StripedReplicaPlacer(streams.create(config.seed() ^ PLACEMENT_STREAM));
    return (placement, cluster) -> {
      if (placement.numPartitions() <= MAX_PLACED_PARTITIONS) return placer.place(placement, cluster);
      IllegalStateException error =
          new IllegalStateException("placing " + placement.numPartitions() + " partitions would exhaust the heap");
      Faults.report("", error);
      throw error;
    };
  }

  /** Token records hold timestamps, which a native controller in the same quorum compares with its own clock. */
  private Time tokenTime(Time time) {
    long offsetMs = config.longSetting("kraftsim.clock.offset.ms", 0);
    return Interceptor.wrap(
        Time.class, time, call -> call.name().equals("milliseconds") ? time.milliseconds() - offsetMs : call.proceed());
  }

  private void setIntervals(QuorumController.Builder builder) {
    builder.setSessionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(number("broker.session.timeout.ms")));
    long idleMs = number("metadata.max.idle.interval.ms");
    if (idleMs > 0) builder.setMaxIdleIntervalNs(OptionalLong.of(TimeUnit.MILLISECONDS.toNanos(idleMs)));
    if (Boolean.parseBoolean(setting("auto.leader.rebalance.enable"))) {
      long seconds = number("leader.imbalance.check.interval.seconds");
      builder.setLeaderImbalanceCheckIntervalNs(OptionalLong.of(TimeUnit.SECONDS.toNanos(seconds)));
    }
    builder.setUncleanLeaderElectionCheckIntervalMs(number("unclean.leader.election.interval.ms"));
    builder.setDelegationTokenMaxLifeMs(number("delegation.token.max.lifetime.ms"));
    builder.setDelegationTokenExpiryTimeMs(number("delegation.token.expiry.time.ms"));
    builder.setDelegationTokenExpiryCheckIntervalMs(number("delegation.token.expiry.check.interval.ms"));
  }

  /** The records that {@code kafka-storage format} of this release writes, limited to what simulated brokers read. */
  private BootstrapMetadata bootstrapMetadata() {
    short level =
        (short) Math.min(MetadataVersion.LATEST_PRODUCTION.featureLevel(), number("kraftsim.max.metadata.version"));
    Map<String, Short> features = ReleaseFeatures.defaults(MetadataVersion.fromFeatureLevel(level));
    features.remove(KRaftVersion.FEATURE_NAME); // a control record holds it
    features.replace(ELR_FEATURE, (short) number(ELR_FEATURE));
    List<ApiMessageAndVersion> records = new ArrayList<>(List.of(featureRecord(MetadataVersion.FEATURE_NAME, level)));
    features.forEach((name, featureLevel) -> {
      if (featureLevel > 0) records.add(featureRecord(name, featureLevel));
    });
    return BootstrapMetadata.fromRecords(records, "the scenario");
  }

  private static ApiMessageAndVersion featureRecord(String name, short level) {
    return new ApiMessageAndVersion(new FeatureLevelRecord().setName(name).setFeatureLevel(level), (short) 0);
  }

  private String setting(String key) {
    String value = config.settings().get(key);
    if (value == null) throw new HostException("Start lacks the controller setting " + key);
    return value;
  }

  private long number(String key) {
    return Long.parseLong(setting(key));
  }
}
