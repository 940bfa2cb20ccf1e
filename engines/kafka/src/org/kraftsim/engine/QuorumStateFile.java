// Kafka's FileQuorumStateStore in the scratch directory. What it has written is reported to the simulator's disk.
package org.kraftsim.engine;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.KRaftVersion;

final class QuorumStateFile implements QuorumStateStore {
  private final Disk disk;
  private final QuorumStateStore file;

  /** Reads the field "quorum state" of the operation Start. */
  QuorumStateFile(Disk disk, FieldReader in, Path directory) {
    this.disk = disk;
    file = new FileQuorumStateStore(directory.resolve(FileQuorumStateStore.DEFAULT_FILE_NAME).toFile());
    QuorumStateData stored = new QuorumStateData().setLeaderEpoch(in.i32()).setLeaderId(in.i32());
    stored.setVotedId(in.i32()).setVotedDirectoryId(in.uuid());
    if (stored.leaderEpoch() == 0 && stored.leaderId() < 0 && stored.votedId() < 0) return;
    boolean hasDirectory = !stored.votedDirectoryId().equals(Uuid.ZERO_UUID);
    file.writeElectionState(ElectionState.fromQuorumStateData(stored),
        hasDirectory ? KRaftVersion.KRAFT_VERSION_1 : KRaftVersion.KRAFT_VERSION_0);
  }

  @Override
  public Optional<ElectionState> readElectionState() {
    return file.readElectionState();
  }

  /** With kraft.version 0 the file does not record the directory ID of the vote. */
  @Override
  public void writeElectionState(ElectionState state, KRaftVersion kraftVersion) {
    file.writeElectionState(state, kraftVersion);
    disk.writeQuorumState(file.readElectionState().orElseThrow().toQuorumStateData(kraftVersion.quorumStateVersion()));
  }

  @Override
  public Path path() {
    return file.path();
  }

  @Override
  public void clear() {
    throw new HostException("Kafka deleted its quorum-state file, which the engine cannot simulate");
  }
}
