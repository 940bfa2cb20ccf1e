// Checks that one active controller carries out its periodic preferred and unclean leader elections.
// It follows one partition for each, so that the cost of a step does not depend on the size of the cluster.
#pragma once

#include <array>
#include <optional>

#include "core/node/config.hpp"
#include "sim/model/kraft/controller_step.hpp"
#include "sim/observe/check/detail/overdue.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {

class PeriodicElections {
 public:
  static constexpr InvariantInfo kInfo{
      .name = "PeriodicElectionsRun",
      .statement =
          "Within one check interval, the active controller elects an available preferred leader, or an "
          "unclean leader where that is enabled.",
      .source = "KIP-631; KAFKA-12670",
      .kind = kDelta,
      .assumptions = assumes::kIntactFiles};

  explicit PeriodicElections(const kraft::node::ControllerConfig& config);

  [[nodiscard]] std::optional<Finding> check(const kraft_host::ControllerStep& step);

 private:
  struct Task {
    bool is_unclean = false;
    kraft::Duration interval{};  // zero if the task is disabled
    kraft::Time next_scan{};
    std::optional<kraft::metadata::TopicPartition> pending{};
    Overdue overdue{};
  };

  [[nodiscard]] bool is_pending(const Task& task, const kraft::metadata::Image& image,
                                const kraft::metadata::TopicPartition& id) const;
  [[nodiscard]] bool is_overdue(Task& task, const kraft_host::ControllerStep& step) const;

  kraft::metadata::ElectionRules rules_;
  std::array<Task, 2> tasks_;
};

}  // namespace kraftsim::check
