// Pages: the page of a result in Python, which is rendered when a format is first asked for.
// A pickled one has every format, and no page.
#pragma once

#include <pybind11/pybind11.h>

#include <map>
#include <optional>
#include <string>

#include "sim/report/data/result.hpp"

namespace kraftsim::python {

class Pages {
 public:
  using Forms = std::map<std::string, std::string>;

  /// It does not refer to the result. Without `with_charts`, `html` needs their data.
  Pages(const report::Result& result, bool with_charts);
  explicit Pages(Forms all) : forms_(std::move(all)) {}

  /// One of "text", "verbose", "markdown", "junit", "cell" (for a notebook) and "excerpt" (for a failed test).
  const std::string& form(const std::string& name);
  [[nodiscard]] std::string html(const std::optional<std::string>& chart_data);
  [[nodiscard]] const Forms& all();

 private:
  [[nodiscard]] std::string render(const std::string& name) const;

  report::Heading heading_;
  report::doc::Page page_;
  Forms forms_;
};

void bind_pages(pybind11::module_& module);

}  // namespace kraftsim::python
