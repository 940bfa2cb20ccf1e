// The signature of the known bug isr_expansion_forgotten.
package org.kraftsim.engine.replication;

import kafka.cluster.Partition;
import org.kraftsim.engine.Reflection;

/** Notices when metadata of the same partition epoch replace a leader's pending expansion of the ISR. */
final class ForgottenExpansion {
  private static final int NONE = -1;

  private final Partition partition;
  private int partitionEpoch; // both followers belong to this epoch
  private int pending = NONE;
  private int forgotten = NONE;

  ForgottenExpansion(Partition partition) {
    this.partition = partition;
  }

  /** The follower that the leader no longer waits for, or -1. */
  int follower() {
    return forgotten;
  }

  /** To be called after each step of Kafka's code. */
  void observe() {
    if (partitionEpoch != partition.getPartitionEpoch()) forgotten = NONE;
    partitionEpoch = partition.getPartitionEpoch();
    Object state = partition.partitionState();
    boolean expands = state.getClass().getSimpleName().equals("PendingExpandIsr");
    pending = expands ? (Integer) Reflection.call(state, "newInSyncReplicaId") : NONE;
  }

  /** To be called before {@code observe} if the step has applied metadata. */
  void onMetadata() {
    if (pending != NONE && !partition.partitionState().isInflight()) forgotten = pending;
  }
}
