// From the keys that faults declare to the field table.
#include "sim/scenario/detail/fault_fields.hpp"

#include <map>
#include <string>

#include "sim/model/faults/fault.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/failure_rate.hpp"
#include "sim/scenario/detail/upgrade_checks.hpp"
#include "sim/scenario/detail/condition_builder.hpp"

namespace kraftsim::scenario {
namespace {

using cluster::Key;

class Describes final : public cluster::Keys {
 public:
  explicit Describes(ObjectType& type) : type_(type) {}

  void targets(const Key& key, std::vector<cluster::Target>&) override {
    add(key, Kind::kTarget).shape = Shape::kOneOrList;
  }
  void groups(const Key& key, std::vector<std::vector<cluster::Target>>&) override {
    add(key, Kind::kTarget).shape = Shape::kListOfLists;
  }
  void span(const Key& key, cluster::Span&) override { add(key, Kind::kSpan); }
  void duration(const Key& key, kraft::Duration&) override { add(key, Kind::kDuration); }
  void latency(const Key& key, engine::Quantiles&) override { add(key, Kind::kLatency); }
  void rate(const Key& key, std::int64_t&) override { add(key, Kind::kRate); }
  void share(const Key& key, std::uint32_t&) override { add(key, Kind::kFraction); }
  void flag(const Key& key, bool&) override { add(key, Kind::kBoolean).fallback = "false"; }
  void number(const Key& key, std::optional<std::int64_t>&) override { add(key, Kind::kInteger); }
  void offsets(const Key& key, std::vector<std::int64_t>&) override { add(key, Kind::kInteger).shape = Shape::kList; }
  void settings(const Key& key, cluster::ConfigValues&) override { add(key, Kind::kConfig); }
  void release(const Key& key, std::string&) override {
    Field& field = add(key, Kind::kChoice);
    field.choices = cluster::kafka_versions();
    field.accepts_patch_releases = true;
  }
  void metadata_version(const Key& key, std::string&) override {
    add(key, Kind::kChoice).choices = metadata_versions();
  }
  void voters(const Key& key, std::optional<std::string>&) override { add(key, Kind::kText); }
  void word(const Key& key, const std::vector<std::string_view>& words, std::optional<std::size_t>& which) override {
    Field& field = add(key, Kind::kChoice);
    field.choices = words;
    if (which) field.fallback = words[*which];
  }
  void one_of(const std::vector<std::string_view>& names) override { type_.one_of.push_back(names); }

 private:
  Field& add(const Key& key, Kind kind) {
    return type_.fields.emplace_back(Field{
        .name = key.name, .kind = kind, .required = key.required, .min = key.min, .max = key.max, .what = key.what});
  }

  ObjectType& type_;
};

/// For each fault type that can have a failure rate, the name of its object type in "failure_rates".
std::map<std::string_view, std::string> rated_names() {
  std::map<std::string_view, std::string> names;
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    if (use_of(kind).level < cluster::UseLevel::kForecast) continue;
    names.emplace(info_of(kind).name, std::string(kRatedPrefix).append(info_of(kind).name));
  }
  return names;
}

}  // namespace

std::vector<ObjectType> fault_objects() {
  std::vector<ObjectType> types{{.name = "fault", .what = "A fault and its schedule.", .fields = {
      {.name = "at", .kind = Kind::kDuration,
       .what = "Injection time, or the start of the wait for a condition. Must be before the end of the run. Defaults "
               "to 0s for a fault with a condition and for a rolling restart; other faults need `at` or `between`."},
      {.name = "between", .kind = Kind::kDurationRange, .what = "Injects the fault at a random time in this range."},
      {.name = "when", .kind = Kind::kObject, .of = "moment",
       .what = "A condition that each occurrence of the fault waits for. With `migration`, the injection time counts "
               "from that event instead of the start of the run."},
      {.name = "every", .kind = Kind::kSpan, .what = "Repeats the fault at this interval."},
      {.name = "times", .kind = Kind::kInteger, .min = 1, .max = 1'000'000,
       .what = "Total number of occurrences. By default the fault repeats until `until`."},
      {.name = "until", .kind = Kind::kDuration, .min = 1,
       .what = "Time at which repetition stops. An occurrence that is still active ends at this time too. Without "
               "`times`, the default is the end of the run."},
  }}};
  types.push_back(when_object());
  std::vector<std::string_view> acts;
  for (cluster::FaultAction& kind : cluster::fault_kinds()) {
    const cluster::FaultInfo& card = cluster::info_of(kind);
    acts.push_back(card.name);
    types.front().fields.push_back({.name = card.name, .kind = Kind::kObject, .of = card.name, .what = card.what});
    Describes describes(types.emplace_back(ObjectType{.name = card.name, .what = card.what, .fields = {}}));
    cluster::go_over(kind, describes);
  }
  types.front().one_of = {acts};
  return types;
}

std::vector<ObjectType> failure_rate_objects() {
  std::vector<ObjectType> types{{.name = "failure_rate", .what = "A fault, and how often it occurs.", .fields = {
      {.name = "name", .kind = Kind::kText, .what = "Its name in reports. By default it is derived from the fault."},
      {.name = "each", .kind = Kind::kChoice,
       .choices = {FailureRate::kEachNames.begin(), FailureRate::kEachNames.end()}, .fallback = "cluster",
       .what = "Each of these has the rate, and is the target of its own occurrences. `coordinators` are the "
               "controllers or the ZooKeeper servers. With `site`, all nodes fail together. With `cluster`, the fault "
               "names its target."},
      {.name = "racks", .kind = Kind::kInteger, .min = 1, .max = 1000,
       .what = "With `site`, only this many racks fail together. They are chosen at random for each occurrence."},
      {.name = "rate", .kind = Kind::kText, .required = true,
       .what = "The mean number of occurrences per year, month, week, day or hour, such as `4/year`."},
      {.name = "source", .kind = Kind::kText, .what = "Where the rate comes from, for the report."},
  }, .one_of = {{}}}};
  // tidy: allow(static) because it is a constant table, which owns the names that the object types refer to.
  static const std::map<std::string_view, std::string> kNames = rated_names();
  for (ObjectType type : fault_objects()) {
    if (!kNames.contains(type.name)) continue;
    const std::string_view name = kNames.at(type.name);
    types.front().fields.push_back({.name = type.name, .kind = Kind::kObject, .of = name, .what = type.what});
    types.front().one_of.front().push_back(type.name);
    type.name = name;
    for (Field& field : type.fields) field.required = field.required && field.kind != Kind::kTarget;
    std::erase_if(type.one_of, [&](const auto& names) { return type.find(names.front())->kind == Kind::kTarget; });
    types.push_back(std::move(type));
  }
  return types;
}

}  // namespace kraftsim::scenario
