// Follows the steps of all controllers, pairs their requests with their responses, and applies the invariants of this
// directory to them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/model/kafka_engine/differential/reference_model.hpp"
#include "sim/model/kraft/kraft_cluster.hpp"
#include "sim/observe/check/committed_history.hpp"
#include "sim/observe/check/detail/controller/periodic_elections.hpp"
#include "sim/observe/check/detail/controller/sessions.hpp"
#include "sim/observe/check/detail/settings_take_effect.hpp"
#include "sim/observe/check/finding.hpp"

namespace kraftsim::check {

[[nodiscard]] std::vector<InvariantInfo> controller_invariants();

class ControllerAudit {
 public:
  ControllerAudit() = default;
  explicit ControllerAudit(const kraft_host::KraftCluster& cluster);

  /// To be called after each event with controller steps or a controller fault. `request` is the payload that the
  /// event delivered to `host`, if any.
  [[nodiscard]] std::vector<Finding> after_event(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                                                 const world::PayloadRef& request, const CommittedHistory& committed);

 private:
  /// A request that an active controller has handled and not yet responded to.
  struct Open {
    world::PayloadRef request{};
    Epoch epoch{};
    kraft::Ref<kraft::metadata::Image> before{};
    kraft::Ref<kraft::metadata::Image> after{};  // null if a periodic task may have written in the same step
    std::optional<kraft::differential::Outcome> predicted{};
    kraft::records::MetadataRecords records{};  // only with `predicted`
  };
  /// From a controller's activation until it resigns.
  struct Term {
    Epoch epoch;
    Time clock;
    std::optional<BrokerSessions> sessions;  // these three are dropped when the clock is set back
    std::optional<PeriodicElections> elections;
    std::optional<NoOpSchedule> no_ops;
    std::optional<kraft::differential::ReferenceModel> model;
    bool has_queued_requests = false;  // that the controller's thread has not handled yet
    /// In Kafka 3.9, a heartbeat or a registration schedules the fencing of other brokers, which can be due at once.
    bool fences_after_requests = false;
  };
  struct Process {
    std::uint64_t incarnation = 0;
    std::optional<Term> term{};
    std::vector<Open> open{};
    bool has_bootstrapped = false;  // it has written the bootstrap records, which need not have reached the log
  };

  [[nodiscard]] Term begin_term(const kraft_host::KraftCluster& cluster, const kraft_host::Host& host,
                                const kraft_host::ControllerStep& step, Epoch epoch) const;
  [[nodiscard]] static std::optional<Finding> check_bootstrap(const kraft_host::ControllerStep& step, Process& process);
  void follow(const kraft_host::ControllerStep& step, const world::PayloadRef& request, Process& process,
              std::vector<Finding>& findings);
  void predict(const kraft_host::ControllerStep& step, const kraft::node::Body* request,
               const kraft::node::Body* response, Process& process, std::vector<Finding>& findings) const;
  [[nodiscard]] std::optional<Finding> check_response(const kraft_host::ControllerStep& step, const Process& process,
                                                      const Open& open, const kraft::node::Body& response,
                                                      const CommittedHistory& committed) const;

  bool has_model_ = false;  // the cluster is one whose decisions the model can predict
  std::map<NodeId, Process> processes_;
  kraft::differential::StaleIndexes stale_;
};

}  // namespace kraftsim::check
