// What ZooKeeper promises about watches: one event for each that is set, and before the change can be read. A watch is
// followed from the answer that sets it to its event; those of sockets that are closed end with them.
#pragma once

#include <fmt/format.h>

#include <map>
#include <tuple>
#include <vector>

#include "sim/check/ensemble/step.hpp"

namespace kraftsim::check::ensemble {

/// Follows every watch from the answer that sets it to its event, for itself and for the next one.
class WatchesFireOnce {
 public:
  static constexpr Card kCard{"WatchesFireOnce", "A watch fires once each time it is set.",
                              "ZooKeeper Programmer's Guide, ZooKeeper Watches", kDelta};
  using Set = std::map<ConnectionKey, std::uint64_t>;  // who watches, and since which step

  [[nodiscard]] Broken check(const Step& step) {
    const zookeeper::Server* server = step.server();
    if (server == nullptr) return {};
    std::map<Watch, Set>& set = set_[step.node];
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
      const auto watch = set.find(event->watch);
      if (watch == set.end() || watch->second.erase({told.to, event->socket}) == 0) {
        return fmt::format("n{} was notified about {} without having a watch on it", told.to.value(),
                           line(event->watch.path));
      }
    }
    return {};
  }

  /// Those that are set on the server; nullptr: none.
  [[nodiscard]] Set* find(NodeId server, const Watch& watch) {
    const auto found = set_[server].find(watch);
    return found == set_[server].end() ? nullptr : &found->second;
  }

 private:
  void answered(ConnectionKey key, const zookeeper::ClientReply& reply, const Step& step, std::map<Watch, Set>& set) {
    const auto asked = asked_.extract({step.node, key, reply.xid});
    if (asked.empty()) return;
    const zookeeper::Read& read = asked.mapped();
    const bool exists = reply.result.error == zookeeper::Error::kNone;
    if (!exists && read.what != zookeeper::Read::What::kExists) return;
    const bool of_children = read.what == zookeeper::Read::What::kChildren;
    set[{of_children ? zookeeper::WatchKind::kChildren : zookeeper::WatchKind::kNode, read.path}][key] = step.number;
  }

  std::map<NodeId, std::map<Watch, Set>> set_;  // by server
  std::map<std::tuple<NodeId, ConnectionKey, std::int64_t>, zookeeper::Read> asked_;  // by server, socket and xid
};

class WatchesMissNothing {
 public:
  static constexpr Card kCard{"WatchesMissNothing",
                              "A client that watches a znode receives the watch event before it can read the change.",
                              "ZooKeeper Programmer's Guide, ZooKeeper Watches", kDelta};

  [[nodiscard]] Broken check(const Step& step, WatchesFireOnce& watches) {
    for (const CommittedTxn& committed : step.committed()) touched_.push_back(committed.touched);
    const zookeeper::Server* server = step.server();
    if (server == nullptr) return {};
    std::size_t& seen = seen_[step.node];
    const std::size_t applied = server->applied().size();
    if (applied < seen) seen = 0;
    for (; seen < applied; ++seen) {  // all of which are committed: SameTransactions is asked first
      for (const Path& path : touched_[seen]) {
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

  std::vector<std::vector<Path>> touched_;  // by each committed transaction
  std::map<NodeId, std::size_t> seen_;      // so many of what a server has applied
};

}  // namespace kraftsim::check::ensemble
