// A secret is recognised by the end of its key, or by the syntax around it in a value.
#include "sim/ops/config/secrets.hpp"

#include <algorithm>
#include <iterator>

#include "sim/model/spec/keys/catalog.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/support/control_characters.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace secrets {
namespace {

constexpr std::string_view kHidden = "<hidden>";
constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
constexpr std::string_view kKeyCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
/// They occur in Kafka's keys of type PASSWORD, and in the names that plugins give their credentials.
constexpr std::string_view kWords[] = {"password",   "passwd",      "secret", "passphrase", "token",
                                       "credential", "certificate", "chain",  "license",    "superdigest"};

/// The keys of Kafka, its topics and ZooKeeper that are neither typed nor simulated, and hold no credential.
constexpr std::string_view kHarmlessKeys =
    " 4lw.commands.whitelist admin.enableServer admin.serverPort advertised.host.name advertised.listeners"
    " advertised.port allow.everyone.if.no.acl.found alter.config.policy.class.name authorizer.class.name"
    " autopurge.purgeInterval autopurge.snapRetainCount broker.id broker.rack cleanup.policy clientCnxnSocket "
    "clientPort"
    " clientPortAddress cluster.id compression.type config.providers control.plane.listener.name"
    " controller.listener.names controller.quorum.bootstrap.servers controller.quorum.voters"
    " create.topic.policy.class.name dataDir dataLogDir delete.retention.ms dynamicConfigFile early.start.listeners"
    " flush.messages flush.ms follower.replication.throttled.replicas host.name inter.broker.listener.name"
    " inter.broker.protocol.version leader.replication.throttled.replicas listener.security.protocol.map listeners"
    " log.cleanup.policy log.dir log.dirs log.message.format.version log.message.timestamp.type max.compaction.lag.ms"
    " max.message.bytes maxClientCnxns message.format.version message.timestamp.type metadata.log.dir metric.reporters"
    " min.cleanable.dirty.ratio min.compaction.lag.ms node.id peerType port principal.builder.class process.roles"
    " quorumListenOnAllIPs reconfigEnabled remote.storage.enable replica.selector.class retention.bytes retention.ms"
    " secureClientPort security.inter.broker.protocol security.providers segment.bytes segment.ms standaloneEnabled"
    " super.users zookeeper.clientCnxnSocket zookeeper.connect ";
/// These also occur after the prefix of a listener, a mechanism or the ZooKeeper client.
constexpr std::string_view kHarmlessEndings[] = {"ssl.client.auth",
                                                 "ssl.client.enable",
                                                 "ssl.protocol",
                                                 "ssl.provider",
                                                 "ssl.enabled.protocols",
                                                 "ssl.cipher.suites",
                                                 "store.type",
                                                 "store.location",
                                                 "manager.algorithm",
                                                 "ssl.endpoint.identification.algorithm",
                                                 "ssl.principal.mapping.rules",
                                                 "ssl.engine.factory.class",
                                                 "sasl.enabled.mechanisms",
                                                 "sasl.mechanism.inter.broker.protocol",
                                                 "sasl.mechanism.controller.protocol",
                                                 "sasl.kerberos.service.name",
                                                 "sasl.kerberos.principal.to.local.rules",
                                                 "callback.handler.class",
                                                 "sasl.login.class",
                                                 "principal.builder.class",
                                                 "connections.max.reauth.ms"};

bool has_secret_word(std::string_view name) {
  return std::ranges::any_of(kWords, [&](std::string_view word) { return name.contains(word); });
}

/// Whether the text has "scheme://user:password@host".
bool has_user_info(std::string_view text) {
  for (std::size_t at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 1)) {
    const std::size_t end = text.find_first_of("/@ ", at + 3);
    if (end != std::string_view::npos && text[end] == '@') return true;
  }
  return false;
}

/// Whether the text assigns a secret, as a query string, a JAAS entry, a JVM option or JSON does.
bool has_secret_assignment(std::string_view text) {
  for (std::size_t begin = 0, equals = 0; (equals = text.find_first_of("=:", begin)) != std::string_view::npos;) {
    std::string_view name = text.substr(begin, equals - begin);
    if (text[equals] == ':' && !name.ends_with('"')) name = {};
    name = name.substr(0, name.find_last_not_of(" \"") + 1);
    name.remove_prefix(name.find_last_not_of(kKeyCharacters) + 1);
    if (is_secret_key(name)) return true;
    begin = equals + 1;
  }
  return false;
}

}  // namespace
}  // namespace secrets

bool is_secret_key(std::string_view key) {
  std::string name = support::lower(key);
  if (name.starts_with("user_")) return true;  // PlainLoginModule's user_NAME="password"
  std::ranges::replace(name, '_', '.');        // an environment variable
  // A third-party config provider may give its credentials any name.
  if (name.starts_with("config.providers.") && name.contains(".param.")) {
    return !name.ends_with(".allowed.paths") && !name.ends_with(".allowlist.pattern");
  }
  const std::string_view last = std::string_view(name).substr(name.rfind('.') + 1);
  return last.ends_with("key") || last == "pass" || last == "pwd" || last == "sig" || last.ends_with("signature") ||
         last == "authorization" || name.ends_with("connection.string") || last.ends_with("connectionstring") ||
         secrets::has_secret_word(last) || (last == "auth" && !name.ends_with("client.auth")) ||
         name.ends_with("jaas.config") || name.ends_with("user.info");
}

bool contains_secret(std::string_view key, std::string_view value) {
  return is_secret_key(key) || secrets::has_user_info(value) || secrets::has_secret_assignment(value);
}

bool is_printable_key(std::string_view key, std::string_view value) {
  if (key.empty() || key.find_first_not_of(secrets::kKeyCharacters) != std::string_view::npos) return false;
  if (!key.contains('.')) {  // "listeners", or a key of zoo.cfg such as "tickTime"
    const bool is_plain = config_integer(value) || config_boolean(value) || value.starts_with('/');
    return key == "listeners" || (is_plain && key.find_first_not_of(secrets::kLetters) == std::string_view::npos);
  }
  // A line without a separator has an empty value. These namespaces have keys that are commonly left empty.
  constexpr std::string_view kMayBeEmpty[] = {"ssl.",        "sasl.",       "listener.", "zookeeper.",
                                              "log.",        "metric.",     "broker.",   "advertised.",
                                              "authorizer.", "controller.", "super."};
  return !value.empty() || std::ranges::any_of(kMayBeEmpty, [&](std::string_view p) { return key.starts_with(p); });
}

bool is_harmless_setting(std::string_view key, std::string_view value) {
  const auto is_ending = [&](std::string_view ending) { return key.ends_with(ending); };
  constexpr std::string_view kListener = "listener.name.";
  const std::string_view without_listener =
      key.starts_with(kListener) ? key.substr(key.find('.', kListener.size()) + 1) : key;
  const bool is_server = key.starts_with("server.") && config_integer(key.substr(key.find('.') + 1));
  const bool is_provider = key.starts_with("config.providers.") && key.ends_with(".class");
  const bool is_known = is_typed_key(without_listener) || cluster::find_key(key) != nullptr || is_server ||
                        is_provider || secrets::kHarmlessKeys.contains(" " + std::string(key) + " ") ||
                        std::ranges::any_of(secrets::kHarmlessEndings, is_ending);
  return is_known && !contains_secret(key, value);
}

std::string listed_value(std::string_view key, std::string_view value) {
  return value.empty() || is_harmless_setting(key, value) ? without_control_characters(value)
                                                          : std::string(secrets::kHidden);
}

std::string printable_value(std::string_view key, std::string_view value) {
  if (!value.empty() && contains_secret(key, value)) return std::string(secrets::kHidden);
  return without_control_characters(value);
}

std::string without_control_characters(std::string_view text) { return support::replace_controls(text, ' '); }

}  // namespace kraftsim::tools
