// The quorum-state file of a node, in place of Kafka's FileQuorumStateStore.
package org.kraftsim.engine;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.KRaftVersion;

final class QuorumStateFile implements QuorumStateStore {
  private final Disk disk;
  private QuorumStateData contents;

  /** Reads the field "quorum state" of the operation Start. */
  QuorumStateFile(Disk disk, FieldReader in) {
    this.disk = disk;
    QuorumStateData stored = new QuorumStateData().setLeaderEpoch(in.i32()).setLeaderId(in.i32());
    stored.setVotedId(in.i32()).setVotedDirectoryId(in.uuid());
    boolean exists = stored.leaderEpoch() != 0 || stored.leaderId() >= 0 || stored.votedId() >= 0;
    contents = exists ? stored : null;
  }

  @Override
  public Optional<ElectionState> readElectionState() {
    return Optional.ofNullable(contents).map(ElectionState::fromQuorumStateData);
  }

  /** With kraft.version 0 the file does not record the directory ID of the vote. */
  @Override
  public void writeElectionState(ElectionState state, KRaftVersion kraftVersion) {
    contents = state.toQuorumStateData(kraftVersion.quorumStateVersion());
    disk.writeQuorumState(contents);
  }

  @Override
  public Path path() {
    return Path.of("quorum-state");
  }

  @Override
  public void clear() {
    throw new HostException("Kafka deleted its quorum-state file, which the engine cannot simulate");
  }
}
