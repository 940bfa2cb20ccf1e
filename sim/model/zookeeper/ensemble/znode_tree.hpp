// ZnodeTree: the replicated state of ZooKeeper, as far as Kafka uses it.
//
// What the run starts with is one immutable table that all servers share; each keeps only what has changed
// since. So three servers with some hundred thousand partitions, and every fork of them, cost little more than one. It
// must not know who asks: sessions are numbers, watches are the servers' own affair.
#pragma once

#include <array>
#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/shared.hpp"
#include "sim/model/zookeeper/dense_map.hpp"
#include "sim/model/zookeeper/path_map.hpp"
#include "sim/model/zookeeper/ensemble/transaction.hpp"

namespace kraftsim::zookeeper {

struct Znode {
  DataRef data{};
  std::int32_t version = 0;
  Zxid created{};
  Zxid modified{};
  Zxid children_modified{}; // kept for znodes whose children are listed
  SessionId owner = kNoSession;
};

/// How many partitions each broker leads; kNoLeader leads those without one.
using Leaderships = DenseMap<NodeId, std::int64_t>;

/// The paths that one transaction changes.
using TouchedPaths = boost::container::small_vector<Path, 2>;

/// Totals and child listings of a tree. They are updated with every change, so that no query scans the znodes.
struct TreeSummary {
  std::int64_t size = 0;
  std::int64_t partitions = 0;
  Leaderships led;
  std::array<std::vector<std::int32_t>, Path::kKinds> children;  // by the kind of the parent, in ascending order

  void count(const Path& path, const Znode& znode, std::int64_t by);
  void set_listed(const Path& path, bool exists);
};

/// The state that a run starts with. Paths with equal data can share one Znode.
class InitialTree : public kraft::Shared<InitialTree> {
 public:
  using ZnodeId = PathIndex::Slot;

  /// Stores a znode, to be added under any number of paths.
  [[nodiscard]] ZnodeId store(DataRef data);
  void add(const Path& path, ZnodeId znode);

  /// nullptr if there is none.
  [[nodiscard]] const Znode* find(const Path& path) const {
    const ZnodeId znode = index_.find(path);
    return znode == PathIndex::kAbsent ? nullptr : &znodes_[znode];
  }
  [[nodiscard]] const TreeSummary& summary() const { return summary_; }

 private:
  PathIndex index_;
  std::vector<Znode> znodes_;
  TreeSummary summary_;
};

class ZnodeTree {
 public:
  explicit ZnodeTree(kraft::Ref<InitialTree> initial);

  /// nullptr if there is none.
  [[nodiscard]] const Znode* find(const Path& path) const;
  /// The numbers that name the children.
  [[nodiscard]] const std::vector<std::int32_t>& children(const Path& parent) const;
  [[nodiscard]] Result read(const Read& read) const;

  /// Why the changes cannot be made in this state; Error::kNone if they can.
  [[nodiscard]] Refused refuse(const Changes& changes) const;
  /// Zxids ascend. `touched` receives every path that came, went or changed, in order.
  void apply(const Txn& txn, TouchedPaths& touched);

  /// Sessions that are open, with their time-outs.
  [[nodiscard]] const std::map<SessionId, Duration>& sessions() const { return sessions_; }
  [[nodiscard]] Zxid last_zxid() const { return last_zxid_; }
  [[nodiscard]] std::int64_t size() const { return summary_.size; }
  [[nodiscard]] const kraft::Ref<InitialTree>& initial() const { return initial_; }
  /// Partitions whose state is written, and those among them without a leader.
  [[nodiscard]] std::int64_t partitions() const { return summary_.partitions; }
  [[nodiscard]] std::int64_t leaderless() const;
  [[nodiscard]] const Leaderships& led() const { return summary_.led; }

 private:
  /// The znode, which must exist, to be changed.
  Znode& at(const Path& path);
  void remove(const Path& path);
  void touch_parent(const Path& child);

  kraft::Ref<InitialTree> initial_;
  PathMap<std::optional<Znode>> changed_;  // none: a znode of the initial tree is deleted
  std::map<SessionId, Duration> sessions_;
  std::map<SessionId, std::vector<Path>> ephemerals_;
  Zxid last_zxid_;
  TreeSummary summary_;
};

}  // namespace kraftsim::zookeeper
