// A logger that is not listed belongs to a plugin or to another program, which the line does not tell apart.
#include "sim/ops/incident/logs/writers.hpp"

#include <algorithm>
#include <array>

#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {
namespace {

using namespace tools::lines;

struct LoggerPrefix {
  std::string_view prefix;
  Writer writer;
};
/// The first that fits counts.
constexpr LoggerPrefix kLoggers[] = {
    {"kafka.tools.", Writer::kOther},
    {"kafka.consumer.", Writer::kOther},
    {"kafka.producer.", Writer::kOther},
    {"kafka.admin.", Writer::kLibrary},
    {"kafka.utils.", Writer::kLibrary},
    {"kafka.server.KafkaConfig", Writer::kLibrary},
    {"kafka.zookeeper.", Writer::kZookeeperClient},
    {"kafka.controller.", Writer::kKafkaAuxiliary},
    {"kafka.log.LogCleaner", Writer::kKafkaAuxiliary},
    {"kafka.authorizer.", Writer::kKafkaAuxiliary},
    {"kafka.request.", Writer::kKafkaAuxiliary},
    {"kafka.", Writer::kKafka},
    {"state.change.", Writer::kKafkaAuxiliary},
    {"org.apache.kafka.controller.", Writer::kKafkaAuxiliary},
    {"org.apache.kafka.storage.internals.log.LogCleaner", Writer::kKafkaAuxiliary},
    {"org.apache.kafka.clients.admin.", Writer::kOther},
    {"org.apache.kafka.clients.consumer.", Writer::kOther},
    {"org.apache.kafka.clients.producer.", Writer::kOther},
    {"org.apache.kafka.clients.", Writer::kLibrary},
    {"org.apache.kafka.common.", Writer::kLibrary},
    {"org.apache.kafka.connect.", Writer::kOther},
    {"org.apache.kafka.shell.", Writer::kOther},
    {"org.apache.kafka.streams.", Writer::kOther},
    {"org.apache.kafka.tools.", Writer::kOther},
    {"org.apache.kafka.trogdor.", Writer::kOther},
    {"org.apache.kafka.storage.internals.log.LogConfig", Writer::kLibrary},
    {"org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig", Writer::kLibrary},
    {"org.apache.kafka.", Writer::kKafka},
    {"org.apache.zookeeper.server.", Writer::kZookeeper},
    {"org.apache.zookeeper.audit.", Writer::kZookeeper},
    {"org.apache.zookeeper.jmx.", Writer::kZookeeper},
    {"org.apache.zookeeper.util.ServiceUtils", Writer::kZookeeper},
    {"org.apache.zookeeper.ClientCnxn", Writer::kZookeeperClient},
    {"org.apache.zookeeper.ZooKeeperMain", Writer::kOther},
    {"org.apache.zookeeper.ZooKeeper", Writer::kZookeeperClient},
    {"org.I0Itec.", Writer::kZookeeperClient},
    {"o.a.z.s.", Writer::kZookeeper},
    {"o.a.z.C", Writer::kZookeeperClient},
    {"o.a.k.", Writer::kUnstated},
    {"k.", Writer::kUnstated},
    {"io.confluent.admin.utils.", Writer::kOther},
    {"io.confluent.kafka.schemaregistry.", Writer::kOther},
    {"io.confluent.ksql.", Writer::kOther},
    {"io.confluent.connect.", Writer::kOther},
    {"io.confluent.kafkarest.", Writer::kOther},
    {"io.debezium.", Writer::kOther},
};

Writer writer_by_logger(std::string_view logger) {
  if (!contains(logger, ".")) {
    if (logger.starts_with("ClientCnxn") || logger == "ZooKeeper") return Writer::kZookeeperClient;
    const bool is_shared = logger.ends_with("Config") || logger == "AppInfoParser" || logger == "X509Util";
    return is_shared ? Writer::kLibrary : Writer::kUnstated;
  }
  // Any process with Kafka's Log4j configuration logs that it registers this logger.
  if (logger == "kafka.controller") return Writer::kLibrary;
  if (logger.starts_with("kafka.admin.") && contains(logger, "Command")) return Writer::kOther;
  for (const LoggerPrefix& each : kLoggers) {
    if (logger.starts_with(each.prefix)) return each.writer;
  }
  return Writer::kLibrary;
}

bool has_client_context(std::string_view text) {
  constexpr std::array<std::string_view, 5> kClients{"[Producer ", "[Consumer ", "[AdminClient ", "[Worker ",
                                                     "[ShareConsumer "};
  constexpr std::size_t kLatestContext = 240;
  text = text.substr(0, kLatestContext);
  return contains(text, "clientId=") &&
         std::ranges::any_of(kClients, [&](std::string_view client) { return contains(text, client); });
}

}  // namespace

Writer writer_of(const LogLine& line, const std::vector<Match>& matches) {
  const Writer by_logger = writer_by_logger(line.logger);
  if (by_logger != Writer::kUnstated && by_logger != Writer::kLibrary && by_logger != Writer::kZookeeperClient)
    return by_logger;
  if (has_client_context(line.text)) return Writer::kOther;
  if (!matches.empty()) {
    switch (matches.front().pattern->speaker) {
      case Speaker::kKraftController: return Writer::kKafkaAuxiliary;
      case Speaker::kKafka:
      case Speaker::kKraft:
      case Speaker::kZookeeperBroker: return Writer::kKafka;
      case Speaker::kZookeeperServer: return Writer::kZookeeper;
      case Speaker::kZookeeperClient: return Writer::kZookeeperClient;
      case Speaker::kAnyProcess: return Writer::kLibrary;
      case Speaker::kAnyServer: return Writer::kUnstated;
      case Speaker::kKafkaClient: break;
    }
  }
  if (by_logger == Writer::kZookeeperClient) return by_logger;
  const Context context = context_of(line.text);
  if (context.node.is_zookeeper && context.node.is_known()) return Writer::kZookeeper;
  if (context.node.is_known()) return context.is_controller ? Writer::kKafkaAuxiliary : Writer::kKafka;
  return matches.empty() ? by_logger : Writer::kLibrary;
}

}  // namespace kraftsim::incident
