// A value that does not apply to a row's role is missing, and not 0.
#include "sim/measure/catalogue/client_tables.hpp"

#include "sim/measure/catalogue/unknown.hpp"

namespace kraftsim::measure {
namespace {

using Number = std::optional<std::int64_t>;

constexpr std::string_view kEntry = "the name of the clients entry, or else its number";
constexpr std::string_view kRole = "producers or consumers";

std::string role_of(const cluster::DataClients& clients) { return clients.reads ? "consumers" : "producers"; }

const cluster::DataClients& clients_of_stall(const Measures& measures, std::size_t stall) {
  return measures.data.clients.at(static_cast<std::size_t>(measures.data.stalls[stall].client));
}

Number if_group(const Measures& measures, std::size_t client, std::int64_t value) {
  return measures.data.clients[client].is_group() ? Number(value) : Number();
}

/// The run ended too early to show the whole outage, or a gap in the model may hide one.
bool is_open(const Measures& measures, std::size_t client) {
  return measures.data.impacts[client].open || measures.unfinished.recent_fault || measures.is_incomplete() ||
         hidden_by(measures, Subject::kClients);
}

}  // namespace

TableCard clients_table() {
  return {.name = "clients",
          .per = "clients",
          .what = "the impact on the producers and on the consumers of each clients entry",
          .rows = [](const Measures& m) { return m.data.impacts.size(); },
          .columns = {{"entry", Unit::kNone, kEntry,
                       +[](const Measures& m, std::size_t i) { return m.data.clients[i].name; }},
                      {"role", Unit::kNone, kRole,
                       +[](const Measures& m, std::size_t i) { return role_of(m.data.clients[i]); }},
                      {"library", Unit::kNone, "java or librdkafka",
                       +[](const Measures& m, std::size_t i) { return line(m.data.clients[i].library); }},
                      {"rack", Unit::kNone, "missing if the entry has none",
                       +[](const Measures& m, std::size_t i) { return m.data.clients[i].rack.value_or(""); }},
                      {"longest_outage_ns", Unit::kNanoseconds, "longest time that they could not use one partition",
                       +[](const Measures& m, std::size_t i) { return Number(m.data.impacts[i].longest.count()); }},
                      {"open", Unit::kCount, "1 if that time is only a lower bound",
                       +[](const Measures& m, std::size_t i) { return Number(is_open(m, i) ? 1 : 0); }},
                      {"partitions_stalled", Unit::kCount, "partitions that have a row in client_stalls",
                       +[](const Measures& m, std::size_t i) { return Number(m.data.impacts[i].partitions); }},
                      {"failed_records", Unit::kCount, "records that these producers failed",
                       +[](const Measures& m, std::size_t i) {
                         return m.data.clients[i].reads ? Number() : Number(m.data.impacts[i].failed);
                       }},
                      {"rebalances", Unit::kCount, "rebalances of this consumer group",
                       +[](const Measures& m, std::size_t i) { return if_group(m, i, m.data.impacts[i].rebalances); }},
                      {"reread_records", Unit::kCount, "records that this consumer group read again",
                       +[](const Measures& m, std::size_t i) { return if_group(m, i, m.data.impacts[i].reread); }},
                      {"longest_commit_outage_ns", Unit::kNanoseconds, "longest time that it could not commit offsets",
                       +[](const Measures& m, std::size_t i) {
                         return if_group(m, i, m.data.impacts[i].commits_longest.count());
                       }}},
          .timeline = true};
}

TableCard client_stalls_table() {
  return {
      .name = "client_stalls",
      .per = "stall",
      .what = "periods of at least 200 ms in which the producers or consumers of an entry could not use a partition",
      .rows = [](const Measures& m) { return m.data.stalls.size(); },
      .columns = {
          {"entry", Unit::kNone, kEntry, +[](const Measures& m, std::size_t i) { return clients_of_stall(m, i).name; }},
          {"role", Unit::kNone, kRole,
           +[](const Measures& m, std::size_t i) { return role_of(clients_of_stall(m, i)); }},
          {"partition", Unit::kCount, "its index among the partitions that clients use",
           +[](const Measures& m, std::size_t i) { return Number(m.data.stalls[i].partition); }},
          {"leader", Unit::kCount, "the id of the broker that led it when the stall began",
           +[](const Measures& m, std::size_t i) {
             const std::optional<NodeId>& leader = m.data.stalls[i].leader;
             return leader ? Number(cluster::shown_id(*leader, m.naming())) : Number();
           }},
          {"from_ns", Unit::kNanoseconds, "start of the stall",
           +[](const Measures& m, std::size_t i) { return Number(m.data.stalls[i].from.time_since_epoch().count()); }},
          {"length_ns", Unit::kNanoseconds, "its duration",
           +[](const Measures& m, std::size_t i) { return Number(m.data.stalls[i].length.count()); }},
          {"open", Unit::kCount, "1 if it lasted until the end of the run",
           +[](const Measures& m, std::size_t i) { return Number(m.data.stalls[i].open ? 1 : 0); }}}};
}

}  // namespace kraftsim::measure
