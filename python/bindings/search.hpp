// The search driver (sim/analysis/search/driver.hpp) in Python. Each kind of search adds a subclass.
// Headers and results pass as the text that a results file has, so they can be pickled and sent to workers.
#pragma once

#include <pybind11/pybind11.h>
#include <pybind11/stl.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "python/bindings/property.hpp"
#include "python/bindings/result.hpp"
#include "sim/analysis/search/driver.hpp"
#include "sim/support/options.hpp"
#include "sim/support/provisional.hpp"

namespace kraftsim::python {

using Gap = std::tuple<std::size_t, std::uint64_t, std::uint64_t>;  // a search::Piece
[[nodiscard]] search::Pieces pieces_of(const std::vector<Gap>& gaps);
[[nodiscard]] std::vector<Gap> gaps_of(const search::Pieces& pieces);

/// By Python keyword, the texts for Option::set.
using OptionTexts = std::map<std::string, std::vector<std::string>>;
/// Sets those of the options that the table has. Throws OptionError.
void set_options(const scenario::OptionTable& table, const OptionTexts& texts);
/// A scenario's text, its path, and the one metadata mode to run.
using GivenScenario = std::tuple<std::string, std::string, std::optional<std::string>>;
[[nodiscard]] scenario::ReadOptions read_options_of(const GivenScenario& given);

/// The request, and the other two arguments of search::Invocation that Python has.
using GivenInvocation = std::tuple<GivenRequest, std::string, std::string>;
[[nodiscard]] inline search::Invocation invocation_of(const GivenInvocation& given) {
  return {request_of(std::get<0>(given)).text(), std::get<1>(given), std::get<2>(given)};
}

/// A search, its driver and its results file. `start` comes before all that needs the driver.
class DrivenSearch {
 public:
  DrivenSearch() = default;
  DrivenSearch(const DrivenSearch&) = delete;
  DrivenSearch& operator=(const DrivenSearch&) = delete;
  virtual ~DrivenSearch() = default;

  [[nodiscard]] virtual search::Search& search() = 0;
  /// The position after the last that can still count.
  [[nodiscard]] virtual std::uint64_t end() const { return UINT64_MAX; }
  /// The same positions, with different points for those whose runs take very different times.
  [[nodiscard]] virtual search::Pieces by_pace(const search::Pieces& pieces) const { return pieces; }

  /// Empty if this kind of search has none.
  [[nodiscard]] virtual std::string provisional_text() const { return {}; }
  /// `run` prints provisional answers from now on.
  void show_answers() { answer_.emplace(); }

  /// Is called before the results or the rule change.
  virtual void forget_report() {}

  /// Without `max_inconclusive`, that of the search's header applies.
  void start(report::Shard shard, std::optional<double> seconds, std::optional<double> max_inconclusive);
  void save_to(const std::string& path);
  /// Returns what stopped it early, or None.
  pybind11::object run(const std::vector<Gap>& gaps, int jobs, const pybind11::object& told,
                       const PropertyArguments& predicate);
  /// Releases the results file. Throws OutputError if it is incomplete.
  void close();

  [[nodiscard]] search::Driver& driver() { return driver_.value(); }
  /// A result in Python stands for the whole search, so a complete shard lacks runs.
  [[nodiscard]] scenario::PassRule rule();

 private:
  std::optional<scenario::OutputFile> file_;
  std::optional<search::Driver> driver_;
  std::optional<scenario::ProvisionalAnswer> answer_;
};

void bind_search(pybind11::module_& module);

}  // namespace kraftsim::python
