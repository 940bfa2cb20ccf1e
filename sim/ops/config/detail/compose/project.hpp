// A Compose project: the services of its files after interpolation, `extends`, `include` and merging.
// It knows nothing about Kafka, so it can be compared with `docker compose config`.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/config/detail/compose/project_files.hpp"
#include "sim/ops/config/detail/compose/service.hpp"

namespace kraftsim::tools::compose {

/// A top-level `configs` entry. It has neither member if it is external.
struct ConfigSource {
  std::filesystem::path file{};
  std::optional<InputText> content{};
};

/// A top-level `volumes` entry.
struct NamedVolume {
  std::string name{};    // outside the project; empty if it is generated
  std::string device{};  // the directory of the host that it binds
  bool is_in_memory = false;
  bool has_unread_driver = false;
};

struct ProjectService {
  /// Its `environment` includes the variables of its env files. Only names that nothing defines have no value.
  Service service{};
  std::vector<EnvFile> missing_env_files{};
  std::set<std::string> defining_files{};  // of the files that were merged with each other, those that define it
};

struct Project {
  std::string name{};
  std::map<std::string, ProjectService> services{};
  std::map<std::string, ConfigSource> configs{};
  std::map<std::string, NamedVolume> volumes{};
  std::set<std::string> active_profiles{};  // from COMPOSE_PROFILES in `.env`
  std::vector<Note> notes{};
};

/// Whether a definition is a whole service, unlike one that only overrides attributes.
[[nodiscard]] bool is_whole_service(const Yaml& definition);

/// The map of services; the document itself in version 1 of the format. nullptr if there is none.
[[nodiscard]] const Yaml* services_of(const Yaml& document);

/// Whether `docker compose` finds this file without -f.
[[nodiscard]] bool has_default_name(const std::filesystem::path& file);

/// Relative paths and `.env` are resolved in the directory of the first document. Throws FileError.
[[nodiscard]] Project load_project(const std::vector<Yaml>& documents, ProjectFiles& files);

/// Throws FileError if the files do not determine the number.
[[nodiscard]] int replica_count(const std::string& name, const Service& service);

}  // namespace kraftsim::tools::compose
