// Rows are compared by family: the same kinds of failure of the same roles. Comparing a family's worst values means
// that a change which only moves a weakness to another node or rack does not count as an improvement.
#include "sim/analysis/assess/detail/effects.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <tuple>

#include "sim/analysis/assess/rows.hpp"

namespace kraftsim::assess {
namespace {

struct Family {
  const Row* worst_row = nullptr;
  Figures worst{};
  bool fails = false;
};

std::map<std::string, Family> families_of(const std::vector<Row>& rows, bool by_role) {
  std::map<std::string, Family> families;
  for (const Row& row : rows) {
    std::string key;
    for (const Failure& failure : row.failures) key += line(failure.kind) + (by_role ? line(failure.role) : "") + " ";
    Family& family = families.try_emplace(key, Family{.worst_row = &row, .worst = row.worst}).first->second;
    family.worst = worst_figures({family.worst, row.worst});
    family.fails = family.fails || !row.passes();
  }
  return families;
}

/// By at least a fifth and a second, which a different election or timer phase rarely gives.
bool is_clearly_shorter(Duration one, Duration other) {
  return other - one >= std::max<Duration>(other / 5, std::chrono::seconds(1));
}

/// Counts of partitions vary with placement, so they must fall by a fifth too.
bool survives_better(const Family& one, const Family& other) {
  const auto level = [](const Family& family) {
    const Figures& worst = family.worst;
    return std::tuple(std::max(family.worst_row->severity, Severity::kTransient),
                      worst.quorum_lasting + (worst.partitions_lasting > 0) + (worst.metadata_lost > 0),
                      !worst.recovery);
  };
  if (level(one) != level(other)) return level(one) < level(other);
  const auto extent = [](const Family& family) {
    return family.worst.loses_data() ? family.worst.partitions_with_loss : family.worst.partitions_lasting;
  };
  // The extent of a hung disk's outage is its broker's share of the leaders.
  return one.worst_row->failures.front().kind != FailureKind::kDiskStall && 5 * extent(one) < 4 * extent(other);
}

bool has_longer_outage(const Family& one, const Family& other) {
  if (one.worst.lasts() || other.worst.lasts()) return false;
  // Split votes make the controller outage vary by seconds between reruns.
  return is_clearly_shorter(2 * other.worst.partition_outage, one.worst.partition_outage);
}

}  // namespace

void list_effects(const Survey& before, const Survey& after, bool by_role, Suggestion& suggestion) {
  const std::vector<Row>& rows = before.assessment.rows;
  const std::map<std::string, Family> old_families = families_of(rows, by_role);
  for (const auto& [key, is] : families_of(after.assessment.rows, by_role)) {
    const auto found = old_families.find(key);
    if (found == old_families.end()) continue;
    const Family& was = found->second;
    const Effect effect{.row = was.worst_row->id,
                        .title = was.worst_row->title,
                        .severity_before = was.worst_row->severity,
                        .severity_after = is.worst_row->severity,
                        .before = was.worst,
                        .after = is.worst};
    if (was.fails != is.fails) {
      (is.fails ? suggestion.worsened : suggestion.improved).push_back(effect);
    } else if (survives_better(was, is) || has_longer_outage(is, was)) {
      suggestion.worsened.push_back(effect);
    } else if (is.worst_row->problem.empty() && survives_better(is, was)) {
      suggestion.improved.push_back(effect);
    }
  }
  for (std::vector<Effect>* const effects : {&suggestion.improved, &suggestion.worsened}) {
    std::ranges::sort(*effects, {}, [&](const Effect& effect) {
      const auto row = std::ranges::find(rows, effect.row, &Row::id);
      return std::pair(!row->gates, row - rows.begin());
    });
  }
}

}  // namespace kraftsim::assess
