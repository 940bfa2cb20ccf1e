// A table of options reads every value that it prints, so a printed command repeats its search.
// An invalid value names its flag.
#include "sim/support/options.hpp"

#include <doctest/doctest.h>

namespace kraftsim::scenario {
namespace {

struct ExampleSettings {
  bool is_on = false;
  std::int64_t depth = 1;
  double share = 0;
  kraft::Duration settle = std::chrono::seconds(60);
  std::optional<kraft::Duration> length{};
  std::vector<std::string> types{};
  std::vector<std::string> metrics{};

  friend bool operator==(const ExampleSettings&, const ExampleSettings&) = default;
};

OptionTable options_of(ExampleSettings& settings) {
  return {{"is-on", &settings.is_on, "", ""},
          {"depth", &settings.depth, "N", ""},
          {"share", &settings.share, "PERCENT", ""},
          {"settle", &settings.settle, "DURATION", ""},
          {"length", &settings.length, "DURATION", ""},
          {"types", &settings.types, "TYPE,...", ""},
          {.flag = "metric", .target = &settings.metrics, .value_name = "NAME", .help = "", .is_repeated = true}};
}

TEST_CASE("options: only values that differ from their defaults are printed, and each is read back") {
  ExampleSettings given{true, 2, 0.125, std::chrono::milliseconds(1500), kraft::Duration{}, {"a", "b"}, {"x", "y z"}};
  CHECK(options_text(ExampleSettings()).empty());
  CHECK(options_text(given) ==
        " --is-on --depth 2 --share 12.5% --settle 1500ms --length 0s --types a,b --metric x --metric 'y z'");
  ExampleSettings read;
  const OptionTable from = options_of(given);
  const OptionTable to = options_of(read);
  for (std::size_t i = 0; i < from.size(); ++i) to[i].set(from[i].text());
  CHECK((read == given));
  CHECK(from.front().python_keyword() == "is_on");
}

TEST_CASE("options: an invalid value is an error that names its flag, and changes nothing") {
  ExampleSettings settings;
  const OptionTable table = options_of(settings);
  CHECK_THROWS_WITH_AS(table[1].set("2x"), "depth: expected an integer, got '2x'", OptionError);
  for (const char* text : {"0.1", "101%", "-1%", "nan%", "%", ""}) CHECK_THROWS_AS(table[2].set(text), OptionError);
  CHECK_THROWS_AS(table[3].set("5"), OptionError);
  CHECK((settings == ExampleSettings()));
}

}  // namespace
}  // namespace kraftsim::scenario
