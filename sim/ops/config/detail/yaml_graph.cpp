// The only user of yaml-cpp. It handles the parser's events, so that it can stop at a limit, and it guards against the
// inputs on which yaml-cpp 0.7 loops, buffers without bound or accepts a truncated file.
#include "sim/ops/config/detail/yaml_graph.hpp"

#include <algorithm>
#include <array>
#include <istream>
#include <streambuf>
#include <utility>

#include <fmt/format.h>
#include <yaml-cpp/depthguard.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "sim/ops/limits.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/ops/utf8_text.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools {
namespace yaml_events {
namespace {

/// The text as yaml-cpp reads it, with two additions. Its scanner queues every token of a collection that may still
/// turn out to be a key; after a document marker, a JSON document cannot. And it accepts an unclosed quoted string that
/// ends with a line ending, but not one that ends with a comment sign.
class Source : public std::streambuf {
 public:
  struct LookaheadExceeded : std::exception {};

  explicit Source(std::string_view text) {
    const std::size_t begin = std::min(text.find_first_not_of(" \t\n"), text.size());
    is_json_ = text.substr(begin).starts_with('{') || text.substr(begin).starts_with('[');
    const std::size_t marker = is_json_ ? text.rfind('\n', begin) + 1 : 0;
    marker_line_ = static_cast<int>(std::ranges::count(text.substr(0, marker), '\n'));
    const bool ends_with_line = trim_input(text.substr(text.rfind('\n') + 1)).empty();
    parts_ = {text.substr(0, marker), is_json_ ? kMarker : "", text.substr(marker), ends_with_line ? "#" : ""};
    end_ = static_cast<int>(text.size() + parts_[1].size());
  }

  /// The column in the original text, from 1.
  [[nodiscard]] int column_of(const YAML::Mark& mark) const {
    const int added = is_json_ && mark.line == marker_line_ ? static_cast<int>(kMarker.size()) : 0;
    return std::max(1, mark.column + 1 - added - (mark.pos > end_ ? 1 : 0));
  }
  void reset_lookahead() { punctuation_ = 0; }

 protected:
  int_type underflow() override {
    constexpr std::ptrdiff_t kMaxPunctuation = 500'000;  // each token has some
    if (punctuation_ > kMaxPunctuation) throw LookaheadExceeded();
    // The buffer spans the parts, because yaml-cpp puts back the first bytes after it has detected their encoding.
    std::size_t size = 0;
    for (std::string_view& part : parts_) {
      for (; !part.empty() && size < buffer_.size(); part.remove_prefix(1)) buffer_[size++] = convert_first(part);
    }
    if (size == 0) return traits_type::eof();
    setg(buffer_.data(), buffer_.data(), buffer_.data() + size);
    return traits_type::to_int_type(buffer_.front());
  }

 private:
  static constexpr std::string_view kMarker = "--- ";

  static bool is_surrogate(std::string_view digits) {
    return digits.size() > 1 && (digits[0] == 'd' || digits[0] == 'D') && digits[1] >= '8';
  }

  /// JSON writes some characters as surrogate pairs, which YAML forbids. They become private-use characters.
  char convert_first(std::string_view text) {
    const char c = is_json_ && is_in_escape_ && is_surrogate(text) ? 'E' : text.front();
    if (std::string_view("[]{},:?&*!#'\"").contains(c)) ++punctuation_;
    is_in_escape_ = is_escaped_ && c == 'u';
    is_escaped_ = !is_escaped_ && c == '\\';
    return c;
  }

  std::array<std::string_view, 4> parts_{};
  std::array<char, 4096> buffer_{};
  std::ptrdiff_t punctuation_ = 0;  // read since the last event
  int marker_line_ = 0;
  int end_ = 0;
  bool is_json_ = false;
  bool is_escaped_ = false;    // the previous character is an unescaped backslash
  bool is_in_escape_ = false;  // the next character is the first digit of a Unicode escape
};

/// Names a character that looks like a space on the line of a syntax error, or on the line before it.
std::string invisible_cause(const InputText& file, const YAML::Mark& mark) {
  std::string_view rest = file.text;
  for (int number = 0; number <= mark.line && !rest.empty(); ++number) {
    const std::string_view line = take_input_line(rest);
    if (number + 1 < mark.line) continue;
    const std::size_t indent = line.find_first_not_of(' ');
    const bool has_tab = indent != std::string_view::npos && line[indent] == '\t';
    if (!has_tab && !line.contains("\u00A0")) continue;
    return fmt::format("; line {} has a {} where YAML needs a space", file.first_line + number,
                       has_tab ? "tab" : "non-breaking space");
  }
  return {};
}

class GraphBuilder : public YAML::EventHandler {
 public:
  GraphBuilder(const InputText& file, Source& source) : file_(file), source_(source) {}

  YamlGraph take() { return std::move(graph_); }
  [[nodiscard]] const YAML::Mark& last_mark() const { return last_mark_; }

  [[noreturn]] void fail(const YAML::Mark& mark, std::string_view what) const {
    if (mark.is_null()) throw FileError(fmt::format("{}: {}", file_.name, what));
    throw FileError(
        fmt::format("{}:{}:{}: {}", file_.name, file_.first_line + mark.line, source_.column_of(mark), what));
  }
  [[noreturn]] void fail_nesting(const YAML::Mark& mark) const {
    fail(mark, fmt::format("nested more than {} levels deep; check for a recursive alias", kMaxNesting));
  }

  void OnDocumentStart(const YAML::Mark& mark) override {
    // At a token that cannot begin a value, yaml-cpp reports empty documents for ever.
    if (mark.pos == document_start_) {
      fail(mark, "invalid YAML: expected the end of the document, found a stray character such as ','");
    }
    document_start_ = mark.pos;
    anchors_.clear();
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    open(mark, Yaml::Kind::kNothing, "?", anchor);
    close();
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    open(mark, Yaml::Kind::kText, tag, anchor, to_valid_utf8(value));
    close();
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const Subtree target = anchors_.at(anchor);
    if (!target.is_complete) fail_nesting(target.mark);
    if (std::ssize(open_) + target.depth > kMaxNesting) fail_nesting(mark);
    count(mark, target.values, target.bytes);
    attach(target);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open(mark, Yaml::Kind::kList, tag, anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open(mark, Yaml::Kind::kMap, tag, anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  /// A node, and the size of its expansion.
  struct Subtree {
    std::uint32_t node = 0;
    YAML::Mark mark{};
    YAML::anchor_t anchor = YAML::NullAnchor;
    std::int64_t values = 1;
    std::int64_t bytes = 0;
    int depth = 0;
    bool is_complete = false;
  };

  [[nodiscard]] bool expects_key() const {
    if (open_.empty()) return false;
    const YamlGraph::Node& parent = graph_.nodes[open_.back().node];
    return parent.kind == Yaml::Kind::kMap && parent.children.size() % 2 == 0;
  }

  void count(const YAML::Mark& mark, std::int64_t values, std::int64_t bytes) {
    source_.reset_lookahead();
    last_mark_ = mark;
    values_ += expects_key() ? values - 1 : values;
    bytes_ += bytes;
    if (values_ > kMaxYamlValues) {
      fail(mark, fmt::format("too many values: the limit is {} after aliases are expanded",
                             support::grouped(kMaxYamlValues)));
    }
    if (bytes_ > kMaxYamlBytes) {
      fail(mark, fmt::format("too much text: the limit is {} MiB after aliases are expanded", kMaxYamlBytes >> 20));
    }
  }

  void open(const YAML::Mark& mark, Yaml::Kind kind, const std::string& tag, YAML::anchor_t anchor,
            const std::string& text = {}) {
    if (std::ssize(open_) > kMaxNesting) fail_nesting(mark);
    const bool has_tag = tag != "?" && tag != "!";  // the non-specific tags of plain and of quoted scalars
    const Subtree tree{.node = static_cast<std::uint32_t>(graph_.nodes.size()),
                       .mark = mark,
                       .anchor = anchor,
                       .bytes = std::ssize(text) + (has_tag ? std::ssize(tag) : 0)};
    count(mark, tree.values, tree.bytes);
    graph_.nodes.push_back({.kind = kind,
                            .is_plain = kind == Yaml::Kind::kText && tag == "?",
                            .line = file_.first_line + std::max(mark.line, 0),
                            .column = source_.column_of(mark),
                            .text = text,
                            .tag = has_tag ? tag : std::string()});
    open_.push_back(tree);
    remember(tree);
  }

  void close() {
    Subtree tree = open_.back();
    open_.pop_back();
    tree.is_complete = true;
    remember(tree);
    attach(tree);
  }

  void remember(const Subtree& tree) {
    if (tree.anchor == YAML::NullAnchor) return;
    anchors_.resize(std::max(anchors_.size(), tree.anchor + 1));
    anchors_[tree.anchor] = tree;
  }

  void attach(const Subtree& tree) {
    if (open_.empty()) {
      graph_.documents.push_back(tree.node);
      return;
    }
    const bool is_key = expects_key();
    if (is_key && tree.depth > 0) fail(tree.mark, "expected a string as the key");
    Subtree& parent = open_.back();
    parent.values += is_key ? 0 : tree.values;
    parent.bytes += tree.bytes;
    parent.depth = std::max(parent.depth, tree.depth + 1);
    graph_.nodes[parent.node].children.push_back(tree.node);
  }

  const InputText& file_;
  Source& source_;
  YamlGraph graph_;
  std::vector<Subtree> open_;
  std::vector<Subtree> anchors_;
  YAML::Mark last_mark_;
  int document_start_ = -1;
  std::int64_t values_ = 0;
  std::int64_t bytes_ = 0;
};

/// yaml-cpp appends the offending text to some messages, and that text may be part of a password.
std::string_view without_input(std::string_view message) { return message.substr(0, message.find(": ")); }

}  // namespace
}  // namespace yaml_events

YamlGraph parse_yaml_graph(const InputText& file) {
  if (std::ssize(file.text) > kMaxYamlBytes) {
    throw FileError(fmt::format("{}: exceeds the limit of {} MiB for a YAML file", file.name, kMaxYamlBytes >> 20));
  }
  yaml_events::Source source(file.text);
  yaml_events::GraphBuilder builder(file, source);
  try {
    std::istream stream(&source);
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const yaml_events::Source::LookaheadExceeded&) {
    builder.fail(builder.last_mark(), "the next value is too large or too deeply nested");
  } catch (const YAML::DeepRecursion& error) {
    builder.fail_nesting(error.mark);
  } catch (const YAML::Exception& error) {
    if (error.msg == YAML::ErrorMsg::EOF_IN_SCALAR) {
      builder.fail(builder.last_mark(), "invalid YAML: the next quoted string is not closed");
    }
    builder.fail(error.mark, fmt::format("invalid YAML: {}{}", yaml_events::without_input(error.msg),
                                         yaml_events::invisible_cause(file, error.mark)));
  }
  return builder.take();
}

}  // namespace kraftsim::tools
