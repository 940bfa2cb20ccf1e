// The keys of a scenario's `deployment`, and their reader.
#include "sim/scenario/deployment/deployment_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/model/spec/spec.hpp"
#include "sim/scenario/detail/keys.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {
namespace {

bool sets_voter_count(const Override& override) {
  return std::ranges::any_of(std::array{"/cluster/controllers", "/cluster/zookeeper"}, [&](const std::string& section) {
    return override.pointer == section || override.pointer == section + "/count";
  });
}

/// Whether `value` or anything within it has a member `key` other than `wanted`.
bool states_another_value(const Value& value, std::string_view key, std::string_view wanted) {
  const auto has_another = [&](const Value& inner) { return states_another_value(inner, key, wanted); };
  return std::ranges::any_of(value.items, has_another) || std::ranges::any_of(value.members, [&](const Member& member) {
           return member.name == key ? member.value.text != wanted : has_another(member.value);
         });
}

/// Whether the overrides apply the whole fix to every node, and the cluster has enough brokers for it.
bool is_fixed(const Weakness& weakness, const ObjectView& scenario, std::span<const Override> overrides) {
  const auto is_applied = [&](const std::string& setting) {
    const std::string key = setting.substr(0, setting.find('='));
    const std::string value = setting.substr(std::min(key.size() + 1, setting.size()));
    const auto sets_it = [&](const Override& override) {
      return override.pointer.starts_with("/cluster/") && override.pointer.ends_with("/config/" + key) &&
             !override.pointer.starts_with("/cluster/nodes/") && override.value == value;
    };
    const Value* const cluster = scenario.find("cluster");
    if (cluster == nullptr || std::ranges::none_of(overrides, sets_it)) return false;
    if (states_another_value(*cluster, key, value)) return false;
    return !key.ends_with(".replication.factor") ||
           std::strtoll(value.c_str(), nullptr, 10) <= scenario.object("cluster").object("brokers").integer("count");
  };
  return !weakness.fix.empty() && std::ranges::all_of(weakness.fix, is_applied);
}

void weakness_keys(Keys& keys, Weakness& weakness) {
  keys.type("weakness", "A problem of the real cluster that no run can show.");
  keys.text({.name = "text", .required = true}, weakness.text, "Its description.");
  keys.texts({.name = "fix"}, weakness.fix,
             "The settings that remove it, each as \"KEY=VALUE\". It no longer counts once `--set` applies them all.");
  keys.boolean({.name = "certain", .fallback = "false"}, weakness.is_certain,
               "The cluster certainly fails or loses data because of it, so the verdict is FAIL.");
  keys.text({.name = "code"}, weakness.code, "Its problem code. A part of the input that was not read has none.");
  keys.text({.name = "kind"}, weakness.kind,
            "Its description without names. `assess --baseline` recognises an existing weakness by it.");
}

void alternative_keys(Keys& keys, Alternative& alternative) {
  keys.type("alternative", "Another cluster that the imported files may describe.");
  keys.text({.name = "doubt", .required = true}, alternative.doubt, "What the files leave open.");
  keys.text({.name = "assumed", .required = true}, alternative.assumed, "The choice that the scenario makes.");
  keys.text({.name = "other", .required = true}, alternative.other, "The other choice.");
  keys.texts({.name = "set", .required = true}, alternative.set,
             "The overrides that make the other choice, each as \"POINTER=VALUE\".");
}

void topic_part_keys(Keys& keys, std::pair<std::string, std::string>& part) {
  keys.type("topic_part", "A simulated topic that stands for some partitions of a real one.");
  keys.text({.name = "name", .required = true}, part.first, "The name of the simulated topic.");
  keys.text({.name = "title", .required = true}, part.second, "What an assessment calls it.");
}

void deployment_keys(Keys& keys, DeploymentFacts& facts) {
  keys.type("deployment", "Facts about the real cluster that the rest of the scenario does not show.");
  keys.enumeration(
      {.name = "format", .choices = {kDeploymentFormats.begin(), kDeploymentFormats.end()}, .fallback = "scenario"},
      facts.format, "The kind of files that define the cluster. Suggestions are worded in their terms.");
  keys.unbound({.name = "input", .shape = Shape::kList},
               "The operands and options from which a command has imported the scenario without saving it. The "
               "commands in its report repeat them.");
  keys.text({.name = "settings_place"}, facts.settings_place, "Where these files set Kafka's configuration.");
  keys.text({.name = "variable_prefix"}, facts.variable_prefix,
            "The prefix of environment variables that set Kafka's configuration.");
  keys.texts({.name = "fixed_settings"}, facts.fixed_settings,
             "Configuration keys that the deployment cannot set. They are never suggested.");
  keys.unbound({.name = "rolling_restart", .kind = Kind::kObject, .shape = Shape::kList, .of = "rolling_restart"},
               "The deployment's own rolling restarts, which begin together. The scenario's `rolling_restart` faults "
               "take precedence.");
  keys.boolean(
      {.name = "voters_assumed", .fallback = "false"}, facts.voters_assumed,
      "The input did not state the number of voters or ZooKeeper servers. Remove this key once the count is correct.");
  keys.boolean({.name = "gate_assumed", .fallback = "false"}, facts.gate_assumed,
               "The input did not show what the rolling restart waits for. Remove this key once the gate is correct.");
  keys.boolean({.name = "wait_assumed", .fallback = "false"}, facts.wait_assumed,
               "The `wait` of the rolling restart is the minReadySeconds of a Parallel StatefulSet, which Kubernetes "
               "ignores before 1.34. Remove this key if the cluster runs a later release.");
  keys.integer({.name = "transaction_replication", .fallback = "0", .max = cluster::kMostBrokers},
               facts.transaction_replication,
               "The brokers' transaction.state.log.replication.factor, if the scenario lacks `__transaction_state`. "
               "`assess --baseline` adds that topic.");
  keys.integer({.name = "transaction_min_isr", .fallback = "0", .max = cluster::kMostBrokers},
               facts.transaction_min_isr, "Their transaction.state.log.min.isr.");
  std::vector<std::pair<std::string, std::string>> parts;
  keys.objects({.name = "topic_parts"}, topic_part_keys, parts, "The real names of topics that had to be divided.");
  for (const auto& [name, title] : parts) facts.topic_titles[name] = title;
  keys.texts({.name = "assumptions"}, facts.assumptions, "Assumptions that the assessment lists with its verdict.");
  keys.texts({.name = "conditions"}, facts.conditions,
             "Assumptions on which a pass depends. They are printed in the line of the verdict.");
  keys.objects({.name = "weaknesses"}, weakness_keys, facts.weaknesses,
               "No assessment, forecast, limit or search for failures passes while this list has an entry.");
  keys.objects(
      {.name = "alternatives"}, alternative_keys, facts.alternatives,
      "An assessment or a forecast is inconclusive if one of these gets another verdict. The other commands do not "
      "simulate them, so their limits and searches do not pass. Remove an entry that you can rule out.");
}

}  // namespace

bool Alternative::is_settled_by(std::span<const Override> overrides) const {
  return std::ranges::all_of(set, [&](const std::string& text) {
    return std::ranges::count(overrides, text.substr(0, text.find('=')), &Override::pointer) > 0;
  });
}

std::vector<ObjectType> deployment_objects() {
  return {describe(deployment_keys), describe(weakness_keys), describe(alternative_keys), describe(topic_part_keys)};
}

DeploymentFacts read_deployment_facts(const ObjectView& scenario, std::span<const Override> overrides) {
  DeploymentFacts facts = read(scenario.object("deployment"), deployment_keys);
  std::erase_if(facts.alternatives, [&](const Alternative& each) { return each.is_settled_by(overrides); });
  std::erase_if(facts.weaknesses, [&](const Weakness& each) { return is_fixed(each, scenario, overrides); });
  if (std::ranges::any_of(overrides, sets_voter_count)) facts.voters_assumed = false;
  return facts;
}

std::vector<std::string> doubts_of(const DeploymentFacts& facts, const cluster::ClusterSpec& spec,
                                   Alternatives alternatives) {
  std::vector<std::string> texts;
  texts.reserve(facts.weaknesses.size());
  for (const Weakness& weakness : facts.weaknesses)
    texts.push_back(weakness.text.empty() ? "deployment.weaknesses has an entry" : weakness.text);
  if (facts.voters_assumed) {
    texts.push_back(
        fmt::format("the input does not show how many {} there are: {} assumed, and fewer than 3 tolerate no failure",
                    spec.coordination == cluster::Coordination::kKraft ? "controllers" : "ZooKeeper servers",
                    std::ssize(spec.coordinators) - spec.observers));
  }
  if (alternatives == Alternatives::kSimulated) return texts;
  for (const Alternative& each : facts.alternatives) {
    texts.push_back(
        fmt::format("{}, and the result may differ with {} (deployment.alternatives)", each.doubt, each.other));
  }
  return texts;
}

}  // namespace kraftsim::scenario
