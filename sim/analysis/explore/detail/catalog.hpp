// Catalog: the faults that an exploration can place in one cluster. instants.hpp decides when.
// Each is an ordinary fault of the scenario format, so every placement can be saved and replayed.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/analysis/explore/settings.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::explore {

using kraft::NodeId;

/// The values of Settings::types, and those that are placed by default.
[[nodiscard]] std::vector<std::string_view> fault_types();
[[nodiscard]] std::vector<std::string_view> default_fault_types();

struct Candidate {
  /// The changes after which it is placed.
  enum class Trigger : std::uint8_t { kProcess, kDisk, kLink, kSend, kArrival };
  /// Without this, it is equivalent to another candidate, or cannot be survived.
  enum class Need : std::uint8_t { kNothing, kUnsyncedWrites, kAllControllers };

  std::string_view type;
  Trigger trigger = Trigger::kProcess;
  Need need = Need::kNothing;
  std::vector<NodeId> nodes{};    // of a process, a shared machine or a rack; empty for a link
  cluster::FaultAction action{};  // that of a link lacks its ends
  Duration lasts{};               // until its effect is over
  bool has_own_length = false;    // a quick restart, a lost message or a permanent crash, whose length is what it tests

  [[nodiscard]] bool is_permanent() const { return lasts == Duration{}; }
};

/// One candidate at one instant. Times count from time 0 of the scenario.
struct Placement {
  Duration at{};
  Duration until{};  // a placement at any time before this finds the same state; equal to `at` for a single message
  std::uint32_t candidate = 0;
  NodeId from{-1};  // of a link; kClientNode stands for all clients
  NodeId to{-1};
  std::optional<Duration> length{};  // in place of Candidate::lasts
  /// Lower if it follows a rarer event more closely. Only set on the Kafka engine; see rarity.hpp.
  std::uint64_t rank = 0;
};

class Catalog {
 public:
  /// `scenario` is `document` as read from `path`, and has one metadata mode. It must outlive the catalog.
  Catalog(const scenario::Scenario& scenario, const scenario::Document& document, const std::string& path,
          const Settings& settings);

  [[nodiscard]] const cluster::ClusterSpec& spec() const { return *spec_; }
  /// Those of single nodes come first, then those of machines and racks, and then those of links.
  [[nodiscard]] const std::vector<Candidate>& candidates() const { return candidates_; }
  [[nodiscard]] const Candidate& of(const Placement& placement) const { return candidates_.at(placement.candidate); }
  [[nodiscard]] bool has(std::string_view type) const;
  /// How long its faults last, unless they are lengthened or have their own length.
  [[nodiscard]] Duration length() const { return length_; }
  [[nodiscard]] bool has_chosen_length() const { return has_chosen_length_; }
  [[nodiscard]] Duration step() const { return step_.value_or(std::chrono::milliseconds(10)); }
  [[nodiscard]] bool skips_equivalent() const { return skips_equivalent_; }

  [[nodiscard]] Duration end_of(const Placement& placement) const;
  /// Whether it can be lengthened, and is still in effect when the `last` fault of its run is placed.
  [[nodiscard]] bool is_extensible(const Placement& placement, const Placement& last) const;
  /// The faults of a run, with this length for each extensible one.
  [[nodiscard]] std::vector<Placement> lengthened(std::vector<Placement> faults, Duration length) const;

  [[nodiscard]] cluster::Fault fault(const Placement& placement) const;
  /// The fault without its time: "pause controller:1 for 5s".
  [[nodiscard]] std::string label(const Placement& placement) const;

 private:
  [[nodiscard]] cluster::Target end_of_link(NodeId node) const;

  const cluster::ClusterSpec* spec_;
  Duration length_;
  bool has_chosen_length_;
  std::optional<Duration> step_;
  bool skips_equivalent_;
  std::vector<Candidate> candidates_;
};

}  // namespace kraftsim::explore
