// One function per fault type. The order of the random draws defines the faults of each seed.
#include "sim/swarm/domain_faults.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

namespace kraftsim::scenario {
namespace domain_fault {
namespace {

using kraft::Duration;
using std::chrono::milliseconds;
using OnBrokers = DomainFaultType::OnBrokers;

Document lasting(Dice& /*dice*/, const Document& targets, Duration length) {
  return {{"node", targets}, {"for", duration_value(length)}};
}

Document stop(Dice& /*dice*/, const Document& targets, Duration length) {
  return {{"node", targets}, {"restart_after", duration_value(length)}};
}

Document crash(Dice& dice, const Document& targets, Duration length) {
  Document fields = stop(dice, targets, length);
  if (dice.chance(1, 2)) fields["machine"] = true;
  return fields;
}

Document partition(Dice& /*dice*/, const Document& targets, Duration length) {
  return {{"isolate", targets}, {"for", duration_value(length)}};
}

Document links(const Document& targets, Duration length) {
  return {{"from", targets}, {"to", "*"}, {"for", duration_value(length)}};
}

Document cut(Dice& dice, const Document& targets, Duration length) {
  Document fields = links(targets, length);
  if (dice.chance(1, 2)) std::swap(fields["from"], fields["to"]);
  return fields;
}

Document flaky(Dice& dice, const Document& targets, Duration length) {
  Document fields = links(targets, length);
  fields["both"] = true;
  for (const char* phase : {"down", "up"}) {
    fields[phase] = duration_value(dice.in_ms(milliseconds(100), std::max<Duration>(milliseconds(200), length / 3)));
  }
  return fields;
}

Document bad_link(Dice& dice, const Document& targets, Duration length) {
  Document fields = links(targets, length);
  fields["both"] = true;
  if (dice.chance(1, 2)) {
    fields["loss"] = dice.chance(1, 2) ? 0.125 : 0.03125;
  } else {
    fields["latency"] = duration_value(dice.in_ms(milliseconds(10), milliseconds(500)));
  }
  return fields;
}

Document slow_disk(Dice& dice, const Document& targets, Duration length) {
  Document fields = lasting(dice, targets, length);
  const Duration fsync = dice.in_ms(milliseconds(20), milliseconds(1000));
  fields["fsync"] = duration_value(fsync);
  fields["write"] = duration_value(fsync / 10);  // a broker's appends never wait for an fsync
  return fields;
}

Document slow_cpu(Dice& dice, const Document& targets, Duration length) {
  Document fields = lasting(dice, targets, length);
  fields["percent"] = dice.chance(1, 2) ? 300 : 1000;
  return fields;
}

constexpr std::array kTypes{
    DomainFaultType{"crash", 5, OnBrokers::kAlways, crash},
    DomainFaultType{"stop", 2, OnBrokers::kAlways, stop},
    DomainFaultType{"pause", 3, OnBrokers::kAlways, lasting},
    DomainFaultType{"partition", 3, OnBrokers::kAlways, partition},
    DomainFaultType{"cut", 1, OnBrokers::kAlways, cut},
    DomainFaultType{"flaky", 1, OnBrokers::kAlways, flaky},
    DomainFaultType{"bad_link", 1, OnBrokers::kAlways, bad_link},
    DomainFaultType{"dns_failure", 1, OnBrokers::kAlways, lasting},
    DomainFaultType{"stall_disk", 2, OnBrokers::kWithRecoveryModel, lasting},
    DomainFaultType{"slow_disk", 1, OnBrokers::kAlways, slow_disk},
    DomainFaultType{"slow_cpu", 1, OnBrokers::kAlways, slow_cpu},
};

}  // namespace
}  // namespace domain_fault

std::vector<const FailureDomain*> DomainFaultType::suitable(const std::vector<FailureDomain>& domains,
                                                            const cluster::ClusterSpec& spec) const {
  const bool has_topics = !spec.topics.empty() || !spec.workload.create_topics.empty();
  const bool has_model = on_brokers == OnBrokers::kWithRecoveryModel && spec.recovery != nullptr;
  std::vector<const FailureDomain*> found;
  for (const FailureDomain& domain : domains) {
    if (on_brokers == OnBrokers::kAlways || !domain.has_brokers || !has_topics ||
        (has_model && !domain.has_unnamed_brokers)) {
      found.push_back(&domain);
    }
  }
  return found;
}

Document targets_of(const FailureDomain& domain) {
  return domain.targets.size() == 1 ? Document(domain.targets.front()) : Document(domain.targets);
}

std::span<const DomainFaultType> domain_fault_types() { return domain_fault::kTypes; }

}  // namespace kraftsim::scenario
