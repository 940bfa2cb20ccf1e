// One question, asked whenever something changes: could the active controller commit now?
#include "sim/observe/measure/command.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/spec/keys/keys.hpp"

namespace kraftsim::measure {
namespace {

// A leader that wakes up and finds its session gone a moment later was none in between.
constexpr Duration kMoment = std::chrono::milliseconds(20);
// An idle leader may commit nothing. If it has stayed active for this long, it has recovered all the same.
constexpr Duration kProbation = std::chrono::seconds(5);
// A commit that is overdue by less is ordinary jitter, such as one retransmission.
constexpr Duration kLateAfter = std::chrono::milliseconds(500);
// With fewer NoOpRecords, an outage could pass between two of them.
constexpr Duration kLongestIdleInterval = std::chrono::seconds(1);

/// Whether a loss of the controller at this time belongs to the outage before it. Retransmissions and timeouts prolong
/// an outage by at most its own duration, so a brief one never absorbs a later failure.
bool continues(const Outage& outage, Time at, Duration longest_gap) {
  return at - *outage.to <= std::min(longest_gap - Duration(1), *outage.to - outage.from);
}

}  // namespace

Command::Command(const cluster::ClusterSpec& spec)
    : mode_(spec.coordination), ids_(spec.ids), coordination_(spec.coordination), outages_{{}} {
  for (const cluster::NodeSpec& node : spec.coordinators) voters_.push_back(node.id);
  voters_.resize(voters_.size() - static_cast<std::size_t>(spec.observers));
  if (mode_ == cluster::Coordination::kMigration) {
    moving_voters_ = voters_;
    follow(cluster::Coordination::kZookeeper);
  }
  first_voters_ = voters_;
  for (const cluster::NodeSpec& node : spec.coordinators) {
    if (cluster::is_zookeeper_server(node.id, mode_)) continue;
    configured({{keys::kMetadataMaxIdleInterval.name, keys::kMetadataMaxIdleInterval.number(node.config)},
                {keys::kQuorumAppendLinger.name, keys::kQuorumAppendLinger.number(node.config)}});
  }
  set_files(spec, {}, Time{});
}

void Command::configured(const cluster::ConfigValues& config) {
  if (config.contains(keys::kMetadataMaxIdleInterval.name)) {
    const Duration interval = keys::kMetadataMaxIdleInterval.duration(config);
    idle_interval_ = std::max(idle_interval_, interval == Duration{} ? Duration::max() : interval);
  }
  if (config.contains(keys::kQuorumAppendLinger.name))
    linger_ = std::max(linger_, keys::kQuorumAppendLinger.duration(config));
}

bool Command::measures_commits() const {
  return coordination_ == cluster::Coordination::kKraft && idle_interval_ <= kLongestIdleInterval;
}

void Command::set_files(const cluster::ClusterSpec& spec, const Presence& presence, Time at) {
  mistakes_ = cluster::mistakes_in_files(spec);
  apart_.clear();
  for (const cluster::NodeSpec& leader : spec.coordinators) {
    for (const cluster::NodeSpec& voter : spec.coordinators) {
      if (!cluster::finds(spec, leader, voter)) apart_.emplace(leader.id, voter.id);
    }
  }
  look(presence, at);
}

/// In a cluster that moves, the present controller's kind says whose majority it needs.
void Command::follow(cluster::Coordination coordination) {
  coordination_ = coordination;
  voters_ = moving_voters_;
  std::erase_if(voters_, [&](NodeId node) {
    return cluster::is_of_ensemble(node) != (coordination == cluster::Coordination::kZookeeper);
  });
  first_voters_ = voters_;
}

std::optional<Time> Command::lost_since() const {
  return lost_ ? std::optional(outages_.back().from) : std::nullopt;
}

void Command::set_active(std::optional<NodeId> controller, const Presence& presence, Time at) {
  if (controller == active_) return;
  if (!moving_voters_.empty() && controller) {
    follow(cluster::is_broker(*controller) ? cluster::Coordination::kZookeeper : cluster::Coordination::kKraft);
  }
  if (active_) terms_.back().to = at;
  if (controller) terms_.push_back({.controller = *controller, .from = at, .to = {}});
  if (is_unproven(at)) {
    outages_.back().to.reset();
    lost_ = true;
    unproven_ = false;
  }
  const std::optional<NodeId> before = std::exchange(active_, controller);
  is_late_ = false;
  if (controller) committed_at_ = at;
  look(presence, at);
  await_commit(at);
  if (lost_ && !outages_.back().before) outages_.back().before = before;
  unproven_ = false;  // a new controller has committed: it is not active before
}

void Command::set_voters(std::vector<NodeId> voters, const Presence& presence, Time at) {
  voters_ = std::move(voters);
  std::erase_if(strangers_, [&](NodeId stranger) { return std::ranges::count(voters_, stranger) == 0; });
  look(presence, at);
}

void Command::disk_replaced(NodeId voter, const Presence& presence, Time at) {
  if (std::ranges::count(voters_, voter) > 0) strangers_.insert(voter);
  look(presence, at);
}

void Command::set_ensemble_leader(std::optional<NodeId> server, const Presence& presence, Time at) {
  ensemble_leader_ = server;
  look(presence, at);
}

bool Command::is_unproven(Time at) const { return unproven_ && continues(outages_.back(), at, kProbation); }

void Command::finish(Time end) {
  count_reason(end);
  Outage& last = outages_.back();
  last.provisional = !lost_ && (is_unproven(end) || (last.before == active_ && end - *last.to < kMoment));
}

bool Command::committed(const Presence& presence, Time at) {
  unproven_ = false;
  committed_at_ = at;
  const bool was_late = std::exchange(is_late_, false);
  if (was_late) look(presence, at);
  await_commit(at);
  return was_late;
}

void Command::await_commit(Time from) {
  waits_since_ = from;
  late_after_ = !lost_ && measures_commits() ? from + idle_interval_ + linger_ + kLateAfter : kraft::kNever;
}

void Command::fault_started(Time at) {
  if (at <= late_after_ - kLateAfter) waits_since_ = at;
}

void Command::skipped_until(Time at) { await_commit(at); }

/// Each late commit is an outage of its own. An outage that has ended without a commit continues.
bool Command::begin_late(const Presence& presence, Time at) {
  if (outages_.back().to == waits_since_ && committed_at_ != waits_since_) {
    outages_.back().to.reset();
  } else {
    outages_.push_back({.from = waits_since_, .to = {}, .before = active_, .why = {}});
  }
  lost_ = is_late_ = true;
  unproven_ = false;
  late_after_ = kraft::kNever;
  looked_ = waits_since_;
  look(presence, waits_since_);
  count_reason(at);
  return true;
}

void Command::stands() {
  if (lost_) ++outages_.back().attempts;
}

void Command::count_reason(Time until) {
  if (!why_.empty()) outages_.back().why[why_] += until - looked_;
  if (lost_ && !majority_) outages_.back().no_majority += until - looked_;
  looked_ = until;
}

void Command::look(const Presence& presence, Time at) {
  count_reason(at);
  // Who led the ensemble and has died does not lead it when it is back.
  if (ensemble_leader_ && presence.state(*ensemble_leader_) == ProcessState::kDown) ensemble_leader_.reset();
  const bool ensemble_serves =
      coordination_ == cluster::Coordination::kKraft || (ensemble_leader_ && has_majority(*ensemble_leader_, presence));
  ensemble_lost_ = ensemble_serves ? std::nullopt : std::optional(ensemble_lost_.value_or(at));
  const bool can = !is_late_ && can_commit(presence);
  if (can && !measures_commits() && presence.has_slow_parts() && !can_commit(presence.without_slow_parts()))
    needed_slow_parts_ = true;
  if (can && lost_) {
    outages_.back().to = at;
    lost_ = false;
    unproven_ = coordination_ == cluster::Coordination::kKraft;
    await_commit(at);
  } else if (!can && !lost_) {
    if (continues(outages_.back(), at, kMoment)) {
      outages_.back().to.reset();
    } else {
      outages_.push_back({.from = at, .to = {}, .before = active_, .why = {}});
    }
    lost_ = true;
    unproven_ = false;
    await_commit(at);
  }
  majority_ = !lost_ || could_have_majority(presence);
  why_ = lost_ ? why_nobody(presence) : "";
  if (lost_) outages_.back().one_voter = voters_.size() == 1;
}

bool Command::has_majority(NodeId leader, const Presence& presence) const {
  // Raft's thread waits for its disk and does nothing else; a ZooKeeper server has a thread for that, and leads on what
  // others acknowledge.
  if (coordination_ == cluster::Coordination::kKraft && !presence.writes(leader)) return false;
  const auto follow = std::ranges::count_if(voters_, [&](NodeId voter) {
    return presence.talk(voter, leader) && presence.writes(voter) && !strangers_.contains(voter) &&
           !apart_.contains({leader, voter});
  });
  return static_cast<std::size_t>(follow) > voters_.size() / 2;
}

bool Command::can_commit(const Presence& presence) const {
  if (!active_ || !presence.runs(*active_)) return false;
  if (coordination_ == cluster::Coordination::kKraft) return has_majority(*active_, presence);
  if (!ensemble_leader_ || !has_majority(*ensemble_leader_, presence)) return false;
  return std::ranges::any_of(voters_, [&](NodeId server) {
    return presence.talk(*active_, server) && presence.talk(server, *ensemble_leader_);
  });
}

bool Command::keeps_session(NodeId broker, const Presence& presence) const {
  if (!presence.runs(broker)) return false;
  const bool needs_controller = active_ && !cluster::is_broker(*active_);  // a ZooKeeper session does not
  if (needs_controller && !presence.linked(broker, *active_)) return false;
  const auto is_linked = [&](NodeId node) { return presence.linked(broker, node); };
  const auto is_linked_server = [&](NodeId node) { return cluster::is_of_ensemble(node) && is_linked(node); };
  if (mode_ == cluster::Coordination::kMigration && std::ranges::none_of(moving_voters_, is_linked_server))
    return false;
  if (coordination_ == cluster::Coordination::kKraft) return std::ranges::any_of(voters_, is_linked);
  return std::ranges::any_of(voters_, [&](NodeId server) {
    return is_linked(server) && (!ensemble_leader_ || presence.talk(server, *ensemble_leader_));
  });
}

bool Command::could_have_majority(const Presence& presence) const {
  return std::ranges::any_of(voters_, [&](NodeId voter) { return has_majority(voter, presence); });
}

/// Empty if a majority could come about, and somebody should be elected soon.
std::string Command::why_nobody(const Presence& presence) const {
  if (!majority_) return no_majority(presence);
  if (is_late_ && can_commit(presence)) return "the commits of " + cluster::name(*active_, naming()) + " are late";
  if (coordination_ == cluster::Coordination::kKraft) return {};
  if (!ensemble_leader_ || !has_majority(*ensemble_leader_, presence)) {
    return "the ZooKeeper ensemble has no available leader";
  }
  if (!active_ || !presence.runs(*active_)) return {};
  return cluster::name(*active_, naming()) + ", the controller, cannot reach ZooKeeper";
}

/// Who or what keeps any majority from coming about.
std::string Command::no_majority(const Presence& presence) const {
  std::vector<NodeId> down;
  std::vector<NodeId> paused;
  std::vector<NodeId> stalled;
  std::vector<NodeId> running;
  for (const NodeId voter : voters_) {
    if (presence.runs(voter) && !presence.writes(voter)) stalled.push_back(voter);
    switch (presence.state(voter)) {
      case ProcessState::kDown: down.push_back(voter); break;
      case ProcessState::kPaused: paused.push_back(voter); break;
      case ProcessState::kUp: running.push_back(voter); break;
    }
  }
  std::string why;
  const auto add = [&](const std::string& part) { why += (why.empty() ? "" : "; ") + part; };
  const auto are = [](const std::vector<NodeId>& nodes) { return nodes.size() == 1 ? " is " : " are "; };
  if (!down.empty()) add(cluster::names(down, naming()) + are(down) + "down");
  if (!paused.empty()) add(cluster::names(paused, naming()) + are(paused) + "paused");
  if (!stalled.empty()) {
    add((stalled.size() == 1 ? "the disk of " : "the disks of ") + cluster::names(stalled, naming()) +
        (stalled.size() == 1 ? " is not completing writes" : " are not completing writes"));
  }

  // Those that reach nobody else are said at once, the others one by one.
  std::vector<NodeId> alone;
  std::string pairs;
  for (const NodeId a : running) {
    std::vector<NodeId> missed;
    for (const NodeId b : running) {
      if (!presence.linked(a, b)) missed.push_back(b);
    }
    if (!missed.empty() && missed.size() + 1 == running.size()) alone.push_back(a);
    std::erase_if(missed, [&](NodeId b) { return b < a; });  // said before
    if (!missed.empty()) {
      pairs += (pairs.empty() ? "" : ", ") + cluster::name(a, naming()) + " cannot reach " +
               cluster::names(missed, naming());
    }
  }
  if (alone.size() == running.size() && alone.size() > 1) {
    add(cluster::names(alone, naming()) + " cannot reach each other");
  } else if (!pairs.empty()) {
    add(pairs);
  }
  if (voters_ != first_voters_) add("the voters are " + cluster::names(voters_, naming()));
  std::vector<NodeId> absent = down;  // starting a voter that has a new disk would not help
  std::erase_if(absent, [&](NodeId voter) { return std::ranges::count(strangers_, voter) > 0; });
  for (const NodeId stranger : strangers_) {
    add(line(cluster::new_disk_without_majority(cluster::name(stranger, naming()),
                                                absent.empty() ? "" : cluster::names(absent, naming()))));
  }
  for (const cluster::Problem& mistake : mistakes_) add(line(mistake));
  if (voters_.size() == 2 && coordination_ == cluster::Coordination::kKraft) add(line(cluster::two_voters()));
  return why;
}

}  // namespace kraftsim::measure
