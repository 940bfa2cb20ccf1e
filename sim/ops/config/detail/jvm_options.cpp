// Sources: kafka-run-class.sh, zkServer.sh, and the JDK's InetAddressCachePolicy.
#include "sim/ops/config/detail/jvm_options.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools {
namespace jvm_options {
namespace {

/// Memory, garbage collection, logging, monitoring and authentication.
constexpr auto kHarmlessPrefixes = std::to_array<std::string_view>({"-X",
                                                                    "-server",
                                                                    "-verbose",
                                                                    "-javaagent",
                                                                    "-loggc",
                                                                    "-name",
                                                                    "--add-",
                                                                    "-Dcom.sun.management.",
                                                                    "-Djava.rmi.",
                                                                    "-Dlog4j",
                                                                    "-Dkafka.logs.dir",
                                                                    "-Djava.awt.",
                                                                    "-Djava.net.prefer",
                                                                    "-Djava.security.auth.",
                                                                    "-Djava.security.krb5.",
                                                                    "-Djava.security.egd",
                                                                    "-Djavax.net.",
                                                                    "-Dsun.security.",
                                                                    "-Dfile.encoding",
                                                                    "-Duser.timezone",
                                                                    "-Dotel.",
                                                                    "-Dzookeeper.4lw.",
                                                                    "-Dzookeeper.sasl.",
                                                                    "-Dzookeeper.ssl.",
                                                                    "-Dzookeeper.authProvider",
                                                                    "-Dzookeeper.admin."});

/// A later one overrides an earlier one.
constexpr auto kVariables = std::to_array<std::string_view>(
    {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_GC_LOG_OPTS",
     "KAFKA_JMX_OPTS", "KAFKA_LOG4J_OPTS", "KAFKA_OPTS", "EXTRA_ARGS", "JVMFLAGS", "SERVER_JVMFLAGS", "_JAVA_OPTIONS"});

}  // namespace
}  // namespace jvm_options

void read_jvm_options(std::string_view options, const Origin& origin, NodeRuntime& runtime) {
  for (const std::string& option : containers::split_words(options)) {
    const std::size_t separator = option.find_first_of("=:");
    const std::string name = option.substr(0, separator);
    const std::string value = separator == std::string::npos ? "" : option.substr(separator + 1);
    const auto is_prefix = [&](std::string_view prefix) { return name.starts_with(prefix); };
    const std::optional<std::int32_t> seconds = to_number<std::int32_t>(value);
    if (name == "-Dsun.net.inetaddr.ttl" && seconds) {
      runtime.dns_ttl_s = {*seconds, origin};
    } else if (name == "-Dnetworkaddress.cache.ttl") {
      runtime.ignore("-Dnetworkaddress.cache.ttl, which the JVM does not read; use -Dsun.net.inetaddr.ttl", origin);
    } else if (name == "-Dzookeeper.forceSync" && value != "yes") {
      runtime.ignore("-Dzookeeper.forceSync, with which ZooKeeper acknowledges writes before they are durable", origin,
                     kWithholdsPass);
    } else if (std::ranges::none_of(jvm_options::kHarmlessPrefixes, is_prefix)) {
      // Any other word may be part of a quoted value.
      const bool has_name = name.starts_with("-D") && containers::contains(name, ".");
      runtime.ignore("JVM options that are not simulated", origin, !kWithholdsPass, has_name ? name : "");
    }
  }
}

void read_jvm_variables(const Properties& variables, NodeRuntime& runtime) {
  for (const auto& [options, origin] : jvm_options_of(variables)) read_jvm_options(options, origin, runtime);
}

JvmOptions jvm_options_of(const Properties& variables, const Sourced<std::string>& heap) {
  JvmOptions options;
  for (const std::string_view name : jvm_options::kVariables) {
    if (variables.contains(name)) {
      options.push_back({variables.value(name), variables.origin(name)});
    } else if (name == "KAFKA_HEAP_OPTS") {
      options.push_back(heap);
    }
  }
  return options;
}

}  // namespace kraftsim::tools
