// Resolves `envFrom`, `env`, `command` and `args` as the kubelet does. Source: the Kubernetes API reference (Container,
// EnvVar, EnvVarSource and ObjectFieldSelector).
#include "sim/ops/config/detail/kubernetes/workload_environment.hpp"
#include "sim/ops/config/config_values.hpp"

namespace kraftsim::tools::workloads {
namespace {

class EnvironmentReader {
 public:
  EnvironmentReader(const Pod& pod, const ResourceIndex& index, ExpansionBudget& budget, Properties& environment,
                    PodGaps& gaps)
      : pod_(pod), index_(index), budget_(budget), environment_(environment), gaps_(gaps) {}

  void add_source(const Yaml& source) {
    const std::string prefix = source.text_at({"prefix"});
    if (const Yaml* reference = source.find({"configMapRef"})) {
      if (const Yaml* map = resource("ConfigMap", *reference)) {
        for (const auto& [key, value] : section(*map, {"data"}).entries) set(prefix + key, value.text, value.origin);
      } else if (is_optional(*reference)) {
        note_absent("ConfigMap", *reference, kWithholdsPass);
      } else if (!gaps_.error) {
        gaps_.error = fmt::format(
            "{}: the container takes its variables from ConfigMap {}, which is not in the input; "
            "add the output of `kubectl get configmap NAME -o yaml`",
            reference->origin.text(), reference->text_at({"name"}));
      }
    }
    if (const Yaml* reference = source.find({"secretRef"})) {
      const Yaml* secret = resource("Secret", *reference);
      if (secret == nullptr) {
        note_absent("Secret", *reference, !kWithholdsPass);
        return;
      }
      for (const char* part : {"data", "stringData"}) {
        for (const auto& [key, value] : section(*secret, {part}).entries) set_unknown(prefix + key, value.origin);
      }
    }
  }

  void add_variable(const Yaml& variable) {
    const std::string name = variable.text_at({"name"});
    if (name.empty())
      throw FileError(variable.origin.text() + ": expected a variable with a name in `env`, found none");
    const Yaml* source = variable.find({"valueFrom"});
    if (source == nullptr || source->entries.empty()) {
      const Yaml* value = variable.find({"value"});
      if (value != nullptr && value->kind != Yaml::Kind::kText && value->kind != Yaml::Kind::kNothing) {
        throw FileError(
            fmt::format("{}: expected a string as the value of a variable, found a map or list; render a "
                        "Helm template with `helm template` first",
                        value->origin.text()));
      }
      const bool has_text = value != nullptr && value->kind == Yaml::Kind::kText;
      set(name, has_text ? expand(*value) : "", has_text ? value->origin : variable.origin);
    } else if (const Yaml* reference = source->find({"configMapKeyRef"})) {
      add_map_entry(name, *reference);
    } else if (const std::optional<std::string> value = field(source->text_at({"fieldRef", "fieldPath"}), variable)) {
      set(name, *value, variable.origin);
    } else {
      set_unknown(name, variable.origin);
    }
  }

  /// $(NAME) is replaced if NAME is defined so far, and $$ is one $. All other text is kept.
  std::string expand(const Yaml& value) {
    std::string result;
    std::string_view text = value.text;
    budget_.charge(text.size(), value.origin);
    const std::size_t after_last_parenthesis = text.size() - (text.rfind(')') + 1);
    for (;;) {
      const std::size_t dollar = text.find('$');
      result += text.substr(0, dollar);
      if (dollar == std::string_view::npos) return result;
      text.remove_prefix(dollar);
      if (!text.starts_with("$(") || text.size() <= after_last_parenthesis) {
        result += '$';
        text.remove_prefix(text.starts_with("$$") ? 2 : 1);
        continue;
      }
      const std::string_view reference = text.substr(0, text.find(')') + 1);
      const auto found = environment_.find(reference.substr(2, reference.size() - 3));
      const std::string_view replacement = found == environment_.end() ? reference : std::string_view(found->second);
      budget_.charge(replacement.size(), value.origin);
      result += replacement;
      text.remove_prefix(reference.size());
    }
  }

 private:
  static bool is_optional(const Yaml& reference) { return reference.text_at({"optional"}) == "true"; }

  const Yaml* resource(const std::string& kind, const Yaml& reference) {
    return index_.find(kind, reference.text_at({"name"}), pod_.name_space, budget_);
  }

  void set(const std::string& name, std::string value, const Origin& origin) {
    budget_.charge(name.size() + value.size(), origin);
    environment_.set(name, std::move(value), origin);
  }

  void set_unknown(const std::string& name, const Origin& origin) { set(name, "${" + name + "}", origin); }

  void note_absent(const std::string& kind, const Yaml& reference, bool withholds_pass) {
    gaps_.notes.push_back({Note::Kind::kIgnored, "variables from a ConfigMap or Secret that the input does not contain",
                           kind + " " + reference.text_at({"name"}), reference.origin, withholds_pass});
  }

  void add_map_entry(const std::string& name, const Yaml& reference) {
    const Yaml* map = resource("ConfigMap", reference);
    if (const Yaml* value = map == nullptr ? nullptr : map->find({"data", reference.text_at({"key"})})) {
      set(name, value->text, value->origin);
      return;
    }
    if (map != nullptr && is_optional(reference)) return;
    note_absent("ConfigMap", reference, affects_resilience(key_of_variable(name)));
    if (is_optional(reference)) return;
    set_unknown(name, reference.origin);
    gaps_.absent_maps.insert(gaps_.notes.back().subject);
  }

  /// Nothing if only the running pod knows the field.
  std::optional<std::string> field(const std::string& path, const Yaml& variable) {
    if (path == "metadata.name" && !pod_.name.empty()) return pod_.name;
    if (path == "metadata.namespace") {
      if (!pod_.name_space.empty()) return pod_.name_space;
      gaps_.notes.push_back({Note::Kind::kAssumed, "a workload without a namespace runs in the namespace `default`", "",
                             variable.origin});
      return "default";
    }
    const auto subscript = [&](std::string_view prefix) {
      const bool matches = path.starts_with(prefix) && path.size() > prefix.size() + 2;
      return matches ? path.substr(prefix.size(), path.size() - prefix.size() - 2) : std::string();
    };
    if (const auto label = pod_.labels.find(subscript("metadata.labels['")); label != pod_.labels.end()) {
      return label->second;
    }
    const Yaml* annotation = pod_.definition->find({"metadata", "annotations", subscript("metadata.annotations['")});
    return annotation == nullptr ? std::nullopt : std::optional(annotation->text);
  }

  const Pod& pod_;
  const ResourceIndex& index_;
  ExpansionBudget& budget_;
  Properties& environment_;
  PodGaps& gaps_;
};

}  // namespace

void read_environment(const Yaml& specification, const Pod& pod, const ResourceIndex& index, ExpansionBudget& budget,
                      Container& container, PodGaps& gaps) {
  for (const char* key : {"envFrom", "env", "command", "args"}) {
    const Yaml* value = specification.find({key});
    if (value == nullptr || value->kind == Yaml::Kind::kList || value->kind == Yaml::Kind::kNothing) continue;
    throw FileError(fmt::format("{}: expected a list in `{}`, found {}", value->origin.text(), key,
                                value->kind == Yaml::Kind::kMap ? "a map" : "a string"));
  }
  EnvironmentReader reader(pod, index, budget, container.environment, gaps);
  for (const Yaml& source : section(specification, {"envFrom"}).items) {
    budget.charge(0, source.origin);
    reader.add_source(source);
  }
  for (const Yaml& variable : section(specification, {"env"}).items) reader.add_variable(variable);
  for (const auto& [key, words] :
       {std::pair("command", &container.entrypoint), std::pair("args", &container.command)}) {
    for (const Yaml& word : section(specification, {key}).items) {
      words->push_back(reader.expand(word));
      container.command_origin = word.origin;  // of the last word, which is the script of `sh -c`
    }
  }
}

}  // namespace kraftsim::tools::workloads
