// What clients ask of ZooKeeper, what it answers, and the transactions that writes become.
//
// A write is a list of changes applied together (ZooKeeper's multi; a single create is a list of one). The leader
// checks it against the state that all earlier proposals will have led to and turns it into a transaction, which cannot
// fail any more: a refused write is a transaction too, since its answer has a place in the order (ZooKeeper's
// OpCode.error).
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/shared.hpp"
#include "core/base/variant.hpp"
#include "sim/model/zookeeper/ids.hpp"
#include "sim/model/zookeeper/path.hpp"

namespace kraftsim::zookeeper {

// ---- data of znodes ----

struct NoData {
  friend bool operator==(const NoData&, const NoData&) = default;
};
struct ControllerData {
  NodeId broker;
  std::int32_t kraft_epoch = -1;  // if it is a KRaft controller
  friend bool operator==(const ControllerData&, const ControllerData&) = default;
};
struct ControllerEpochData {
  std::int64_t epoch = 0;
  friend bool operator==(const ControllerEpochData&, const ControllerEpochData&) = default;
};
/// The replicas of each partition of a topic.
struct Reassignment {
  Replicas target{};
  Replicas adding{};  // the replicas that the partition did not have before
  friend bool operator==(const Reassignment&, const Reassignment&) = default;
};
struct AssignmentData {
  std::vector<Replicas> partitions;
  kraft::TopicId id{};  // zero: the one that goes with its number
  std::map<std::int32_t, Reassignment> reassignments{};  // by partition
  friend bool operator==(const AssignmentData&, const AssignmentData&) = default;
};
struct PartitionState {
  NodeId leader = kNoLeader;
  std::int32_t leader_epoch = 0;
  std::int64_t controller_epoch = 0;
  Replicas isr{};
  friend bool operator==(const PartitionState&, const PartitionState&) = default;
};
/// Names and values: a configuration, rules of access.
struct SettingData {
  std::map<std::string, std::string> values;
  friend bool operator==(const SettingData&, const SettingData&) = default;
};
/// How far the move to KRaft is.
struct MigrationData {
  NodeId controller{-1};
  std::int32_t controller_epoch = -1;
  std::int64_t offset = -1;  // of KRaft's metadata log: ZooKeeper has everything up to there
  std::int32_t epoch = -1;
  friend bool operator==(const MigrationData&, const MigrationData&) = default;
};
/// Immutable: servers, answers and forked worlds share it.
struct Data : kraft::Shared<Data> {
  using Value = kraft::Variant<NoData, ControllerData, ControllerEpochData, AssignmentData, PartitionState, SettingData,
                               MigrationData>;
  Value value;
  explicit Data(Value v) : value(std::move(v)) {}
  [[nodiscard]] auto fields() const { return std::tie(value); }
};
using DataRef = kraft::Ref<Data>;
[[nodiscard]] std::int64_t bytes(const DataRef& data);
[[nodiscard]] std::string line(const DataRef& data);

/// The value, which must be a T.
template <class T>
[[nodiscard]] const T& as(const DataRef& data) {
  const T* value = data ? get_if<T>(&data->value) : nullptr;
  ENSURE(value != nullptr);
  return *value;
}

// ---- requests ----

inline constexpr std::int32_t kAnyVersion = -1;

struct Check {
  Path path{};
  std::int32_t version = kAnyVersion;
};
struct Create {
  Path path{};
  DataRef data{};
  bool ephemeral = false;
};
struct SetData {
  Path path{};
  DataRef data{};
  std::int32_t version = kAnyVersion;
};
struct Delete {
  Path path{};
  std::int32_t version = kAnyVersion;
};
using Change = kraft::Variant<Check, Create, SetData, Delete>;

/// The changes of one write. The list is immutable, so the request, its retries and the transaction share it.
class Changes {
 public:
  using Items = boost::container::small_vector<Change, 2>;

  Changes(Change only);  // NOLINT: implicit, so that `Write{{Create{...}}}` reads as a list
  Changes(Change first, Change second);
  explicit Changes(Items items);

  [[nodiscard]] const Change* begin() const { return list_->items.data(); }
  [[nodiscard]] const Change* end() const { return begin() + size(); }
  [[nodiscard]] std::size_t size() const { return list_->items.size(); }
  [[nodiscard]] bool empty() const { return size() == 0; }
  [[nodiscard]] const Change& front() const { return list_->items.front(); }
  [[nodiscard]] const Change& operator[](std::size_t index) const { return list_->items[index]; }
  /// The size on the wire.
  [[nodiscard]] std::int64_t bytes() const { return list_->bytes; }

 private:
  struct List : kraft::Shared<List> {
    explicit List(std::span<Change> moved);
    Items items;
    std::int64_t bytes = 0;
  };
  kraft::Ref<List> list_;
};

struct Read {
  enum class What : std::uint8_t { kData, kExists, kChildren } what = What::kData;
  Path path{};
  bool watch = false;
};
/// The data of many znodes, for a simulator's sake alone (requests.hpp): ZooKeeper gets a request for each.
struct ReadAll {
  std::vector<Path> paths{};
};
struct Write {
  Changes changes;
};
struct CloseSession {};
using Request = kraft::Variant<Read, ReadAll, Write, CloseSession>;

[[nodiscard]] inline Request get(Path path, bool watch = false) { return Read{Read::What::kData, path, watch}; }
[[nodiscard]] inline Request exists(Path path, bool watch = false) { return Read{Read::What::kExists, path, watch}; }
[[nodiscard]] inline Request children(Path path, bool watch = false) {
  return Read{Read::What::kChildren, path, watch};
}
/// A server answers it without asking the others.
[[nodiscard]] inline bool is_read(const Request& request) {
  return holds_alternative<Read>(request) || holds_alternative<ReadAll>(request);
}
[[nodiscard]] std::int64_t bytes(const Request& request);
[[nodiscard]] std::string line(const Request& request);

// ---- answers ----

enum class Error : std::uint8_t { kNone, kNoNode, kNodeExists, kBadVersion, kSessionExpired, kSessionMoved };
[[nodiscard]] std::string line(Error error);

struct Result {
  Error error = Error::kNone;
  std::int32_t failed = -1;            // of a write: which change was refused
  DataRef data{};                      // of kData
  std::int32_t version = 0;            // of the znode
  Zxid created{};                      // of the znode; of a write: its transaction
  SessionId owner = kNoSession;         // of an ephemeral
  std::vector<std::int32_t> children{};  // of kChildren
  std::vector<Result> each{};            // of a ReadAll, in its order

  [[nodiscard]] auto fields() const { return std::tie(error, failed, data, version, created, owner, children, each); }
};
[[nodiscard]] std::int64_t bytes(const Result& result);

// ---- transactions ----

struct OpenSession {
  Duration timeout{};
};
/// Deletes the session's ephemerals with it.
struct EndSession {};
struct Refused {
  Error error{};
  std::int32_t failed = -1;
};
struct Txn : kraft::Shared<Txn> {
  using Body = kraft::Variant<OpenSession, EndSession, Changes, Refused>;
  Zxid zxid;
  SessionId session;
  std::int64_t xid = 0;  // of the request, within its session
  Body body;
  Txn(Zxid z, SessionId s, std::int64_t x, Body b) : zxid(z), session(s), xid(x), body(std::move(b)) {}
  /// What tells it from others.
  [[nodiscard]] auto fields() const { return std::tie(zxid, session, xid); }
};
using TxnRef = kraft::Ref<Txn>;
[[nodiscard]] std::int64_t bytes(const Txn& txn);
[[nodiscard]] std::string line(const Txn& txn);

/// "e3/17".
[[nodiscard]] std::string show(Zxid zxid);

}  // namespace kraftsim::zookeeper
