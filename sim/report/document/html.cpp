// A page as HTML. It can be read without scripts, which only add the interactive charts and the buttons.
// Everything that can come from the user passes through markup_text.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "core/base/check.hpp"
#include "sim/report/detail/html/charts.hpp"
#include "sim/report/document/render.hpp"
#include "sim/report/markup.hpp"
#include "sim/scenario/built_in.hpp"

namespace kraftsim::report::doc {
namespace html {
namespace {

std::string tone_attribute(Tone tone) {
  constexpr std::array kNames{"", "ok", "warn", "bad"};
  return tone == Tone::kPlain ? "" : fmt::format(R"( data-tone="{}")", kNames.at(static_cast<std::size_t>(tone)));
}

std::string span_attributes(const std::optional<Span>& span) {
  if (!span) return {};
  return fmt::format(R"( data-from="{}" data-to="{}"{})", span->from_ns, span->to_ns,
                     span->cause ? fmt::format(R"( data-cause="{}")", *span->cause) : "");
}

std::string of(const Items& items) {
  std::string html;
  for (const Item& item : items) {
    const std::string text = markup_text(item.text);
    html += fmt::format("<li{}{}>{}<div>{}{}</div></li>\n", tone_attribute(item.tone), span_attributes(item.span),
                        item.label.empty() ? "" : "<b>" + markup_text(item.label) + "</b> ",
                        item.style == Item::Style::kProse ? text : R"(<code class="command">)" + text + "</code>",
                        of(item.details));
  }
  return html.empty() ? html : "<ul class=\"items\">\n" + html + "</ul>\n";
}

std::string of(const Paragraph& paragraph) { return "<p>" + markup_text(paragraph.text) + "</p>\n"; }

std::string of(const Table& table) {
  const auto align = [&](std::size_t column) { return table.align[column] == 'r' ? R"( class="number")" : ""; };
  std::string html = R"(<div class="wide" tabindex="0"><table><thead><tr>)";
  for (std::size_t i = 0; i < table.header.size(); ++i) {
    html +=
        fmt::format("<{0}{1}>{2}</{0}>", table.header[i].empty() ? "td" : "th", align(i), markup_text(table.header[i]));
  }
  html += "</tr></thead><tbody>\n";
  for (const Row& row : table.rows) {
    html += "<tr>";
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const Cell& cell = row.cells[i];
      html +=
          fmt::format("<td{}{}{}>{}</td>", align(i), tone_attribute(cell.tone),
                      cell.heat ? fmt::format(R"( style="--heat: {:.2f}")", *cell.heat) : "", markup_text(cell.text));
    }
    html += "</tr>\n";
  }
  return html + "</tbody></table></div>\n";
}

std::string of(const Code& code) {
  return (code.title.empty() ? "" : "<h3>" + markup_text(code.title) + "</h3>") + R"(<pre class="wide" tabindex="0">)" +
         markup_text(code.text) + "</pre>\n";
}

std::string of(const Bars& chart) { return bars_html(chart); }
std::string of(const Plot& chart) { return plot_html(chart); }

std::string of(const Viewer& viewer) {
  return fmt::format("<div class=\"{}\" data-chart=\"{}\">\n{}</div>\n",
                     viewer.kind == Viewer::Kind::kTimeline ? "run" : "spread", viewer.index, of(viewer.events));
}

/// Each is a link to its own content.
std::string files_html(const std::vector<File>& files) {
  std::string links;
  for (const File& file : files) {
    std::string url;
    for (const char c : file.content) {
      const bool is_plain = c > ' ' && c <= '~' && !std::string_view("%#\"&<>").contains(c);
      url += is_plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    links +=
        fmt::format(R"({}<a download="{}" href="data:application/octet-stream,{}">{}</a>)", links.empty() ? "" : ", ",
                    markup_text(file.name.substr(file.name.rfind('/') + 1)), url, markup_text(file.name));
  }
  if (links.empty()) return links;
  return "<p class=\"files\">The commands of this report use these files, which it contains: " + links + "</p>\n";
}

}  // namespace
}  // namespace html

std::string as_html(const std::vector<Section>& sections) {
  std::string all;
  for (const Section& section : sections) {
    if (section.blocks.empty()) continue;
    std::string title = section.title.empty() ? "" : "<h2>" + markup_text(section.title) + "</h2>";
    if (section.is_collapsed) title = fmt::format("<summary>{}</summary>", title);
    const char* const tag = section.is_collapsed ? "details" : "section";
    all += fmt::format("<{} class=\"card\"{}>{}\n", tag,
                       section.anchor.empty() ? "" : " id=\"" + markup_text(section.anchor) + '"', title);
    for (const Block& block : section.blocks) all += std::visit([](const auto& its) { return html::of(its); }, block);
    all += fmt::format("</{}>\n", tag);
  }
  return all;
}

std::string as_html(const Page& page) {
  return fmt::format(
      "<section class=\"card verdict\" data-verdict=\"{}\">\n<p{}><b class=\"badge\">{}</b> {}</p>\n{}</section>\n{}"
      "<section class=\"card tail\">\n{}{}</section>\n",
      line(page.verdict), html::tone_attribute(page.tone()), page.label(), markup_text(page.answer),
      html::of(page.lead), as_html(page.sections), html::of(page.tail), html::files_html(page.files));
}

std::string html_file(const std::string& title, const std::string& body, const scenario::Document& chart_data) {
  std::string json;  // between the tags of a script, "</script>" would end it
  for (const char c : chart_data.dump(-1, ' ', false, scenario::Document::error_handler_t::replace)) {
    if (c == '<') {
      json += "\\u003c";
    } else {
      json += c;
    }
  }
  const std::string heading = markup_text(title);
  std::string_view rest = scenario::report_page();
  std::string file;
  for (const std::string* const part : std::to_array<const std::string*>({&heading, &heading, &body, &json})) {
    constexpr std::string_view kPlace = "{{}}";
    const std::size_t at = rest.find(kPlace);
    ENSURE_NE(at, std::string_view::npos, "page.html has a place for each part");
    file.append(rest.substr(0, at)).append(*part);
    rest.remove_prefix(at + kPlace.size());
  }
  return file.append(rest);
}

}  // namespace kraftsim::report::doc
