// `shrink`: a failing scenario, as small as it can be while it breaks the same invariant.
#include <chrono>
#include <filesystem>

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/cli/interrupt.hpp"
#include "sim/cli/seed.hpp"
#include "sim/output/side_files.hpp"
#include "sim/report/swarm.hpp"
#include "sim/scenario/built_in.hpp"
#include "sim/support/shell_word.hpp"
#include "sim/swarm/shrink.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

void shrink_options(Options& options) {
  options.add_options()
      ("seed", po::value<Seed>()->value_name("N"), "seed with which it fails; by default that of the file's \"replay\"")
      ("out", po::value<std::string>()->value_name("FILE"), "where to write the result; by default FILE.shrunk.json")
      ("quiet,q", po::bool_switch(), "nothing on stderr but errors");
  add_duration_option(options, "for", "60s", "stop after this long");
}

int shrink_main(const Arguments& arguments) {
  const std::string path = operands(arguments).front();
  const std::string out = arguments.count("out") > 0
                              ? arguments["out"].as<std::string>()
                              : std::filesystem::path(path).replace_extension(".shrunk.json").string();
  const std::string text = scenario::scenario_text(path);
  const scenario::Scenario scenario = scenario::read_text(text, path);  // reports every mistake
  const OutputFile file(out, "--out");
  scenario::Document document = scenario::Document::parse(text);
  if (arguments.count("seed") > 0) {
    document["replay"]["seed"] = std::to_string(arguments["seed"].as<Seed>().value);
  }
  if (document.contains("coordination")) document["coordination"] = line(scenario.coordination.front());

  announce(arguments, fmt::format("kraftsim shrink {}", scenario::shell_word(path)));
  watch_for_interrupt();
  using Clock = std::chrono::steady_clock;
  const Clock::time_point end = Clock::now() + duration(arguments, "for");
  Clock::time_point next = Clock::now() + std::chrono::seconds(2);
  const scenario::ShrinkResult result = scenario::shrink(
      document, path,
      {.keep_going = [&] { return !interrupted() && Clock::now() < end; },
       .on_smaller = [&](const scenario::ScenarioSize& size) {
         if (Clock::now() < next) return;
         next = Clock::now() + std::chrono::seconds(5);
         announce(arguments, fmt::format("so far {} faults, {} nodes", size.faults, size.nodes));
       }});
  if (result.run.verdict != scenario::Verdict::kViolated) {
    if (interrupted()) {
      std::fputs("kraftsim: interrupted before the first run had ended\n", stderr);
      return kInterrupted;
    }
    if (Clock::now() >= end) {
      print(fmt::format("{}: not decided within {}; give it longer with --for\n", path,
                        arguments["for"].as<std::string>()));
      return kInconclusive;
    }
    print(fmt::format("{}: {}; there is nothing to shrink\n", path, line(result.run.verdict)));
    return exit_code({result.run});
  }
  scenario::Document smaller = result.document;
  if (const auto profile = file.is_stream() ? std::nullopt : scenario::relocate(smaller, path, out)) {
    OutputFile(profile->path, {}, OutputFile::Mode::kInNewTree).write(profile->text);
    announce(arguments, fmt::format("note: the scenario's profile is copied to {}", profile->path));
  }
  file.write(scenario::text_of(smaller));
  print(fmt::format("invariant  {}\ndetail     {}\nshrunk     {}\nreplay     kraftsim replay {}\n",
                    *result.run.invariant, result.run.detail, report::shrunk_text(result), scenario::shell_word(out)));
  return kViolated;
}

}  // namespace

Command shrink_command() {
  return {
      .name = "shrink",
      .summary = "make a failing scenario as small as possible",
      .operands = "FILE",
      .least = 1,
      .most = 1,
      .help = "For a violated invariant, removes faults, nodes, load and settings while the same invariant is\n"
              "violated. For a failed expectation, keeps the cluster and reduces only faults and load, while the same\n"
              "expectation fails for the same cause; an outage that ended must still end. Removals are also tried\n"
              "with seeds 1 to 16. Ends when nothing more can be removed, or after --for. Ctrl-C keeps the smallest\n"
              "scenario so far. Exit code 1: it still fails, and the smaller file is written; 4: its run is\n"
              "inconclusive, or was not decided in time; 0: it passes.\n\n"
              "  kraftsim shrink build/swarm/seed_17.json\n"
              "  kraftsim shrink failing.json --seed 7 --for 5m --out small.json",
      .options = shrink_options,
      .run = shrink_main,
  };
}

}  // namespace kraftsim::cli
