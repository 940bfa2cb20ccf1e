// A loss is known from its metric or, in saved results that lack the metric, from the event narrative.
#include "sim/experiment/caveats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/measure/metrics.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

struct LossMetric {
  std::string_view metric;
  std::optional<measure::Kind> entry;
  std::string_view text;
};
constexpr std::array kLossMetrics{
    LossMetric{"metadata_lost", measure::Kind::kMetadataLost, "committed metadata records were lost"},
    LossMetric{"topics_lost", std::nullopt, "topics were lost in a rollback"},
    LossMetric{"records_lost", measure::Kind::kRecordsLost, "acknowledged records were lost"},
};

}  // namespace

std::vector<Caveat> caveats_of(const measure::Measures& measures, std::uint64_t seed) {
  std::vector<Caveat> caveats;
  for (const LossMetric& loss : kLossMetrics) {
    const auto sample = measure::find_metric(loss.metric)->sample(measures, 0);
    const auto amount = sample && sample->value > 0 ? std::optional(sample->value) : std::nullopt;
    const bool narrated = loss.entry && std::ranges::count(measures.story, *loss.entry, &measure::Entry::kind) > 0;
    if (amount || narrated) caveats.push_back({true, std::string(loss.metric), std::string(loss.text), amount, seed});
  }
  for (const measure::NotModelled& gap : measures.not_modelled) {
    if (std::ranges::count(caveats, gap.mechanism, &Caveat::name) > 0) continue;
    caveats.push_back({false, gap.mechanism, gap.text, {}, seed});
  }
  return caveats;
}

std::vector<Caveat> summarise_caveats(std::span<const Caveat> of_runs) {
  std::vector<Caveat> summary;
  for (const Caveat& caveat : of_runs) {
    const auto known = std::ranges::find(summary, caveat.name, &Caveat::name);
    if (known == summary.end()) {
      summary.push_back(caveat);
      continue;
    }
    ++known->runs;
    if (caveat.amount <= known->amount) continue;
    known->amount = caveat.amount;
    known->seed = caveat.seed;
  }
  std::ranges::stable_sort(summary, std::greater(), &Caveat::is_loss);
  return summary;
}

std::string caveat_text(const Caveat& caveat, const std::string& label, std::uint64_t runs) {
  const std::string where = fmt::format("in {} of {}", count_text(caveat.runs), count_text(runs, "run", "runs"));
  if (!caveat.is_loss) {
    return fmt::format("{}, not modelled {}: {}{}", label, where, caveat.text, caveat.text.ends_with('.') ? "" : ".");
  }
  const std::string amount =
      caveat.amount ? "up to " + count_text(static_cast<std::uint64_t>(*caveat.amount)) : "count not recorded";
  return fmt::format("{}: {} {}, {} (seed {}).", label, caveat.text, where, amount, caveat.seed);
}

}  // namespace kraftsim::report
