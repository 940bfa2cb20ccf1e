// The field table in two other forms. Whatever is used in several places becomes a definition that is referred to: an
// editor shows one description of a duration and not forty. A schema holds the definitions that it refers to.
#include "sim/scenario/schema.hpp"

#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "sim/model/spec/engine_kind.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/scenario/detail/fault_fields.hpp"
#include "sim/scenario/fields.hpp"
#include "sim/scenario/names.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {
namespace {

using Json = nlohmann::ordered_json;

Json ref(std::string_view name) { return {{"$ref", fmt::format("#/$defs/{}", name)}}; }

Json config_schema(const cluster::ConfigKey& key) {
  if (key.is_text()) return {{"type", "string"}, {"default", ""}, {"description", key.what}};
  if (!key.choices.empty()) {
    return {{"enum", std::vector<std::string>(key.choices.begin(), key.choices.end())},
            {"default", key.text(key.default_value)},
            {"description", key.what}};
  }
  const Json number{{"type", "integer"},
                    {"minimum", key.min},
                    {"maximum", key.max},
                    {"default", key.default_value},
                    {"description", key.what}};
  if (key.min != 0 || key.max != 1) return number;
  const Json fallback = key.is_boolean() ? Json(key.default_value != 0) : Json(key.default_value);
  return {{"type", {"integer", "boolean"}}, {"minimum", 0}, {"maximum", 1}, {"default", fallback},
          {"description", key.what}};
}

/// Where the keys of a role are defined. "coordinator:1" is a controller or a ZooKeeper server, and takes both's.
std::string_view config_name(cluster::KeyRole role) {
  switch (role) {
    case cluster::KeyRole::kController: return "controller_config";
    case cluster::KeyRole::kBroker: return "broker_config";
    case cluster::KeyRole::kZookeeperServer: return "zookeeper_config";
    case cluster::KeyRole::kClient: return "client_config";
  }
  return {};
}
constexpr std::string_view kCoordinatorConfig = "coordinator_config";
constexpr std::string_view kAnyConfig = "any_config";

/// The configuration keys, a definition for each role.
Json configs() {
  Json result = Json::object();
  Json either = Json::object();
  Json any = Json::object();
  for (const KnownKey& known : known_keys()) {
    const std::string name(known.key.name);
    const std::string_view of_role = config_name(known.key.role);
    Json& properties = result[std::string(of_role)];
    if (!properties.contains(name)) properties[name] = config_schema(known.key);
    if (known.key.role == cluster::KeyRole::kClient) continue;  // not a key of any node
    const Json key = ref(std::string_view(fmt::format("{}/properties/{}", of_role, name)));
    if (known.key.role != cluster::KeyRole::kBroker) either[name] = key;
    if (!any.contains(name)) any[name] = key;
  }
  result[std::string(kCoordinatorConfig)] = std::move(either);
  result[std::string(kAnyConfig)] = std::move(any);
  for (Json& properties : result) {
    properties = {{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  }
  return result;
}

Json service_object() {
  Json properties{{"source", {{"type", "string"}, {"description", "Source of these values."}}}};
  for (const KnownService& known : known_services()) {
    Json latency = ref("latency");
    latency["description"] = known.service.what;
    properties[std::string(known.service.name)] = latency;
  }
  return {{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
}

Json duration_schema() {
  return {{"type", "string"},
          {"pattern", R"(^[0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d)$)"},
          {"description", "A number with a unit, such as \"150ms\" or \"1.5s\". The resolution is one nanosecond."}};
}

Json positive_schema() {
  return {{"type", "string"},
          {"pattern", R"(^(?=.*[1-9])[0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h|d)$)"},
          {"description", "A positive number with a unit, such as \"150ms\" or \"1.5s\". The resolution is one "
                          "nanosecond."}};
}

Json one_or_list(const Json& one) {
  return {{"oneOf", {one, {{"type", "array"}, {"items", one}, {"minItems", 1}}}}};
}

/// The kinds that are no single type of JSON, under their names.
Json kinds() {
  Json result;
  result["duration"] = duration_schema();
  result["positive_duration"] = positive_schema();
  result["duration_range"] = {{"type", "array"}, {"items", ref("duration")}, {"minItems", 2}, {"maxItems", 2}};
  result["distribution"] = {
      {"oneOf",
       {{{"type", "object"},
         {"patternProperties", {{R"(^p([0-9]{1,2}(\.[0-9]{1,4}0*)?|100(\.0+)?)$)", ref("duration")}}},
         {"additionalProperties", false},
         {"minProperties", 1}},
        {{"type", "object"},
         {"properties", {{"uniform", ref("duration_range")}}},
         {"required", {"uniform"}},
         {"additionalProperties", false}}}}};
  result["latency"] = {{"description", "A constant duration, the quantiles of a distribution, or the bounds of a "
                                       "uniform distribution."},
                       {"oneOf", {ref("duration"), ref("distribution")}}};
  result["span"] = {{"description", "A positive duration, or a distribution of positive durations to sample from."},
                    {"oneOf", {ref("positive_duration"), ref("distribution")}}};
  result["fraction"] = {{"type", "number"}, {"minimum", 0}, {"maximum", 1}};
  result["rate"] = {{"type", "string"},
                    {"pattern", R"(^(?=.*[1-9])[0-9]+(\.[0-9]+)?(B|kB|MB|GB|kbit|Mbit|Gbit)/s$)"},
                    {"description", "Bytes or bits per second with a unit, such as \"100Mbit/s\"."}};
  result["size"] = {{"type", "string"},
                    {"pattern", R"(^[0-9]+(\.[0-9]+)?(B|kB|MB|GB|TB|KiB|MiB|GiB|TiB)$)"},
                    {"description", "Bytes with a unit, such as \"10GB\" or \"512MiB\"."}};
  result["target"] = {
      {"type", "string"},
      {"pattern", R"(^((controller|zookeeper|coordinator|broker):[1-9][0-9]{0,8}|(coordinator|zookeeper):leader|)"
                  R"((controller|zookeeper|broker):id=(0|[1-9][0-9]{0,9})|)"
                  R"(active_controller|follower:any|controller:any|coordinator:any|broker:any|majority|minority|)"
                  R"((coordinator:leader|active_controller|follower:any|broker:any) as .+|group_coordinator:.+|)"
                  R"(brokers|coordinators|rack:.+|partition_leader:.+-[0-9]+|\*)$)"},
      {"description", "A node by number, or a role that is resolved when the fault is injected."}};
  result["targets"] = one_or_list(ref("target"));
  return result;
}

Json schema_of(const Field& field);

/// A node's configuration has the keys of the role that its name tells.
Json nodes_object() {
  using cluster::KeyRole;
  Json patterns;
  const auto node = [&](std::string_view config) {
    Json properties = Json::object();
    for (const Field& field : object_type("node").fields) {
      properties[std::string(field.name)] = field.kind == Kind::kConfig ? ref(config) : schema_of(field);
    }
    return Json{{"type", "object"}, {"properties", properties}, {"additionalProperties", false}};
  };
  patterns["^controller:([1-9][0-9]*|id=[0-9]+)$"] = node(config_name(KeyRole::kController));
  patterns["^zookeeper:([1-9][0-9]*|id=[0-9]+)$"] = node(config_name(KeyRole::kZookeeperServer));
  patterns["^coordinator:[1-9][0-9]*$"] = node(kCoordinatorConfig);
  patterns["^broker:([1-9][0-9]*|id=[0-9]+)$"] = node(config_name(KeyRole::kBroker));
  return {{"type", "object"}, {"patternProperties", patterns}, {"additionalProperties", false}};
}

/// A choice that is a single digit may be written as a number.
Json choice_schema(const Field& field) {
  Json values(field.choices);
  for (const std::string_view choice : field.choices) {
    if (choice.size() == 1 && choice[0] >= '0' && choice[0] <= '9') values.push_back(choice[0] - '0');
  }
  for (const std::string_view alias : field.synonyms) {
    values.push_back(alias);
    if (alias == "-1") values.push_back(-1);
  }
  if (!field.accepts_patch_releases) return {{"enum", values}};
  std::string pattern = fmt::format("^({}).[0-9]{{1,2}}$", fmt::join(field.choices, "|"));
  for (std::size_t dot = 0; (dot = pattern.find('.', dot)) != std::string::npos; dot += 2) pattern.insert(dot, "\\");
  pattern.insert(pattern.size() - 1, fmt::format("({})?", cluster::kLocalSuffix));
  return {{"oneOf", Json::array({Json{{"enum", values}}, Json{{"type", "string"}, {"pattern", pattern}}})}};
}

Json one(const Field& field) {
  switch (field.kind) {
    case Kind::kText: return {{"type", "string"}};
    case Kind::kBoolean: return {{"type", "boolean"}};
    case Kind::kInteger: return {{"type", "integer"}, {"minimum", field.min}, {"maximum", field.max}};
    case Kind::kDuration: return ref(field.min > 0 ? "positive_duration" : "duration");
    case Kind::kDurationRange: return ref("duration_range");
    case Kind::kSpan: return ref("span");
    case Kind::kLatency: return ref("latency");
    case Kind::kFraction: return ref("fraction");
    case Kind::kRate: return ref("rate");
    case Kind::kSize: return ref("size");
    case Kind::kTarget: return ref("target");
    case Kind::kChoice: return choice_schema(field);
    case Kind::kConfig: return ref(field.role ? config_name(*field.role) : kAnyConfig);
    case Kind::kService: return ref("service");
    case Kind::kNodes: return nodes_object();
    case Kind::kObject: return ref(field.of);
  }
  return {};
}

Json schema_of(const Field& field) {
  Json schema;
  switch (field.shape) {
    case Shape::kOne: schema = one(field); break;
    case Shape::kList: schema = {{"type", "array"}, {"items", one(field)}}; break;
    case Shape::kOneOrList:
      schema = field.kind == Kind::kTarget ? ref("targets") : one_or_list(one(field));
      break;
    case Shape::kListOfLists:
      schema = {{"type", "array"}, {"items", {{"type", "array"}, {"items", one(field)}, {"minItems", 1}}},
                {"minItems", 2}};
      break;
  }
  if (!field.fallback.empty()) {
    const bool is_text = field.kind != Kind::kInteger && field.kind != Kind::kBoolean;
    schema["default"] = is_text ? Json(field.fallback) : parse_document(field.fallback);
  }
  schema["description"] = field.what;
  return schema;
}

/// A fault has `at` or `between`. One with a condition, and a rolling restart, may have neither.
Json fault_time_schema() {
  Json choices = Json::array();
  for (const char* name : {"at", "between", "rolling_restart"}) choices.push_back({{"required", {name}}});
  choices.push_back({{"required", {"when"}}, {"properties", {{"when", {{"not", {{"required", {"migration"}}}}}}}}});
  return {{"anyOf", choices}, {"not", {{"required", Json::array({"at", "between"})}}}};
}

Json object_schema(const ObjectType& type) {
  Json properties;
  Json required = Json::array();
  for (const Field& field : type.fields) {
    properties[std::string(field.name)] = schema_of(field);
    if (field.required) required.push_back(field.name);
  }
  Json schema{{"description", type.what}, {"type", "object"}, {"properties", properties},
              {"additionalProperties", false}};
  if (!required.empty()) schema["required"] = required;
  Json all = Json::array();
  if (type.name == "fault") all.push_back(fault_time_schema());
  for (const auto& names : type.one_of) {
    Json choices = Json::array();
    for (const std::string_view name : names) choices.push_back({{"required", {name}}});
    all.push_back({{"oneOf", choices}});
  }
  if (all.size() == 1) schema.update(all.front());
  if (all.size() > 1) schema["allOf"] = all;
  return schema;
}

/// Adds to `names` every definition that `schema` refers to, itself or through others.
void add_reached(const Json& schema, const Json& definitions, std::set<std::string>& names) {
  if (schema.is_object() && schema.contains("$ref")) {
    const std::string pointer = schema["$ref"];
    const std::size_t begin = std::string_view("#/$defs/").size();
    const std::string name = pointer.substr(begin, pointer.find('/', begin) - begin);
    if (names.insert(name).second) add_reached(definitions.at(name), definitions, names);
  }
  if (schema.is_structured()) {
    for (const Json& part : schema) add_reached(part, definitions, names);
  }
}

std::string type_text(const Field& field) {
  const auto kind = [&]() -> std::string {
    switch (field.kind) {
      case Kind::kText: return "text";
      case Kind::kBoolean: return "true or false";
      case Kind::kInteger:
        return field.max == std::numeric_limits<std::int64_t>::max() ? fmt::format("integer, at least {}", field.min)
               : field.min == field.max                              ? fmt::format("{}", field.min)
                                        : fmt::format("integer from {} to {}", field.min, field.max);
      case Kind::kDuration: return "duration";
      case Kind::kDurationRange: return "[duration, duration]";
      case Kind::kSpan: return "duration or latency";
      case Kind::kLatency: return "latency";
      case Kind::kFraction: return "fraction";
      case Kind::kRate: return "rate";
      case Kind::kSize: return "size";
      case Kind::kTarget: return "target";
      case Kind::kChoice:
        if (!field.of.empty() || field.name == "format" || field.choices.size() <= 5) {
          return fmt::format("`\"{}\"`", fmt::join(field.choices, "\"` or `\""));
        }
        if (field.name == "metric") return measure::find_metric(field.choices.front()) ? "metric" : "JMX metric";
        if (field.name == "kafka") return "Kafka release";
        if (field.name == "migration") return "migration driver state";
        if (field.name == "metadata_version" || field.name == "release_version") return "metadata.version";
        if (field.name == "state") return "[node state](faults.md#conditions)";
        if (field.name == "requests") return "request mix";
        if (field.name == "each") return "part of the cluster";
        return field.shape == Shape::kList ? "coverage markers" : "coverage marker";
      case Kind::kConfig: return "configuration keys";
      case Kind::kService: return "latencies by operation";
      case Kind::kNodes: return "[node](#node) by name";
      case Kind::kObject: return fmt::format("[{0}](#{0})", field.of.starts_with(kRatedPrefix) ? field.name : field.of);
    }
    return {};
  }();
  switch (field.shape) {
    case Shape::kOne: return kind;
    case Shape::kList: return "list of " + kind;
    case Shape::kOneOrList: return kind + ", or a list";
    case Shape::kListOfLists: return "list of lists of " + kind;
  }
  return kind;
}

}  // namespace

std::string json_schema(std::string_view root) {
  Json schema{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
              {"title", fmt::format("kraftsim {}", root)},
              {"$comment", "Generated by `kraftsim schema`; do not edit."}};
  schema.update(object_schema(object_type(root)));
  Json definitions = kinds();
  definitions["service"] = service_object();
  definitions.update(configs());
  for (const ObjectType& type : object_types()) {
    if (type.name != "scenario" && type.name != "profile" && type.name != "node") {
      definitions[std::string(type.name)] = object_schema(type);
    }
  }
  std::set<std::string> reached;
  add_reached(schema, definitions, reached);
  for (const auto& [name, definition] : definitions.items()) {
    if (reached.contains(name)) schema["$defs"][name] = definition;
  }
  return schema.dump(2) + "\n";
}

std::string reference() {
  std::string text;
  for (const ObjectType& type : object_types()) {
    if (type.name.starts_with(kRatedPrefix)) continue;  // it has the keys of its fault
    text += fmt::format("### {}\n\n{}", type.name, type.what);
    for (const auto& names : type.one_of) text += fmt::format(" Exactly one of `{}`.", fmt::join(names, "`, `"));
    text += "\n\n| Key | Type | Default | Description |\n|---|---|---|---|\n";
    for (const Field& field : type.fields) {
      const std::string fallback = field.required           ? "*required*"
                                   : field.fallback.empty() ? ""
                                                            : fmt::format("`{}`", field.fallback);
      text += fmt::format("| `{}` | {} | {} | {} |\n", field.name, type_text(field), fallback, field.what);
    }
    text += '\n';
  }
  return text;
}

}  // namespace kraftsim::scenario
