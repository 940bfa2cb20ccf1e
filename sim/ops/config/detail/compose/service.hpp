// The attributes of a Compose service that affect what its containers run, and the rules for merging definitions.
// Other attributes, such as ports, are neither read nor validated.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/ops/config/detail/compose/env_file.hpp"
#include "sim/ops/config/detail/compose/interpolation.hpp"
#include "sim/ops/config/yaml.hpp"

namespace kraftsim::tools::compose {

/// What a definition is interpreted against.
struct Scope {
  std::filesystem::path directory{};  // the base of relative paths
  const Variables* variables = nullptr;
  ExpansionBudget* budget = nullptr;

  /// Throws FileError unless `value` is a scalar or null.
  [[nodiscard]] Text text(const Yaml& value) const;
  /// The text of an entry of `map`; empty if there is none.
  [[nodiscard]] Text text(const Yaml& map, std::string_view key) const;
  /// Of a list or a single scalar.
  [[nodiscard]] std::vector<Text> texts(const Yaml& value) const;
  /// "${PWD}" at the start stands for `directory`.
  [[nodiscard]] std::filesystem::path path(const std::string& text) const;
};

struct Mount {
  enum class Kind : std::uint8_t { kBind, kVolume, kTmpfs, kConfig, kSecret };
  Kind kind = Kind::kVolume;
  std::string source{};  // the path of a bind mount; otherwise the name of the volume or config, if it has one
  Origin origin{};
  bool is_read_only = false;
  std::string sub_path{};
};

struct EnvFile {
  std::filesystem::path path{};
  Origin origin{};
  bool is_required = true;
  EnvFormat format = EnvFormat::kCompose;
};

struct Command {
  std::vector<std::string> words{};
  Origin origin{};
  std::set<std::string> unset{};  // see Text
};

/// NAME: value, or a name without a value, which takes its value from the project's variables.
struct Assignment {
  Text text{};
  bool has_value = true;
};
using Assignments = std::map<std::string, Assignment, std::less<>>;

struct Build {
  std::filesystem::path context{};
  Origin origin{};
  Text dockerfile{};
  Text dockerfile_inline{};
  Text target{};
  Assignments arguments{};
};

struct RestartPolicy {
  Origin origin{};
  Text condition{};
  Text delay{};
  Text max_attempts{};
  Text window{};
};

struct Service {
  Origin origin{};
  Text image{};
  std::optional<Build> build{};
  Assignments environment{};
  std::vector<EnvFile> env_files{};
  std::optional<Command> entrypoint{};
  std::optional<Command> command{};
  Text working_dir{};
  Text read_only{};
  Text memory_limit{};  // mem_limit, or that of `deploy`

  Text scale{};
  Text replicas{};
  Text deploy_mode{};
  std::set<std::string> profiles{};
  std::set<std::string> depends_on{};

  Text restart{};
  std::optional<RestartPolicy> restart_policy{};  // of `deploy`
  Text stop_grace_period{};
  std::optional<Origin> healthcheck{};
  std::map<std::string, std::vector<Command>> hooks{};  // by attribute: healthcheck, post_start and pre_stop
  std::vector<Text> placement{};                        // the constraints of `deploy`
  std::set<std::string> volumes_from{};                 // "SERVICE" or "SERVICE:ro"

  Text hostname{};
  Text domainname{};
  Text container_name{};
  Text network_mode{};
  std::set<std::string> links{};                            // "SERVICE" or "SERVICE:ALIAS"
  std::map<std::string, std::set<std::string>> networks{};  // the aliases and fixed addresses in each
  std::vector<Text> ports{};          // in the short syntax, without those that Swarm publishes on each task's machine
  bool resolves_other_names = false;  // it has extra_hosts, external_links or dns

  std::map<std::string, Mount> volumes{};  // these four by their path in the container
  std::map<std::string, Mount> tmpfs{};
  std::map<std::string, Mount> configs{};
  std::map<std::string, Mount> secrets{};
};

/// Whether a value discards what earlier definitions specified: it has the tag !reset or !override.
[[nodiscard]] bool discards_earlier(const Yaml& value);
[[nodiscard]] bool is_reset(const Yaml& value);

/// Merges one definition into `service`, as an override file or an extending service does. Throws FileError.
void merge_definition(const Yaml& definition, const Scope& scope, Service& service);

}  // namespace kraftsim::tools::compose
