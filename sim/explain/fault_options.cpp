// An option's default is its value in a default-constructed fault of the same type.
#include "sim/explain/fault_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace kraftsim::scenario {
namespace {

using OptionValues = std::map<std::string, std::string, std::less<>>;

/// Sets the options that `values` holds, and reads the others into it.
class OptionVisitor final : public cluster::Keys {
 public:
  explicit OptionVisitor(OptionValues& values) : values_(values) {}

  void flag(const cluster::Key& key, bool& value) override {
    std::optional<std::size_t> which = value ? 1 : 0;
    word(key, {"false", "true"}, which);
    value = which == 1U;
  }
  void word(const cluster::Key& key, const std::vector<std::string_view>& words,
            std::optional<std::size_t>& which) override {
    if (!which || key.required) return;
    const std::string& value = values_.try_emplace(std::string(key.name), words[*which]).first->second;
    which = static_cast<std::size_t>(std::ranges::find(words, value) - words.begin());
  }

 private:
  OptionValues& values_;
};

OptionValues exchange_options(cluster::FaultAction& action, OptionValues values = {}) {
  OptionVisitor visitor(values);
  go_over(action, visitor);
  return values;
}

/// Each restart of a rolling restart is recorded as a fault of its own.
bool is_recorded_cause(const Settled& fault, const measure::Entry& effect, const measure::Measures& measures) {
  return std::ranges::any_of(effect.faults, [&](std::size_t index) {
    const measure::Struck& struck = measures.faults[index];
    const auto is_its_roll = [&](const measure::RollResult& roll) {
      return roll.from == fault.fault.at && roll.planned == struck.planned;
    };
    return (struck.at == fault.fault.at && struck.nodes == fault.nodes) ||
           std::ranges::any_of(measures.rolls, is_its_roll);
  });
}

}  // namespace

std::vector<Tried> fault_options_to_try(const Explanation& explanation) {
  std::vector<Tried> tried;
  if (!explanation.effect || !explanation.effect->entry) return tried;
  for (std::size_t i = 0; i < explanation.faults.size(); ++i) {
    if (!is_recorded_cause(explanation.faults[i], *explanation.effect->entry, explanation.run.measures)) continue;
    cluster::FaultAction stated = explanation.faults[i].fault.action;
    cluster::FaultAction plain = cluster::fault_kinds()[stated.index()];
    const OptionValues values = exchange_options(stated);
    for (const auto& [key, usual] : exchange_options(plain)) {
      const auto value = values.find(key);
      if (value == values.end() || value->second == usual) continue;
      cluster::FaultAction changed = stated;
      exchange_options(changed, {{key, usual}});
      if (!mistakes(changed).empty()) continue;
      const std::string option = fmt::format("{}.{}", card(stated).name, key);
      const std::string text = fmt::format("{} = {}", option, value->second);
      auto same = std::ranges::find(tried, text, &Tried::text);
      if (same == tried.end()) {
        same = tried.insert(same, {.what = Tried::What::kSetting,
                                   .text = text,
                                   .changed = fmt::format("{} = {}, the default", option, usual)});
      }
      same->actions.emplace_back(i, std::move(changed));
    }
  }
  return tried;
}

std::vector<Settled> with_option(std::vector<Settled> faults, const Tried& candidate) {
  for (const auto& [index, action] : candidate.actions) {
    faults[index].fault.action = action;
    if (faults[index].armed) faults[index].armed->action = action;
  }
  return faults;
}

}  // namespace kraftsim::scenario
