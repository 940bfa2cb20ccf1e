// Handles UpdateFeatures for kraft.version, with the checks of Kafka's FeatureControlManager.
package org.kraftsim.engine;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesRequest.FeatureUpdateItem;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftAccess;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.server.common.KRaftVersion;

final class KRaftVersionUpgrades {
  private record Pending(InboundRequest request, int epoch, short level) {}

  /** Null before Kafka 4.1. */
  private static final Method UPGRADE = Reflection.findMethod(KafkaRaftClient.class, "upgradeKRaftVersion");
  private static final short LAST_VERSION_WITH_RESULTS = 1;

  private final KafkaRaftClient<?> client;
  private final Effects effects;
  private final StateReporter reporter;
  private final List<Pending> pending = new ArrayList<>();

  KRaftVersionUpgrades(KafkaRaftClient<?> client, Effects effects, StateReporter reporter) {
    this.client = client;
    this.effects = effects;
    this.reporter = reporter;
  }

  void handle(InboundRequest request) {
    UpdateFeaturesRequest body = (UpdateFeaturesRequest) request.body();
    var updates = body.data().featureUpdates();
    if (updates.size() != 1 || updates.find(KRaftVersion.FEATURE_NAME) == null) {
      throw new HostException("expected UpdateFeatures for kraft.version alone, got " + updates);
    }
    FeatureUpdateItem update = body.getFeature(KRaftVersion.FEATURE_NAME);
    QuorumState quorum = RaftAccess.quorum(client);
    try {
      // A leader becomes the active controller once it has committed a record of its epoch.
      if (!quorum.isLeader() || client.highWatermark().isEmpty()) throw Errors.NOT_CONTROLLER.exception();
      apply(quorum.epoch(), update, body.data().validateOnly());
    } catch (ApiException e) {
      request.fail(effects, e);
      return;
    }
    if (body.data().validateOnly()) {
      succeed(request);
    } else {
      pending.add(new Pending(request, quorum.epoch(), update.versionLevel()));
    }
  }

  /** Responds to the requests whose upgrade is committed or whose leadership has ended. */
  void completePending() {
    if (!pending.isEmpty()) pending.removeIf(this::tryComplete);
  }

  private void apply(int epoch, FeatureUpdateItem update, boolean validateOnly) {
    short level = update.versionLevel();
    short current = client.kraftVersion().featureLevel();
    if (update.upgradeType() == UpgradeType.UNKNOWN) throw invalid(level, "The upgrade type is unknown.");
    if (level < current) throw invalid(level, "The feature cannot be downgraded.");
    if (level == current) return;
    if (update.upgradeType() != UpgradeType.UPGRADE) throw invalid(level, "A downgrade cannot raise the version.");
    if (level > SupportedVersions.kraftVersions().max()) throw invalid(level, "The controller does not support it.");
    if (UPGRADE == null) throw invalid(level, "This release cannot upgrade the feature.");
    Object leader = RaftAccess.quorum(client).leaderStateOrThrow();
    boolean mustUpgrade = !validateOnly && allVotersSupport(leader, level);
    try {
      Reflection.invoke(UPGRADE, client, epoch, KRaftVersion.fromFeatureLevel(level), validateOnly);
    } catch (IllegalArgumentException e) {
      throw invalid(level, e.getMessage());
    } finally {
      if (mustUpgrade && ((Optional<?>) Reflection.call(leader, "requestedKRaftVersion")).isEmpty()) {
        Faults.report("the leader did not upgrade kraft.version, although every voter supports it", null);
      }
    }
  }

  /** Whether every voter has reported its directory ID and that level in an UpdateRaftVoter request. */
  private static boolean allVotersSupport(Object leader, short level) {
    Optional<?> reported = (Optional<?>) Reflection.call(leader, "volatileVoters");
    if (reported.isEmpty()) return false;
    VoterSet voters = (VoterSet) Reflection.call(reported.get(), "voters");
    return voters.toVotersRecord((short) 0).voters().stream().allMatch(voter
        -> !voter.voterDirectoryId().equals(Uuid.ZERO_UUID)
            && voter.kRaftVersionFeature().maxSupportedVersion() >= level);
  }

  private boolean tryComplete(Pending upgrade) {
    QuorumState quorum = RaftAccess.quorum(client);
    if (!quorum.isLeader() || quorum.epoch() != upgrade.epoch()) {
      upgrade.request().fail(effects, Errors.NOT_CONTROLLER.exception());
      return true;
    }
    // The new version and the first voter set are in one batch.
    KRaftControlRecordStateMachine state = reporter.partitionState();
    boolean committed = state.lastKraftVersion().featureLevel() >= upgrade.level()
        && state.lastVoterSetOffset().orElse(-1) < client.highWatermark().orElse(0);
    if (committed) succeed(upgrade.request());
    return committed;
  }

  private void succeed(InboundRequest request) {
    UpdateFeaturesResponseData response = new UpdateFeaturesResponseData().setErrorMessage(null);
    if (request.header().apiVersion() <= LAST_VERSION_WITH_RESULTS) {
      response.results().add(new UpdatableFeatureResult().setFeature(KRaftVersion.FEATURE_NAME).setErrorMessage(null));
    }
    request.respond(effects, response);
  }

  private static ApiException invalid(short level, String reason) {
    return new InvalidUpdateVersionException(
        "Invalid update version " + level + " for feature " + KRaftVersion.FEATURE_NAME + ". " + reason);
  }
}
