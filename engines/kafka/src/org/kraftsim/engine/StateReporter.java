// Emits Role and Voters effects when the Raft client's state has changed.
package org.kraftsim.engine;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.utils.Timer;
import org.apache.kafka.raft.EpochState;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftAccess;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;

/**
 * The client has no callback for transitions, so {@link #reportChanges} is called before every other effect and around
 * every poll. The client writes its quorum state before it replaces its state object, so a transition is seen whole.
 */
final class StateReporter {
  /** In the order of their codes. */
  private enum Role { UNATTACHED, PROSPECTIVE, CANDIDATE, LEADER, RESIGNED, FOLLOWER }

  private static final Field EPOCH_STATE = Reflection.field(QuorumState.class, "state");
  private static final int NO_LEADER = -1;
  private static final long UNKNOWN_OFFSET = -1;

  private final Effects effects;
  private KafkaRaftClient<?> client;
  private KRaftControlRecordStateMachine partitionState;

  private EpochState state;
  private Role role;
  private int epoch;
  private int leader;
  private VoterSet voters;
  private short kraftVersion;
  private long highWatermarkAtResignation = UNKNOWN_OFFSET;

  StateReporter(Effects effects) {
    this.effects = effects;
  }

  void observe(KafkaRaftClient<?> client) {
    this.client = client;
  }

  /** The client's own view of the voters, which can differ from what its log contains. */
  KRaftControlRecordStateMachine partitionState() {
    if (partitionState == null) {
      partitionState = (KRaftControlRecordStateMachine) Reflection.get(client, "partitionState");
    }
    return partitionState;
  }

  /** Does nothing until the client has entered its first state. */
  void reportChanges() {
    QuorumState quorum = client == null ? null : RaftAccess.quorum(client);
    EpochState current = quorum == null ? null : (EpochState) Reflection.get(quorum, EPOCH_STATE);
    if (current == null) return;
    reportVoters();
    if (current != state) reportRole(current);
  }

  /** ResignedState has no high watermark, but a leader can commit and resign in one step, as when it is removed. */
  long highWatermark() {
    return role == Role.RESIGNED ? highWatermarkAtResignation : client.highWatermark().orElse(UNKNOWN_OFFSET);
  }

  /** "FollowerState.fetchTimer". A timer that is not a field of the client's current state is "another timer". */
  String namesOf(List<Timer> timers) {
    return timers.stream().map(this::nameOf).distinct().sorted().collect(Collectors.joining(", "));
  }

  private String nameOf(Timer timer) {
    for (Field field : state.getClass().getDeclaredFields()) {
      if (field.getType() == Timer.class && Reflection.get(state, field.getName()) == timer) {
        return state.getClass().getSimpleName() + "." + field.getName();
      }
    }
    return "another timer";
  }

  private void reportVoters() {
    VoterSet current = partitionState().lastVoterSet();
    short version = partitionState().lastKraftVersion().featureLevel();
    if (version == kraftVersion && current.equals(voters)) return;
    voters = current;
    kraftVersion = version;
    List<VotersRecord.Voter> sorted = new ArrayList<>(current.toVotersRecord((short) 0).voters());
    sorted.sort(Comparator.comparingInt(VotersRecord.Voter::voterId));
    effects.begin(Effect.VOTERS).i16(version).i32(sorted.size());
    for (VotersRecord.Voter voter : sorted) {
      VotersRecord.KRaftVersionFeature range = voter.kRaftVersionFeature();
      effects.i32(voter.voterId()).uuid(voter.voterDirectoryId());
      effects.i16(range.minSupportedVersion()).i16(range.maxSupportedVersion());
    }
    effects.end();
  }

  private void reportRole(EpochState current) {
    if (role == Role.LEADER) {
      highWatermarkAtResignation = state.highWatermark().map(mark -> mark.offset()).orElse(UNKNOWN_OFFSET);
    }
    state = current;
    Role newRole = roleOf(current);
    int newLeader = newRole == Role.RESIGNED ? NO_LEADER : current.election().leaderIdOrSentinel();
    if (newRole == role && current.epoch() == epoch && newLeader == leader) return;
    role = newRole;
    epoch = current.epoch();
    leader = newLeader;
    effects.begin(Effect.ROLE).i8(role.ordinal()).i32(epoch).i32(leader).end();
  }

  /** Goes by class name, because not every release has every class. */
  private static Role roleOf(EpochState state) {
    String name = state.getClass().getSimpleName();
    return switch (name) {
      case "UnattachedState", "VotedState" -> Role.UNATTACHED;
      case "ProspectiveState" -> Role.PROSPECTIVE;
      case "CandidateState" -> Role.CANDIDATE;
      case "LeaderState" -> Role.LEADER;
      case "ResignedState" -> Role.RESIGNED;
      case "FollowerState" -> Role.FOLLOWER;
      default -> throw new HostException("the Raft client is in the unknown state " + name);
    };
  }
}
