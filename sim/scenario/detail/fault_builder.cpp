// Reading what a fault declares as its keys. What the field table can say about a key has been checked; here come the
// rules that join several.
#include "sim/scenario/detail/fault_builder.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/versions.hpp"
#include "sim/scenario/detail/condition_builder.hpp"
#include "sim/scenario/engine_support.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/detail/upgrade_checks.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::Fault;
using cluster::FaultAction;
using cluster::Key;
using cluster::Target;
using kraft::Duration;
using kraft::Time;

/// Puts what an object states into the members that its keys stand for.
class Reads final : public cluster::Keys {
 public:
  Reads(const ObjectView& view, const FaultSurroundings& surroundings, Problems& problems)
      : view_(view), surroundings_(surroundings), problems_(problems) {}

  void targets(const Key& key, std::vector<Target>& targets) override {
    targets = named(key, view_.items(key.name));
  }
  void groups(const Key& key, std::vector<std::vector<Target>>& groups) override {
    for (const ObjectView::Item& group : view_.items(key.name)) {
      std::vector<ObjectView::Item> members;
      for (std::size_t i = 0; i < group.value->items.size(); ++i) {
        members.push_back({&group.value->items[i], pointer_to(group.pointer, i)});
      }
      if (group.value->kind == Value::Kind::kArray && members.empty()) {
        problems_.add(group.value->place, group.pointer, "expected at least one node, got an empty group");
      }
      groups.push_back(named(key, members));
    }
  }
  void span(const Key& key, cluster::Span& span) override { span = view_.span(key.name); }
  void duration(const Key& key, Duration& duration) override { duration = view_.duration(key.name); }
  void latency(const Key& key, engine::Quantiles& latency) override {
    latency = view_.latency(key.name).value_or(latency);
  }
  void rate(const Key& key, std::int64_t& rate) override { rate = view_.rate(key.name).value_or(rate); }
  void share(const Key& key, std::uint32_t& share) override { share = view_.fraction(key.name).value_or(share); }
  void flag(const Key& key, bool& flag) override { flag = view_.boolean(key.name); }
  void number(const Key& key, std::optional<std::int64_t>& number) override {
    if (view_.has(key.name)) number = view_.integer(key.name);
  }
  void offsets(const Key& key, std::vector<std::int64_t>& offsets) override {
    for (const ObjectView::Item& item : view_.items(key.name)) {
      const auto offset = ValueReader(nullptr).integer(*item.value, item.pointer, key.min, key.max);
      if (offset) offsets.push_back(*offset);
    }
  }
  void settings(const Key& key, cluster::ConfigValues& settings) override {
    const Value* stated = view_.find(key.name);
    if (stated == nullptr) return;
    for (const Member& member : stated->members) {
      const auto known = std::ranges::find(known_keys(), member.name, [](const KnownKey& k) { return k.key.name; });
      if (known == known_keys().end()) continue;  // which was said
      if (const auto value = ValueReader(nullptr).config(member.value, {}, known->key)) settings[member.name] = *value;
    }
  }
  void release(const Key& key, std::string& release) override {
    if (cluster::is_release(view_.text(key.name))) release = view_.text(key.name);
  }
  void metadata_version(const Key& key, std::string& version) override {
    if (!view_.has(key.name)) return;
    version = view_.text(key.name);
    refuse(key.name, mistake_in_admin_change(surroundings_.clusters));
  }
  void voters(const Key& key, std::optional<std::string>& voters) override {
    if (view_.has(key.name)) voters = view_.text(key.name);
  }
  void node_change(const cluster::NodeChange& change) override {
    if (!change.kafka.empty()) refuse("kafka", mistake_in_release(change.kafka, surroundings_.clusters));
    const std::string outside_kraft = mistake_in_quorum_files(surroundings_.clusters);
    if (change.delete_quorum_state) refuse("delete_quorum_state", outside_kraft);
    if (!change.voters) return;
    refuse("voters",
           outside_kraft.empty() ? mistake_in_voters(*change.voters, surroundings_.mistake_in) : outside_kraft);
  }
  void word(const Key& key, const std::vector<std::string_view>& words, std::optional<std::size_t>& which) override {
    const auto word = std::ranges::find(words, view_.text(key.name));
    if (word != words.end()) which = static_cast<std::size_t>(word - words.begin());
  }

 private:
  void refuse(std::string_view key, const std::string& mistake) {
    if (!mistake.empty()) view_.wrong(problems_, key, mistake);
  }
  std::vector<Target> named(const Key& key, const std::vector<ObjectView::Item>& items) {
    std::vector<Target> result;
    for (const ObjectView::Item& item : items) {
      const auto target = ValueReader(nullptr).target(*item.value, item.pointer);
      if (!target) continue;
      const auto& mistake_in = key.accepts_clients ? surroundings_.mistake_in_link_end : surroundings_.mistake_in;
      std::string mistake = mistake_in(*target);
      if (!mistake.empty()) problems_.add(item.value->place, item.pointer, std::move(mistake));
      if (std::ranges::find(result, *target) != result.end()) {
        problems_.add(item.value->place, item.pointer, fmt::format("'{}' is listed twice", line(*target)));
      }
      result.push_back(*target);
    }
    return result;
  }

  const ObjectView& view_;
  const FaultSurroundings& surroundings_;
  Problems& problems_;
};

class FaultBuilder {
 public:
  FaultBuilder(const FaultSurroundings& surroundings, Problems& problems)
      : surroundings_(surroundings), problems_(problems) {}

  std::optional<Fault> build(const ObjectView& view) {
    Fault fault;
    times(view, fault);
    auto action = act(view);
    if (!action) return std::nullopt;
    const cluster::FaultModes modes = traits(*action).modes;
    if (modes == cluster::FaultModes::kKraft && !surroundings_.kraft) {
      view.wrong(problems_, {},
                 "this fault requires coordination \"kraft\": disk contents are not modelled in other modes");
    }
    for (const cluster::ClusterSpec& spec : surroundings_.clusters) {
      if (modes == cluster::FaultModes::kNotMigration && spec.coordination == cluster::Coordination::kMigration) {
        view.wrong(problems_, {}, R"(expected coordination "kraft" or "zookeeper" for this fault, got "migration")");
      }
      if (auto refusal = engine_refuses_fault(*action, spec)) {
        view.wrong(problems_, cluster::info_of(*action).name, *std::move(refusal));
      }
    }
    fault.action = std::move(*action);
    return fault;
  }

  std::optional<FailureRate> build_rate(const ObjectView& view) {
    const auto is_stated = [&](const FaultAction& kind) {
      return object_type("failure_rate").find(info_of(kind).name) != nullptr && view.has(info_of(kind).name);
    };
    const auto kind = std::ranges::find_if(kinds_, is_stated);
    if (kind == kinds_.end() || problems_.any_within(view.pointer())) return std::nullopt;
    const std::optional<double> per_year = occurrences_per_year(view.text("rate"));
    if (!per_year) {
      view.wrong(problems_, "rate",
                 fmt::format(R"(expected a number per year, month, week, day or hour, such as "4/year", got '{}')",
                             view.text("rate")));
    }
    const auto each = std::ranges::find(FailureRate::kEachNames, view.text("each")) - FailureRate::kEachNames.begin();
    FailureRate rate{.name = view.text("name"),
                     .source = view.text("source"),
                     .each = static_cast<FailureRate::Each>(each),
                     .per_year = per_year.value_or(0),
                     .action = *kind,
                     .racks = view.has("racks") ? static_cast<std::size_t>(view.count("racks")) : 0};
    if (rate.racks > 0 && rate.each != FailureRate::Each::kSite) {
      view.wrong(problems_, "racks", fmt::format(R"(expected "each": "site" with it, got '{}')", view.text("each")));
    }
    const ObjectView object = view.object(info_of(*kind).name);
    Reads reads(object, surroundings_, problems_);
    cluster::go_over(rate.action, reads);
    for (const auto& mistake : cluster::mistakes(with_targets(rate.action, {Target{}}))) report(object, mistake);
    const bool is_roll = traits(rate.action).is_roll();
    if (!is_roll && cluster::span_of(rate.action) == cluster::Span()) {
      object.wrong(problems_, {}, fmt::format(R"(expected the time until it is repaired, as "{}", got none)",
                               traits(rate.action).ends_processes() ? "restart_after" : "for"));
    }
    const bool is_for_cluster = rate.each == FailureRate::Each::kCluster;
    if (const bool has_target = !first_targets(rate.action).empty();
        has_target != is_for_cluster && (has_target || !is_roll)) {
      object.wrong(problems_, {},
                   has_target ? R"(expected no target, because "each" selects it; use "each": "cluster" to name one)"
                              : R"(expected a target, or "each" with the nodes that have this rate, got neither)");
    }
    return rate;
  }

 private:
  void times(const ObjectView& view, Fault& fault) {
    fault.at = fault.latest = Time(view.duration("at"));
    if (const auto range = view.range("between")) {
      fault.at = Time(range->low);
      fault.latest = Time(range->high);
    }
    if (surroundings_.duration > Duration::zero() && fault.latest >= Time(surroundings_.duration)) {
      view.wrong(problems_, view.has("between") ? "between" : "at",
                 fmt::format("expected a time before the end of the run, got {}; the run lasts {}",
                             kraft::line(fault.latest.time_since_epoch()),
                             kraft::line(surroundings_.duration)));
    }
    if (view.has("when")) when(view.object("when"), fault);
    const bool is_roll = kind_of(view) != nullptr && traits(*kind_of(view)).is_roll();
    const bool has_time = view.has("at") || view.has("between");
    if (view.has("at") && view.has("between")) {
      view.wrong(problems_, {}, "expected exactly one of at, between, got several");
    } else if (!has_time && !is_roll && !fault.condition && kind_of(view) != nullptr &&
               !problems_.any_within(view.pointer())) {
      view.wrong(problems_, {}, "expected exactly one of at, between, got none");
    }
    for (const std::string_view key : {"every", "times", "until"}) {
      if (!is_roll || !view.has(key)) continue;
      return view.wrong(problems_, key,
                        fmt::format("a rolling restart does not take \"{}\", because its duration is not known in "
                                    "advance; list it once for each repetition", key));
    }
    fault.every = view.span("every");
    if (view.has("times")) fault.times = view.count("times");
    if (const auto until = view.maybe_duration("until")) fault.until = Time(*until);
    if (view.has("until") && fault.until <= fault.latest) view.wrong(problems_, "until",
                                                                     "expected a time after the start of the fault");
    if (view.has("times") && !view.has("every")) {
      view.wrong(problems_, "times", "\"times\" requires a repeat interval; add \"every\"");
    }
    if (view.has("every") && !view.has("times") && !view.has("until")) fault.until = Time(surroundings_.duration);
  }

  void when(const ObjectView& view, Fault& fault) {
    if (view.has("migration")) {
      fault.when = view.text("migration");
      check_migration_event(view, problems_);
    } else if (view.has("metric") || view.has("state")) {
      fault.condition = read_condition(view, surroundings_, problems_);
    }
  }

  /// The fault type that the object specifies, with default values; nullptr if it specifies none.
  [[nodiscard]] const FaultAction* kind_of(const ObjectView& view) const {
    const auto found =
        std::ranges::find_if(kinds_, [&](const FaultAction& kind) { return view.has(cluster::info_of(kind).name); });
    return found == kinds_.end() ? nullptr : &*found;
  }

  std::optional<FaultAction> act(const ObjectView& view) {
    const FaultAction* kind = kind_of(view);
    if (kind == nullptr) return {};
    FaultAction action = *kind;
    const ObjectView object = view.object(cluster::info_of(action).name);
    Reads reads(object, surroundings_, problems_);
    cluster::go_over(action, reads);
    for (const cluster::ValidationError& mistake : cluster::mistakes(action)) report(object, mistake);
    return action;
  }

  void report(const ObjectView& view, const cluster::ValidationError& mistake) {
    if (!mistake.key.empty() && !view.has(mistake.key)) return;  // nothing is wrong with what is not stated
    if (mistake.key.empty() && problems_.any_within(view.pointer())) return;  // what was refused may be what is missed
    if (!mistake.item) return view.wrong(problems_, mistake.key, mistake.what);
    const ObjectView::Item item = view.items(mistake.key).at(*mistake.item);
    problems_.add(item.value->place, item.pointer, mistake.what);
  }

  const FaultSurroundings& surroundings_;
  Problems& problems_;
  std::vector<FaultAction> kinds_ = cluster::fault_kinds();
};

}  // namespace

cluster::Condition read_condition(const ObjectView& when, const FaultSurroundings& surroundings, Problems& problems) {
  std::vector<Target> nodes;
  Reads(when, surroundings, problems).targets(cluster::kNode, nodes);
  return build_condition(when, std::move(nodes), surroundings, problems);
}

std::vector<FailureRate> build_failure_rates(const std::vector<ObjectView>& views,
                                             const FaultSurroundings& surroundings, Problems& problems) {
  std::vector<FailureRate> rates;
  for (const ObjectView& view : views) {
    if (auto rate = FaultBuilder(surroundings, problems).build_rate(view)) rates.push_back(*std::move(rate));
  }
  return rates;
}

std::vector<Fault> build_faults(const std::vector<ObjectView>& views, const FaultSurroundings& surroundings,
                                Problems& problems) {
  std::multimap<Time, Fault> by_time;
  FaultBuilder builder(surroundings, problems);
  for (const ObjectView& view : views) {
    if (auto fault = builder.build(view)) by_time.emplace(fault->at, std::move(*fault));
  }
  std::vector<Fault> faults;
  faults.reserve(by_time.size());
  for (auto& [at, fault] : by_time) faults.push_back(std::move(fault));
  return faults;
}

}  // namespace kraftsim::scenario
