// Lines that repeat many times a second, such as refused connections, are counted and not stored.
#include "sim/ops/incident/logs/stream.hpp"

#include <algorithm>
#include <limits>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using namespace tools::lines;
using enum EventType;

constexpr std::size_t kMostTopics = 100'000;
constexpr std::size_t kMostTrackedPartitions = 100'000;
constexpr std::size_t kLongestTopicName = 249;
constexpr Millis kLongestStartUp = 10 * kMinute;
constexpr std::string_view kKeysWithNames[] = {
    "listeners", "advertised.listeners", "controller.quorum.voters", "zookeeper.connect",
    "log.dirs",  "metadata.log.dir"};

/// A log with only these lines may have been filtered by level.
bool may_be_warning(EventType type) {
  return type == kConnectFailed || type == kDisconnected || type == kLeaderLost || type == kSessionTimeout ||
         type == kSessionLost || type == kSessionInterrupted || type == kFatalError;
}

bool is_below_minimum(const Logs& logs, std::string_view partition) {
  const auto isr = logs.isrs.find(partition);
  return isr != logs.isrs.end() && isr->second.size <= isr->second.largest_below_minimum;
}

/// The controller's other loggers write to server.log, also with its context.
bool is_of_controller_log(const Record& record, const Context& context) {
  const std::string_view logger = record.line.logger;
  if (logger.starts_with("kafka.") || logger.starts_with("org.apache."))
    return logger.starts_with("kafka.controller.") || logger.starts_with("org.apache.kafka.controller.");
  return context.is_controller || std::ranges::any_of(record.matches, [](const Match& match) {
           return match.pattern->speaker == Speaker::kKraftController || match.pattern->type == kControllerElected ||
                  match.pattern->type == kBroker;
         });
}

}  // namespace

void keep_setting(std::string_view key, std::string_view value, keys::Values& settings) {
  const std::optional<bool> flag = tools::config_boolean(value);
  const std::optional<std::int64_t> number = flag ? std::optional<std::int64_t>(*flag) : tools::config_integer(value);
  if (!number) return;
  const keys::Declaration* const declared = cluster::find_key(key);
  if (declared == nullptr || declared->simulator_only) return;
  if (*number >= declared->min && *number <= declared->max) settings.emplace(key, *number);
}

void keep_earliest(std::optional<Millis>& earliest, Millis at) { earliest = std::min(at, earliest.value_or(at)); }

void Stream::finish() {
  if (awaits_exception_) store(*std::exchange(awaits_exception_, std::nullopt));
  release_disconnects(std::numeric_limits<Millis>::max());
  latest_.clear();
  shrinks_.clear();
  offline_.clear();
  errors.latest.clear();
}

Node Stream::node_of(std::string_view text) const {
  const Node named = context_of(text).node;
  return named.is_known() ? named : starter_;
}

void Stream::add_activity(Millis at, Citation source) {
  if (log.activity.empty() || at > log.activity.back().to + kSecond / 2 || at < log.activity.back().from - kSecond) {
    log.activity.push_back({at, at, source, source});
  } else if (at >= log.activity.back().to) {
    log.activity.back().to = at;
    log.activity.back().last = source;
  }
}

/// The first line of a start counts once a line that only a server logs has followed it.
void Stream::track_start(const Record& record) {
  if (starting_since_ && now_ > *starting_since_ + kLongestStartUp) {
    starting_since_.reset();
    starter_ = {};
  }
  const Pattern* const pattern = record.matches.empty() ? nullptr : record.matches.front().pattern;
  if (pattern == nullptr || (pattern->type != kStarting && pattern->type != kFatalError &&
                             pattern->type != kListening && pattern->type != kReady))
    return;
  if (pattern->speaker == Speaker::kAnyProcess) {
    possible_start_ = Event{.at = now_, .source = source_, .type = kStarting, .detail = pattern->detail};
    return;
  }
  if (pattern->type == kStarting && (pattern->detail <= 2 || possible_start_)) starter_ = {};
  if (pattern->type == kStarting) starting_since_ = now_;
  const std::optional<Event> start = std::exchange(possible_start_, std::nullopt);
  // A running server can fail just after a tool has started.
  const Millis longest_wait = pattern->type == kFatalError && !log.activity.empty() ? 2 * kSecond : kMinute;
  if (!start || now_ > start->at + longest_wait) return;
  starting_since_ = now_;
  log.activity.insert(std::ranges::upper_bound(log.activity, start->at, {}, &Activity::from),
                      {start->at, start->at, start->source, start->source});
  store(*start);
}

/// A session that ends, or is followed by a start, before any line of the broker was a tool's.
void Stream::track_session(const Record& record) {
  const EventType type = record.matches.empty() ? kSetting : record.matches.front().pattern->type;
  const std::string_view timeout_key = keys::kZookeeperSessionTimeout.name;
  if (record.writer == Writer::kZookeeperClient && type == kSessionEstablished && !doubt_ && !starting_since_) {
    doubt_ = Doubt{events.size(), log.activity.size(),
                   log.activity.empty() ? std::nullopt : std::optional(log.activity.back()),
                   log.settings.contains(timeout_key)};
  } else if (doubt_ && (type == kStarting || type == kSessionClosed)) {
    events.resize(doubt_->events);
    latest_.clear();
    log.activity.resize(doubt_->activities);
    if (doubt_->last_activity) log.activity.back() = *doubt_->last_activity;
    if (!doubt_->had_session_timeout) log.settings.erase(std::string(timeout_key));
    doubt_.reset();
  } else if (record.writer != Writer::kLibrary && (record.writer != Writer::kZookeeperClient || type < kVoters)) {
    doubt_.reset();
  }
}

void Stream::add_record(const Record& record) {
  if (awaits_exception_) store(*std::exchange(awaits_exception_, std::nullopt));
  now_ = record.at;
  source_ = record.source;
  is_in_settings_ = false;
  release_disconnects(now_ - kSecond / 5);
  track_session(record);
  track_start(record);
  const Writer writer = record.writer;
  const bool ends_session = !record.matches.empty() && record.matches.front().pattern->type == kSessionClosed;
  if (writer != Writer::kLibrary && !ends_session) add_activity(now_, source_);
  is_kafka |= writer == Writer::kKafka || writer == Writer::kKafkaAuxiliary;
  is_zookeeper |= writer == Writer::kZookeeper;
  logs_->has_zookeeper |= is_zookeeper;
  log.has_server_info |= record.line.level <= Level::kInfo &&
                         (writer == Writer::kKafka || writer == Writer::kZookeeper || writer == Writer::kUnstated);
  if (record.matches.empty() && (!writers.empty() || writer == Writer::kZookeeperClient)) return;
  const Context context = writer == Writer::kZookeeperClient ? Context{} : context_of(record.line.text);
  if (context.node.is_known()) {
    writers.insert(context.node);
    logs_->nodes[context.node].is_broker |= context.is_broker;
    logs_->nodes[context.node].is_voter |= context.is_controller;
  }
  if (is_of_controller_log(record, context))
    keep_earliest((context.node.is_known() ? logs_->nodes[context.node] : log).controller_log_from, now_);
  for (const Match& match : record.matches) add_match(match, context);
}

void Stream::add_continuation(std::string_view text, Citation source) {
  source_ = source;
  if (awaits_exception_) {
    awaits_exception_->failure = failure_in(text);
    store(*std::exchange(awaits_exception_, std::nullopt));
  }
  if (is_in_settings_) return add_settings(text);
  if (ErrorReader::exception_in(text).empty()) return;
  match_patterns(text, matches_);
  for (const Match& match : matches_) {
    if (match.pattern->type == kBelowMinIsr || match.pattern->type == kQuorumLost) add_match(match, {});
  }
}

/// Kafka states its id only after the first lines of its start.
void Stream::name_starter(Node node) {
  starter_ = node;
  writers.insert(node);
  std::set<std::uint8_t> steps;
  for (auto event = events.rbegin(); event != events.rend() && event->at > now_ - kMinute; ++event) {
    if (!is(*event, kStarting, kSessionEstablished) || (event->node.is_known() && event->node != node)) continue;
    if (steps.insert(event->detail).second) event->node = node;
  }
}

void Stream::add_settings(std::string_view text) {
  const std::string_view key = trim(take_until(text, '='));
  keep_setting(key, trim(text), log.settings);
  if (std::ranges::count(kKeysWithNames, key) > 0) add_names(text, logs_->names);
  if (key != "node.id" && key != "broker.id") return;
  const std::int32_t id = tools::to_number<std::int32_t>(trim(text)).value_or(kUnknownId);
  if (id >= 0 && starting_since_) name_starter({false, id});
}

void Stream::note_speaker(const Pattern& pattern) {
  using enum Speaker;
  const Speaker speaker = pattern.speaker;
  logs_->has_kraft |= speaker == kKraft || speaker == kKraftController;
  logs_->has_zookeeper |= speaker == kZookeeperBroker || speaker == kZookeeperServer;
  log.is_broker |= speaker == kZookeeperBroker;
  is_server_log |= !may_be_warning(pattern.type) && (speaker == kKafkaClient || speaker == kKraft ||
                                                     speaker == kZookeeperClient || speaker == kZookeeperServer);
  is_server_log |= pattern.type == kStarting || pattern.type == kReady;
  logs_->oldest_release = std::max(logs_->oldest_release, pattern.first_release);
  logs_->newest_release = std::min(logs_->newest_release, pattern.last_release);
}

void Stream::add_match(const Match& match, const Context& context) {
  const Pattern& pattern = *match.pattern;
  if (pattern.speaker == Speaker::kKafkaClient && !context.node.is_known()) return;
  if (pattern.speaker == Speaker::kAnyProcess && pattern.type == kStarting) return;
  note_speaker(pattern);
  const bool of_zookeeper = pattern.speaker == Speaker::kZookeeperServer;
  Event event{.at = now_,
              .value = match.value,
              .node = context.node,
              .source = source_,
              .peer_id = match.peer,
              .epoch = match.epoch,
              .type = pattern.type,
              .detail = pattern.detail,
              .is_of_fetcher = context.is_fetcher};
  if (is(event, kUncleanElection)) {
    // Before Kafka 4.1, this line reports every new leader that was not in the ISR. That includes an eligible leader
    // replica, and an added replica that joins the ISR in the same record.
    if (std::ranges::count(ids_in(match.kept), match.peer) > 0) return;
    event.peer_id = kUnknownId;
    event.value = 0;
  }
  if (match.self != kUnknownId) event.node = {of_zookeeper, match.self};
  if (event.node.is_known()) writers.insert(event.node);
  if (event.node.is_known() && is(event, kStarting) && !of_zookeeper) name_starter(event.node);
  if (!event.node.is_known()) event.node = starter_;
  if (is(event, kReady) && !of_zookeeper) {
    starting_since_.reset();
    starter_ = {};
  }
  if (context.is_raft && pattern.speaker == Speaker::kKafkaClient)
    logs_->nodes[event.peer()].is_voter = logs_->has_kraft = true;
  if (is(event, kPartitionOffline, kPartitionElected, kHostsPartition)) track_offline(match, event);
  if (is(event, kIsrExpanded) && event.detail == 0 && is_below_minimum(*logs_, match.name)) event.detail = 2;
  if (is(event, kIsrShrinkProposed, kIsrExpanded, kHostsPartition, kIsrStated) && !match.kept.empty())
    note_isr(match, event);
  if (!note_facts(match, event.node)) return;

  const bool has_shrunk = is(event, kIsrShrinkProposed, kIsrExpanded) && track_isr(match, event);
  if (is(event, kIsrExpanded) && event.detail == 1) {
    logs_->min_isr = std::max(logs_->min_isr, static_cast<std::int32_t>(ids_in(match.kept).size()) + 1);
    const std::uint8_t was_below = has_shrunk ? 0 : 1;
    store({.at = now_, .node = event.node, .source = source_, .type = kIsrBelowMinimum, .detail = was_below});
  }
  if (has_shrunk) return;

  if (match.ids) {
    const std::vector<std::int32_t> kept = ids_in(match.kept);
    for (const std::int32_t id : ids_in(*match.ids)) {
      event.peer_id = id;
      if (std::ranges::count(kept, id) == 0) store(event);
    }
  } else if (of_zookeeper && (event.type == kConnectFailed || event.type == kLeaderLost)) {
    awaits_exception_ = event;
  } else if (!of_zookeeper && event.type == kDisconnected) {
    disconnects_.push_back(event);
  } else {
    // NetworkClient logs a failed attempt to connect as a disconnection too.
    const auto attempt = std::ranges::find(disconnects_.rbegin(), disconnects_.rend(), event.peer_id, &Event::peer_id);
    if (event.type == kConnectFailed && attempt != disconnects_.rend()) disconnects_.erase(std::next(attempt).base());
    store(event);
  }
}

bool Stream::track_isr(const Match& match, const Event& event) {
  const std::vector<std::int32_t> members = ids_in(match.kept);
  const auto is_member = [&](std::int32_t id) { return std::ranges::count(members, id) > 0; };
  const std::string_view partition = match.name.substr(0, 2 * kLongestTopicName);
  if (event.type == kIsrShrinkProposed) {
    if (shrinks_.size() >= kMostTrackedPartitions) return false;
    Shrink& shrink = shrinks_[std::string(partition)];
    shrink.proposed = now_;
    shrink.leaving.clear();
    for (const std::int32_t id : ids_in(match.ids.value_or(""))) {
      if (!is_member(id)) shrink.leaving.insert(id);
    }
    return false;
  }
  const auto found = shrinks_.find(partition);
  if (found == shrinks_.end()) return false;
  Shrink& shrink = found->second;
  const auto store_for = [&](std::int32_t id, EventType type) {
    store({.at = now_, .node = event.node, .source = source_, .peer_id = id, .type = type});
  };
  for (const std::int32_t id : members) {
    // A leader logs no update if it learns of the new ISR from the metadata log first.
    const bool had_left = shrink.leaving.contains(id) && now_ > shrink.proposed.value_or(now_) + 2 * kSecond;
    if (shrink.removed.erase(id) > 0 || had_left) store_for(id, kHeardFrom);
  }
  // If the first update after a proposal has the follower, the controller has rejected the proposal.
  std::erase_if(shrink.leaving, is_member);
  const std::optional<Millis> proposed = std::exchange(shrink.proposed, std::nullopt);
  const bool has_shrunk = proposed && now_ - *proposed < kMinute / 2 && !shrink.leaving.empty();
  for (const std::int32_t id : std::exchange(shrink.leaving, {})) {
    shrink.removed.insert(id);
    if (has_shrunk) store_for(id, kIsrShrunk);
  }
  if (shrink.removed.empty()) shrinks_.erase(found);
  return has_shrunk;
}

void Stream::track_offline(const Match& match, Event& event) {
  const std::string_view partition = match.name.substr(0, 2 * kLongestTopicName);
  const auto known = offline_.find(partition);
  if (event.type == kPartitionOffline) {
    if (known != offline_.end() && now_ <= known->second + kLongestPartitionGap) event.count = 0;
    if (known != offline_.end() || offline_.size() < kMostTrackedPartitions) offline_[std::string(partition)] = now_;
    return;
  }
  // A broker loads the log of a partition without a leader too.
  const bool has_leader = event.type == kPartitionElected || match.pattern->detail == 1;
  if (known == offline_.end() || !has_leader) return;
  offline_.erase(known);
  if (offline_.empty()) store({.at = now_, .node = event.node, .source = source_, .type = kPartitionsOnline});
}

bool Stream::note_facts(const Match& match, Node node) {
  const EventType type = match.pattern->type;
  if (type == kVoters || type == kBroker) {
    for (const std::int32_t id : ids_in(match.ids.value_or(""))) {
      NodeLog& named = logs_->nodes[{false, id}];
      (type == kVoters ? named.is_voter : named.is_broker) = true;
    }
  } else if (type == kClusterId) {
    const std::string_view id = match.name.substr(0, std::min(kLongestTopicName, match.name.find_first_of(".,")));
    cluster_ids.push_back({.id = std::string(id), .at = now_, .source = source_, .node = node});
  } else if (type == kRelease) {
    if (!release && starting_since_) release = match.name.substr(0, 32);
  } else if (type == kSettings) {
    is_in_settings_ = true;
  } else if (type == kSetting) {
    const bool is_of_ensemble = match.pattern->speaker == Speaker::kZookeeperServer;
    keep_setting(match.pattern->key->name, std::to_string(match.value),
                 is_of_ensemble ? logs_->ensemble_settings : log.settings);
  } else if (type == kNewPartition || type == kHostsPartition || type == kIsrExpanded || type == kIsrShrinkProposed) {
    note_partition(match);
  }
  return type < kVoters;
}

void Stream::note_partition(const Match& match) {
  const std::size_t dash = match.name.rfind('-');
  if (dash > kLongestTopicName || logs_->topics.size() >= kMostTopics) return;
  const std::optional<std::int32_t> index = tools::to_number<std::int32_t>(match.name.substr(dash + 1));
  if (!index || *index == std::numeric_limits<std::int32_t>::max()) return;
  const std::vector<std::int32_t> replicas = ids_in(match.ids.value_or(match.kept));
  for (const std::int32_t id : replicas) logs_->nodes[{false, id}].is_broker = true;
  TopicShape& shape = logs_->topics[std::string(match.name.substr(0, dash))];
  shape.partitions = std::max(shape.partitions, *index + 1);
  shape.replication = std::max(shape.replication, static_cast<std::int32_t>(replicas.size()));
}

/// Files are not read in order of time.
void Stream::note_isr(const Match& match, const Event& event) {
  if (!event.node.is_known()) return;
  const std::string_view partition = match.name.substr(0, 2 * kLongestTopicName);
  auto known = logs_->isrs.find(partition);
  if (known == logs_->isrs.end()) {
    if (logs_->isrs.size() >= kMostTrackedPartitions) return;
    known = logs_->isrs.emplace(partition, IsrRecord{}).first;
  }
  IsrRecord& isr = known->second;
  if (match.ids) {
    isr.size_before_shrinks = std::max(isr.size_before_shrinks, ids_in(*match.ids).size());
    if (now_ >= isr.shrunk_at) std::tie(isr.shrunk_at, isr.shrink) = std::pair(now_, source_);
  }
  isr.has_state_changes |= is(event, kHostsPartition, kIsrStated);
  const std::size_t size = ids_in(match.kept).size();
  // Once it is complete again, a smaller ISR can be that of a lower replication factor.
  if (!match.ids && now_ > isr.shrunk_at && size >= isr.size_before_shrinks) isr.size_before_shrinks = 0;
  if (is(event, kIsrExpanded) && event.detail == 1)
    isr.largest_below_minimum = std::max(isr.largest_below_minimum, size);
  if (now_ < isr.at) return;
  // The minimum can have been lowered.
  if (is(event, kIsrExpanded) && event.detail != 1)
    isr.largest_below_minimum = std::min(isr.largest_below_minimum, size - 1);
  isr.at = now_;
  isr.leader = event.node;
  isr.size = size;
}

void Stream::store(const Event& event) {
  if (is(event, kConnectFailed, kDisconnected, kIsrShrinkProposed, kIsrShrunk, kIsrExpanded, kUncleanElection,
         kBelowMinIsr, kTruncatedCommitted, kPartitionOffline, kSessionInterrupted, kHostsPartition, kControllerKnown,
         kHeardFrom, kIsrBelowMinimum)) {
    const auto [latest, is_new] = latest_.try_emplace({event.type, event.peer_id}, events.size());
    if (!is_new) {
      Event& earlier = events[latest->second];
      if (std::abs(event.at - earlier.at) < kSecond && earlier.node == event.node && earlier.epoch == event.epoch &&
          earlier.detail == event.detail) {
        earlier.count += event.count;
        return;
      }
      latest->second = events.size();
    }
  }
  events.push_back(event);
}

void Stream::release_disconnects(Millis before) {
  constexpr std::size_t kMostPending = 64;
  while (!disconnects_.empty() && (disconnects_.front().at < before || disconnects_.size() > kMostPending)) {
    store(disconnects_.front());
    disconnects_.erase(disconnects_.begin());
  }
}

}  // namespace kraftsim::incident
