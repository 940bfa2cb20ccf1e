// Reads the Kafka settings in the values of Bitnami's chart, in the order in which the chart and its image apply them.
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/kubernetes/bitnami.hpp"
#include "sim/ops/config/detail/kubernetes/fields.hpp"
#include "sim/ops/config/secrets.hpp"

namespace kraftsim::tools::operators {
namespace {

class BitnamiSettingsReader {
 public:
  BitnamiSettingsReader(const BitnamiChart& chart, const Yaml& role, Deployment& deployment)
      : chart_(chart), values_(*chart.values), role_(role), deployment_(deployment) {}

  ChartSettings read() {
    read_replacement();
    deployment_.settings_place = fmt::format("{} of the Helm values", last_settings_key());
    if (!chart_.has_role_sections() && !result_.replacement) deployment_.variable_prefix = "KAFKA_CFG_";
    if (!chart_.has_role_sections()) {
      if (result_.replacement) return result_;  // the image does not apply variables to a mounted file
      read_named_settings();
    } else if (chart_.generation == ChartGeneration::kFrom32) {
      apply("overrideConfiguration");
    } else if (!result_.replacement) {
      apply("extraConfig");
      apply("extraConfigYaml");
    }
    if (chart_.has_role_sections()) apply("secretConfig");
    for (const Yaml* parent : {&values_, &role_}) read_variables(*parent);
    drop_templates();
    return result_;
  }

 private:
  /// The key for settings that the chart applies last.
  [[nodiscard]] std::string_view last_settings_key() const {
    if (chart_.generation == ChartGeneration::kFrom32) return "overrideConfiguration";
    if (result_.replacement) return "config";
    if (!chart_.has_role_sections()) return "extraEnvVars";
    return is_set(values_, {"extraConfigYaml"}) ? "extraConfigYaml" : "extraConfig";
  }

  /// A map, or text in the syntax that the chart expects.
  [[nodiscard]] Properties settings_in(const Yaml& parent, std::string_view key) const {
    const Yaml& value = section(parent, {key});
    if (value.kind != Yaml::Kind::kText) return settings_at(parent, {key});
    if (chart_.generation != ChartGeneration::kFrom32 || key == "secretConfig") {
      return parse_properties(embedded_text(value));
    }
    const std::vector<Yaml> documents = parse_yaml(embedded_text(value));
    if (documents.empty()) return {};
    if (documents.front().kind == Yaml::Kind::kText) {
      reject(value.origin, fmt::format("{}: expected a YAML map, which chart 32 requires, got text", key));
    }
    return settings_at(documents.front(), {});
  }

  void apply(std::string_view key) {
    for (const Yaml* parent : {&values_, &role_}) result_.overrides.overlay(settings_in(*parent, key));
  }

  void read_replacement() {
    for (const Yaml* parent : {&values_, &role_}) {
      if (is_set(*parent, {"existingConfigmap"})) {
        reject(section(*parent, {"existingConfigmap"}).origin,
               "existingConfigmap replaces the whole configuration; supply that ConfigMap together with the output of "
               "`helm template`");
      }
      if (is_set(*parent, {"config"})) result_.replacement = settings_in(*parent, "config");
    }
  }

  void read_named_settings() {
    for (const NamedSetting& named : bitnami_named_settings()) {
      const std::string key(named.key);
      const Yaml& value = section(values_, {named.value_name});
      if (!value.text.empty()) {
        // A leading underscore keeps Helm from writing a large number in exponent notation.
        result_.overrides.set(key, value.text.substr(value.text.starts_with('_') ? 1 : 0), value.origin);
      } else if (!named.chart_default.empty() && (chart_.layout.uses_zookeeper || !key.starts_with("zookeeper."))) {
        result_.overrides.set(key, std::string(named.chart_default), bitnami_default());
      }
    }
  }

  void read_variables(const Yaml& parent) {
    for (const Yaml& variable : section(parent, {"extraEnvVars"}).items) {
      const std::string name = variable.text_at({"name"});
      if (!name.starts_with("KAFKA_CFG_")) continue;
      const std::string key = key_of_variable(name);
      const bool is_literal = field(variable, {"valueFrom"}) == nullptr;
      if (!is_literal && (key == "node.id" || key == "broker.id")) continue;
      result_.overrides.set(key, is_literal ? variable.text_at({"value"}) : "${" + name + "}", variable.origin);
    }
    for (const auto& [key, is_secret] :
         {std::pair{"extraEnvVarsCM", false}, {"extraEnvVarsSecret", true}, {"existingSecretConfig", true}}) {
      if (!is_set(parent, {key})) continue;
      deployment_.ignore(fmt::format("any settings in the resource that {} names", key), {},
                         section(parent, {key}).origin, !is_secret);
    }
  }

  void drop_templates() {
    std::vector<std::string> dropped;
    bool withholds_pass = false;
    std::erase_if(result_.overrides, [&](const auto& setting) {
      const auto& [key, value] = setting;
      if (!contains(key, "{{") && !contains(value, "{{")) return false;
      if (is_printable_key(key, value)) dropped.push_back(key);
      withholds_pass = withholds_pass || contains(key, "{{") || affects_resilience(key);
      return true;
    });
    if (dropped.empty() && !withholds_pass) return;
    deployment_.ignore("settings whose value is a Helm template", name_list(dropped), {}, withholds_pass);
  }

  const BitnamiChart& chart_;
  const Yaml& values_;
  const Yaml& role_;
  Deployment& deployment_;
  ChartSettings result_;
};

}  // namespace

ChartSettings bitnami_settings(const BitnamiChart& chart, const Yaml& role, Deployment& deployment) {
  return BitnamiSettingsReader(chart, role, deployment).read();
}

}  // namespace kraftsim::tools::operators
