// `calibrate`: from measured times to a profile of the machines that they were measured on.
#include "sim/ops/calibrate/calibrate.hpp"

#include <fmt/format.h>

#include "sim/cli/common.hpp"
#include "sim/cli/exit_code.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::cli {
namespace {

namespace po = boost::program_options;

void calibrate_options(Options& options) {
  options.add_options()
      ("rtt", po::value<std::string>()->value_name("FILE"),
       "round trips between machines: what ping prints, or numbers")
      ("fsync", po::value<std::string>()->value_name("FILE"), "times of fsync: fio's JSON, or numbers")
      ("gc-log", po::value<std::string>()->value_name("FILE"), "a broker's or controller's garbage collector log")
      ("unit", po::value<std::string>()->value_name("ns|us|ms|s"), "of numbers that have none")
      ("base", po::value<std::string>()->default_value("lan")->value_name("PROFILE"),
       "what was not measured is as there")
      ("out", po::value<std::string>()->value_name("FILE"), "write the profile there");
}

int calibrate_main(const Arguments& arguments) {
  tools::CalibrateOptions options{.base = arguments["base"].as<std::string>()};
  const auto path = [&](const char* option) -> std::optional<std::filesystem::path> {
    if (arguments.count(option) == 0) return {};
    return arguments[option].as<std::string>();
  };
  options.round_trips = path("rtt");
  options.syncs = path("fsync");
  options.gc_log = path("gc-log");
  if (!options.round_trips && !options.syncs && !options.gc_log) {
    throw UsageError("there is nothing to calibrate from; give --rtt, --fsync or --gc-log, or several of them");
  }
  if (arguments.count("unit") > 0) {
    options.unit = arguments["unit"].as<std::string>();
    if (options.unit != "ns" && options.unit != "us" && options.unit != "ms" && options.unit != "s") {
      throw UsageError(fmt::format("--unit {}: it is one of ns, us, ms, s", options.unit));
    }
  }
  const std::optional<OutputFile> out = output(arguments, "out");
  if (out && out->path().extension() != ".json") {
    throw UsageError(fmt::format("--out {}: a profile is found by its name; end it in .json", out->path().string()));
  }
  tools::Calibrated calibrated;
  try {
    calibrated = tools::calibrate(options);
  } catch (const tools::FileError& error) {
    fmt::print(stderr, "kraftsim: {}\n", error.what());
    return kBadScenario;
  } catch (const tools::BadRequest& error) {
    throw UsageError(error.what());
  }
  for (const std::string& finding : calibrated.findings) fmt::print(stderr, "{}\n", finding);
  for (const std::string& warning : calibrated.warnings) fmt::print(stderr, "warning: {}\n", warning);
  if (!out) {
    print(calibrated.profile);
    return kHeld;
  }
  out->write(calibrated.profile);
  fmt::print(stderr, "\nNext: write \"profile\": \"{}\" into a scenario; the file must lie in a folder \"profiles\" "
                     "beside it.\n", out->path().stem().string());
  return kHeld;
}

}  // namespace

Command calibrate_command() {
  return {
      .name = "calibrate",
      .summary = "make a profile of your machines from ping, fio and garbage collector logs",
      .operands = "",
      .least = 0,
      .most = 0,
      .help =
          "Reads what you have measured and writes a profile, which says how long networks, disks and pauses take. It\n"
          "says how far the samples agree among themselves, and what is too rare for them to know. Pauses are kept in\n"
          "their order and spacing. Numbers stand one a line.\n\n"
          "  ping -c 1000 -i 0.2 other-broker > ping.txt\n"
          "  fio --rw=write --ioengine=sync --fdatasync=1 --size=22m --bs=2300 --name=wal \\\n"
          "      --output-format=json > fio.json\n"
          "  kraftsim calibrate --rtt ping.txt --fsync fio.json --gc-log kafkaServer-gc.log --out profiles/mine.json\n"
          "  kraftsim check profiles/mine.json",
      .options = calibrate_options,
      .run = calibrate_main,
  };
}

}  // namespace kraftsim::cli
