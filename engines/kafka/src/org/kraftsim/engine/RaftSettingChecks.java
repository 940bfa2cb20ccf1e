// Compares the requests of Kafka's Raft client with the settings that determine them.
package org.kraftsim.engine;

import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.QuorumConfig;

/** A key that the release does not define is not checked. */
final class RaftSettingChecks {
  private static final String AUTO_JOIN = "controller.quorum.auto.join.enable";

  private final NodeConfig config;
  private final Effects effects;

  RaftSettingChecks(NodeConfig config, Effects effects) {
    this.config = config;
    this.effects = effects;
  }

  void onRequest(ApiMessage request) {
    if (request instanceof FetchRequestData fetch) {
      expectSize("controller.quorum.fetch.max.bytes", fetch.maxBytes());
    } else if (request instanceof FetchSnapshotRequestData fetch) {
      expectSize("controller.quorum.fetch.snapshot.max.bytes", fetch.maxBytes());
    } else if (request instanceof AddRaftVoterRequestData || request instanceof RemoveRaftVoterRequestData) {
      if (!Boolean.parseBoolean(config.settings().get(AUTO_JOIN))) {
        effects.ignoredSetting(AUTO_JOIN, false, "it asks the leader to change the voters");
      }
    }
  }

  private void expectSize(String key, int requested) {
    if (!QuorumConfig.CONFIG_DEF.names().contains(key)) return;
    long configured = config.longSetting(key, requested);
    if (configured != requested) effects.ignoredSetting(key, configured, "it asks for " + requested + " bytes");
  }
}
