// ReplicaFetcherManager in the releases whose constructor takes a prefix for thread names.
package org.kraftsim.engine.replication;

import kafka.server.ReplicaFetcherManager;
import scala.Option;

abstract class FetcherManager extends ReplicaFetcherManager {
  FetcherManager(BrokerParts parts) {
    super(parts.config, parts.replicas, parts.metrics, parts.clock, Option.empty(), parts.quotas.follower(),
        parts.cache::metadataVersion, parts::brokerEpoch);
  }
}
