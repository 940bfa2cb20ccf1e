// RoleSettings: the simulated settings of the nodes of one role, divided into shared values and exceptions.
// Defaults are those of the release, and each value keeps its origin.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/model/spec/keys/catalog.hpp"
#include "sim/model/spec/spec.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {

/// The value of a setting, as Kafka reads it: a number, or true or false in any case, which are 1 and 0. None: it is
/// neither.
[[nodiscard]] std::optional<std::int64_t> number_in(std::string_view text);

/// The name of a simulated key in a real node's file. None for the keys that only kraftsim reads, such as the switches
/// that select the behaviour of a release.
[[nodiscard]] std::optional<std::string_view> name_in_files(const cluster::ConfigKey& key);

class RoleSettings {
 public:
  /// `release` supplies the defaults; empty: the newest.
  explicit RoleSettings(cluster::KeyRole role, cluster::Coordination coordination = cluster::Coordination::kKraft,
                        std::string_view release = {});

  // Each of these skips the keys that are not simulated for this role, and overrides the ones before it.
  void set_file(kraft::NodeId node, const Properties& settings);
  void set_for_all(const Properties& settings);
  void set_dynamic(kraft::NodeId node, const Properties& settings);
  /// For a key that no file can set.
  void set_feature(std::string_view key, std::int64_t level, const Origin& origin);

  struct Value {
    std::int64_t number = 0;
    std::optional<Origin> origin{};  // none: it is the default
  };
  struct Setting {
    const cluster::ConfigKey* key = nullptr;
    Value usual{};                           // of most nodes
    std::map<kraft::NodeId, Value> other{};  // of the nodes that differ
    bool must_be_stated = false;             // `usual` is not the default of both this release and the newest
  };
  /// One for each simulated key of the role.
  [[nodiscard]] std::vector<Setting> settings() const;
  /// The usual value; none if the key is not simulated for this role.
  [[nodiscard]] std::optional<std::int64_t> usual(std::string_view key) const;
  /// The values that were replaced, because they are unknown, cannot be simulated or are newer than the release.
  [[nodiscard]] const std::vector<Note>& replaced() const { return replaced_; }

 private:
  using Values = std::map<std::string_view, Value>;

  void read(const Properties& settings, Values& into);
  [[nodiscard]] Setting setting(const cluster::ConfigKey& key) const;

  std::vector<const cluster::ConfigKey*> keys_;
  cluster::ConfigValues of_release_;
  std::optional<std::int32_t> release_;  // as cluster::version_number
  std::map<kraft::NodeId, Values> of_nodes_;
  Values of_all_;
  std::map<kraft::NodeId, Values> dynamic_;
  std::vector<Note> replaced_;
};

}  // namespace kraftsim::tools
