// Parses failure types, counts runs, and runs an assessment for a front end.
#include "sim/report/assessment/request.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "sim/scenario/fault_aliases.hpp"
#include "sim/support/document.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::report {
namespace {

std::string assess_command_text(const scenario::ScenarioInput& input, const scenario::ReadOptions& read,
                                const assess::Thresholds& limits) {
  std::string text = "kraftsim assess";
  for (const std::string& operand : input.operands) text += " " + scenario::shell_word(operand);
  for (const scenario::Override& change : read.overrides) {
    text += " --set " + scenario::shell_word(change.pointer + "=" + change.value);
  }
  if (limits.partition_outage) text += " --max-partition-outage " + scenario::duration_value(*limits.partition_outage);
  if (limits.client_outage) text += " --max-client-outage " + scenario::duration_value(*limits.client_outage);
  if (limits.controller_outage) {
    text += " --max-controller-outage " + scenario::duration_value(*limits.controller_outage);
  }
  return text + (limits.stalls ? " --fail-on-stalls" : "") + (limits.pairs ? " --fail-on-pairs" : "");
}

}  // namespace

std::vector<std::string> failure_kind_names() {
  std::vector<std::string> names;
  for (const assess::FailureKind kind : assess::failure_kinds()) names.push_back(line(kind));
  return names;
}

std::vector<assess::FailureKind> failure_kinds_named(const std::vector<std::string>& names) {
  const std::vector<std::string> known = failure_kind_names();
  std::vector<std::string> resolved;
  for (const std::string& name : names) {
    if (std::ranges::count(known, resolved.emplace_back(scenario::resolve_fault_alias(name, known))) > 0) continue;
    throw std::invalid_argument(fmt::format("expected one of {}, got '{}'", fmt::join(known, "|"), name));
  }
  std::vector<assess::FailureKind> kinds = assess::failure_kinds();
  std::erase_if(kinds, [&](assess::FailureKind kind) { return std::ranges::count(resolved, line(kind)) == 0; });
  return kinds;
}

void RunCounter::update(const assess::Progress& now) {
  if (now.phase != last_.phase || now.mode != last_.mode) earlier_ += last_.done;
  last_ = now;
}

AssessmentReport assess_input(scenario::ScenarioInput input, scenario::ReadOptions read,
                              const assess::Options& options) {
  read.checkpoint = input.checkpoint;
  assess::Assessment result = assess::assess(input.text, input.path, read, options);
  const bool has_several_modes = !read.only && (result.modes.size() > 1 || result.interrupted);
  std::string command = assess_command_text(input, read, options.thresholds);
  if (read.only) command += " --coordination " + line(*read.only);
  return {.build = this_build(),
          .input = std::move(input),
          .kinds = options.kinds,
          .only = options.only,
          .command = std::move(command),
          .has_several_modes = has_several_modes,
          .result = std::move(result)};
}

}  // namespace kraftsim::report
