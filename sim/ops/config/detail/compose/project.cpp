// Loads a Compose project. Source: compose-spec/compose-go, loader/extends.go, loader/include.go and cli/options.go.
#include "sim/ops/config/detail/compose/project.hpp"

#include <algorithm>
#include <cctype>
#include <deque>

#include "sim/ops/config/properties.hpp"
#include "sim/ops/config/secrets.hpp"

namespace kraftsim::tools::compose {
namespace {

constexpr std::string_view kVariableFile = "Compose variable file";

/// Compose keeps only lower-case letters, digits, "_" and "-" of a directory's name.
std::string project_name_of(const std::filesystem::path& directory) {
  std::error_code error;
  const auto absolute = std::filesystem::absolute(directory / ".", error).lexically_normal().parent_path();
  std::string name;
  for (const char c : absolute.filename().string()) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || (!name.empty() && (c == '_' || c == '-'))) {
      name += static_cast<char>(std::tolower(byte));
    }
  }
  return name;
}

class ProjectLoader {
 public:
  explicit ProjectLoader(ProjectFiles& files) : files_(files) {}

  Project load(const std::vector<Yaml>& documents) {
    const std::filesystem::path first = documents.front().origin.source;
    Variables& variables = variables_.emplace_back();
    const Scope scope{first.parent_path(), &variables, &files_.budget()};
    if (const InputText* file = files_.text(scope.directory / ".env", kVariableFile)) {
      read_env_file(*file, EnvFormat::kCompose, [](std::string_view) { return nullptr; }, variables, files_.budget());
    }
    name_project(documents, scope, variables);
    if (const Text* profiles = find_variable(variables, "COMPOSE_PROFILES")) {
      for (const std::string& profile : split_list(profiles->value)) project_.active_profiles.insert(profile);
    }
    for (const Yaml& document : documents) add_document(document, scope, 0);
    const bool is_one_file = documents.back().origin.source == documents.front().origin.source;
    if (is_one_file) add_implicit_files(first, scope);
    for (auto& [name, service] : project_.services) resolve_environment(service, variables);
    return std::move(project_);
  }

 private:
  void name_project(const std::vector<Yaml>& documents, const Scope& scope, Variables& variables) {
    project_.name = project_name_of(scope.directory);
    for (const Yaml& document : documents) {
      if (!document.text_at({"name"}).empty()) project_.name = scope.text(document, "name").value;
    }
    project_.name = variables.emplace("COMPOSE_PROJECT_NAME", Text{project_.name}).first->second.value;
  }

  /// `docker compose` without -f reads a file with a default name together with its override file.
  void add_implicit_files(const std::filesystem::path& file, const Scope& scope) {
    if (const Text* list = find_variable(*scope.variables, "COMPOSE_FILE")) {
      project_.notes.push_back({Note::Kind::kIgnored, "only the Compose file that was given is read; pass all of them",
                                "COMPOSE_FILE", list->origin, kWithholdsPass});
      return;
    }
    if (!has_default_name(file)) return;
    for (const char* name : {"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                             "docker-compose.override.yaml"}) {
      const std::vector<Yaml>* documents = files_.documents(scope.directory / name);
      if (documents == nullptr) continue;
      project_.notes.push_back({Note::Kind::kAssumed, "the override file applies, as with `docker compose` without -f",
                                "", Origin::file((scope.directory / name).string())});
      for (const Yaml& document : *documents) add_document(document, scope, 0, false);
      return;
    }
  }

  void add_document(const Yaml& document, const Scope& scope, int depth, bool is_given = true) {
    if (const Yaml* includes = document.find({"include"})) {
      for (const Yaml& include : includes->items) add_include(include, scope, depth + 1);
    }
    add_resources(document, scope);
    const Yaml* services = services_of(document);
    if (services == nullptr) return;
    if (discards_earlier(*services)) project_.services.clear();
    for (const auto& [name, definition] : services->entries) {
      if (discards_earlier(definition)) project_.services.erase(name);
      if (is_reset(definition)) continue;
      const auto [entry, is_new] = project_.services.try_emplace(name);
      if (is_new) entry->second.service.origin = definition.origin;
      if (is_given && depth == 0) entry->second.defining_files.insert(definition.origin.source);
      merge_with_bases(definition, *services, scope, entry->second.service, 0);
    }
  }

  void add_resources(const Yaml& document, const Scope& scope) {
    if (const Yaml* configs = document.find({"configs"})) {
      for (const auto& [name, config] : configs->entries) {
        files_.budget().charge(name.size(), config.origin);
        ConfigSource& source = project_.configs[name] = {};
        if (const Yaml* file = config.find({"file"})) source.file = scope.path(scope.text(*file).value);
        if (const Yaml* content = config.find({"content"})) {
          const bool is_block = content->text.contains('\n');
          source.content = InputText{.name = content->origin.source,
                                     .text = scope.text(*content).value,
                                     .first_line = content->origin.line + (is_block ? 1 : 0)};
        }
      }
    }
    if (const Yaml* volumes = document.find({"volumes"})) {
      for (const auto& [name, volume] : volumes->entries) {
        files_.budget().charge(name.size(), volume.origin);
        if (volume.entries.empty()) continue;
        const std::string type = volume.text_at({"driver_opts", "type"});
        const std::string driver = volume.text_at({"driver"});
        const bool binds = volume.text_at({"driver_opts", "o"}).contains("bind");
        project_.volumes[name] = {.name = volume.text_at({"name"}),
                                  .device = binds ? scope.path(volume.text_at({"driver_opts", "device"})).string() : "",
                                  .is_in_memory = type == "tmpfs",
                                  .has_unread_driver = (!driver.empty() && driver != "local") ||
                                                       (!type.empty() && type != "tmpfs" && !binds)};
      }
    }
  }

  const std::vector<Yaml>& required_documents(const Text& name, const Scope& scope, std::string_view attribute) {
    if (name.value.contains("://") || name.value.starts_with("git@")) {
      throw FileError(
          fmt::format("{}: expected a local file in `{}`, found a remote one; supply the output of "
                      "`docker compose config` instead",
                      name.origin.text(), attribute));
    }
    const std::vector<Yaml>* documents = files_.documents(scope.path(name.value));
    if (documents == nullptr) throw FileError(missing_file_text(name.origin, attribute, scope.path(name.value)));
    return *documents;
  }

  static void check_depth(int depth, const Yaml& reference, std::string_view attribute) {
    if (depth <= kMaxNesting) return;
    throw FileError(fmt::format("{}: `{}` forms a cycle or is nested more than {} levels deep", reference.origin.text(),
                                attribute, kMaxNesting));
  }

  void add_include(const Yaml& include, const Scope& outer, int depth) {
    check_depth(depth, include, "include");
    const Yaml* path = include.kind == Yaml::Kind::kMap ? include.find({"path"}) : &include;
    const std::vector<Text> names = path == nullptr ? std::vector<Text>{} : outer.texts(*path);
    if (names.empty()) throw FileError(include.origin.text() + ": expected a path in `include`, found none");
    const std::string directory = outer.text(include, "project_directory").value;
    Variables& variables = variables_.emplace_back();
    const Scope scope{directory.empty() ? outer.path(names.front().value).parent_path() : outer.path(directory),
                      &variables, outer.budget};
    const Lookup inherited = [&](std::string_view name) { return find_variable(*outer.variables, name); };
    if (const Yaml* env_files = include.find({"env_file"})) {
      for (const Text& name : outer.texts(*env_files)) {
        if (name.value == "/dev/null") continue;
        const InputText* file = files_.text(outer.path(name.value), kVariableFile);
        if (file == nullptr) throw FileError(missing_file_text(name.origin, "env_file", outer.path(name.value)));
        read_env_file(*file, EnvFormat::kCompose, inherited, variables, files_.budget());
      }
    } else if (const InputText* file = files_.text(scope.directory / ".env", kVariableFile)) {
      read_env_file(*file, EnvFormat::kCompose, inherited, variables, files_.budget());
    }
    for (const auto& [name, text] : *outer.variables) {
      files_.budget().charge(name.size() + text.value.size(), include.origin);
      variables[name] = text;
    }
    for (const Text& name : names) {
      for (const Yaml& document : required_documents(name, outer, "include")) add_document(document, scope, depth);
    }
  }

  /// Merges the services that `definition` extends, and then the definition itself.
  void merge_with_bases(const Yaml& definition, const Yaml& siblings, const Scope& scope, Service& service, int depth) {
    const Yaml* extends = definition.find({"extends"});
    if (extends != nullptr && extends->kind != Yaml::Kind::kNothing) {
      check_depth(depth, *extends, "extends");
      const Text name = extends->kind == Yaml::Kind::kMap ? scope.text(*extends, "service") : scope.text(*extends);
      const Yaml* services = &siblings;
      Scope base_scope = scope;
      if (const Text file = scope.text(*extends, "file"); !file.value.empty()) {
        const std::vector<Yaml>& documents = required_documents(file, scope, "extends");
        services = documents.empty() ? nullptr : services_of(documents.front());
        base_scope.directory = scope.path(file.value).parent_path();
      }
      const Yaml* base = services == nullptr ? nullptr : services->find({name.value});
      if (base == nullptr) {
        throw FileError(fmt::format("{}: `extends` refers to the service \"{}\", which is not defined",
                                    extends->origin.text(), name.value));
      }
      merge_with_bases(*base, *services, base_scope, service, depth + 1);
    }
    merge_definition(definition, scope, service);
    resolve_names(service.environment, scope);
    if (service.build) resolve_names(service.build->arguments, scope);
  }

  /// Gives a name without a value the value of the project's variable.
  void resolve_names(Assignments& assignments, const Scope& scope) {
    for (auto& [name, assignment] : assignments) {
      const Text* value = assignment.has_value ? nullptr : find_variable(*scope.variables, name);
      files_.budget().charge(value == nullptr ? 0 : value->value.size(), assignment.text.origin);
      if (value != nullptr) assignment = {*value};
    }
  }

  void resolve_environment(ProjectService& entry, const Variables& variables) {
    Assignments& environment = entry.service.environment;
    const Lookup outer = [&](std::string_view name) -> const Text* {
      if (const Text* value = find_variable(variables, name)) return value;
      const auto found = environment.find(name);
      return found != environment.end() && found->second.has_value ? &found->second.text : nullptr;
    };
    Variables from_files;
    std::set<std::filesystem::path> seen;
    for (const EnvFile& reference : entry.service.env_files) {
      if (!seen.insert(reference.path).second) continue;
      if (const InputText* file = files_.text(reference.path, kVariableFile)) {
        read_env_file(*file, reference.format, outer, from_files, files_.budget());
      } else {
        entry.missing_env_files.push_back(reference);
      }
    }
    for (auto& [name, text] : from_files) environment.try_emplace(name, Assignment{std::move(text)});
  }

  ProjectFiles& files_;
  std::deque<Variables> variables_;  // of the project and of each included one
  Project project_;
};

}  // namespace

bool is_whole_service(const Yaml& definition) {
  return !definition.text_at({"image"}).empty() || definition.entries.contains("build") ||
         definition.entries.contains("extends");
}

const Yaml* services_of(const Yaml& document) {
  if (const Yaml* services = document.find({"services"})) return services;
  // The values of a Helm chart with subcharts have the same shape, but also keys that Compose lacks.
  constexpr std::string_view kHelmKeys[] = {"enabled",  "imageTag", "replicaCount",
                                            "replicas", "brokers",  "persistence"};
  const auto is_service = [&](const auto& entry) {
    const auto has_key = [&](std::string_view key) { return entry.second.entries.contains(key); };
    return is_whole_service(entry.second) && std::ranges::none_of(kHelmKeys, has_key);
  };
  const bool is_version_1 = !document.entries.empty() && std::ranges::all_of(document.entries, is_service);
  return is_version_1 ? &document : nullptr;
}

bool has_default_name(const std::filesystem::path& file) {
  return file.stem() == "compose" || file.stem() == "docker-compose";
}

Project load_project(const std::vector<Yaml>& documents, ProjectFiles& files) {
  return documents.empty() ? Project{} : ProjectLoader(files).load(documents);
}

int replica_count(const std::string& name, const Service& service) {
  if (service.deploy_mode.value == "global") {
    throw FileError(
        fmt::format("{}: service {} runs on every Swarm node (mode: global), so the number of replicas is "
                    "unknown; replace the mode with `replicas: N`",
                    service.deploy_mode.origin.text(), name));
  }
  const Text& text = service.scale.value.empty() ? service.replicas : service.scale;
  if (text.value.empty()) return 1;
  if (!text.unset.empty()) {
    throw FileError(
        fmt::format("{}: the number of replicas of service {} depends on {}, which is not set; define it "
                    "in .env",
                    text.origin.text(), name, *text.unset.begin()));
  }
  const std::optional<int> count = to_number<int>(text.value);
  if (count && *count >= 0 && *count <= kMaxDeployedNodes) return *count;
  throw FileError(fmt::format("{}: expected 0 to {} replicas of service {}, found \"{}\"", text.origin.text(),
                              kMaxDeployedNodes, name, printable_value("replicas", text.value)));
}

}  // namespace kraftsim::tools::compose
