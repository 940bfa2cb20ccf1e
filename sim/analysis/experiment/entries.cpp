// The producers and the consumers of an entry are separate clients with the same name.
#include "sim/analysis/experiment/entries.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/observe/measure/catalogue/tables.hpp"

namespace kraftsim::report {
namespace {

/// Sets the totals of `narrowed` to those of one entry of `whole`.
void narrow_to_entry(const measure::Measures& whole, std::string_view entry, measure::Measures& narrowed) {
  using Outage = measure::Missed::What;
  measure::Data& data = narrowed.data = {};
  narrowed.missed = whole.missed;
  for (std::size_t i = 0; i < whole.data.clients.size(); ++i) {
    if (whole.data.clients[i].name != entry) continue;
    const bool reads = data.clients.emplace_back(whole.data.clients[i]).reads;
    const measure::ClientImpact& impact = data.impacts.emplace_back(whole.data.impacts[i]);
    (reads ? data.reading_longest : data.writing_longest) = impact.longest;
    data.failed += impact.failed;
    if (impact.open) continue;
    std::erase_if(narrowed.missed, [&](const measure::Missed& outage) {
      return !outage.to && outage.what == (reads ? Outage::kReading : Outage::kWriting);
    });
  }
}

}  // namespace

std::vector<std::string> entry_names(const measure::Measures& measures) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < measures.data.impacts.size(); ++i) {
    const std::string& name = measures.data.clients.at(i).name;
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return names;
}

RunSamples samples_of(const measure::Metric& metric, const measure::Measures& measures, std::string_view entry) {
  if (metric.client == nullptr) return {metric.samples(measures), metric.observed(measures)};
  RunSamples samples;
  std::vector<std::optional<std::int64_t>> values;  // by rank
  std::map<std::size_t, std::size_t> ranks;         // the next one of each client
  const std::size_t rows = measure::table_per(metric.per).rows(measures);
  for (std::size_t row = 0; row < rows; ++row) {
    const auto client = static_cast<std::size_t>(metric.client(measures, row).value_or(0));
    if (!entry.empty() && measures.data.clients.at(client).name != entry) continue;
    const std::optional<measure::Sample> sample = metric.sample(measures, row);
    if (!sample) continue;
    const std::size_t rank = ranks[client]++;
    if (rank == values.size()) {
      values.emplace_back();
      samples.observed.emplace_back();
    }
    values[rank] = std::max(values[rank], metric.value(measures, row));
    measure::Sample& worst = samples.observed[rank];
    worst = {.value = std::max(worst.value, sample->value), .open = worst.open || sample->open};
  }
  for (const std::optional<std::int64_t>& value : values) {
    if (value) samples.all.push_back(*value);
  }
  return samples;
}

void for_each_entry(const measure::Measures& measures,
                    const std::function<void(const std::string& entry, const measure::Measures& narrowed)>& each) {
  const std::vector<std::string> names = entry_names(measures);
  if (names.size() == 1) each(names.front(), measures);
  if (names.size() <= 1) return;
  measure::Measures narrowed = measures;
  for (const std::string& name : names) {
    narrow_to_entry(measures, name, narrowed);
    each(name, narrowed);
  }
}

std::string of_entry(std::string_view subject, std::string_view entry) {
  return std::string(subject) + (entry.empty() ? "" : " of clients:" + std::string(entry));
}

}  // namespace kraftsim::report
