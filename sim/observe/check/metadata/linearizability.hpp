// What clients were told, against what was committed: two invariants of acknowledged metadata writes.
//
// AcknowledgedIsCommitted: a topic whose creation was acknowledged was created in the committed log by then, and one
// whose deletion was acknowledged was removed there. (A commit shows when somebody's high watermark does; so it must
// show by the next commit, at the latest.)
//
// MetadataLinearizable: all answers, and what the log says in the end, can be explained by every operation taking
// effect at one moment between its call and its answer (Herlihy & Wing). Topics are independent of each other, so each
// is searched by itself (Lowe's P-compositionality): a register that says whether the topic exists, which must have
// changed as often as the committed log says. An operation that failed otherwise than by saying what is there is
// indeterminate: it may have taken effect, or yet do so. And because a broker asks the controller again when it got no
// answer, every operation may have taken effect more often than its client was told: a topic that "already exists" may
// be the very one that was asked for.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>  // tidy: allow(unordered) because no table here is iterated.
#include <vector>

#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/view.hpp"
#include "sim/model/host/control_plane.hpp"

namespace kraftsim::check {

/// One operation on one topic.
struct Call {
  enum class Outcome : std::uint8_t {
    kDone,   // it was this call that created, or deleted
    kWasSo,  // the topic existed already, or did not exist
    kUnknown,
  };
  cluster::Operation::Kind kind{};
  Outcome outcome = Outcome::kUnknown;
  Time called{};
  Time answered = kraft::kNever;
};
/// True if one order of the calls explains their outcomes and that the topic was created and removed `changes` times.
[[nodiscard]] bool is_linearizable(const std::vector<Call>& calls, int changes);

class ClientHistory {
 public:
  static constexpr InvariantInfo kAcknowledged{
      "AcknowledgedIsCommitted", "Every metadata write that was acknowledged to a client is in the committed log.",
      "Raft §8; KIP-631", InvariantKind::kHistory, assumes::kConsensus};
  static constexpr InvariantInfo kLinearizable{
      "MetadataLinearizable", "Topic creations and deletions are linearizable.", "Herlihy & Wing 1990; Raft §8",
      InvariantKind::kHistory, assumes::kConsensus};
  static constexpr std::array kInvariants{kAcknowledged, kLinearizable};

  void call(const cluster::Operation& operation, Time now);
  /// `error` is Kafka's name of it, empty for success.
  [[nodiscard]] std::optional<Violation> answer(std::uint64_t operation, const std::string& error, Time now,
                                                const CommittedHistory& committed);
  /// The run is over: whether all that clients saw fits together. `tolerates` is asked about a topic whose calls fit
  /// together except for deletions that were rejected because the topic was unknown.
  using Tolerates = std::function<bool(const std::string& topic, const Violation& violation)>;
  [[nodiscard]] std::optional<Violation> judge(const CommittedHistory& committed, const Tolerates& tolerates = {});

 private:
  /// How often a topic was created and removed.
  struct Changes {
    int created = 0;
    int removed = 0;
    [[nodiscard]] int& of(bool creation) { return creation ? created : removed; }
    [[nodiscard]] int total() const { return created + removed; }
  };
  struct Topic {
    std::string name;
    std::vector<Call> calls;  // none if no client spoke of it
    Changes acknowledged;
    Changes committed;  // by the log, as far as it was read
    Offset answered;    // where the committed log ended when the last answer came
  };
  using TopicIndex = std::size_t;  // in topics_: a name is looked up once per call and once per record
  struct Place {
    TopicIndex topic;
    std::size_t call;
  };
  /// An acknowledged write that the log is to show. Each made a record of its own.
  struct Owed {
    TopicIndex topic;
    bool created;
    int times;   // so often has that been acknowledged of the topic
    Offset end;  // of the committed log when it was acknowledged
  };
  struct TopicIdHash {
    std::size_t operator()(const kraft::TopicId& id) const noexcept {
      return static_cast<std::size_t>(id.high + id.low);
    }
  };
  [[nodiscard]] std::optional<Violation> settle(const CommittedHistory& committed);
  void read(const CommittedHistory& committed);
  [[nodiscard]] TopicIndex find_or_add(const std::string& name);

  std::vector<Topic> topics_;
  // tidy: allow(unordered) because it is never iterated.
  std::unordered_map<std::string, TopicIndex> by_name_;
  std::map<std::uint64_t, Place> open_;  // by operation
  std::vector<Owed> owed_;
  std::size_t batches_read_ = 0;  // of the committed log
  // tidy: allow(unordered) because it is never iterated.
  std::unordered_map<kraft::TopicId, TopicIndex, TopicIdHash> existing_;  // as of there
};

}  // namespace kraftsim::check
