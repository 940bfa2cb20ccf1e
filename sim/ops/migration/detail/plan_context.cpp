// Chooses the controller ids and generates properties and shell commands. They follow Kafka's documentation, with the
// cluster's own names where the input has them.
#include "sim/ops/migration/detail/plan_context.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::tools {
namespace {

constexpr std::int32_t kFirstController = 3001;
/// Prefixes of the defaults that complete a topic's configuration before it is validated (LogConfig.validate).
constexpr const char* kValidationDefaults[] = {"log.retention.ms",
                                               "log.retention.minutes",
                                               "log.retention.hours",
                                               "log.retention.bytes",
                                               "log.local.retention.",
                                               "log.cleanup.policy",
                                               "log.cleaner.min.compaction.lag.ms",
                                               "log.cleaner.max.compaction.lag.ms"};

}  // namespace

PlanContext::PlanContext(const ClusterToMigrate& cluster, const PlanOptions& options, Properties settings)
    : cluster_(cluster),
      options_(options),
      settings_(std::move(settings)),
      security_(controller_security(settings_)) {
  std::int32_t first = kFirstController;
  const auto is_taken = [&] {
    return std::ranges::any_of(cluster_.brokers, [&](NodeId broker) {
      return broker.value() >= first && broker.value() < first + options_.controllers;
    });
  };
  while (is_taken()) first += kThousand;
  for (std::int32_t i = 0; i < options_.controllers; ++i) controllers_.emplace_back(first + i);
  zookeeper_ = setting("zookeeper.connect");
  for (std::size_t i = 1; i <= cluster_.spec.coordinators.size() && setting("zookeeper.connect").empty(); ++i) {
    zookeeper_ += fmt::format("{}zookeeper-{}:2181", i > 1 ? "," : "", i);
  }
}

std::string PlanContext::fix(Remedy remedy, const std::array<std::string, 3>& arguments) {
  return cluster::sentence(cluster::Advice(remedy, arguments));
}

std::optional<std::size_t> PlanContext::broker_count() const {
  if (!cluster_.knows_brokers) return std::nullopt;
  return std::max(cluster_.spec.brokers.size(), cluster_.brokers.size());
}

/// Each as most of those brokers have it that have it; of values that are as frequent, the first.
Properties PlanContext::settings_of(const ClusterToMigrate& cluster) {
  std::map<std::pair<std::string, std::string>, std::size_t> brokers;  // that say so
  for (const Deployment::Node& node : cluster.settings) {
    for (const auto& [key, value] : node.settings) ++brokers[{key, value}];
  }
  Properties all;
  for (const Deployment::Node& node : cluster.settings) {
    for (const auto& [key, value] : node.settings) {
      std::string& chosen = all.try_emplace(key, value).first->second;
      if (brokers[{key, value}] > brokers[{key, chosen}]) chosen = value;
    }
  }
  return all;
}

std::string PlanContext::addresses() const {
  std::vector<std::string> found;
  for (std::size_t i = 0; i < controllers_.size(); ++i) found.push_back(fmt::format("controller-{}:9093", i + 1));
  return fmt::format("{}", fmt::join(found, ","));
}

/// How nodes find the controllers.
std::string PlanContext::quorum() const {
  if (!options_.static_quorum) return fmt::format("controller.quorum.bootstrap.servers={}\n", addresses());
  std::vector<std::string> voters;
  for (std::size_t i = 0; i < controllers_.size(); ++i) {
    voters.push_back(fmt::format("{}@controller-{}:9093", controllers_[i].value(), i + 1));
  }
  return fmt::format("controller.quorum.voters={}\n", fmt::join(voters, ","));
}

std::string PlanContext::lines_of(const std::vector<std::string>& lines) {
  return lines.empty() ? "" : fmt::format("{}\n", fmt::join(lines, "\n"));
}

/// What every node says of the way to the controllers.
std::string PlanContext::way_to_controllers() const {
  return fmt::format("{}controller.listener.names={}\n{}\n{}", quorum(), security_.listener,
                     property_line("listener.security.protocol.map", security_.protocols),
                     lines_of(security_.for_all));
}

std::string PlanContext::root() const {
  return zookeeper_.find('/') == std::string::npos ? "" : zookeeper_.substr(zookeeper_.find('/'));
}

std::string PlanContext::shell() const {
  const std::string server = one_server().substr(0, one_server().find('/')) + root();
  return fmt::format("bin/zookeeper-shell.sh {}{}",
                     has_placeholder(zookeeper_) ? kSomeEnsemble : scenario::shell_word(server),
                     security_.zookeeper_tls ? " -zk-tls-config-file server.properties" : "");
}

std::size_t PlanContext::acl_count() const {
  return cluster_.zookeeper ? cluster_.zookeeper->state.settings.acls.size() : 0;
}

/// For nodes in KRaft mode. Only Kafka's ZooKeeper-based authorizer is replaced.
std::string PlanContext::authorizer_lines() const {
  if (cluster_.settings.empty()) {
    return fmt::format(
        "# only if the brokers use AclAuthorizer, and with their super.users:\n# authorizer.class.name={}\n",
        kStandardAuthorizer);
  }
  if (!has_authorizer()) return {};
  const std::string name = setting("authorizer.class.name");
  const bool needs_zookeeper = name == kAclAuthorizer || name == kSimpleAclAuthorizer;
  return property_line("authorizer.class.name", needs_zookeeper ? kStandardAuthorizer : name) + "\n";
}

/// Of the controllers: the brokers', and who votes and registers.
std::string PlanContext::super_users() const {
  std::string users = setting("super.users");
  if (is_super_user() || security_.principal.empty() || security_.principal == kAnonymous) {
    return users.empty() ? "..." : users;
  }
  return users + (users.empty() ? "" : ";") + security_.principal;
}

bool PlanContext::is_super_user() const {
  const std::string users = ";" + setting("super.users") + ";";
  return !security_.principal.empty() && users.find(";" + security_.principal + ";") != std::string::npos;
}

std::string PlanContext::settings_of_decisions() const {
  std::string lines;
  for (const auto& [key, value] : settings_) {
    const auto begins_key = [&name = key](const char* prefix) { return name.starts_with(prefix); };
    if (std::ranges::count(kDecisions, key) > 0 || std::ranges::any_of(kValidationDefaults, begins_key)) {
      lines += property_line(key, contains_secret(key, value) ? "..." : value) + "\n";
    }
  }
  return lines;
}

std::string PlanContext::controller_properties() const {
  std::vector<std::int32_t> others;
  for (std::size_t i = 1; i < controllers_.size(); ++i) others.push_back(controllers_[i].value());
  std::string settings = "process.roles=controller\n";
  if (!others.empty()) settings += fmt::format("# {} on the other controllers:\n", fmt::join(others, ", "));
  settings +=
      lines_of({property_line("node.id", line(controllers_.front())),
                property_line("listeners", security_.listener + "://:9093"),
                "# this controller's host name; all nodes must resolve it, and any certificate must contain it:",
                property_line("advertised.listeners", security_.listener + "://controller-1:9093")});
  settings += way_to_controllers();
  settings += lines_of({"log.dirs=/var/lib/kafka/metadata", "zookeeper.metadata.migration.enable=true",
                        property_line("zookeeper.connect", zookeeper_),
                        property_line("inter.broker.listener.name", security_.inter_broker)});
  settings += lines_of(security_.for_controllers) + authorizer_lines();
  if (has_authorizer()) settings += property_line("super.users", super_users()) + "\n";
  return settings + settings_of_decisions();
}

}  // namespace kraftsim::tools
