// Look-ups read the changes first and the initial table where nothing has changed. A change is checked before it
// becomes a transaction, so that applying cannot fail.
#include "sim/model/zookeeper/ensemble/znode_tree.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace kraftsim::zookeeper {

// ---- totals and listings ----

void TreeSummary::count(const Path& path, const Znode& znode, std::int64_t by) {
  size += by;
  if (path.kind != Path::Kind::kPartitionState) return;
  partitions += by;
  led[as<PartitionState>(znode.data).leader] += by;
}

void TreeSummary::set_listed(const Path& path, bool exists) {
  const auto parent = listed_parent(path);
  if (!parent) return;
  std::vector<std::int32_t>& numbers = children[static_cast<std::size_t>(parent->kind)];
  const auto position = std::ranges::lower_bound(numbers, path.first);
  const bool is_listed = position != numbers.end() && *position == path.first;
  if (exists && !is_listed) numbers.insert(position, path.first);
  if (!exists && is_listed) numbers.erase(position);
}

// ---- the initial table ----

InitialTree::ZnodeId InitialTree::store(DataRef data) {
  znodes_.push_back({.data = std::move(data)});
  return static_cast<ZnodeId>(znodes_.size() - 1);
}

void InitialTree::add(const Path& path, ZnodeId znode) {
  ENSURE(find(path) == nullptr);
  index_.assign(path, znode);
  summary_.count(path, znodes_[znode], 1);
  summary_.set_listed(path, true);
}

// ---- what has changed since ----

ZnodeTree::ZnodeTree(kraft::Ref<InitialTree> initial) : initial_(std::move(initial)), summary_(initial_->summary()) {}

std::int64_t ZnodeTree::leaderless() const { return led().contains(kNoLeader) ? led().at(kNoLeader) : 0; }

const Znode* ZnodeTree::find(const Path& path) const {
  if (const std::optional<Znode>* changed = changed_.find(path)) return *changed ? &**changed : nullptr;
  return initial_->find(path);
}

const std::vector<std::int32_t>& ZnodeTree::children(const Path& parent) const {
  ENSURE(child_kind(parent.kind).has_value());
  return summary_.children[static_cast<std::size_t>(parent.kind)];
}

Result ZnodeTree::read(const Read& read) const {
  const Znode* znode = find(read.path);
  if (znode == nullptr) return {.error = Error::kNoNode};
  Result result{.version = znode->version, .created = znode->created, .owner = znode->owner};
  if (read.what == Read::What::kData) result.data = znode->data;
  if (read.what == Read::What::kChildren) result.children = children(read.path);
  return result;
}

Refused ZnodeTree::refuse(const Changes& changes) const {
  // A list is checked against the state before it. Only /controller is deleted and made anew in one.
  const auto was_deleted = [&](const Path& path, std::size_t before) {
    return std::any_of(changes.begin(), changes.begin() + static_cast<std::ptrdiff_t>(before), [&](const Change& c) {
      const auto* deleted = get_if<Delete>(&c);
      return deleted != nullptr && deleted->path == path;
    });
  };
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const auto versioned = [&](const Path& path, std::int32_t version) {
      const Znode* znode = find(path);
      if (znode == nullptr) return Error::kNoNode;
      return version == kAnyVersion || version == znode->version ? Error::kNone : Error::kBadVersion;
    };
    const Error error = visit(
        kraft::overloaded{
            [&](const Check& c) { return versioned(c.path, c.version); },
            [&](const Create& c) {
              return find(c.path) == nullptr || was_deleted(c.path, i) ? Error::kNone : Error::kNodeExists;
            },
            [&](const SetData& c) { return versioned(c.path, c.version); },
            [&](const Delete& c) { return versioned(c.path, c.version); },
        },
        changes[i]);
    if (error != Error::kNone) return {.error = error, .failed = static_cast<std::int32_t>(i)};
  }
  return {.error = Error::kNone};
}

void ZnodeTree::apply(const Txn& txn, TouchedPaths& touched) {
  ENSURE_LT(last_zxid_, txn.zxid);
  last_zxid_ = txn.zxid;
  const auto change = kraft::overloaded{
      [](const Check&) {},
      [&](const Create& c) {
        const Znode& znode = changed_[c.path].emplace(Znode{.data = c.data,
                                                            .created = txn.zxid,
                                                            .modified = txn.zxid,
                                                            .children_modified = txn.zxid,
                                                            .owner = c.ephemeral ? txn.session : kNoSession});
        summary_.count(c.path, znode, 1);
        summary_.set_listed(c.path, true);
        if (c.ephemeral) ephemerals_[txn.session].push_back(c.path);
        touch_parent(c.path);
        touched.push_back(c.path);
      },
      [&](const SetData& c) {
        Znode& znode = at(c.path);
        summary_.count(c.path, znode, -1);
        znode.data = c.data;
        znode.version += 1;
        znode.modified = txn.zxid;
        summary_.count(c.path, znode, 1);
        touched.push_back(c.path);
      },
      [&](const Delete& c) {
        const SessionId owner = find(c.path)->owner;
        if (owner != kNoSession) std::erase(ephemerals_[owner], c.path);
        remove(c.path);
        touch_parent(c.path);
        touched.push_back(c.path);
      },
  };
  visit(kraft::overloaded{
                 [&](const OpenSession& b) { sessions_[txn.session] = b.timeout; },
                 [&](const EndSession&) {
                   sessions_.erase(txn.session);
                   const auto own = ephemerals_.extract(txn.session);
                   if (own.empty()) return;
                   for (const Path& path : own.mapped()) {
                     remove(path);
                     touch_parent(path);
                     touched.push_back(path);
                   }
                 },
                 [&](const Changes& changes) {
                   for (const Change& c : changes) visit(change, c);
                 },
                 [](const Refused&) {},
             },
             txn.body);
}

Znode& ZnodeTree::at(const Path& path) {
  if (std::optional<Znode>* changed = changed_.find(path)) return changed->value();
  const Znode* initial = initial_->find(path);
  ENSURE(initial != nullptr);
  return changed_[path].emplace(*initial);
}

void ZnodeTree::remove(const Path& path) {
  const Znode* znode = find(path);
  ENSURE(znode != nullptr);
  summary_.count(path, *znode, -1);
  summary_.set_listed(path, false);
  if (initial_->find(path) != nullptr) {
    changed_[path].reset();
  } else {
    changed_.erase(path);
  }
}

void ZnodeTree::touch_parent(const Path& child) {
  const auto parent = listed_parent(child);
  if (!parent) return;
  at(*parent).children_modified = last_zxid_;
}

}  // namespace kraftsim::zookeeper
