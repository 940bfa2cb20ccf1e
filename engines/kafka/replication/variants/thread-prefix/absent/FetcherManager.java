// ReplicaFetcherManager in the releases whose constructor takes no prefix for thread names.
package org.kraftsim.engine.replication;

import kafka.server.ReplicaFetcherManager;

abstract class FetcherManager extends ReplicaFetcherManager {
  FetcherManager(BrokerParts parts) {
    super(parts.config, parts.replicas, parts.metrics, parts.clock, parts.quotas.follower(),
        parts.cache::metadataVersion, parts::brokerEpoch);
  }
}
