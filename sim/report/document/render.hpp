// The formats of a page. Each shows everything that the page has, and makes its text safe for the format.
// Text and Markdown cannot draw a plot or an interactive chart, and only name it.
#pragma once

#include <string>

#include "sim/report/document/page.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report::doc {

/// ASCII, apart from the user's own text, and wrapped at kPageWidth, apart from commands and tables.
[[nodiscard]] std::string as_text(const Page& page, bool colour = false);
/// A list alone, for the formats that have no document, such as JUnit XML.
[[nodiscard]] std::string as_text(const Items& items);
[[nodiscard]] std::string as_markdown(const Page& page);

/// Elements without styles or scripts, which a notebook can show as they are.
[[nodiscard]] std::string as_html(const Page& page);
/// Those of its sections alone.
[[nodiscard]] std::string as_html(const std::vector<Section>& sections);
/// A self-contained file with those elements, and the data of their interactive charts.
[[nodiscard]] std::string html_file(const std::string& title, const std::string& body,
                                    const scenario::Document& chart_data);
/// "run: pause".
[[nodiscard]] inline std::string title_of(const Page& page) { return page.kind + ": " + page.subject; }

}  // namespace kraftsim::report::doc
