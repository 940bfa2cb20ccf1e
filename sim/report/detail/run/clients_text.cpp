// Entries that differ only in other respects share a description.
#include "sim/report/detail/run/clients_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/model/spec/keys/client_libraries.hpp"
#include "sim/observe/measure/catalogue/unknown.hpp"
#include "sim/observe/measure/client_latencies.hpp"
#include "sim/observe/measure/data_flow.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {

std::string clients_text(const std::vector<cluster::DataClients>& clients) {
  std::vector<std::string> kinds;
  for (const cluster::DataClients& these : clients) {
    std::string kind = fmt::format("producers ({})", title(these.library));
    if (these.reads) {
      const std::string group = these.is_group() ? "group with commit=" + line(these.commit) : "no consumer group";
      kind = fmt::format("consumers ({}, {})", title(these.library), group);
    }
    if (std::ranges::count(kinds, kind) == 0) kinds.push_back(std::move(kind));
  }
  return fmt::format("{}", fmt::join(kinds, "; "));
}

doc::Items client_latency_items(const measure::Measures& measures) {
  const measure::Data& data = measures.data;
  doc::Items items;
  for (std::int32_t client = 0; client < std::ssize(data.impacts); ++client) {
    std::string figures = measure::latency_text(data, client);
    if (figures.empty()) continue;
    const auto index = static_cast<std::size_t>(client);
    const measure::ClientImpact& impact = data.impacts[index];
    const bool reads = data.clients[index].reads;
    if (!reads && impact.late > 0) {
      figures +=
          fmt::format("; {} ppm missed the objective of {}", cluster::grouped(*measure::late_per_million(data, index)),
                      measure::about(data.clients[index].objective));
    }
    if (impact.undelivered > 0) {
      figures += fmt::format("; {} of {} records {}", cluster::grouped(impact.undelivered),
                             cluster::grouped(impact.records), reads ? "failed or were lost" : "failed");
    }
    if (impact.blocked > 0) {
      figures += fmt::format("; a full buffer kept {} records from being written", cluster::grouped(impact.blocked));
    }
    if (impact.peak_lag > 0) {
      figures += "; peak lag " + count_text(static_cast<std::uint64_t>(impact.peak_lag), "record", "records");
    }
    if (hidden_by(measures, measure::Subject::kClients)) figures += " (lower bounds)";
    const std::string entry = measure::distinction(data.clients, client);
    items.push_back({.label = reads ? "end-to-end latency" : "produce latency",
                     .text = entry.empty() ? figures : fmt::format("{}: {}", entry, figures)});
  }
  return items;
}

}  // namespace kraftsim::report
