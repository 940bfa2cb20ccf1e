// Emits a node's writes as effects. The simulator owns the disk and decides what survives a crash.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.OffsetAndEpoch;

final class Disk {
  private final Effects effects;
  private final StateReporter reporter;
  private boolean synced;

  Disk(Effects effects, StateReporter reporter) {
    this.effects = effects;
    this.reporter = reporter;
  }

  void appendBatch(ByteBuffer batch) {
    begin(Effect.APPEND_BATCH).bytes(batch).end();
  }

  void truncateLog(long endOffset) {
    begin(Effect.TRUNCATE_LOG).i64(endOffset).end();
  }

  void writeSnapshot(OffsetAndEpoch id, ByteBuffer bytes) {
    begin(Effect.WRITE_SNAPSHOT).position(id).bytes(bytes).end();
  }

  void trimLog(OffsetAndEpoch snapshotId) {
    begin(Effect.TRIM_LOG).position(snapshotId).end();
  }

  void resetLog(OffsetAndEpoch snapshotId) {
    begin(Effect.RESET_LOG).position(snapshotId).end();
  }

  void writeQuorumState(QuorumStateData state) {
    begin(Effect.WRITE_QUORUM_STATE).i32(state.leaderEpoch()).i32(state.leaderId());
    effects.i32(state.votedId()).uuid(state.votedDirectoryId()).end();
    synced = true;
  }

  void sync() {
    begin(Effect.SYNC).end();
    synced = true;
  }

  /** Whether an effect since {@link #clearSynced} makes the node wait for its disk. */
  boolean hasSynced() {
    return synced;
  }

  void clearSynced() {
    synced = false;
  }

  private Effects begin(Effect kind) {
    reporter.reportChanges();
    return effects.begin(kind);
  }
}
