// Each change counts the live brokers that lack it, so a broker's progress costs only as much as the changes it passes.
#include "sim/model/host/propagation.hpp"

#include <algorithm>
#include <limits>

namespace kraftsim::cluster {

void Propagation::committed(Time now, std::int64_t position) {
  if (position <= last_position_) return;
  last_position_ = position;
  if (live_ > 0) changes_.push_back({.position = position, .committed = now, .done = now, .lacking = live_});
}

void Propagation::applied(NodeId broker, std::int64_t position, Time done) {
  Broker& known = brokers_[broker];
  // Changes that are registered later count this broker as lacking them.
  position = std::min(position, last_position_);
  if (position > known.applied) replace(known, {position, known.running, known.fenced}, done);
}

void Propagation::set_running(NodeId broker, bool running, Time now) {
  Broker& known = brokers_[broker];
  replace(known, {.running = running, .fenced = known.fenced}, now);
}

void Propagation::set_fenced(NodeId broker, bool fenced, Time now) {
  Broker& known = brokers_[broker];
  replace(known, {known.applied, known.running, fenced}, now);
}

void Propagation::restart_positions() {
  changes_.clear();
  last_position_ = -1;
  for (auto& [id, broker] : brokers_) broker.applied = -1;
}

void Propagation::replace(Broker& broker, const Broker& next, Time at) {
  const auto has_up_to = [](const Broker& state) {
    return state.is_live() ? state.applied : std::numeric_limits<std::int64_t>::max();
  };
  const std::int64_t before = has_up_to(broker);
  const std::int64_t after = has_up_to(next);
  live_ += (next.is_live() ? 1 : 0) - (broker.is_live() ? 1 : 0);
  broker = next;
  if (live_ == 0) changes_.clear();
  auto change = std::ranges::upper_bound(changes_, std::min(before, after), {}, &Change::position);
  for (; change != changes_.end() && change->position <= std::max(before, after); ++change) {
    change->lacking += after < before ? 1 : -1;
    change->done = std::max(change->done, at);
  }
}

std::optional<MetadataPropagated> Propagation::take() {
  if (changes_.empty() || changes_.front().lacking > 0) return std::nullopt;
  const Change change = changes_.front();
  changes_.pop_front();
  return MetadataPropagated{.committed = change.committed, .took = change.done - change.committed};
}

std::vector<Time> Propagation::pending() const {
  std::vector<Time> commits(changes_.size());
  std::ranges::transform(changes_, commits.begin(), &Change::committed);
  return commits;
}

}  // namespace kraftsim::cluster
