// A loss is known from its metric or, in saved results that lack the metric, from the event narrative.
#include "sim/analysis/experiment/caveats.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/analysis/experiment/label_list.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/support/layout.hpp"

namespace kraftsim::report {
namespace {

/// The metrics of data that was lost, as opposed to requests that failed.
bool counts_lost_data(const measure::Metric& metric) {
  const bool is_of_data = metric.subject == measure::Subject::kRecords || metric.subject == measure::Subject::kMetadata;
  return metric.role == measure::Role::kLoss && is_of_data;
}

const std::string& general_text_of(const Caveat& caveat) {
  return caveat.general_text.empty() ? caveat.text : caveat.general_text;
}

/// The text names nodes only if they are the same in all runs.
void add_runs(Caveat& caveat, const Caveat& more) {
  caveat.runs += more.runs;
  if (caveat.text != more.text) caveat.text = general_text_of(caveat);
}

/// A caveat of one or more configurations.
struct SharedCaveat {
  Caveat caveat;
  std::vector<std::string> labels;
  std::uint64_t runs = 0;  // of each configuration for a loss, otherwise of all together
};

bool is_equal(const SharedCaveat& shared, const Caveat& caveat, std::uint64_t runs) {
  const Caveat& known = shared.caveat;
  if (known.name != caveat.name || general_text_of(known) != general_text_of(caveat)) return false;
  // The figures of a loss are results, and are never added up over configurations.
  return !caveat.is_loss || (shared.runs == runs && known.runs == caveat.runs && known.amount == caveat.amount &&
                             known.seed == caveat.seed);
}

std::string shared_caveat_text(const SharedCaveat& shared, std::size_t sides) {
  const Caveat& caveat = shared.caveat;
  const std::string label = label_list(shared.labels, sides);
  const std::string where = fmt::format("in {} of {}", count_text(caveat.runs), count_text(shared.runs, "run", "runs"));
  if (!caveat.is_loss) {
    return fmt::format("{}, not modelled {}: {}{}", label, where, caveat.text, caveat.text.ends_with('.') ? "" : ".");
  }
  const std::string amount =
      caveat.amount ? "up to " + count_text(static_cast<std::uint64_t>(*caveat.amount)) : "count not recorded";
  return fmt::format("{}: {} {}{}, {} (seed {}).", label, caveat.text, where, shared.labels.size() > 1 ? " each" : "",
                     amount, caveat.seed);
}

}  // namespace

std::vector<Caveat> caveats_of(const measure::Measures& measures, std::uint64_t seed) {
  std::vector<Caveat> caveats;
  for (const measure::Metric& loss : measure::metrics()) {
    if (!counts_lost_data(loss)) continue;
    const auto sample = loss.sample(measures, 0);
    const auto amount = sample && sample->value > 0 ? std::optional(sample->value) : std::nullopt;
    const bool narrated = loss.event && std::ranges::count(measures.events, *loss.event, &measure::Entry::kind) > 0;
    if (amount || narrated) caveats.push_back({true, std::string(loss.name), std::string(loss.title), amount, seed});
  }
  for (const measure::NotModelled& gap : measures.not_modelled) {
    const std::string name = line(gap.mechanism);
    if (std::ranges::count(caveats, name, &Caveat::name) > 0) continue;
    caveats.push_back({false, name, gap.text, {}, seed, 1, gap.general_text});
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
    add_runs(*known, caveat);
    if (caveat.amount <= known->amount) continue;
    known->amount = caveat.amount;
    known->seed = caveat.seed;
  }
  std::ranges::stable_sort(summary, std::greater(), &Caveat::is_loss);
  return summary;
}

std::vector<std::string> caveat_texts(std::span<const SideCaveats> sides) {
  std::vector<SharedCaveat> all;
  for (const SideCaveats& side : sides) {
    for (const Caveat& caveat : side.caveats) {
      const auto known =
          std::ranges::find_if(all, [&](const SharedCaveat& shared) { return is_equal(shared, caveat, side.runs); });
      if (known == all.end()) {
        all.push_back({caveat, {side.label}, side.runs});
        continue;
      }
      known->labels.push_back(side.label);
      if (caveat.is_loss) continue;
      known->runs += side.runs;
      add_runs(known->caveat, caveat);
    }
  }
  std::ranges::stable_sort(all, std::greater(), [](const SharedCaveat& shared) { return shared.caveat.is_loss; });
  std::vector<std::string> texts;
  texts.reserve(all.size());
  for (const SharedCaveat& shared : all) texts.push_back(shared_caveat_text(shared, sides.size()));
  return texts;
}

}  // namespace kraftsim::report
