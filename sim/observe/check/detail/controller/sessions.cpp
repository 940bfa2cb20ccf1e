// Each check uses the bound of a contact's time that is more favourable to the controller.
#include "sim/observe/check/detail/controller/sessions.hpp"

#include <algorithm>
#include <chrono>

#include "sim/observe/check/failure.hpp"

namespace kraftsim::check {

BrokerSessions::BrokerSessions(const kraft::node::ControllerConfig& config,
                               const kraft_host::ControllerStep& activation)
    : timeout_(config.broker_session_timeout), heartbeat_timeout_(config.heartbeat_interval / 2) {
  for (const auto& [id, broker] : activation.after->brokers) {
    contacts_[id] = {.earliest = broker.fenced ? kraft::Time::min() : activation.now, .latest = activation.now};
  }
}

std::optional<Finding> BrokerSessions::check(const kraft_host::ControllerStep& step, const kraft::node::Body* request,
                                             const kraft::node::Body* response) {
  if (const auto* heartbeat = request == nullptr ? nullptr : get_if<kraft::node::BrokerHeartbeatRequest>(request)) {
    const kraft::metadata::Broker* broker = step.before->brokers.find(heartbeat->broker_id);
    if (heartbeat->want_fence || heartbeat->want_shut_down || (broker != nullptr && broker->in_controlled_shutdown)) {
      leaving_.push_back(heartbeat->broker_id);
    }
  }
  std::optional<Finding> finding = check_fenced(step);
  if (!step.has_only_queued_request()) leaving_.clear();
  const auto* registration = request == nullptr ? nullptr : get_if<kraft::node::BrokerRegistrationRequest>(request);
  if (!finding && registration != nullptr && response != nullptr &&
      kraft::node::error_of(*response) == kraft::Error::kDuplicateBrokerRegistration) {
    finding = check_duplicate(step, registration->broker_id);
  }
  if (request != nullptr) note_contact(step, *request);
  return finding ? finding : check_silent(step);
}

void BrokerSessions::note_contact(const kraft_host::ControllerStep& step, const kraft::node::Body& request) {
  if (const auto* heartbeat = get_if<kraft::node::BrokerHeartbeatRequest>(&request)) {
    const kraft::metadata::Broker* broker = step.before->brokers.find(heartbeat->broker_id);
    if (broker == nullptr || broker->epoch != heartbeat->broker_epoch) return;
    Contact& contact = contacts_[heartbeat->broker_id];
    contact.latest = step.now;
    const bool has_timed_out = step.now - *step.arrival >= heartbeat_timeout_ - std::chrono::milliseconds(1);
    if (!has_timed_out) contact.earliest = std::max(contact.earliest, *step.arrival);
    has_had_contact_ = has_had_contact_ || !has_timed_out;
  } else if (const auto* registration = get_if<kraft::node::BrokerRegistrationRequest>(&request)) {
    if (step.after->end_offset == step.before->end_offset) return;
    contacts_[registration->broker_id] = {.latest = step.now};
  }
}

/// Finds a broker that the step has fenced, or replaced by another incarnation, without that broker's request.
std::optional<Finding> BrokerSessions::check_fenced(const kraft_host::ControllerStep& step) {
  if (step.before->brokers == step.after->brokers) return std::nullopt;
  for (const auto& [id, before] : step.before->brokers) {
    const kraft::metadata::Broker* after = step.after->brokers.find(id);
    if (before.fenced || after == nullptr || !after->fenced) continue;
    fencing_.reset();
    const kraft::Time contact = contacts_[id].earliest;
    if (std::ranges::count(leaving_, id) > 0 || contact <= step.now - timeout_) continue;
    return Finding{
        .info = &kHonoured,
        .detail = *failure("n", step.node, after->epoch == before.epoch ? " fenced" : " replaced", " broker ", id,
                           " only ", kraft::line(step.now - contact), " after its last contact")};
  }
  return std::nullopt;
}

std::optional<Finding> BrokerSessions::check_duplicate(const kraft_host::ControllerStep& step, kraft::NodeId broker) {
  if (contacts_[broker].latest >= *step.arrival - timeout_) return std::nullopt;
  return Finding{.info = &kExpire,
                 .detail = *failure("n", step.node, " rejected a registration of broker ", broker,
                                    " as a duplicate, although the previous session has expired")};
}

std::optional<Finding> BrokerSessions::check_silent(const kraft_host::ControllerStep& step) {
  if (step.now < next_scan_ || step.wake_at <= step.now) return std::nullopt;
  const kraft::Duration period = timeout_ / 8 + std::chrono::milliseconds(10);
  next_scan_ = step.now + period;
  for (const auto& [id, broker] : step.after->brokers) {
    if (broker.fenced) continue;
    const kraft::Time contact = contacts_[id].latest;
    if (contact >= step.now - timeout_) continue;
    if (const std::pair silence(id, contact); std::exchange(silence_, silence) != silence) fencing_.reset();
    if (!fencing_.observe(step.now, period, step.wake_at)) return std::nullopt;
    fencing_.reset();
    // Kafka 3.9 schedules its fencing task only when it handles a heartbeat.
    return Finding{.info = &kExpire,
                   .detail = *failure("n", step.node, " has not fenced broker ", id, " after ",
                                      kraft::line(step.now - contact), " without a heartbeat"),
                   .signature = has_had_contact_ ? std::nullopt : std::optional(KnownBugId::kDeadBrokerNotFenced)};
  }
  fencing_.reset();
  return std::nullopt;
}

}  // namespace kraftsim::check
