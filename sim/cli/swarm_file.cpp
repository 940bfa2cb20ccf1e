// Turns the command line into FaultSearchSettings, and back into a line that reproduces a seed.
#include "sim/cli/swarm_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <stdexcept>
#include <vector>

#include "sim/cli/common.hpp"
#include "sim/cli/engine_options.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/support/shell_word.hpp"

namespace kraftsim::cli {
namespace {

constexpr std::array kSwarmFileOptions{"set", "overlap", "faults", "settle", "keep-faults"};

bool is_given_explicitly(const Arguments& arguments, const char* option) {
  return arguments.contains(option) && !arguments[option].defaulted();
}

scenario::FaultSearchSettings fault_search_settings(const Arguments& arguments) {
  return {.overlap = arguments["overlap"].as<int>(),
          .settle = duration(arguments, "settle"),
          .types = listed_fault_types(arguments),
          .keep_faults = flag(arguments, "keep-faults")};
}

}  // namespace

void add_swarm_file_options(Options& options) {
  namespace po = boost::program_options;
  const std::string types =
      fmt::format("with FILE: generate only these of {}", fmt::join(scenario::searched_fault_types(), ", "));
  auto add = options.add_options();
  add("set", po::value<std::vector<std::string>>()->value_name("POINTER=VALUE")->composing(),
      "with FILE: override a scenario value by JSON pointer; may be repeated");
  add("overlap", po::value<int>()->default_value(1)->value_name("N"),
      "with FILE: how many nodes, machines or racks may fail at the same time");
  add("faults", po::value<std::string>()->value_name("TYPE,..."), types.c_str());
  add("keep-faults", po::bool_switch(), "with FILE: inject its own faults as well");
  add_duration_option(options, "settle", "60s", "with FILE: simulated time to recover after each episode of faults");
}

bool has_swarm_file(const Arguments& arguments) { return !operands(arguments).empty(); }

std::optional<scenario::FaultSearch> swarm_file(const Arguments& arguments) {
  if (!has_swarm_file(arguments)) {
    for (const char* option : kSwarmFileOptions) {
      if (!is_given_explicitly(arguments, option)) continue;
      throw UsageError(fmt::format("--{}: expected a scenario to generate faults for, as in 'swarm FILE'", option));
    }
    return std::nullopt;
  }
  if (arguments.contains("engine") && arguments["engine"].as<std::string>() == "mixed") {
    throw UsageError("--engine mixed: not available with FILE; set the engine of each controller in cluster.nodes");
  }
  const std::string path = operands(arguments).front();
  expect_no_settings(path);
  const scenario::ReadOptions options{.overrides = overrides(arguments), .only = only(arguments)};
  try {
    return scenario::FaultSearch(scenario::scenario_text(path), path, options, fault_search_settings(arguments));
  } catch (const std::invalid_argument& error) {
    throw UsageError(std::string("--") + error.what());
  }
}

std::vector<std::string> listed_fault_types(const Arguments& arguments) {
  if (!arguments.contains("faults")) return {};
  std::vector<std::string> types(1);
  for (const char c : arguments["faults"].as<std::string>()) {
    if (c == ',') {
      types.emplace_back();
    } else {
      types.back() += c;
    }
  }
  return types;
}

std::string given_scenario_arguments(const Arguments& arguments, const std::string& path) {
  std::string text = " " + scenario::shell_word(path) + engine_arguments(arguments);
  if (arguments.contains("set")) {
    for (const std::string& set : arguments["set"].as<std::vector<std::string>>()) {
      text += " --set " + scenario::shell_word(set);
    }
  }
  return text;
}

}  // namespace kraftsim::cli
