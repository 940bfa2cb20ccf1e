// Encoding and decoding follow from the types of the members in kept_members.hpp.
#include "sim/analysis/experiment/kept_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <type_traits>

#include "sim/analysis/experiment/detail/kept_members.hpp"
#include "sim/analysis/experiment/frame.hpp"
#include "sim/observe/measure/jmx.hpp"
#include "sim/observe/narrative/timeline.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {
namespace {

using Json = nlohmann::ordered_json;
using scenario::RunResult;

template <class T>
concept KeptStruct = requires { sizeof(KeptMembers<T>); };
template <class T>
concept KeptOptional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept KeptMap = requires { typename T::mapped_type; };

/// The enumeration that indexes an array.
template <class T> struct IndexOf;
template <> struct IndexOf<check::MarkerCounts> : std::type_identity<check::Marker> {};
template <> struct IndexOf<decltype(measure::Failover::phases)> : std::type_identity<cluster::Phase> {};
template <>
struct IndexOf<decltype(measure::AvailabilitySample::partitions)> : std::type_identity<measure::PartitionCondition> {};
template <class T>
concept KeptArray = requires { typename IndexOf<T>::type; };

[[noreturn]] void fail_on_name(std::string_view name) {
  throw std::runtime_error(fmt::format("this kraftsim does not know '{}'", name));
}

template <class Enum> Enum enumerator_named(const std::string& name, std::size_t count = UINT8_MAX + 1) {
  for (std::size_t i = 0; i < count; ++i) {
    if (line(static_cast<Enum>(i)) == name) return static_cast<Enum>(i);
  }
  fail_on_name(name);
}

/// Whether this member of the value is derived when a result is read, and therefore not stored.
template <class T> bool is_derived(const T& value, const void* member) {
  if constexpr (std::same_as<T, measure::Measures>) return member == &value.story;
  return false;
}

template <class T> Json encoded(const T& value) {
  if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    return value;
  } else if constexpr (std::is_enum_v<T>) {
    return line(value);
  } else if constexpr (std::same_as<T, kraft::Duration>) {
    return value.count();
  } else if constexpr (std::same_as<T, kraft::Time>) {
    return kraft::nanos(value);
  } else if constexpr (std::same_as<T, kraft::NodeId>) {
    return value.value();
  } else if constexpr (KeptOptional<T>) {
    return value ? encoded(*value) : Json();
  } else if constexpr (KeptStruct<T>) {
    Json json = Json::object();
    KeptMembers<T>::visit(value, [&]<class Member>(const char* name, const Member& member) {
      if constexpr (!NotKept<Member>) {
        if (!is_derived(value, &member)) json[name] = encoded(member);
      }
    });
    if constexpr (std::same_as<T, measure::JmxSample>) json["metric"] = measure::jmx_metrics()[value.metric].name;
    return json;
  } else if constexpr (KeptArray<T>) {
    Json json = Json::object();
    for (std::size_t i = 0; i < value.size(); ++i) {
      if (value[i]) json[line(static_cast<typename IndexOf<T>::type>(i))] = encoded(value[i]);
    }
    return json;
  } else if constexpr (KeptMap<T>) {
    Json json = Json::object();
    for (const auto& [key, item] : value) json[key] = encoded(item);
    return json;
  } else {
    Json json = Json::array();
    for (const auto& item : value) json.push_back(encoded(item));
    return json;
  }
}

std::size_t jmx_metric_named(const std::string& name) {
  const auto all = measure::jmx_metrics();
  const auto found = std::ranges::find(all, name, &measure::JmxMetric::name);
  if (found == all.end()) fail_on_name(name);
  return static_cast<std::size_t>(found - all.begin());
}

/// `value` starts out as its default, and keeps that for null. Every member must be present.
template <class T> void decode(Json& json, T& value) {
  if (json.is_null()) return;
  if constexpr (std::is_arithmetic_v<T> || std::same_as<T, std::string>) {
    value = json.get<T>();
  } else if constexpr (std::is_enum_v<T>) {
    value = enumerator_named<T>(json.get<std::string>());
  } else if constexpr (std::same_as<T, kraft::Duration>) {
    value = kraft::Duration(json.get<std::int64_t>());
  } else if constexpr (std::same_as<T, kraft::Time>) {
    value = kraft::at_nanos(json.get<std::int64_t>());
  } else if constexpr (std::same_as<T, kraft::NodeId>) {
    value = kraft::NodeId(json.get<std::int32_t>());
  } else if constexpr (KeptOptional<T>) {
    decode(json, value.emplace());
  } else if constexpr (KeptStruct<T>) {
    if constexpr (std::same_as<T, measure::JmxSample>) json["metric"] = jmx_metric_named(json.at("metric"));
    KeptMembers<T>::visit(value, [&]<class Member>(const char* name, Member& member) {
      if constexpr (!NotKept<Member>) {
        if (is_derived(value, &member)) return;
        if (!json.contains(name)) throw std::runtime_error(fmt::format("it lacks the member '{}'", name));
        decode(json[name], member);
      }
    });
  } else if constexpr (KeptArray<T>) {
    for (auto& item : json.items()) {
      const auto index = enumerator_named<typename IndexOf<T>::type>(item.key(), value.size());
      decode(item.value(), value[static_cast<std::size_t>(index)]);
    }
  } else if constexpr (KeptMap<T>) {
    for (auto& item : json.items()) decode(item.value(), value[item.key()]);
  } else {
    for (Json& item : json) decode(item, value.emplace_back());
  }
}

}  // namespace

scenario::Document saved_run(const RunResult& run) { return encoded(run); }

RunResult parse_run(scenario::Document json) {
  RunResult run;
  decode(json, run);
  run.measures.story = measure::timeline(run.measures.events);
  return run;
}

std::vector<std::string> recorded_names() {
  std::vector<std::string> names;
  for (const measure::Metric& metric : measure::metrics()) names.emplace_back(metric.name);
  for (const measure::TableCard& table : measure::tables()) {
    for (const measure::ColumnCard& column : table.columns) names.push_back(qualified_name(table, column));
  }
  return names;
}

}  // namespace kraftsim::report
