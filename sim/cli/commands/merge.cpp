// `merge`: the report of a sweep that was divided.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/cli/exit_code.hpp"
#include "sim/cli/runs_file.hpp"
#include "sim/cli/sweep_options.hpp"

namespace kraftsim::cli {
namespace {

void merge_options(Options& options) {
  add_report_options(options);
  options.add_options()("samples", boost::program_options::bool_switch(),
                        "include individual samples in JSON and CSV output");
  add_result_options(options, 3);
}

int merge_main(const Arguments& arguments) {
  auto [plan, points, recorded_by, not_recorded] = merge_files(operands(arguments));
  const std::optional<OutputFile> junit = output(arguments, "junit");
  prepare_jmx_table(arguments, points, /*runs_are_saved=*/true);
  const std::vector<Piece> missing = missing_of(shard_of(plan, 1, 1), points);
  if (!not_recorded.empty()) {
    announce(arguments,
             fmt::format("note: not recorded by kraftsim {}: {}", recorded_by, fmt::join(not_recorded, ", ")));
  }
  const SweepReport result(plan, points);
  print(result.text({.seeds = plan.seeds,
                     .interrupted = !missing.empty(),
                     .samples = flag(arguments, "samples"),
                     .recorded_by = recorded_by},
                    arguments));
  if (junit) junit->write(result.junit(missing.empty() ? "" : "seeds are missing"));
  if (missing.empty()) return result.exit_code();
  constexpr std::size_t kMostNamed = 10;
  for (std::size_t i = 0; i < missing.size() && i < kMostNamed; ++i) {
    std::string where;
    for (const report::PointValue& value : points[missing[i].point].values) {
      where += fmt::format(" {}={}", value.pointer, value.value);
    }
    std::fputs(fmt::format("kraftsim: missing seeds {}{}\n", line(missing[i].seeds), where).c_str(), stderr);
  }
  const int code = result.exit_code();
  return code == kHeld ? kInconclusive : code;
}

}  // namespace

Command merge_command() {
  return {
      .name = "merge",
      .summary = "combine the shards of a sweep into one report",
      .operands = "FILE...",
      .least = 1,
      .most = kManyFiles,
      .help =
          "Reads the results that 'kraftsim sweep --save' saved for each --shard, and prints the same report as\n"
          "an unsharded sweep. Files from earlier releases are accepted; metrics that they lack are shown as\n"
          "not recorded.\n\n"
          "Exit code 4 means that seeds are missing; they are listed on stderr.\n\n"
          "  kraftsim merge part-*.runs\n"
          "  kraftsim merge part-1.runs part-2.runs --format json > result.json",
      .options = merge_options,
      .run = merge_main,
  };
}

}  // namespace kraftsim::cli
