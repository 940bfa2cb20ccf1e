// NarrativeBuilder: turns the chronicle of a run into the entries of its event narrative.
// Internal to this folder; the members are defined in one file per subject.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/narrative/narrative.hpp"

namespace kraftsim::measure {

class NarrativeBuilder : Narrative {
 public:
  using Narrative::Narrative;

  std::vector<Entry> story();
  [[nodiscard]] std::string headline() const;

 private:
  static constexpr Duration kTogether = std::chrono::seconds(2);  // things of one kind this close are one thing

  // chronicle.cpp
  void tell_faults();
  void tell_healing();
  void tell_never_struck();
  [[nodiscard]] std::vector<Reason> expired_sessions(const std::vector<NodeId>& brokers, Time at) const;
  [[nodiscard]] std::vector<Reason> quorum_timeouts(Time from, Time to, const std::optional<NodeId>& controller) const;
  [[nodiscard]] std::vector<Reason> request_reasons(Time from, Time to) const;

  // migration_entries.cpp
  [[nodiscard]] std::string progress() const;
  void tell_acts();
  void tell_drivers();
  [[nodiscard]] Causes without_flag(NodeId node, Time at) const;
  [[nodiscard]] std::string ended_early(const EndedEarly& ended) const;
  void tell_early_end();
  [[nodiscard]] std::vector<NodeId> down_at(Time at, std::vector<NodeId> nodes) const;
  [[nodiscard]] std::string waits(const DriverWait& wait) const;
  [[nodiscard]] std::vector<Reason> wait_reasons(const DriverWait& wait) const;
  static std::string with_flag(const std::vector<NodeId>& nodes);
  void add_stand(Time from, std::optional<Time> to, std::vector<NodeId> nodes, const std::string& why, Causes caused_by,
                 const std::string& help, std::vector<Reason> reasons = {});
  [[nodiscard]] Causes cause_of_wait(Time from, Time to, const std::vector<NodeId>& nodes) const;
  void tell_never_begun();
  void tell_waits();
  void tell_operators_wait();
  void tell_blocked_registration();
  void tell_vanished_topics();

  // process_entries.cpp
  [[nodiscard]] std::vector<Reason> exit_reasons(NodeId node, Time at) const;
  void tell_clean_stop(const CleanStop& stop);
  void tell_ended_processes();
  void tell_sessions();
  void tell_ensemble();

  // controller_entries.cpp
  [[nodiscard]] const Failover* failover_to(const Term& term) const;
  [[nodiscard]] Duration named_in_vain(const Outage& outage) const;
  void tell_outages();
  static std::string steps_before(const Failover& failover);
  [[nodiscard]] std::string found_late(const Term& term, const Failover& failover) const;
  void tell_controllers();
  void tell_voters();

  // broker_entries.cpp
  [[nodiscard]] std::string_view out() const { return out_of_service(seen_.coordination); }
  [[nodiscard]] std::string_view again(bool one) const;
  void tell_thrown_out(const std::vector<NodeId>& brokers, Time at, bool lost);
  void tell_brokers();
  void tell_lost_records();
  void tell_standstills();

  std::string stands_;  // why the migration was stalled when the run ended
};

}  // namespace kraftsim::measure
