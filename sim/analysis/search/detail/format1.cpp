// Each list of names is one string, with the names in the order of the file.
#include "sim/analysis/search/detail/format1.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>

namespace kraftsim::search {
namespace {

using scenario::Document;

constexpr std::string_view kFormat1Kinds =
    "fault fault_over process_ended damage_found gave_up stopped controller_lost controller ensemble_leader "
    "sessions_expired sessions_back brokers_fenced brokers_back partitions_unserved writing_stood reading_stood "
    "records_lost changes_stood changes_hung voters_change voter_behind move move_state move_stood move_stuck "
    "move_ended topics_deleted never_struck";
constexpr std::string_view kFormat1Markers =
    "split_vote pre_vote_denied vote_denied vote_denied_stale_log vote_repeated check_quorum_resignation "
    "leader_without_majority stale_leader_fenced truncation diverging_fetch restart_as_resigned "
    "restart_as_candidate unsynced_lost voters_changed voter_change_refused voter_change_inherited "
    "voter_change_rolled_back leader_removed_itself vote_by_observer auto_joined wiped_voter_replaced log_cut "
    "below_log_start snapshot_fetched snapshot_in_chunks snapshot_gone snapshot_during_voter_change "
    "snapshot_changed_voters";
constexpr std::string_view kFormat1Phases =
    "detected pre_vote candidate elected established writable active brokers_served session_expired "
    "ephemeral_deleted state_loaded last_broker_told";
constexpr std::string_view kFormat1Recorded =
    "controller_failover detected pre_vote candidate session_expired ephemeral_deleted elected established writable "
    "state_loaded active last_broker_told brokers_served election_latency epochs split_votes failovers "
    "commit_latency commit_lingered commit_leader_durable commit_replicated operation_latency operations_ok "
    "operations_failed commit_latency_before commit_latency_during commit_latency_after unavailable_controller "
    "unavailable_controller_longest unavailable_changes unavailable_changes_longest write_gap "
    "unavailable_partitions unavailable_partitions_longest unavailable_partitions_most brokers_fenced "
    "heartbeats_found forwarding_found fenced_after back_after shutdown voters_behind sessions_expired "
    "connects_per_second ensemble_failover unavailable_commits story.at_ns story.kind story.nodes story.text "
    "story.cause story.duration_ns faults.at_ns faults.to_ns faults.fault faults.nodes processes.node "
    "processes.from_ns processes.to_ns processes.state roles.node roles.from_ns roles.to_ns roles.role roles.epoch "
    "controllers.controller controllers.from_ns controllers.to_ns failovers.fault failovers.fault_at_ns "
    "failovers.cause failovers.leader brokers.broker brokers.failover fencings.broker fencings.from_ns "
    "fencings.to_ns fencings.why unavailable.what unavailable.from_ns unavailable.to_ns unavailable.partitions "
    "unavailable.why commits.at_ns operations.asked_at_ns operations.took_ns operations.error";

void name_members(Document& list, std::string_view names) {
  const std::vector<std::string> keys = split_names(names);
  if (!list.is_array() || list.size() != keys.size()) throw std::runtime_error("a list has an unexpected length");
  Document object = Document::object();
  for (std::size_t i = 0; i < keys.size(); ++i) object[keys[i]] = std::move(list[i]);
  list = std::move(object);
}

void name_members_of_each(Document& lists, std::string_view names) {
  for (Document& list : lists) name_members(list, names);
}

void name_enumerator(Document& number, std::string_view names, char separator = ' ') {
  number = split_names(names, separator).at(number.get<std::size_t>());
}

void convert_failovers(Document& failovers) {
  for (Document& failover : failovers) {
    name_members(failover, "fault fault_at cause epochs elections leader phases brokers");
    name_members(failover["phases"], kFormat1Phases);
    name_members_of_each(failover["brokers"], "broker heartbeats forwarding");
  }
}

/// Operations without a response come last, and are counted neither as succeeded nor as failed.
void convert_operations(Document& operations) {
  name_members(operations, "ok failed errors asked");
  Document& asked = operations["asked"];
  name_members_of_each(asked, "at took error");
  const std::size_t answered =
      std::min(asked.size(), operations["ok"].get<std::size_t>() + operations["failed"].get<std::size_t>());
  for (std::size_t i = answered; i < asked.size(); ++i) asked[i]["answered"] = false;
  const std::size_t unanswered = asked.size() - answered;
  operations["unanswered"] = unanswered;
}

void convert_measures(Document& measures, std::int64_t end) {
  name_members(measures,
               "coordination failovers ensemble commit operations unavailable sessions voters_behind shutdown_ns "
               "terms roles processes faults fencings missed summary story");
  measures["end"] = end;
  name_enumerator(measures["coordination"], "kraft zookeeper migration");
  convert_failovers(measures["failovers"]);
  convert_failovers(measures["ensemble"]);
  name_members(measures["commit"], "lingered_ns leader_durable_ns replicated_ns total_ns when at");
  for (Document& when : measures["commit"]["when"]) name_enumerator(when, "before during after");
  convert_operations(measures["operations"]);
  name_members(measures["unavailable"],
               "controller controller_longest changes changes_longest write_gap partitions partitions_longest "
               "partitions_most");
  name_members(measures["sessions"], "expired connects_most");
  name_members_of_each(measures["terms"], "controller from to");
  name_members_of_each(measures["roles"], "node what epoch from to");
  name_members_of_each(measures["processes"], "node what epoch from to");
  name_members_of_each(measures["faults"], "fault nodes at to");
  name_members_of_each(measures["fencings"], "broker from to asked after back");
  for (Document& outage : measures["missed"]) {
    name_members(outage, "what from to partitions why");
    name_enumerator(outage["what"], "controller changes partitions writing reading");
    name_enumerator(outage["why"], ",interrupted,election,split vote,no majority,only controller", ',');
  }
  for (Document& entry : measures["story"]) {
    name_members(entry, "at kind nodes text cause duration");
    name_enumerator(entry["kind"], kFormat1Kinds);
    const bool reaches_end =
        !entry["duration"].is_null() && entry["at"].get<std::int64_t>() + entry["duration"].get<std::int64_t>() >= end;
    entry["open"] = reaches_end;
  }
}

}  // namespace

std::vector<std::string> split_names(std::string_view names, char separator) {
  std::vector<std::string> list(1);
  for (const char c : names) c == separator ? static_cast<void>(list.emplace_back()) : list.back().push_back(c);
  return list;
}

Document from_format1(const Document& positional) {
  Document run = positional;
  name_members(run,
               "coordination seed verdict invariant detail violated_at began digest events simulated wall expect "
               "liveness markers measures");
  name_enumerator(run["coordination"], "kraft zookeeper migration");
  name_enumerator(run["verdict"], "held violated inconclusive");
  name_members_of_each(run["expect"], "text observed_ns held observed");
  if (!run["liveness"].is_null()) name_members(run["liveness"], "began bound core took");
  name_members(run["markers"], kFormat1Markers);
  const std::int64_t began = run["began"].is_null() ? 0 : run["began"].get<std::int64_t>();
  convert_measures(run["measures"], run["simulated"].get<std::int64_t>() - began);
  return run;
}

std::vector<std::string> recorded_in_format1() { return split_names(kFormat1Recorded); }

}  // namespace kraftsim::search
