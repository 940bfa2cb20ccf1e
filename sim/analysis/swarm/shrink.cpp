// Removals are in the end tried with all seeds, since they decide whether the result is minimal; what only makes the
// text easier to read (round numbers, shorter faults) with its own seed. Rounds follow until one changes nothing.
#include "sim/analysis/swarm/shrink.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/digest.hpp"
#include "sim/observe/check/known_bugs.hpp"
#include "sim/model/spec/target.hpp"
#include "sim/observe/narrative/impact.hpp"
#include "sim/run/warm_up_cache.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/support/document.hpp"
#include "sim/support/duration_text.hpp"
#include "sim/analysis/swarm/expectation_failure.hpp"
#include "sim/analysis/swarm/swarm.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::Target;
using Pointer = Document::json_pointer;

/// Every removal that loses the failure costs one run per seed, and runs on the Kafka engine are slow.
constexpr std::uint64_t kOtherSeedsOnEngine = 2;
/// A smaller document can be far more expensive to run there: with a lower network latency, Kafka's voters exchange
/// many more requests in an election. Such a candidate is abandoned at this multiple of the first run's events.
constexpr std::uint64_t kEventBudgetFactor = 2;
constexpr std::uint64_t kLeastEventBudget = 4'096;

/// The act of a fault: its member that is an object.
Document* act_of(Document& fault) {
  for (auto& member : fault.items()) {
    if (member.value().is_object() && member.key() != "when") return &member.value();
  }
  return nullptr;
}

std::int64_t count_of(const Document& document, const char* role) {
  return document.value(Pointer(fmt::format("/cluster/{}/count", role)), std::int64_t{3});
}

/// Whether the document runs in this metadata mode, which is the first that it lists.
bool runs_in(const Document& document, Coordination mode) {
  const Document stated = document.value("coordination", Document(line(Coordination::kKraft)));
  return (stated.is_array() && !stated.empty() ? stated.front() : stated) == line(mode);
}

/// A failed ENSURE is identified by its text up to the values.
std::string identity(const RunResult& run) {
  const std::string invariant = run.invariant.value_or("");
  if (invariant == "Assertion") return invariant + " " + run.detail.substr(0, run.detail.find(" failed"));
  return invariant + " " + known_bug_of(run);
}

/// The engines that the scenario's controllers run on.
std::set<cluster::Engine> engines_of(const Scenario& scenario) {
  std::set<cluster::Engine> engines;
  for (const cluster::NodeSpec& node : scenario.spec(scenario.coordination.front()).coordinators) {
    engines.insert(node.engine);
  }
  return engines;
}

/// What becomes of the number of a node when nodes are taken away; none: it is one of them.
using Renumber = std::function<std::optional<std::int64_t>(std::int64_t)>;

Renumber without_node(std::int64_t gone) {
  return [=](std::int64_t number) { return number == gone ? std::nullopt : std::optional(number - (number > gone)); };
}

/// The nodes of one section of "cluster".
struct NodeRole {
  const char* section;
  Target::Kind kind;    // of the targets that name one of them
  bool is_coordinator;  // "coordinator:N" names one too
};

/// A target with another number; none if it means nobody any more.
std::optional<std::string> renumbered(const std::string& text, const NodeRole& role, std::int64_t count,
                                      const Renumber& renumber) {
  auto target = cluster::parse_target(text);
  if (!target) return text;
  const bool has_role =
      target->kind == role.kind || (role.is_coordinator && target->kind == Target::Kind::kCoordinator);
  if (role.kind == Target::Kind::kBroker && count == 0 &&
      (has_role || selects_one_broker(*target) || target->kind == Target::Kind::kAllBrokers)) {
    return {};
  }
  if (target->number == 0 || !has_role) return text;
  const auto number = renumber(target->number);
  if (!number) return {};
  target->number = static_cast<std::int32_t>(*number);
  return line(*target);
}

/// Rewrites all targets within `value`; false if something that needs one has none left.
bool renumber_targets(Document& value, const NodeRole& role, std::int64_t count, const Renumber& renumber) {
  if (value.is_string()) {
    auto text = renumbered(value.get<std::string>(), role, count, renumber);
    if (text) value = *text;
    return text.has_value();
  }
  if (value.is_array()) {
    Document left = Document::array();
    for (Document& item : value) {
      if (renumber_targets(item, role, count, renumber) && std::find(left.begin(), left.end(), item) == left.end()) {
        left.push_back(item);
      }
    }
    value = std::move(left);
    return !value.empty();
  }
  for (auto& member : value.items()) {
    if (member.value().is_structured() || member.value().is_string()) {
      if (!renumber_targets(member.value(), role, count, renumber)) return false;
    }
  }
  return true;
}

/// Appends the parts of `value` that the field table lets a file omit, each before its own parts: optional keys and the
/// entries of lists and maps. Lists go from their end, so that a removal does not change the later pointers.
void add_optional_parts(const Document& value, const Field& field, const Pointer& at, std::vector<Pointer>& parts) {
  if (value.is_array() && field.shape != Shape::kOne) {
    for (std::size_t i = value.size(); i-- > 0;) {
      parts.push_back(at / i);
      add_optional_parts(value[i], field, at / i, parts);
    }
  }
  if (!value.is_object()) return;
  for (const auto& [name, member] : value.items()) {
    if (field.kind == Kind::kObject) {
      const ObjectType& type = object_type(field.of);
      const Field* const key = type.find(name);
      ENSURE(key != nullptr, name);  // the document has been read
      const auto has_it = [&](const auto& names) { return std::ranges::count(names, key->name) > 0; };
      if (!key->required && std::ranges::none_of(type.one_of, has_it)) parts.push_back(at / name);
      add_optional_parts(member, *key, at / name, parts);
    } else if (field.kind == Kind::kNodes) {
      parts.push_back(at / name);
      add_optional_parts(member, {.name = {}, .kind = Kind::kObject, .of = "node"}, at / name, parts);
    } else if (field.kind == Kind::kConfig || field.kind == Kind::kService) {
      parts.push_back(at / name);
    }
  }
}

/// Whether this part stays in any case. It identifies the file or its run, or the other steps need it to exist.
bool is_kept(const Pointer& pointer) {
  const std::string text = pointer.to_string();
  if (text.starts_with("/replay")) return text != "/replay/shuffle_ties";
  return text.starts_with("/coordination") || text == "/$schema" || text == "/name" || text == "/cluster" ||
         text == "/faults";
}

/// Whether removing this part leaves the cluster as it is, and makes no fault longer and no topic or client different.
bool only_reduces(const Pointer& pointer) {
  const std::string text = pointer.to_string();
  const std::string& name = pointer.back();
  if (text.find("/rolling_restart/") != std::string::npos || text.find("/when") != std::string::npos) return false;
  if (text.starts_with("/faults/")) {
    return name != "at" && name != "for" && name != "restart_after" && name != "times" && name != "until";
  }
  if (text.starts_with("/workload/")) {
    return pointer.parent_pointer() == Pointer("/workload") || name == "producers" || name == "consumers" ||
           name == "zookeeper_sessions" || name == "zookeeper_writes_every" || name == "rivals";
  }
  return pointer.parent_pointer() == Pointer("/expect") || text == "/sometimes" || text == "/replay/shuffle_ties";
}

class Shrinker {
 public:
  Shrinker(const Document& document, const std::string& path, const ShrinkOptions& options)
      : path_(path), options_(options), best_(without_foreign_expectations(document)) {
    if (!best_.contains("cluster")) best_["cluster"] = Document::object();
    if (!best_.contains("replay")) set_replay_seed(best_, 1);
    if (!best_.contains("faults")) best_["faults"] = Document::array();
  }

  ShrinkResult shrink() {
    ShrinkResult result;
    result.before = size_of(best_);
    best_run_ = run(best_);
    result.run = best_run_;
    result.decided = !cut_short_;
    if (best_run_.verdict == Verdict::kViolated) {
      wanted_ = identity(best_run_);
      const Scenario scenario = read_text(text_of(best_), path_);
      engines_ = engines_of(scenario);
      if (on_engine()) event_budget_ = std::max(kLeastEventBudget, best_run_.events * kEventBudgetFactor);
      expectation_ = ExpectationFailure::of(scenario, best_run_);
      if (!keeps_cluster() && !options_.only_faults) best_.erase("expect");
      minimal_ = true;
      write_out_times();
      if (on_engine()) seeds_ = 0;
      Document calm = best_;
      calm["faults"].clear();
      try_removal(std::move(calm));  // while there is most to fail; a smaller cluster may need one of them
      if (on_engine() && !options_.only_faults) drop_liveness();
      const std::uint64_t other_seeds =
          on_engine() ? std::min(options_.other_seeds, kOtherSeedsOnEngine) : options_.other_seeds;
      for (const bool thorough : {false, true}) {  // what costs a run each before what costs one a seed
        seeds_ = thorough ? other_seeds : 0;
        refused_.clear();
        while (round() && minimal_) {
        }
      }
      note();
      result.run = best_run_;
      result.minimal = minimal_;
    }
    result.document = best_;
    result.after = size_of(best_);
    result.runs = runs_;
    result.engine_error = engine_error_;
    return result;
  }

 private:
  [[nodiscard]] bool on_engine() const { return !best_run_.engine_release.empty(); }

  [[nodiscard]] bool fails_property() const { return best_run_.invariant == kPropertyFailure; }
  [[nodiscard]] bool keeps_cluster() const { return expectation_ || fails_property(); }

  [[nodiscard]] RunResult run(const Document& document) {
    ++runs_;
    RunOptions run_options;
    run_options.warm_ups = &warm_ups_;
    run_options.keep_going = [this](std::uint64_t events, Time) {
      cut_short_ = options_.keep_going && !options_.keep_going();
      return !cut_short_ && (!event_budget_ || events <= *event_budget_);
    };
    RunResult result = run_document(document, path_, run_options);
    if (options_.property != nullptr && !cut_short_) judge_by_property(document, result);
    return result;
  }

  /// Replaces the verdict with the property's. A run that ends differently from the first could fail it trivially.
  void judge_by_property(const Document& document, RunResult& result) {
    const std::pair outcome(result.verdict, identity(result));
    if (!own_outcome_) own_outcome_ = outcome;
    const bool fails = outcome == own_outcome_ && options_.property->apply(document, result) == Verdict::kViolated;
    if (!fails) result.set_passed();
  }

  bool fails(const Document& document) {
    if (options_.keep_going && !options_.keep_going()) minimal_ = false;
    if (!minimal_) return false;
    try {
      if (on_engine() && !same_engines(document)) return false;
      RunResult result = run(document);
      if (result.verdict != Verdict::kViolated) return false;
      if (identity(result) != wanted_) return false;
      if (expectation_ && !expectation_->recurs_in(result)) return false;
      if (keeps_cluster() && hides_loss(result)) return false;
      best_run_ = std::move(result);
      best_ = document;
      if (options_.on_smaller) options_.on_smaller(size_of(best_));
      return true;
    } catch (const ScenarioError&) {
      return false;  // without that part it is no scenario
    } catch (const external::EngineError& error) {
      if (error.kind() == external::EngineError::Kind::kUnsupported) return false;
      if (error.kind() != external::EngineError::Kind::kInterrupted) engine_error_ = error;
      minimal_ = false;
      return false;
    }
  }

  /// Without the producers whose records were lost, the same loss is only a possible one.
  [[nodiscard]] bool hides_loss(const RunResult& smaller) const {
    return data_loss(best_run_.measures) == measure::DataLoss::kObserved &&
           data_loss(smaller.measures) == measure::DataLoss::kPossible;
  }

  [[nodiscard]] bool same_engines(const Document& document) const {
    return document.value("kafka", "") == best_.value("kafka", "") &&
           engines_of(read_text(text_of(document), path_)) == engines_;
  }

  /// Every candidate that no longer fails would otherwise run the liveness phase.
  void drop_liveness() {
    Document candidate = best_;
    if (candidate.erase("liveness") > 0) fails(candidate);
  }

  /// A time that is drawn or awaited can be made neither rounder nor earlier: with one, faults are written as they
  /// struck. A failed expectation keeps its conditions, which are part of the procedure under test.
  void write_out_times() {
    const auto is_drawn = [this](const Document& fault) {
      return fault.contains("between") || (!keeps_cluster() && fault.contains("when"));
    };
    if (std::ranges::none_of(best_["faults"], is_drawn)) return;
    Document written = best_;
    set_faults(written, best_run_.faults);
    fails(written);
  }

  /// Takes the candidate if it fails, with its own seed or another. What was refused once is not tried again.
  bool try_removal(Document candidate) {
    kraft::Digest digest;
    digest.add(text_of(candidate));
    if (refused_.contains(digest.value())) return false;
    if (fails(candidate)) return true;
    const std::string own = candidate["replay"].value("seed", "1");
    for (std::uint64_t seed = 1; seed <= seeds_ && minimal_; ++seed) {
      set_replay_seed(candidate, seed);
      if (std::to_string(seed) != own && fails(candidate)) return true;
    }
    refused_.insert(digest.value());
    return false;
  }

  bool round() {
    bool smaller = shorten();
    if (options_.only_faults) {
      smaller |= drop_faults();
      smaller |= drop_first_condition();
      return simplify() || smaller;
    }
    smaller |= lighten_load();
    smaller |= drop_faults();
    if (!keeps_cluster()) smaller |= fewer_nodes();
    smaller |= drop_settings();
    smaller |= simplify();
    return smaller;
  }

  // ---- the horizon ----

  [[nodiscard]] static Document with_duration(const Document& document, Duration duration) {
    Document shorter = document;
    shorter["duration"] = duration_value(duration);
    Document faults = Document::array();
    for (const Document& fault : document["faults"]) {
      const auto at = parse_duration(fault.value("at", "0s"));
      if (at.value && *at.value < duration) faults.push_back(fault);
    }
    shorter["faults"] = faults;
    return shorter;
  }

  bool shorten() {
    using std::chrono::milliseconds;
    if (fails_property() || (expectation_ && expectation_->needs_whole_run())) return false;
    const auto stated = parse_duration(best_["duration"].get<std::string>());
    if (!stated.value) return false;
    const auto shorter = [&](Duration wanted) {
      const Duration duration = std::max<Duration>(milliseconds(1), std::chrono::ceil<milliseconds>(wanted));
      return duration < *stated.value && fails(with_duration(best_, duration));
    };
    const Duration until = best_run_.began ? best_run_.violated_at.time_since_epoch() : Duration{};
    return shorter(until + milliseconds(1)) || shorter(*stated.value / 2) ||
           shorter(*stated.value * 3 / 4);
  }

  // ---- the load ----

  /// Fewer topics a second, which also makes every further run a shorter one.
  bool lighten_load() {
    bool lighter = false;
    for (std::size_t i = 0; best_.contains("workload") && i < best_["workload"].size(); ++i) {
      const Pointer every(fmt::format("/workload/{}/create_topics/every", i));
      for (int factor = 8; factor > 1 && best_.contains(every); factor /= 2) {
        const auto stated = parse_duration(best_[every].get<std::string>());
        if (!stated.value || *stated.value * factor > std::chrono::seconds(1)) continue;
        Document candidate = best_;
        candidate[every] = duration_value(*stated.value * factor);
        lighter |= fails(candidate);
      }
      for (const char* kind : {"producers", "consumers"}) {
        const Pointer count(fmt::format("/workload/{}/clients/{}", i, kind));
        if (!best_.contains(count) || best_[count] <= 1) continue;
        Document candidate = best_;
        candidate[count] = 1;
        lighter |= fails(candidate);
      }
    }
    return lighter;
  }

  // ---- faults ----

  bool drop_faults() {
    bool smaller = false;
    std::size_t chunk = best_["faults"].size();
    while (chunk > 0) {
      std::size_t begin = 0;
      while (begin < best_["faults"].size()) {
        Document candidate = best_;
        Document& faults = candidate["faults"];
        const std::size_t end = std::min(begin + chunk, faults.size());
        faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(begin),
                     faults.begin() + static_cast<std::ptrdiff_t>(end));
        if (try_removal(std::move(candidate))) {
          smaller = true;
        } else {
          begin += chunk;
        }
      }
      chunk /= 2;
    }
    return smaller;
  }

  /// The condition of a later fault keeps it from overlapping with an earlier one.
  bool drop_first_condition() {
    Document candidate = best_;
    return candidate["faults"].size() == 1 && candidate["faults"][0].erase("when") > 0 && fails(candidate);
  }

  // ---- nodes ----

  /// With so many nodes of a role; faults, exceptions and changes of the voters that are left without a target go.
  [[nodiscard]] static Document with_nodes(const Document& document, const NodeRole& role, const char* which,
                                           std::int64_t count, const Renumber& renumber) {
    Document fewer = document;
    fewer["cluster"][role.section][which] = count;
    if (role.kind == Target::Kind::kController) renumber_changes(fewer, renumber);
    Document faults = Document::array();
    for (Document fault : document["faults"]) {
      Document* act = act_of(fault);
      if (fault.contains("when") && !renumber_targets(fault["when"], role, count, renumber)) continue;
      if (act == nullptr || renumber_targets(*act, role, count, renumber)) faults.push_back(std::move(fault));
    }
    fewer["faults"] = faults;
    if (document["cluster"].contains("nodes")) {
      Document nodes = Document::object();
      for (const auto& node : document["cluster"]["nodes"].items()) {
        if (const auto name = renumbered(node.key(), role, count, renumber)) nodes[*name] = node.value();
      }
      fewer["cluster"]["nodes"] = nodes;
    }
    if (role.kind == Target::Kind::kBroker) limit_replication(fewer, count);
    return fewer;
  }

  static void renumber_changes(Document& document, const Renumber& renumber) {
    if (!document.contains("workload")) return;
    Document left = Document::array();
    for (Document item : document["workload"]) {
      std::optional<std::int64_t> number = 1;
      for (const char* act : {"add_voter", "remove_voter"}) {
        if (!item.contains(act)) continue;
        number = renumber(item[act]["controller"].get<std::int64_t>());
        if (number) item[act]["controller"] = *number;
      }
      if (number) left.push_back(std::move(item));
    }
    document["workload"] = std::move(left);
  }

  static void limit_replication(Document& document, std::int64_t brokers) {
    const auto limit = [&](Document& list, const char* within) {
      Document left = Document::array();
      for (Document item : list) {
        if (*within != '\0' && !item.contains(within)) {
          left.push_back(item);
          continue;
        }
        Document& what = *within != '\0' ? item[within] : item;
        what["replication"] = std::min<std::int64_t>(brokers, what.value("replication", std::int64_t{1}));
        if (brokers > 0) left.push_back(item);
      }
      list = left;
    };
    if (document["cluster"].contains("topics")) limit(document["cluster"]["topics"], "");
    if (document.contains("workload")) limit(document["workload"], "create_topics");
  }

  bool fewer_nodes() {
    const bool has_controllers = !runs_in(best_, Coordination::kZookeeper);
    bool smaller = fewer_of({"brokers", Target::Kind::kBroker, false}, 0);
    if (has_controllers) {
      const NodeRole controllers{"controllers", Target::Kind::kController, true};
      smaller |= fewer_observers(controllers);
      smaller |= fewer_of(controllers, 1);
    }
    if (runs_in(best_, Coordination::kKraft)) return smaller;
    return fewer_of({"zookeeper", Target::Kind::kZookeeper, !has_controllers}, 1) || smaller;
  }

  bool fewer_observers(const NodeRole& controllers) {
    const Pointer observers("/cluster/controllers/observers");
    const std::int64_t voters = count_of(best_, "controllers");
    for (std::int64_t count = 0; count < best_.value(observers, std::int64_t{0}); ++count) {
      const Renumber drop = [&](std::int64_t number) {
        return number <= voters + count ? std::optional(number) : std::nullopt;
      };
      if (try_removal(with_nodes(best_, controllers, "observers", count, drop))) return true;
    }
    const std::int64_t all = best_.value(observers, std::int64_t{0});
    for (std::int64_t gone = voters + 1; gone < voters + all; ++gone) {
      if (try_removal(with_nodes(best_, controllers, "observers", all - 1, without_node(gone)))) return true;
    }
    return false;
  }

  bool fewer_of(const NodeRole& role, std::int64_t least) {
    bool smaller = false;
    for (std::int64_t count = least; count < count_of(best_, role.section); ++count) {
      // Whoever is too many is taken for another.
      const std::int64_t gone = count_of(best_, role.section) - count;
      const Renumber fold = [&](std::int64_t number) {
        if (number > count + gone) return std::optional(number - gone);  // an observer
        return std::optional(number <= count ? number : 1);
      };
      if (try_removal(with_nodes(best_, role, "count", count, fold))) smaller = true;
    }
    const std::int64_t count = count_of(best_, role.section) - 1;
    for (std::int64_t gone = 1; count >= least && gone <= count + 1; ++gone) {
      if (try_removal(with_nodes(best_, role, "count", count, without_node(gone)))) return true;
    }
    return smaller;
  }

  // ---- load and settings ----

  bool drop_settings() {
    std::vector<Pointer> parts;
    add_optional_parts(best_, {.name = {}, .kind = Kind::kObject, .of = "scenario"}, Pointer(), parts);
    bool smaller = false;
    for (const Pointer& pointer : parts) {
      if (!best_.contains(pointer) || is_kept(pointer) || (keeps_cluster() && !only_reduces(pointer))) continue;
      Document candidate = best_;
      Document& parent = candidate.at(pointer.parent_pointer());
      if (parent.is_array()) {
        parent.erase(static_cast<std::size_t>(std::stoul(pointer.back())));
      } else {
        parent.erase(pointer.back());
      }
      // Without its count, a role can have more nodes.
      if (size_of(candidate).nodes <= size_of(best_).nodes) smaller |= try_removal(std::move(candidate));
    }
    return smaller;
  }

  // ---- what reads more easily ----

  /// Shorter faults and round times. Each step makes a text or a length smaller, so this ends.
  bool simplify() {
    bool simpler = false;
    for (std::size_t i = 0; i < best_["faults"].size(); ++i) {
      simpler |= rounder(Pointer(fmt::format("/faults/{}/at", i)));
      Document fault = best_["faults"][i];
      for (const auto& act : fault.items()) {
        if (!act.value().is_object()) continue;
        for (const char* key : {"for", "restart_after", "fsync", "write"}) {
          simpler |= rounder(Pointer(fmt::format("/faults/{}/{}/{}", i, act.key(), key)));
        }
      }
    }
    if (keeps_cluster() || options_.only_faults) return simpler;
    for (const char* pointer : {"/warm_up", "/cluster/topics/0/count", "/cluster/topics/0/partitions"}) {
      const Pointer at(pointer);
      if (!best_.contains(at)) continue;
      Document candidate = best_;
      candidate[at] = candidate[at].is_number() ? Document(1) : Document("0s");
      if (candidate != best_) simpler |= fails(candidate);
    }
    return simpler;
  }

  bool rounder(const Pointer& pointer) {
    if (!best_.contains(pointer) || !best_[pointer].is_string()) return false;
    const std::string now = best_[pointer].get<std::string>();
    const auto length = parse_duration(now);
    if (!length.value) return false;
    for (const std::int64_t unit_ms : {1000, 500, 100, 50, 10, 1}) {
      const Duration unit = std::chrono::milliseconds(unit_ms);
      const std::string text = duration_value((*length.value + unit / 2) / unit * unit);
      if (text.size() >= now.size() || text == "0s") continue;
      Document candidate = best_;
      candidate[pointer] = text;
      if (fails(candidate)) return true;
    }
    return false;
  }

  void note() {
    for (const char* whole :
         {"/workload", "/cluster/topics", "/cluster/brokers/config", "/cluster/controllers/config"}) {
      const Pointer at(whole);
      if (best_.contains(at) && best_[at].empty()) best_.at(at.parent_pointer()).erase(at.back());
    }
    const std::string from = best_.value("name", path_.find('<') == std::string::npos ? path_ : "");
    const std::string bug = known_bug_of(best_run_);
    const std::string violated = fails_property() ? "the property " + options_.property->name : *best_run_.invariant;
    edit(best_, [&](Scenario& stated) {
      stated.description = fmt::format("Shrunk{}{}: violates {}{}.", from.empty() ? "" : " from ", from, violated,
                                       bug.empty() ? "" : " (" + check::bug_label(bug) + ")");
    });
    if (!best_["replay"].value("shuffle_ties", false)) best_["replay"].erase("shuffle_ties");
    edit_replay(best_, [&](Replay& replay) {
      replay.property = fails_property() ? options_.property->name : "";
      replay.invariant = fails_property() ? "" : *best_run_.invariant;
    });
    set_replay_outcome(best_, best_run_.digest, best_run_.engine_builds);
  }

  std::string path_;
  const ShrinkOptions& options_;
  std::uint64_t seeds_ = options_.other_seeds;  // with which a removal is tried beside its own
  Document best_;
  RunResult best_run_;
  WarmUpCache warm_ups_;
  std::string wanted_;
  std::optional<std::pair<Verdict, std::string>> own_outcome_;  // of the first run, without the property
  std::set<cluster::Engine> engines_;
  std::optional<std::uint64_t> event_budget_;  // of one run
  std::optional<external::EngineError> engine_error_;
  std::optional<ExpectationFailure> expectation_;  // none: an invariant is violated
  std::set<std::uint64_t> refused_;  // digests of candidates
  bool minimal_ = false;  // nothing was left out so far
  bool cut_short_ = false;  // the last run
  std::uint64_t runs_ = 0;
};

}  // namespace

ScenarioSize size_of(const Document& document) {
  const auto entries = [&](const char* pointer) {
    return document.contains(Pointer(pointer)) ? document.at(Pointer(pointer)).size() : 0;
  };
  std::int64_t nodes = count_of(document, "brokers");
  if (!runs_in(document, Coordination::kKraft)) nodes += count_of(document, "zookeeper");
  if (!runs_in(document, Coordination::kZookeeper)) {
    nodes += count_of(document, "controllers");
    nodes += document.value(Pointer("/cluster/controllers/observers"), std::int64_t{0});
  }
  return {entries("/faults"), static_cast<std::size_t>(nodes), entries("/workload") + entries("/cluster/topics")};
}

ShrinkResult shrink(const Document& document, const std::string& path, const ShrinkOptions& options) {
  return Shrinker(document, path, options).shrink();
}

}  // namespace kraftsim::scenario
