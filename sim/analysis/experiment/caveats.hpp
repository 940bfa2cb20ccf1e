// What a report of many runs must state before any figure: data that was lost, and behaviour that the model lacks.
// The command line and Python collect the caveats of each run and summarise them here.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::report {

struct Caveat {
  bool is_loss = false;  // otherwise something is not modelled
  std::string name;      // the metric that counts the loss, or NotModelled::mechanism
  std::string text;
  std::optional<std::int64_t> amount{};  // of a loss, if it was recorded; in a summary, the largest of one run
  std::uint64_t seed = 0;                // in a summary, of that run, or else of the first
  std::uint64_t runs = 1;
  std::string general_text{};  // NotModelled::general_text
};

/// The summarised caveats of one configuration.
struct SideCaveats {
  std::string label;
  std::uint64_t runs = 0;
  std::vector<Caveat> caveats;
};

[[nodiscard]] std::vector<Caveat> caveats_of(const measure::Measures& measures, std::uint64_t seed);
/// One for each name, losses first.
[[nodiscard]] std::vector<Caveat> summarise_caveats(std::span<const Caveat> of_runs);
/// One sentence for each caveat, losses first. Configurations that have an equal caveat share its sentence:
/// "KRaft and ZooKeeper, not modelled in 8 of 8 runs: log recovery after the unclean shutdown of a broker."
[[nodiscard]] std::vector<std::string> caveat_texts(std::span<const SideCaveats> sides);

}  // namespace kraftsim::report
