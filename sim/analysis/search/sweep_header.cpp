// "points" is empty if the scenarios follow from "text", "set" and "grid".
#include "sim/analysis/search/sweep_header.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "core/base/digest.hpp"
#include "sim/analysis/experiment/kept_runs.hpp"
#include "sim/analysis/swarm/saved_part.hpp"
#include "sim/scenario/assumptions.hpp"

namespace kraftsim::search {
namespace {

/// Marks the setting that --kafka-home made. Its directory is stored apart, because shards may use different paths.
constexpr const char* kOfKafkaHome = "kafka_home";

void save_source(const report::ScenarioSource& source, Document& json) {
  json["path"] = source.path;
  json["text"] = source.text;
  json["set"] = Document::array();
  for (const scenario::Override& set : source.settings) {
    json["set"].push_back(Document::array({set.pointer, set.value}));
    if (!set.kafka_home) continue;
    json["set"].back().push_back(kOfKafkaHome);
    json[kOfKafkaHome] = *set.kafka_home;
  }
}

report::ScenarioSource parse_source(const Document& json) {
  report::ScenarioSource source{.path = json.at("path"), .text = json.at("text"), .settings = {}};
  for (const Document& set : json.at("set")) {
    source.settings.push_back({set.at(0), set.at(1)});
    if (set.back() == kOfKafkaHome && set.size() > 2) {
      source.settings.back().kafka_home = json.at(kOfKafkaHome).get<std::string>();
    }
  }
  return source;
}

/// A file without them is from a version whose recovery model ran only if the scenario asked for it.
void restore_assumptions(const Document& json, std::size_t point, scenario::Scenario& scenario) {
  if (json.contains("assumptions")) {
    const Document& saved = json.at("assumptions").at(point);
    scenario.saved_assumptions = {.sentences = saved.at("sentences"), .text = saved.at("text")};
    return;
  }
  const auto asks_for_model = [](const auto& stated) {
    const std::string& pointer = stated.first;
    return pointer.starts_with("/recovery") || pointer.ends_with("/clients/rate") || pointer.ends_with("/size");
  };
  const bool has_key = json.at("text").get<std::string>().contains(R"("recovery")");  // maybe empty
  if (!has_key && std::ranges::none_of(scenario.stated, asks_for_model))
    scenario.saved_assumptions = scenario::AssumedValues{};
}

}  // namespace

Document sweep_keys(const report::Plan& plan, const std::vector<report::Point>& points,
                    const std::vector<std::string>& until) {
  Document json;
  save_source(plan.source, json);
  json["grid"] = Document::array();
  for (const report::Axis& axis : plan.grid) json["grid"].push_back(Document::array({axis.pointer, axis.values}));
  json["points"] = Document::array();
  for (const report::ScenarioSource& source : plan.point_sources) {
    Document& saved = json["points"].emplace_back();
    save_source(source, saved);
    for (const char* key : {"path", "text"}) {
      if (saved[key] == json[key]) saved.erase(key);
    }
  }
  json["coordination"] = plan.coordination ? Document(line(*plan.coordination)) : Document();
  json["shuffle_ties"] = plan.shuffle_ties;
  json["seeds"] = saved_seeds(plan.seeds);
  Document scenarios = Document::array();
  for (const report::Point& point : points) {
    json["scenario_hashes"].push_back(kraft::hex(point.scenario.hash));
    const scenario::AssumedValues assumed = assumptions_of(point.scenario);
    json["assumptions"].push_back({{"sentences", assumed.sentences}, {"text", assumed.text}});
    std::string identity = kraft::hex(point.scenario.value_hash);
    for (const scenario::Coordination mode : point.scenario.coordination) identity += " " + line(mode);
    scenarios.push_back(identity);
  }
  json["recorded"] = report::recorded_names();
  json["plan"] = {{"scenarios", scenarios},
                  {"seeds", saved_seeds(plan.seeds)},
                  {"shuffle_ties", plan.shuffle_ties},
                  {"until", until}};
  return json;
}

report::Plan saved_sweep_plan(const Header& header) {
  report::Plan plan;
  header.with_json([&](const Document& json) {
    plan.source = parse_source(json);
    std::size_t points = 1;
    for (const Document& axis : json.at("grid")) {
      plan.grid.push_back({axis.at(0), axis.at(1)});
      points *= plan.grid.back().values.size();
    }
    for (const Document& point : json.at("points")) {
      Document whole{{"path", plan.source.path}, {"text", plan.source.text}};
      whole.update(point);
      plan.point_sources.push_back(parse_source(whole));
    }
    if (points == 0 || (!plan.point_sources.empty() && !plan.grid.empty() && plan.point_sources.size() != points)) {
      throw std::runtime_error("its scenarios do not match its grid");
    }
    if (!json.at("coordination").is_null())
      plan.coordination = scenario::mode_named(json.at("coordination").get<std::string>());
    plan.shuffle_ties = json.at("shuffle_ties");
    plan.seeds = parse_saved_seeds(json.at("seeds"));
  });
  return plan;
}

std::vector<std::string> saved_goals(const Header& header) {
  std::vector<std::string> until;
  header.with_json([&](const Document& json) { json.at("plan").at("until").get_to(until); });
  return until;
}

std::vector<std::string> not_recorded(const Header& header) {
  std::vector<std::string> recorded;
  header.with_json([&](const Document& json) { json.at("recorded").get_to(recorded); });
  std::vector<std::string> names = report::recorded_names();
  std::erase_if(names, [&](const std::string& name) { return std::ranges::count(recorded, name) > 0; });
  return names;
}

std::vector<report::Point> saved_points(const Header& header, const report::Plan& plan) {
  std::vector<std::string> hashes;
  header.with_json([&](const Document& json) { json.at("scenario_hashes").get_to(hashes); });
  std::vector<report::Point> points;
  try {  // The hash covers the profile and the checkpoint, so without it they are read if they are there.
    points = points_of(plan, /*side_files=*/hashes.empty());
  } catch (const scenario::ScenarioError&) {  // an error that is not about a side file is thrown again
    points = points_of(plan, /*side_files=*/false);
  }
  for (std::size_t i = 0; i < std::min(hashes.size(), points.size()); ++i) {
    std::from_chars(hashes[i].data(), hashes[i].data() + hashes[i].size(), points[i].scenario.hash, 16);
  }
  header.with_json([&](const Document& json) {
    for (std::size_t i = 0; i < points.size(); ++i) restore_assumptions(json, i, points[i].scenario);
  });
  return points;
}

}  // namespace kraftsim::search
