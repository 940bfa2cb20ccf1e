// Encoding and decoding follow from the types of the members in kept_members.hpp.
#include "sim/experiment/kept_runs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <type_traits>

#include "core/base/digest.hpp"
#include "sim/experiment/frame.hpp"
#include "sim/experiment/kept_format1.hpp"
#include "sim/experiment/kept_members.hpp"
#include "sim/measure/jmx.hpp"
#include "sim/measure/outages.hpp"
#include "sim/narrative/timeline.hpp"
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
  throw std::runtime_error(fmt::format("'{}' is newer than this kraftsim", name));
}

template <class Enum> Enum enumerator_named(const std::string& name) {
  for (int i = 0; i <= std::numeric_limits<std::uint8_t>::max(); ++i) {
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

/// `value` starts out as its default, which a member that the file lacks keeps.
template <class T> void decode(Json& json, T& value) {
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
    if (!json.is_null()) decode(json, value.emplace());
  } else if constexpr (KeptStruct<T>) {
    if constexpr (std::same_as<T, measure::JmxSample>) json["metric"] = jmx_metric_named(json.at("metric"));
    KeptMembers<T>::visit(value, [&]<class Member>(const char* name, Member& member) {
      if constexpr (!NotKept<Member>) {
        if (const auto found = json.find(name); found != json.end()) decode(*found, member);
      }
    });
  } else if constexpr (KeptArray<T>) {
    for (std::size_t i = 0; i < value.size(); ++i) {
      const auto found = json.find(line(static_cast<typename IndexOf<T>::type>(i)));
      if (found != json.end()) decode(*found, value[i]);
    }
  } else if constexpr (KeptMap<T>) {
    for (auto& item : json.items()) decode(item.value(), value[item.key()]);
  } else {
    for (Json& item : json) decode(item, value.emplace_back());
  }
}

/// Results of releases up to 0.3.0 hold these only as text, or in their timeline.
void derive_typed_members(measure::Measures& measures) {
  for (measure::Failover& failover : measures.failovers) {
    failover.is_of_a_fault = !failover.fault.empty() && !failover.fault.starts_with(measure::kEndOf);
    const auto fault = std::ranges::find(measures.faults, failover.fault_at, &measure::Struck::at);
    if (fault != measures.faults.end()) failover.faults = {static_cast<std::size_t>(fault - measures.faults.begin())};
  }
  for (const measure::Entry& entry : measures.events) {
    if (entry.kind == measure::Kind::kVotersChange || entry.kind == measure::Kind::kAdminChange) {
      measures.admin_changes_failed += entry.count.value_or(0);
    }
  }
}

std::string checksum(std::string_view text) {
  kraft::Digest digest;
  digest.add(text);
  return kraft::hex(digest.value());
}

}  // namespace

std::string with_checksum(const std::string& text) { return checksum(text) + text; }

std::string_view without_checksum(std::string_view line) {
  constexpr std::size_t kChecksum = 16;
  if (line.size() < kChecksum || line.substr(0, kChecksum) != checksum(line.substr(kChecksum))) {
    throw std::runtime_error("its checksum does not match, so it was edited or truncated");
  }
  return line.substr(kChecksum);
}

std::string kept_text(const RunResult& run) {
  return with_checksum(encoded(run).dump(-1, ' ', false, Json::error_handler_t::replace));
}

RunResult kept_run(std::string_view text, int format) {
  Json json = scenario::parse_document(without_checksum(text));
  if (format == 1) json = from_format1(json);
  RunResult run;
  decode(json, run);
  // Releases up to 0.4.0 saved only the timeline.
  if (!json.at("measures").contains("events")) run.measures.events = run.measures.story;
  run.measures.story = measure::timeline(run.measures.events);
  if (!json.at("measures").contains("admin_changes_failed")) derive_typed_members(run.measures);
  if (!json.contains("reason") && run.verdict == scenario::Verdict::kInconclusive) run.reason.subject = run.detail;
  // Releases up to 0.5.0 saved the acks=all outages only in the availability.
  if (std::ranges::count(run.measures.missed, measure::Missed::What::kAcksAll, &measure::Missed::what) == 0) {
    add_acks_all_outages(run.measures);
  }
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
