// Values are parsed by the table, not by Boost, so an error reads the same in both front ends.
// A default is only displayed: the settings object already has it.
#include "sim/cli/option_table.hpp"

#include <string>
#include <vector>

namespace kraftsim::cli {

void add_options(Options& options, const scenario::OptionTable& table) {
  namespace po = boost::program_options;
  for (const scenario::Option& option : table) {
    const std::string names(option.flag);
    const std::string value_name(option.value_name);
    const po::value_semantic* value = nullptr;
    if (value_name.empty()) {
      value = po::bool_switch();
    } else if (option.is_repeated) {
      value = po::value<std::vector<std::string>>()->value_name(value_name)->composing();
    } else {
      auto* const single = po::value<std::string>()->value_name(value_name);
      value = option.text().empty() || !option.shows_default ? single : single->default_value(option.text());
    }
    options.add_options()(names.c_str(), value, option.help.c_str());
  }
}

void read_options(const Arguments& arguments, const scenario::OptionTable& table) {
  for (const scenario::Option& option : table) {
    const auto& given = arguments[std::string(option.flag)];
    if (given.empty() || given.defaulted()) continue;
    if (option.value_name.empty()) {
      option.set("true");
    } else if (option.is_repeated) {
      for (const std::string& text : given.as<std::vector<std::string>>()) option.set(text);
    } else {
      option.set(given.as<std::string>());
    }
  }
}

}  // namespace kraftsim::cli
