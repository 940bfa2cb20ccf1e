// What ZooKeeper promises about watches: one event for each that is set, and before the change can be read. A watch is
// followed from the answer that sets it to its event; those of sockets that are closed end with them.
#pragma once

#include <fmt/format.h>

#include <map>
#include <span>
#include <tuple>
#include <vector>

#include "sim/observe/check/detail/ensemble/step.hpp"
#include "sim/observe/check/detail/invariant_list.hpp"

namespace kraftsim::check::ensemble {

/// Follows every watch from the answer that sets it to its event, for itself and for the next one.
class WatchesFireOnce {
 public:
  static constexpr InvariantInfo kInfo{"WatchesFireOnce", "A watch fires once each time it is set.",
                                       "ZooKeeper Programmer's Guide, ZooKeeper Watches", kDelta, assumes::kNothing};
  using Set = std::map<ConnectionKey, std::uint64_t>;  // who watches, and since which step
  using Watches = zookeeper::WatchMap<Set>;

  [[nodiscard]] static bool applies(const Step& step) {
    return step.server != nullptr &&
           (!step.said().empty() || step.has_heard<zookeeper::ClientRequest, zookeeper::SetWatches>());
  }
  [[nodiscard]] Broken check(const Step& step) {
    Watches& set = set_[step.node];
    for (const auto* request : step.heard<zookeeper::ClientRequest>()) {
      const auto* read = get_if<zookeeper::Read>(&request->request);
      const ConnectionKey key{step.arrived->from, request->socket};
      if (read != nullptr && read->watch) asked_[{step.node, key, request->xid}] = *read;
    }
    for (const auto* again : step.heard<zookeeper::SetWatches>()) {
      for (const auto& item : again->watches) set[item.watch][{step.arrived->from, again->socket}] = step.number;
    }
    for (const Told& told : step.said()) {
      if (told.from != step.node) continue;
      if (const auto* reply = get_if<zookeeper::ClientReply>(&told.message->packet)) {
        answered({told.to, reply->socket}, *reply, step, set);
      }
      const auto* event = get_if<zookeeper::WatchEvent>(&told.message->packet);
      if (event == nullptr) continue;
      Set* watchers = set.find(event->watch);
      if (watchers == nullptr || watchers->erase({told.to, event->socket}) == 0) {
        return fmt::format("n{} was notified about {} without having a watch on it", told.to.value(),
                           line(event->watch.path));
      }
      if (watchers->empty()) set.erase(event->watch);
    }
    return {};
  }

  /// Those that are set on the server; nullptr: none.
  [[nodiscard]] Set* find(NodeId server, const Watch& watch) { return set_[server].find(watch); }

 private:
  void answered(ConnectionKey key, const zookeeper::ClientReply& reply, const Step& step, Watches& set) {
    const auto asked = asked_.extract({step.node, key, reply.xid});
    if (asked.empty()) return;
    const zookeeper::Read& read = asked.mapped();
    const bool exists = reply.result.error == zookeeper::Error::kNone;
    if (!exists && read.what != zookeeper::Read::What::kExists) return;
    const bool of_children = read.what == zookeeper::Read::What::kChildren;
    set[{of_children ? zookeeper::WatchKind::kChildren : zookeeper::WatchKind::kNode, read.path}][key] = step.number;
  }

  DenseMap<NodeId, Watches> set_;  // by server
  std::map<std::tuple<NodeId, ConnectionKey, std::int64_t>, zookeeper::Read> asked_;  // by server, socket and xid
};

class WatchesMissNothing {
 public:
  static constexpr InvariantInfo kInfo{
      "WatchesMissNothing", "A client that watches a znode receives the watch event before it can read the change.",
      "ZooKeeper Programmer's Guide, ZooKeeper Watches", kDelta, assumes::kNothing};

  [[nodiscard]] bool applies(const Step& step) const { return step.has_commits() || seen_.is_outdated(step); }
  [[nodiscard]] Broken check(const Step& step, WatchesFireOnce& watches) {
    for (const CommittedTxn& committed : step.committed()) {
      for (const Path& path : committed.touched) touched_.push_back(path);
      bounds_.push_back(touched_.size());
    }
    const zookeeper::Server* server = step.server;
    if (server == nullptr) return {};
    const std::size_t applied = server->applied().size();
    // All of these are committed: SameTransactions is checked first.
    for (std::size_t& seen = seen_.resume(step); seen < applied; ++seen) {
      for (const Path& path : std::span(touched_).subspan(bounds_[seen], bounds_[seen + 1] - bounds_[seen])) {
        if (auto late = unheard(step, *server, {zookeeper::WatchKind::kNode, path}, watches)) return late;
      }
    }
    return {};
  }

 private:
  static Broken unheard(const Step& step, const zookeeper::Server& server, const Watch& watch,
                        WatchesFireOnce& watches) {
    auto* set = watches.find(step.node, watch);
    if (set == nullptr) return {};
    std::erase_if(*set, [&](const auto& watcher) { return !server.has_socket(watcher.first); });
    for (const auto& [key, since] : *set) {
      if (since == step.number) continue;  // it was set on what is new
      return fmt::format("n{} watches {}, which has changed on n{}", key.node.value(), line(watch.path),
                         step.node.value());
    }
    return {};
  }

  std::vector<Path> touched_;           // by the committed transactions, in order
  std::vector<std::size_t> bounds_{0};  // transaction i has the paths from bounds_[i] to bounds_[i + 1]
  AppliedCursors seen_;
};

using WatchInvariants = InvariantList<WatchesFireOnce, WatchesMissNothing>;

}  // namespace kraftsim::check::ensemble
