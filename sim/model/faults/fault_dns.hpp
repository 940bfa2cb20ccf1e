// The fault that makes the names of nodes fail to resolve.
// fault.hpp describes the members that every fault type declares.
#pragma once

#include <string>

#include "sim/model/faults/applied_fault.hpp"
#include "sim/model/faults/fault_keys.hpp"
#include "sim/model/spec/fault_words.hpp"

namespace kraftsim::cluster {

struct DnsFailureFault {
  Targets node{};
  Span length{};

  static constexpr FaultInfo kInfo{
      .name = "dns_failure",
      .what =
          "Makes the names of nodes fail to resolve. Established connections and cached addresses keep working, "
          "and a failed lookup stays cached after the fault (`network.dns`).",
      .example = R"({"node": "coordinators", "for": "8s"})"};
  static constexpr FaultUse kUse{UseLevel::kSwarmDefault, /*position=*/8, /*frequency=*/1, OnBrokers::kAlways};
  [[nodiscard]] static FaultTraits traits() {
    return {FaultScope::kProcess, Mechanism::kDnsFailure,    Termination::kNone,
            LostData::kNone,      Persistence::kDegradation, FaultModes::kAll};
  }
  static void randomize(kraft::Rng& /*rng*/) {}
  void keys(Keys& keys) {
    keys.targets({.name = kNode.name, .what = "The nodes whose names do not resolve.", .required = true}, node.targets);
    keys.span(kForOrToTheEnd, length);
  }
  [[nodiscard]] std::string text() const { return "DNS failure for " + line(node); }
  [[nodiscard]] static std::string told(const Telling& of) { return "DNS lookups of " + of.names() + " fail"; }
  [[nodiscard]] static std::string over(const Telling& of) { return "DNS resolves " + of.names() + " again"; }
  static void set(ControlPlane& plane, NodeId node, const DnsFailureFault* to);
  friend bool operator==(const DnsFailureFault&, const DnsFailureFault&) = default;
};

}  // namespace kraftsim::cluster
