// The keys of a scenario's `deployment`, and their reader.
#include "sim/scenario/deployment/deployment_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/cluster/spec.hpp"
#include "sim/scenario/object_view.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::scenario {
namespace {

bool sets_voter_count(const Override& override) {
  return std::ranges::any_of(std::array{"/cluster/controllers", "/cluster/zookeeper"}, [&](const std::string& section) {
    return override.pointer == section || override.pointer == section + "/count";
  });
}

}  // namespace

bool Alternative::is_settled_by(std::span<const Override> overrides) const {
  return std::ranges::all_of(set, [&](const std::string& text) {
    return std::ranges::count(overrides, text.substr(0, text.find('=')), &Override::pointer) > 0;
  });
}

std::vector<ObjectType> deployment_objects() {
  const ObjectType weakness{
      .name = "weakness",
      .what = "A problem of the real cluster that no run can show.",
      .fields = {{.name = "text", .required = true, .what = "Its description."},
                 {.name = "fix", .shape = Shape::kList, .what = "The settings that remove it, each as \"KEY=VALUE\"."},
                 {.name = "certain",
                  .kind = Kind::kBoolean,
                  .fallback = "false",
                  .what = "The cluster certainly fails or loses data because of it, so the verdict is FAIL."}}};
  const ObjectType alternative{
      .name = "alternative",
      .what = "Another cluster that the imported files may describe.",
      .fields = {{.name = "doubt", .required = true, .what = "What the files leave open."},
                 {.name = "assumed", .required = true, .what = "The choice that the scenario makes."},
                 {.name = "other", .required = true, .what = "The other choice."},
                 {.name = "set",
                  .shape = Shape::kList,
                  .required = true,
                  .what = "The overrides that make the other choice, each as \"POINTER=VALUE\"."}}};
  const ObjectType topic_part{.name = "topic_part",
                              .what = "A simulated topic that stands for some partitions of a real one.",
                              .fields = {{.name = "name", .required = true, .what = "The name of the simulated topic."},
                                         {.name = "title", .required = true, .what = "What an assessment calls it."}}};
  const ObjectType deployment{
      .name = "deployment",
      .what = "Facts about the real cluster that the rest of the scenario does not show.",
      .fields = {
          {.name = "format",
           .kind = Kind::kChoice,
           .choices = {kDeploymentFormats.begin(), kDeploymentFormats.end()},
           .fallback = "scenario",
           .what = "The kind of files that define the cluster. Suggestions are worded in their terms."},
          {.name = "settings_place", .what = "Where these files set Kafka's configuration."},
          {.name = "variable_prefix", .what = "The prefix of environment variables that set Kafka's configuration."},
          {.name = "fixed_settings",
           .shape = Shape::kList,
           .what = "Configuration keys that the deployment cannot set. They are never suggested."},
          {.name = "rolling_restart",
           .kind = Kind::kObject,
           .shape = Shape::kList,
           .of = "rolling_restart",
           .what = "The deployment's own rolling restarts, which begin together. The scenario's `rolling_restart` "
                   "faults take precedence."},
          {.name = "voters_assumed",
           .kind = Kind::kBoolean,
           .fallback = "false",
           .what = "The input did not state the number of voters or ZooKeeper servers. Remove this key once the count "
                   "is correct."},
          {.name = "gate_assumed",
           .kind = Kind::kBoolean,
           .fallback = "false",
           .what =
               "The input did not show what the rolling restart waits for. Remove this key once the gate is correct."},
          {.name = "wait_assumed",
           .kind = Kind::kBoolean,
           .fallback = "false",
           .what =
               "The `wait` of the rolling restart is the minReadySeconds of a Parallel StatefulSet, which Kubernetes "
               "ignores before 1.34. Remove this key if the cluster runs a later release."},
          {.name = "topic_parts",
           .kind = Kind::kObject,
           .shape = Shape::kList,
           .of = "topic_part",
           .what = "The real names of topics that had to be divided."},
          {.name = "assumptions",
           .shape = Shape::kList,
           .what = "Assumptions that the assessment lists with its verdict."},
          {.name = "conditions",
           .shape = Shape::kList,
           .what = "Assumptions on which a pass depends. They are printed in the line of the verdict."},
          {.name = "weaknesses",
           .kind = Kind::kObject,
           .shape = Shape::kList,
           .of = "weakness",
           .what = "No assessment, forecast, limit or search for failures passes while this list has an entry."},
          {.name = "alternatives",
           .kind = Kind::kObject,
           .shape = Shape::kList,
           .of = "alternative",
           .what =
               "An assessment or a forecast is inconclusive if one of these gets another verdict. The other commands "
               "do not simulate them, so their limits and searches do not pass. Remove an entry that you can rule "
               "out."},
      }};
  return {deployment, weakness, alternative, topic_part};
}

DeploymentFacts read_deployment_facts(const ObjectView& scenario, std::span<const Override> overrides) {
  const ObjectView view = scenario.object("deployment");
  const auto format = std::ranges::find(kDeploymentFormats, view.text("format")) - kDeploymentFormats.begin();
  std::vector<Weakness> weaknesses;
  for (const ObjectView& each : view.objects("weaknesses"))
    weaknesses.push_back({each.text("text"), each.texts("fix"), each.boolean("certain")});
  std::vector<Alternative> alternatives;
  for (const ObjectView& each : view.objects("alternatives"))
    alternatives.push_back({each.text("doubt"), each.text("assumed"), each.text("other"), each.texts("set")});
  std::erase_if(alternatives, [&](const Alternative& each) { return each.is_settled_by(overrides); });
  std::map<std::string, std::string> titles;
  for (const ObjectView& each : view.objects("topic_parts")) titles[each.text("name")] = each.text("title");
  return {.format = static_cast<DeploymentFormat>(format),
          .settings_place = view.text("settings_place"),
          .variable_prefix = view.text("variable_prefix"),
          .fixed_settings = view.texts("fixed_settings"),
          .voters_assumed = view.boolean("voters_assumed") && std::ranges::none_of(overrides, sets_voter_count),
          .gate_assumed = view.boolean("gate_assumed"),
          .wait_assumed = view.boolean("wait_assumed"),
          .assumptions = view.texts("assumptions"),
          .conditions = view.texts("conditions"),
          .weaknesses = std::move(weaknesses),
          .alternatives = std::move(alternatives),
          .topic_titles = std::move(titles)};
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
