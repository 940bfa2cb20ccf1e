// Groups are served in the order they came, as threads that queue for one semaphore; within a group, what was lost
// comes first.
#include "sim/model/zookeeper/requests.hpp"

#include <algorithm>
#include <span>

#include "core/base/check.hpp"

namespace kraftsim::zookeeper {

namespace {

constexpr std::size_t kLargeGroup = 10'000;
constexpr std::size_t kMeasured = 1'000;  // answers, until it is known how long one takes
constexpr std::size_t kTogether = 100;

}  // namespace

std::int64_t Requests::add(std::vector<Request> requests) {
  ENSURE(!requests.empty());
  Group& group = groups_[++last_group_];
  group.results.resize(requests.size());
  group.requests = std::move(requests);
  return last_group_;
}

/// How many of the next requests can be one.
std::size_t Requests::travel_together(const Group& group) {
  if (group.each == Duration::zero() || !group.waits_for_server || !group.again.empty()) return 1;
  const auto next =
      std::span(group.requests).subspan(group.next).first(std::min(kTogether, group.requests.size() - group.next));
  const bool alike = std::ranges::all_of(next, [](const Request& request) {
    const auto* read = get_if<Read>(&request);
    return read != nullptr && read->what == Read::What::kData && !read->watch;
  });
  return alike ? next.size() : 1;
}

void Requests::pump(Time now, Client& client, ClientEffects& fx) {
  for (auto& [number, group] : groups_) {
    while (!group.again.empty() || group.next < group.requests.size()) {
      if (!client.can_submit() || std::ssize(in_flight_) >= max_in_flight_) return;
      if (group.next == 0) group.begun = now;
      Sent sent{.group = number, .index = group.next, .count = travel_together(group), .at = now};
      if (sent.count > 1 && !in_flight_.empty()) return;  // it takes the place of all that are in flight
      if (group.again.empty()) {
        group.next += sent.count;
      } else {
        sent.index = group.again.back();
        group.again.pop_back();
      }
      sent.xid = client.submit(now, request(group, sent), fx);
      in_flight_.push_back(sent);
    }
  }
}

Request Requests::request(const Group& group, const Sent& sent) {
  if (sent.count == 1) return group.requests[sent.index];
  ReadAll all;
  all.paths.reserve(sent.count);
  for (const Request& one : std::span(group.requests).subspan(sent.index, sent.count)) {
    all.paths.push_back(get<Read>(one).path);
  }
  return all;
}

std::optional<Requests::Sent> Requests::take(std::int64_t xid) {
  const auto found = std::ranges::find(in_flight_, xid, &Sent::xid);
  if (found == in_flight_.end()) return std::nullopt;
  const Sent sent = *found;
  if (found == in_flight_.begin()) {
    in_flight_.pop_front();
  } else {
    in_flight_.erase(found);
  }
  return sent;
}

std::optional<Requests::Done> Requests::replied(Time now, std::int64_t xid, const Result& result) {
  const std::optional<Sent> taken = take(xid);
  if (!taken) return std::nullopt;  // given up meanwhile
  const Sent& sent = *taken;
  Group& group = groups_.at(sent.group);
  group.answered += sent.count;
  if (sent.count == 1) {
    group.results[sent.index] = result;
    if (group.requests.size() >= kLargeGroup && group.answered == kMeasured) {
      group.each = (now - group.begun) / static_cast<std::int64_t>(kMeasured);
    }
  } else {
    std::ranges::copy(result.each, group.results.begin() + static_cast<std::ptrdiff_t>(sent.index));
    // Much faster than one by one: those were waiting for the network, and must do so still.
    group.waits_for_server = now - sent.at >= group.each * static_cast<std::int64_t>(sent.count) * 3 / 4;
  }
  if (group.answered < group.requests.size()) return std::nullopt;
  Done done{sent.group, std::move(group.results)};
  groups_.erase(sent.group);
  return done;
}

void Requests::lost(std::int64_t xid) {
  const std::optional<Sent> sent = take(xid);
  if (!sent) return;
  for (std::size_t i = 0; i < sent->count; ++i) groups_.at(sent->group).again.push_back(sent->index + i);
}

void Requests::clear() {
  groups_.clear();
  in_flight_.clear();
}

}  // namespace kraftsim::zookeeper
