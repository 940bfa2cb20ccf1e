// Result: what any command has found, as both front ends receive it. It is a common heading, and declared tables.
// It knows neither options nor files.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/report/data/layout.hpp"
#include "sim/report/text/text.hpp"
#include "sim/run/pass_rule.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario.hpp"

namespace kraftsim::report {

/// Why something did not pass.
struct VerdictReason {
  std::string code;
  std::string subject{};
  std::uint64_t runs = 0;
  std::string text{};
};
[[nodiscard]] Fields reason_fields();
[[nodiscard]] Field verdict_field(Field verdict);

/// The scenario of a result, as far as it is known.
struct ScenarioIdentity {
  std::string name;
  std::optional<std::uint64_t> hash{};
  std::vector<std::string> assumptions{};
};
[[nodiscard]] ScenarioIdentity identity_of(const scenario::Scenario& scenario);
[[nodiscard]] Fields identity_fields();

/// The keys with which every result begins. One that did not pass has a reason.
struct Heading {
  std::string command{};
  std::optional<ScenarioIdentity> scenario{};
  std::string seeds{};
  scenario::Verdict verdict = scenario::Verdict::kHeld;
  std::vector<VerdictReason> reasons{};
  std::string summary{};
  std::vector<std::string> caveats{};
  bool interrupted = false;
  std::int64_t wall_ns = 0;  // the front end measures it

  /// Sets the verdict and its reasons. Call it after the summary is set, which is the reason for a failure.
  void conclude(const scenario::Conclusion& conclusion);
  /// Likewise for a result that is not a search. `code` is that of the reason, unless it passed.
  void conclude(scenario::Verdict found, const std::string& code);
};
[[nodiscard]] Fields heading_fields();
/// Of a scenario::Conclusion.
[[nodiscard]] Field tolerated_runs_field();

/// Its functions refer to what it was made from, which must outlive it.
struct Result {
  Layout (*layout)();
  Heading heading;
  std::function<scenario::Document(const Fields&)> body;  // the object with the fields of the layout
  std::function<std::string(const TextOptions&)> text;
  std::function<std::string()> own_page{};   // empty: the page has the text
  std::function<std::string()> own_junit{};  // empty: the verdict is one test

  [[nodiscard]] scenario::Document json() const;
  [[nodiscard]] std::string json_text() const;
  [[nodiscard]] std::string page() const;
  [[nodiscard]] std::string junit() const;
};

/// Result::body for a scope with these objects. It refers to those that are lvalues, and keeps the others.
template <class... Object> [[nodiscard]] auto body_of(Object&&... objects) {
  return [kept = std::tuple<Object...>(std::forward<Object>(objects)...)](const Fields& fields) {
    return std::apply([&](const auto&... each) { return object_of(fields, Scope(), each...); }, kept);
  };
}

/// As --set takes them.
[[nodiscard]] std::vector<std::string> settings_of(const std::vector<scenario::Override>& overrides);

}  // namespace kraftsim::report
