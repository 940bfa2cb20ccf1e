// Calls a Python predicate from the threads of a swarm or of shrinking.
#pragma once

#include <pybind11/pybind11.h>
#include <pybind11/stl.h>

#include <atomic>
#include <exception>
#include <optional>
#include <string>
#include <utility>

#include "python/bindings/bindings.hpp"
#include "sim/analysis/swarm/user_property.hpp"
#include "sim/scenario/reader.hpp"

namespace kraftsim::python {

/// A property's name, and a function from a scenario's text and path and the data of its run to whether it passed
/// (None: inconclusive) and a description.
using PropertyArguments = std::optional<std::pair<std::string, pybind11::object>>;

class PythonProperty {
 public:
  /// `arguments` must outlive this object.
  PythonProperty(const PropertyArguments& arguments, const std::string& path) {
    if (!arguments) return;
    const auto evaluate = [this, &function = arguments->second, path](const scenario::Document& document,
                                                                      const scenario::RunResult& run) {
      return call(function, scenario::text_of(document), path, run);
    };
    property_ = scenario::UserProperty{.name = arguments->first, .evaluate = evaluate};
  }
  PythonProperty(const PythonProperty&) = delete;
  PythonProperty& operator=(const PythonProperty&) = delete;

  /// Null without a property.
  [[nodiscard]] const scenario::UserProperty* get() const { return property_ ? &*property_ : nullptr; }
  /// The predicate has raised an exception, so the work must stop.
  [[nodiscard]] bool raised() const { return raised_; }
  /// Throws that exception, once the work has ended.
  void rethrow() const {
    if (error_) std::rethrow_exception(error_);
  }

 private:
  scenario::PropertyResult call(const pybind11::object& function, const std::string& text, const std::string& path,
                                const scenario::RunResult& run) {
    scenario::Scenario subject = scenario::read_text(text, path);
    if (subject.replay.shuffle_ties) subject.arguments += " --shuffle-ties";
    const pybind11::gil_scoped_acquire held;
    try {
      using enum scenario::Verdict;
      auto [passed, detail] =
          function(text, path, shown(subject, run)).cast<std::pair<std::optional<bool>, std::string>>();
      return {!passed ? kInconclusive : *passed ? kHeld : kViolated, std::move(detail)};
    } catch (const pybind11::error_already_set&) {
      if (!raised_.exchange(true)) error_ = std::current_exception();
      return {};
    }
  }

  std::optional<scenario::UserProperty> property_;
  std::atomic<bool> raised_ = false;
  std::exception_ptr error_;
};

}  // namespace kraftsim::python
