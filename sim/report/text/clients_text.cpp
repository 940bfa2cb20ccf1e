// Entries that differ only in other respects share a description.
#include "sim/report/text/clients_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/cluster/keys/client_libraries.hpp"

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
  return kinds.empty() ? "" : fmt::format("clients: {}", fmt::join(kinds, "; "));
}

}  // namespace kraftsim::report
