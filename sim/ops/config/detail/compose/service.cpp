// Reads the short and long forms of service attributes and merges them. Sources: the Compose specification (services,
// merge) and compose-spec/compose-go, override/merge.go.
#include "sim/ops/config/detail/compose/service.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/ranges.h>

#include "sim/ops/config/detail/compose/scalars.hpp"

namespace kraftsim::tools::compose {
namespace {

[[noreturn]] void fail_shape(const Yaml& value, std::string_view expected) {
  const char* found = value.kind == Yaml::Kind::kMap    ? "a map"
                      : value.kind == Yaml::Kind::kList ? "a list"
                                                        : "a string";
  throw FileError(fmt::format("{}: expected {}, found {}", value.origin.text(), expected, found));
}

/// The items of a list, or the value itself.
std::vector<const Yaml*> one_or_many(const Yaml& value) {
  if (value.kind == Yaml::Kind::kNothing) return {};
  if (value.kind != Yaml::Kind::kList) return {&value};
  std::vector<const Yaml*> items;
  items.reserve(value.items.size());
  for (const Yaml& item : value.items) items.push_back(&item);
  return items;
}

std::string absolute_target(const std::string& target) {
  return std::filesystem::path("/" + target + "/").lexically_normal().parent_path().generic_string();
}

class DefinitionMerger {
 public:
  explicit DefinitionMerger(const Scope& scope) : scope_(scope) {}

  void merge(const Yaml& definition, Service& service) const {
    if (definition.kind == Yaml::Kind::kNothing) return;
    if (definition.kind != Yaml::Kind::kMap) fail_shape(definition, "a map of the service's attributes");
    scalar(definition, "image", service.image);
    if (const Yaml* value = attribute(definition, "build", service.build)) build(*value, service.build);
    if (const Yaml* name = definition.find({"dockerfile"}); name != nullptr && service.build) {
      service.build->dockerfile = scope_.text(*name);  // version 1
    }
    assignments(definition, "environment", service.environment);
    env_files(definition, service.env_files);
    command(definition, "entrypoint", service.entrypoint);
    command(definition, "command", service.command);
    scalar(definition, "working_dir", service.working_dir);

    scalar(definition, "scale", service.scale);
    if (const Yaml* deploy = definition.find({"deploy"})) {
      if (discards_earlier(*deploy)) service.replicas = service.deploy_mode = {};
      if (!is_reset(*deploy)) {
        scalar(*deploy, "replicas", service.replicas);
        scalar(*deploy, "mode", service.deploy_mode);
      }
    }
    supervision(definition, service);
    restrictions(definition, service);
    hooks(definition, service);
    if (const Yaml* constraints = definition.find({"deploy", "placement", "constraints"}))
      service.placement = is_reset(*constraints) ? std::vector<Text>() : scope_.texts(*constraints);
    names(definition, "volumes_from", service.volumes_from);
    names(definition, "profiles", service.profiles);
    names(definition, "depends_on", service.depends_on);

    scalar(definition, "hostname", service.hostname);
    scalar(definition, "domainname", service.domainname);
    scalar(definition, "container_name", service.container_name);
    scalar(definition, "network_mode", service.network_mode);
    names(definition, "links", service.links);
    networks(definition, service.networks);
    ports(definition, service.ports);
    for (const char* key : {"extra_hosts", "external_links", "dns", "dns_search"}) {
      if (definition.find({key}) != nullptr) service.resolves_other_names = true;
    }

    volumes(definition, service.volumes);
    if (const Yaml* value = attribute(definition, "tmpfs", service.tmpfs)) {
      for (const Text& text : scope_.texts(*value)) {
        const std::string target = absolute_target(text.value.substr(0, text.value.find(':')));
        service.tmpfs[target] = {.kind = Mount::Kind::kTmpfs, .origin = text.origin};
      }
    }
    granted_files(definition, "configs", Mount::Kind::kConfig, "/", service.configs);
    granted_files(definition, "secrets", Mount::Kind::kSecret, "/run/secrets/", service.secrets);
  }

 private:
  /// Applies the tags of an attribute to `field`. Returns the value that is left to merge, if any.
  template <class Field> static const Yaml* attribute(const Yaml& map, std::string_view key, Field& field) {
    const Yaml* value = map.find({key});
    if (value == nullptr) return nullptr;
    if (discards_earlier(*value)) field = Field{};
    return is_reset(*value) || value->kind == Yaml::Kind::kNothing ? nullptr : value;
  }

  void scalar(const Yaml& map, std::string_view key, Text& field) const {
    if (const Yaml* value = attribute(map, key, field)) field = scope_.text(*value);
  }

  void supervision(const Yaml& definition, Service& service) const {
    scalar(definition, "restart", service.restart);
    scalar(definition, "stop_grace_period", service.stop_grace_period);
    if (const Yaml* check = attribute(definition, "healthcheck", service.healthcheck)) {
      service.healthcheck = check->origin;
    }
    const Yaml* deploy = attribute(definition, "deploy", service.restart_policy);
    const Yaml* value = deploy == nullptr ? nullptr : attribute(*deploy, "restart_policy", service.restart_policy);
    if (value == nullptr) return;
    if (!service.restart_policy) service.restart_policy = RestartPolicy{.origin = value->origin};
    scalar(*value, "condition", service.restart_policy->condition);
    scalar(*value, "delay", service.restart_policy->delay);
    scalar(*value, "max_attempts", service.restart_policy->max_attempts);
    scalar(*value, "window", service.restart_policy->window);
  }

  void restrictions(const Yaml& definition, Service& service) const {
    const auto read = [&](const Yaml* map, std::string_view key, Text& field) {
      try {
        if (map != nullptr) scalar(*map, key, field);
      } catch (const FileError&) {  // a variable without a value does not keep the cluster from being read
        field = {};
      }
    };
    read(&definition, "read_only", service.read_only);
    read(&definition, "mem_limit", service.memory_limit);
    read(definition.find({"deploy", "resources", "limits"}), "memory", service.memory_limit);
  }

  /// A health check is a script, or a list that begins with CMD or CMD-SHELL.
  void hooks(const Yaml& definition, Service& service) const {
    for (const char* key : {"healthcheck", "post_start", "pre_stop"}) {
      const Yaml* value = attribute(definition, key, service.hooks[key]);
      for (const Yaml* hook : value == nullptr ? std::vector<const Yaml*>() : one_or_many(*value)) {
        const Yaml* test = hook->find({"test"});
        if (test == nullptr) test = hook->find({"command"});
        if (test == nullptr) continue;
        std::vector<std::string> words;
        for (const Yaml* word : one_or_many(*test)) {
          try {
            words.push_back(scope_.text(*word).value);
          } catch (const FileError&) {  // a variable without a value does not keep the cluster from being read
            words.push_back(word->text);
          }
        }
        const bool is_script = test->kind == Yaml::Kind::kText || (!words.empty() && words.front() == "CMD-SHELL");
        if (!words.empty() && (words.front() == "CMD" || words.front() == "CMD-SHELL" || words.front() == "NONE"))
          words.erase(words.begin());
        if (words.empty()) continue;
        if (is_script) words = {"sh", "-c", fmt::format("{}", fmt::join(words, " "))};
        service.hooks[key].push_back({std::move(words), test->origin});
      }
    }
  }

  /// The items of a list or the keys of a map.
  void names(const Yaml& map, std::string_view key, std::set<std::string>& field) const {
    const Yaml* value = attribute(map, key, field);
    if (value == nullptr) return;
    if (value->kind != Yaml::Kind::kMap) {
      for (Text& text : scope_.texts(*value)) field.insert(std::move(text.value));
    }
    for (const auto& [name, entry] : value->entries) {
      scope_.budget->charge(name.size(), entry.origin);
      if (is_reset(entry)) {
        field.erase(name);
      } else {
        field.insert(name);
      }
    }
  }

  void assignments(const Yaml& map, std::string_view key, Assignments& field) const {
    const Yaml* value = attribute(map, key, field);
    if (value == nullptr) return;
    if (value->kind == Yaml::Kind::kText) {
      fail_shape(*value, fmt::format("{} to be a map (NAME: value) or a list (NAME=value)", key));
    }
    for (const auto& [name, entry] : value->entries) {
      scope_.budget->charge(name.size(), entry.origin);
      if (is_reset(entry)) {
        field.erase(name);
      } else {
        field[name] = {scope_.text(entry), entry.kind != Yaml::Kind::kNothing};
      }
    }
    for (const Yaml& item : value->items) {
      if (item.kind == Yaml::Kind::kMap) fail_shape(item, "NAME=value");
      Text text = scope_.text(item);
      const std::size_t equals = text.value.find('=');
      const std::string name = text.value.substr(0, equals);
      text.value.erase(0, name.size() + 1);
      field[name] = {std::move(text), equals != std::string::npos};
    }
  }

  void env_files(const Yaml& map, std::vector<EnvFile>& field) const {
    const Yaml* value = attribute(map, "env_file", field);
    if (value == nullptr) return;
    for (const Yaml* item : one_or_many(*value)) {
      const Text name = item->kind == Yaml::Kind::kMap ? scope_.text(*item, "path") : scope_.text(*item);
      const Text format = scope_.text(*item, "format");
      if (!format.value.empty() && format.value != "raw") {
        throw FileError(format.origin.text() + ": expected the env_file format \"raw\" or none, found another");
      }
      field.push_back({scope_.path(name.value), item->origin, scope_.text(*item, "required").value != "false",
                       format.value.empty() ? EnvFormat::kCompose : EnvFormat::kRaw});
    }
  }

  /// A command replaces the earlier one, even if it is null.
  void command(const Yaml& map, std::string_view key, std::optional<Command>& field) const {
    if (map.find({key}) != nullptr) field.reset();
    const Yaml* value = attribute(map, key, field);
    if (value == nullptr) return;
    Command result{.origin = value->origin};
    for (Text& text : scope_.texts(*value)) {
      result.unset.merge(text.unset);
      result.words.push_back(std::move(text.value));
    }
    if (value->kind == Yaml::Kind::kText) result.words = split_command(result.words.front(), value->origin);
    field = std::move(result);
  }

  void build(const Yaml& value, std::optional<Build>& field) const {
    if (!field) field = Build{.context = scope_.directory, .origin = value.origin};
    const Yaml* context = value.kind == Yaml::Kind::kText ? &value : value.find({"context"});
    if (context != nullptr) field->context = scope_.path(scope_.text(*context).value);
    scalar(value, "dockerfile", field->dockerfile);
    scalar(value, "dockerfile_inline", field->dockerfile_inline);
    scalar(value, "target", field->target);
    assignments(value, "args", field->arguments);
  }

  void networks(const Yaml& map, std::map<std::string, std::set<std::string>>& field) const {
    const Yaml* value = attribute(map, "networks", field);
    if (value == nullptr) return;
    for (const Yaml& name : value->items) {
      scope_.budget->charge(name.text.size(), name.origin);
      field.try_emplace(name.text);
    }
    for (const auto& [name, network] : value->entries) {
      scope_.budget->charge(name.size(), network.origin);
      if (attribute(*value, name, field[name]) == nullptr) continue;
      for (const char* key : {"aliases", "ipv4_address", "ipv6_address"}) names(network, key, field[name]);
    }
  }

  void ports(const Yaml& map, std::vector<Text>& field) const {
    const Yaml* value = attribute(map, "ports", field);
    if (value == nullptr) return;
    for (const Yaml* item : one_or_many(*value)) {
      if (item->text_at({"mode"}) == "host" || item->text_at({"protocol"}) == "udp") continue;
      try {
        Text port = item->kind == Yaml::Kind::kMap ? scope_.text(*item, "published") : scope_.text(*item);
        if (item->kind == Yaml::Kind::kMap)
          port.value = fmt::format("{}:{}:", scope_.text(*item, "host_ip").value, port.value);
        field.push_back(std::move(port));
      } catch (const FileError&) {  // NOLINT(bugprone-empty-catch): the cluster can be read without this port
      }
    }
  }

  void volumes(const Yaml& map, std::map<std::string, Mount>& field) const {
    const Yaml* value = attribute(map, "volumes", field);
    if (value == nullptr) return;
    for (const Yaml* item : one_or_many(*value)) {
      auto [source, target] = item->kind == Yaml::Kind::kMap
                                  ? std::pair(scope_.text(*item, "source").value, scope_.text(*item, "target").value)
                                  : split_volume(scope_.text(*item).value);
      const std::string type = scope_.text(*item, "type").value;
      const std::string text = item->kind == Yaml::Kind::kMap ? "" : scope_.text(*item).value + ",";
      const std::string options = "," + text.substr(text.rfind(':') + 1);
      Mount mount{.source = source,
                  .origin = item->origin,
                  .is_read_only = options.contains(",ro,") || scope_.text(*item, "read_only").value == "true",
                  .sub_path = item->text_at({"volume", "subpath"})};
      if (type == "tmpfs") mount.kind = Mount::Kind::kTmpfs;
      if (type == "bind" || (type.empty() && is_host_path(source))) {
        mount.kind = Mount::Kind::kBind;
        mount.source = scope_.path(source).string();
      }
      field[absolute_target(target)] = std::move(mount);
    }
  }

  /// "TARGET", "SOURCE:TARGET" or "SOURCE:TARGET:OPTIONS". The source may start with a Windows drive letter.
  static std::pair<std::string, std::string> split_volume(const std::string& text) {
    const bool has_drive = text.size() > 2 && text[1] == ':' && std::isalpha(static_cast<unsigned char>(text[0])) != 0;
    const std::size_t colon = text.find(':', has_drive ? 2 : 0);
    if (colon == std::string::npos) return {"", text};
    const std::string rest = text.substr(colon + 1);
    return {text.substr(0, colon), rest.substr(0, rest.find(':'))};
  }

  static bool is_host_path(const std::string& source) {
    return source.starts_with('.') || source.find_first_of("/\\~$") != std::string::npos;
  }

  void granted_files(const Yaml& map, std::string_view key, Mount::Kind kind, const std::string& directory,
                     std::map<std::string, Mount>& field) const {
    const Yaml* value = attribute(map, key, field);
    if (value == nullptr) return;
    for (const Yaml* item : one_or_many(*value)) {
      const Text source = item->kind == Yaml::Kind::kMap ? scope_.text(*item, "source") : scope_.text(*item);
      std::string target = scope_.text(*item, "target").value;
      if (target.empty()) target = source.value;
      field[absolute_target(target.starts_with('/') ? target : directory + target)] = {kind, source.value,
                                                                                       item->origin};
    }
  }

  const Scope& scope_;
};

}  // namespace

Text Scope::text(const Yaml& value) const {
  if (value.kind == Yaml::Kind::kMap || value.kind == Yaml::Kind::kList) fail_shape(value, "a string or a number");
  const Lookup lookup = [this](std::string_view name) { return find_variable(*variables, name); };
  return interpolate(scalar_text(value), value.origin, lookup, *budget);
}

Text Scope::text(const Yaml& map, std::string_view key) const {
  const Yaml* value = map.find({key});
  return value == nullptr ? Text{} : text(*value);
}

std::vector<Text> Scope::texts(const Yaml& value) const {
  std::vector<Text> result;
  for (const Yaml* item : one_or_many(value)) result.push_back(text(*item));
  return result;
}

std::filesystem::path Scope::path(const std::string& text) const {
  const std::string working_directory = placeholder("PWD");
  std::string name = text.starts_with(working_directory) ? "./" + text.substr(working_directory.size()) : text;
  std::ranges::replace(name, '\\', '/');
  return (directory / name).lexically_normal();
}

bool is_reset(const Yaml& value) { return value.tag == "!reset"; }

bool discards_earlier(const Yaml& value) { return is_reset(value) || value.tag == "!override"; }

void merge_definition(const Yaml& definition, const Scope& scope, Service& service) {
  scope.budget->charge(sizeof(Service), definition.origin);
  DefinitionMerger(scope).merge(definition, service);
}

}  // namespace kraftsim::tools::compose
