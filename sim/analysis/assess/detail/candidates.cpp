// Proposes changes to nodes, hosts, racks and storage, and collects those of the other files.
#include "sim/analysis/assess/detail/candidates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "sim/analysis/assess/evidence_gaps.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/keys/keys.hpp"
#include "sim/scenario/names.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::assess {
namespace {

using scenario::Document;

constexpr std::int32_t kSafeCount = 3;  // of replicas, voters and racks: the fewest that survive the loss of one

constexpr const char* kMoreMachines = "It needs more machines.";

const char* voters_section(const Subject& subject) { return subject.uses_kraft() ? "controllers" : "zookeeper"; }

Candidate use_persistent_storage() {
  return {.title = "use persistent storage",
          .changes = {{.kind = ChangeKind::kStorage}},
          .overrides = {{"/cluster/ephemeral", "null"}},
          .trade_off = "Each node needs a volume, and existing nodes must be replaced one at a time.",
          .cost = kCostOfMachines};
}

/// The cluster's racks, and new ones up to three.
std::vector<std::string> enough_racks(const Survey& survey) {
  std::vector<std::string> racks;
  for (const Domain& rack : survey.layout->racks) racks.push_back(rack.rack);
  for (int number = 1; std::ssize(racks) < kSafeCount; ++number) {
    const std::string name = fmt::format("new-{}", number);
    if (std::ranges::count(racks, name) == 0) racks.push_back(name);
  }
  return racks;
}

Candidate spread_over_racks(const Subject& subject, const Survey& survey, bool brokers) {
  const cluster::ClusterSpec& spec = subject.spec();
  const std::vector<std::string> racks = enough_racks(survey);
  Candidate candidate{
      .title = fmt::format("spread the {} over {} racks", brokers ? "brokers" : "voters", racks.size()),
      .changes = {{brokers ? ChangeKind::kBrokerRacks : ChangeKind::kVoterRacks, std::to_string(racks.size())}},
      .trade_off = "Nodes move to another rack or zone, which needs capacity there and adds its latency.",
      .cost = brokers || std::ssize(survey.layout->racks) < kSafeCount ? kCostOfSite : kCostOfMachines};
  for (const bool of_brokers : {false, true}) {
    if (of_brokers != brokers && !spec.combined) continue;
    candidate.overrides.push_back(
        {fmt::format("/cluster/{}/racks", of_brokers ? "brokers" : voters_section(subject)), Document(racks).dump()});
    for (const cluster::NodeSpec& node : of_brokers ? spec.brokers : spec.coordinators) {
      for (const scenario::Member* const entry : subject.node_entries(node.id)) {
        if (entry->value.find("rack") == nullptr) continue;
        candidate.overrides.push_back({scenario::pointer_to("/cluster/nodes", entry->name) + "/rack", "null"});
      }
    }
  }
  return candidate;
}

Candidate use_voters(const Subject& subject, std::int32_t count) {
  if (count == subject.voters()) return {};
  Candidate candidate{.title = fmt::format("use {} {}", count, subject.uses_kraft() ? "voters" : "ZooKeeper servers"),
                      .changes = {{ChangeKind::kVoters, std::to_string(count)}},
                      .overrides = {{fmt::format("/cluster/{}/count", voters_section(subject)), std::to_string(count)}},
                      .trade_off = subject.uses_kraft() && subject.spec().kraft_version == 0
                                       ? "A static quorum cannot add voters, so an existing cluster must first move to "
                                         "a dynamic one or be replaced."
                                       : kMoreMachines,
                      .cost = kCostOfMachines};
  if (subject.spec().combined) candidate.add(add_brokers(subject, count));
  return candidate;
}

/// A controller and a broker may still share a host.
Candidate separate_hosts(const Subject& subject) {
  Candidate candidate{.title = "run each voter and each broker on a separate host",
                      .trade_off = kMoreMachines,
                      .cost = kCostOfMachines};
  const std::vector<cluster::MachineSpec>& machines = subject.spec().machines;
  for (std::size_t i = machines.size(); i-- > 0;) {
    const auto brokers = std::ranges::count_if(machines[i].nodes, cluster::is_broker);
    if (brokers < 2 && std::ssize(machines[i].nodes) - brokers < 2) continue;
    candidate.overrides.push_back({scenario::pointer_to("/cluster/machines", i), "null"});
    candidate.changes = {{.kind = ChangeKind::kHosts}};
  }
  return candidate;
}

bool fails_with(const Survey& survey, CauseKind cause, Role role) {
  return std::ranges::any_of(survey.assessment.rows, [&](const Row& row) {
    return !row.passes() && row.has(cause) && std::ranges::count(row.failures, role, &Failure::role) > 0;
  });
}

std::vector<Candidate> quorum_candidates(const Subject& subject, const Survey& survey) {
  const std::int32_t odd = std::max(kSafeCount, subject.voters() | 1);
  if (!fails_with(survey, CauseKind::kQuorumMajority, Role::kRack)) {
    return {use_voters(subject, subject.voters() < kSafeCount ? odd : odd + 2)};
  }
  Candidate candidate = use_voters(subject, odd);
  candidate.add(spread_over_racks(subject, survey, /*brokers=*/false));
  return {candidate};
}

Candidate wait_for_all_replicas(const Subject& subject) {
  Candidate candidate{.title = "use acks=all",
                      .changes = {{ChangeKind::kAcks, "all"}},
                      .trade_off = "Writes take longer, and fail while too few replicas are in sync."};
  for (const scenario::ObjectView& item : subject.stated().objects("workload")) {
    if (item.object("clients").has("acks"))
      candidate.overrides.push_back({item.object("clients").pointer("acks"), "all"});
  }
  return candidate;
}

}  // namespace

void Candidate::add(const Candidate& next) {
  if (next.changes.empty()) return;
  if (changes.empty()) {
    *this = next;
    return;
  }
  title += "; " + next.title;
  for (const Change& change : next.changes) {
    std::erase_if(changes, [&](const Change& known) {
      return known.kind == change.kind && known.key == change.key && known.topics == change.topics;
    });
    changes.push_back(change);
  }
  for (const scenario::Override& set : next.overrides) {
    std::erase_if(overrides, [&](const scenario::Override& known) { return known.pointer == set.pointer; });
    overrides.push_back(set);
  }
  if (!trade_off.contains(next.trade_off)) trade_off += (trade_off.empty() ? "" : " ") + next.trade_off;
  cost += next.cost;
  lowers_durability = lowers_durability || next.lowers_durability;
}

Candidate set_key(const Subject& subject, std::string_view key, const std::string& value) {
  if (std::ranges::count(subject.deployment().fixed_settings, key) > 0) return {};
  Candidate candidate{.title = fmt::format("set {}={}", key, value),
                      .changes = {{ChangeKind::kSetting, value, std::string(key)}}};
  for (const cluster::KnownKey& known : cluster::known_keys()) {
    const bool of_brokers = known.key.role == cluster::KeyRole::kBroker;
    if (known.key.name != key || known.coordination != subject.mode()) continue;
    if (!of_brokers && known.key.role != cluster::KeyRole::kController) continue;
    candidate.overrides.push_back(
        {fmt::format("/cluster/{}/config/{}", scenario::section_name(known.key.role), key), value});
    for (const cluster::NodeSpec& node : of_brokers ? subject.spec().brokers : subject.spec().coordinators) {
      for (const scenario::Member* const entry : subject.node_entries(node.id)) {
        const scenario::Value* const config = entry->value.find("config");
        if (config == nullptr || config->find(key) == nullptr) continue;
        candidate.overrides.push_back({fmt::format("/cluster/nodes/{}/config/{}", entry->name, key), "null"});
      }
    }
  }
  return candidate;
}

Candidate add_brokers(const Subject& subject, std::int32_t count) {
  if (count <= std::ssize(subject.spec().brokers)) return {};
  Candidate candidate{.title = fmt::format("use {} brokers", count),
                      .changes = {{ChangeKind::kBrokers, std::to_string(count)}},
                      .overrides = {{"/cluster/brokers/count", std::to_string(count)}},
                      .trade_off = kMoreMachines,
                      .cost = kCostOfMachines};
  if (subject.spec().brokers.size() == 1 && subject.is_imported()) {
    // A single broker needs these to be 1, which an import then does not report.
    for (const char* const key : {keys::kDefaultReplicationFactor.name, keys::kOffsetsTopicReplicationFactor.name,
                                  "transaction.state.log.replication.factor"}) {
      candidate.changes.push_back({ChangeKind::kSetting, std::to_string(kSafeCount), key});
    }
  }
  return candidate;
}

Candidate fix_weaknesses(const Subject& subject) {
  Candidate all;
  Document remaining = Document::array();
  std::set<std::string> applied;
  for (const scenario::Weakness& weakness : subject.deployment().weaknesses) {
    bool is_fixed = !weakness.fix.empty();
    for (const std::string& setting : weakness.fix) {
      const std::string key = setting.substr(0, setting.find('='));
      Candidate change = set_key(subject, key, setting.substr(std::min(key.size() + 1, setting.size())));
      is_fixed = is_fixed && !change.changes.empty();
      if (change.changes.empty() || !applied.insert(key).second) continue;
      if (key.ends_with(".replication.factor")) {
        change.trade_off = "The setting applies to new topics only; existing ones need a partition reassignment.";
        if (applied.insert("brokers").second) all.add(add_brokers(subject, kSafeCount));
        if (subject.assumes_topic() && key.starts_with("default."))
          change.overrides = {subject.assumed_replication(kSafeCount)};
      } else if (change.changes.front().value == "false") {
        change.trade_off = "A partition stays offline until a replica with all its records returns.";
      } else {
        change.trade_off = "A write is acknowledged by fewer replicas.";
      }
      all.add(change);
    }
    if (!is_fixed) remaining.push_back({{"text", weakness.text}, {"certain", weakness.is_certain}});
  }
  if (!all.changes.empty()) all.overrides.push_back({"/deployment/weaknesses", remaining.dump()});
  if (!storage_weakness(subject).empty()) all.add(use_persistent_storage());
  return all;
}

std::vector<Candidate> candidates_for(CauseKind cause, const Subject& subject, const Survey& survey) {
  using enum CauseKind;
  std::vector<Candidate> found = topic_candidates(cause, subject, survey);
  std::ranges::move(tuning_candidates(cause, subject, survey), std::back_inserter(found));
  if (cause == kQuorumMajority) found = quorum_candidates(subject, survey);
  if (cause == kReplicasTogether && fails_with(survey, cause, Role::kRack)) {
    std::set<std::optional<std::string>> racks;
    for (const cluster::NodeSpec& broker : subject.spec().brokers) racks.insert(broker.rack);
    if (std::ssize(racks) < kSafeCount) found.push_back(spread_over_racks(subject, survey, /*brokers=*/true));
  }
  if (is_structural(cause) && fails_with(survey, cause, Role::kMachine)) {
    if (Candidate hosts = separate_hosts(subject); !hosts.changes.empty()) found = {std::move(hosts)};
  }
  if (cause == kWeakAcks) found.push_back(wait_for_all_replicas(subject));
  if ((cause == kEphemeralStorage || cause == kUnflushedData) && !subject.ephemeral().empty()) {
    found.push_back(use_persistent_storage());
  }
  std::erase_if(found, [](const Candidate& candidate) { return candidate.changes.empty(); });
  std::ranges::stable_sort(found, {}, &Candidate::is_fallback);
  return found;
}

}  // namespace kraftsim::assess
