// A scenario that is in no file cannot be named in a command, so only the HTML report, which embeds it, has commands.
// The last item of a brief page refers to --verbose.
#include "python/bindings/pages.hpp"

#include <pybind11/stl.h>

#include <filesystem>

#include "sim/report/document/render.hpp"

namespace kraftsim::python {
namespace page_forms {
namespace {

namespace doc = report::doc;

constexpr std::string_view kCellStyle =
    "<style>.kraftsim ul{list-style:none;padding:0!important;margin:0}.kraftsim li{display:flex;gap:1em}"
    ".kraftsim li>b{flex:0 0 7em}.kraftsim h2{font-size:1em!important;margin:.8em 0 .2em!important}"
    ".kraftsim td:not(.number),.kraftsim th:not(.number){text-align:left!important}.kraftsim "
    ".tail{margin-top:.8em}</style>";

doc::Page without_commands(doc::Page page) {
  std::erase_if(page.tail, [](const doc::Item& item) { return item.style == doc::Item::Style::kCommand; });
  return page;
}

/// Without the first line, because the test has its own verdict.
std::string excerpt(doc::Page page) {
  constexpr std::size_t kLines = 19;
  page.answer.clear();
  page = brief(without_commands(std::move(page)), kLines);
  page.tail.pop_back();
  const std::string text = as_text(page);
  return text.substr(text.find('\n') + 1);
}

}  // namespace
}  // namespace page_forms

Pages::Pages(const report::Result& result, bool with_charts) : heading_(result.heading), page_(result.page()) {
  forms_["charts"] = with_charts && result.chart_data
                         ? result.chart_data().dump(-1, ' ', false, scenario::Document::error_handler_t::replace)
                         : "[]";
  if (result.own_junit) forms_["junit"] = result.own_junit();
}

std::string Pages::render(const std::string& name) const {
  if (name == "title") return title_of(page_);
  if (name == "body") return as_html(for_recipient(page_));
  if (name == "junit") return verdict_junit(heading_, page_);
  if (name == "excerpt") return page_forms::excerpt(page_);
  const scenario::Files files = heading_.scenario ? heading_.scenario->files : nullptr;
  const bool is_in_memory = files && std::filesystem::path(files->front().path).filename().string().starts_with('<');
  report::doc::Page page = is_in_memory ? page_forms::without_commands(page_) : page_;
  if (name == "markdown") return as_markdown(page);
  if (name == "verbose") return as_text(page);
  page = brief(page);
  if (name == "text") return as_text(page);
  ENSURE(name == "cell", "a known form");
  page.tail.back().text = "show() has the whole report.";
  return std::string(page_forms::kCellStyle) + "<div class=\"kraftsim\">" + as_html(page) + "</div>";
}

const std::string& Pages::form(const std::string& name) {
  const auto found = forms_.find(name);
  return found != forms_.end() ? found->second : forms_.emplace(name, render(name)).first->second;
}

std::string Pages::html(const std::optional<std::string>& chart_data) {
  return report::doc::html_file(form("title"), form("body"),
                                scenario::parse_document(chart_data.value_or(form("charts"))));
}

const Pages::Forms& Pages::all() {
  for (const char* const name : {"title", "body", "junit", "excerpt", "markdown", "verbose", "text", "cell"})
    form(name);
  return forms_;
}

void bind_pages(pybind11::module_& module) {
  pybind11::class_<Pages>(module, "Pages", "The report of a result in each format.")
      .def("form", &Pages::form)
      .def("html", &Pages::html, pybind11::arg("chart_data") = std::nullopt)
      .def(pybind11::pickle([](Pages& pages) { return pages.all(); },
                            [](Pages::Forms all) { return Pages(std::move(all)); }));
}

}  // namespace kraftsim::python
