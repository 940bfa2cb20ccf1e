// A setting of the listener between brokers is copied to the controllers' listener. The end of its key tells a secret.
#include "sim/ops/migration/detail/controller_security.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/node_settings.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace {

using support::lower;

constexpr std::string_view kNotPrinted = "...";

bool begins_with_one_of(std::string_view key, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [&](std::string_view begin) { return key.starts_with(begin); });
}

/// Of "...LoginModule required username="kafka" password=...;".
std::string user_in(std::string_view login) {
  constexpr std::string_view kKey = "username=";
  const std::size_t at = login.find(kKey);
  if (at == std::string_view::npos || at + kKey.size() == login.size()) return {};
  const std::string_view value = login.substr(at + kKey.size());
  const std::size_t end = value.find(value[0], 1);  // a quotation mark
  const bool quoted = (value[0] == '"' || value[0] == '\'') && end != std::string_view::npos;
  return quoted ? std::string(value.substr(1, end - 1)) : std::string(value.substr(0, value.find_first_of(" ;")));
}

class Translation {
 public:
  explicit Translation(const Properties& broker) : broker_(broker) {
    find_listeners();
    uses_tls_ = of_.protocol.ends_with("SSL");
    if (of_.protocol.starts_with("SASL")) {
      const std::string set = effective("sasl.mechanism.inter.broker.protocol");
      of_.mechanism = set.empty() ? "GSSAPI" : set;
      of_.replaces_scram = of_.mechanism.starts_with("SCRAM");
    }
    of_.zookeeper_tls = config_boolean(broker_.value("zookeeper.ssl.client.enable")).value_or(false);
    find_principal();
  }

  ControllerSecurity run() {
    if (!of_.mechanism.empty()) {
      add(of_.for_all, "sasl.mechanism.controller.protocol", of_.replaces_scram ? "PLAIN" : of_.mechanism);
    }
    for (const auto& [key, value] : broker_) {
      if (!key.starts_with(prefix_)) continue;
      const std::string own = key.substr(prefix_.size());
      if (is_security(own) && !is_replaced(own)) add(of_.for_all, of_.prefix + own, value);
    }
    if (of_.replaces_scram) {
      add(of_.for_all, of_.prefix + "sasl.enabled.mechanisms", "PLAIN");
      add(of_.for_all, of_.prefix + "plain.sasl.jaas.config", "");
    }
    for (const auto& [key, value] : broker_) {
      if (is_carried_over(key)) add(of_.for_controllers, key, value);
    }
    return std::move(of_);
  }

 private:
  /// security.inter.broker.protocol names a listener by its protocol; inter.broker.listener.name needs the map.
  void find_listeners() {
    constexpr std::string_view kDefaultMap =
        "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";
    std::string map = broker_.value("listener.security.protocol.map");
    if (map.empty()) map = kDefaultMap;
    of_.inter_broker = broker_.value("inter.broker.listener.name");
    if (of_.inter_broker.empty()) of_.inter_broker = broker_.value("security.inter.broker.protocol");
    if (of_.inter_broker.empty()) of_.inter_broker = "PLAINTEXT";
    of_.protocol = "PLAINTEXT";
    of_.listener = "CONTROLLER";
    for (const std::string& address : broker_.list("listeners")) {  // control.plane.listener.name may be called so
      if (lower(address).starts_with("controller:")) of_.listener = "KRAFT_CONTROLLER";
    }
    for (const std::string& entry : split_list(map)) {
      const std::size_t colon = std::min(entry.find(':'), entry.size());
      const std::string name = lower(entry.substr(0, colon));
      if (name == lower(of_.inter_broker)) of_.protocol = in_capitals(entry.substr(std::min(colon + 1, entry.size())));
      if (name != lower(of_.listener)) of_.protocols += entry + ",";
    }
    of_.protocols += fmt::format("{}:{}", of_.listener, of_.protocol);
    of_.prefix = fmt::format("listener.name.{}.", lower(of_.listener));
    prefix_ = fmt::format("listener.name.{}.", lower(of_.inter_broker));
  }

  [[nodiscard]] std::string effective(const std::string& key) const {
    return broker_.contains(prefix_ + key) ? broker_.value(prefix_ + key) : broker_.value(key);
  }

  void find_principal() {
    const std::string login = broker_.value(prefix_ + lower(of_.mechanism) + ".sasl.jaas.config");
    of_.has_login = !login.empty();
    if (broker_.empty() || !effective("principal.builder.class").empty()) return;
    const std::string asked = lower(effective("ssl.client.auth"));
    const bool by_certificate = uses_tls_ && (asked == "required" || asked == "requested");
    if (!of_.mechanism.empty()) {
      const bool is_user_name = of_.mechanism == "PLAIN" || of_.replaces_scram;
      if (const std::string user = user_in(login); is_user_name && !user.empty() && !has_placeholder(user))
        of_.principal = "User:" + user;
    } else if (!by_certificate && !has_placeholder(asked + of_.protocols + of_.inter_broker)) {
      of_.principal = "User:ANONYMOUS";
    }
  }

  /// Of a listener's own settings, without their prefix: "ssl.client.auth", "plain.sasl.jaas.config".
  [[nodiscard]] static bool is_security(std::string_view own) {
    return begins_with_one_of(own, {"ssl.", "sasl.", "principal.", "connections.max.reauth"}) ||
           own.find(".sasl.") != std::string_view::npos;
  }
  [[nodiscard]] bool is_replaced(std::string_view own) const {
    return of_.replaces_scram && (own.starts_with("scram-") || own == "sasl.enabled.mechanisms");
  }

  [[nodiscard]] bool is_carried_over(std::string_view key) const {
    constexpr std::string_view kOwn[] = {"zookeeper.connect", keys::kMigrationEnable.name,
                                         "sasl.mechanism.controller.protocol"};  // the controllers' differ
    if (std::ranges::find(kOwn, key) != std::end(kOwn)) return false;
    const bool always = begins_with_one_of(
        key, {"zookeeper.", "password.encoder.", "delegation.token.", "config.providers", "principal.builder.class",
              "security.providers", "allow.everyone.if.no.acl.found", "connections.max.reauth.ms"});
    return always || (uses_tls_ && key.starts_with("ssl.")) ||
           (!of_.mechanism.empty() && key.starts_with("sasl.")) ||
           (key.starts_with(prefix_) && is_security(key.substr(prefix_.size())));
  }

  void add(std::vector<std::string>& lines, const std::string& key, std::string_view value) {
    const bool is_secret = value.empty() ? is_secret_key(key) : !is_harmless_setting(key, value);
    if (is_secret) of_.secrets.push_back(key);
    lines.push_back(property_line(key, is_secret ? kNotPrinted : value));
  }

  const Properties& broker_;
  std::string prefix_;  // of the settings of the listener between brokers
  bool uses_tls_ = false;
  ControllerSecurity of_;
};

}  // namespace

ControllerSecurity controller_security(const Properties& broker) { return Translation(broker).run(); }

}  // namespace kraftsim::tools
