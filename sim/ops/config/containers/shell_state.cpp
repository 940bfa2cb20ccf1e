// The variables and files of the static shell evaluator, and their merging after a condition that is unknown.
#include <utility>

#include "sim/ops/config/detail/containers/shell.hpp"

namespace kraftsim::tools::containers {
namespace {

/// Keeps the lines that both versions have. A setting that only one has gets an unknown value.
std::string merge_versions(const std::string& first, const std::string& second) {
  const Words versions[] = {split_lines(first), split_lines(second)};
  std::string common;
  std::string different;
  for (std::size_t i = 0; i < 2; ++i) {
    const std::set<std::string_view> other(versions[1 - i].begin(), versions[1 - i].end());
    for (const std::string& line : versions[i]) {
      if (other.contains(line)) {
        if (i == 0) common += line + "\n";
      } else if (!strip(line).empty() && !strip(line).starts_with('#')) {
        different += line.substr(0, line.find('=') + 1) + placeholder("CONDITIONAL") + "\n";
      }
    }
  }
  return common + different;
}

}  // namespace

std::string assigned_name(std::string_view word) {
  const std::string_view name = leading_name(word);
  word.remove_prefix(name.size());
  if (word.starts_with('[')) word.remove_prefix(std::min(word.find(']'), word.size() - 1) + 1);
  const bool assigns = word.starts_with('=') || word.starts_with("+=");
  return std::string(assigns && !name.empty() && !is_digit(name.front()) ? name : "");
}

const Shell::Variable* Shell::use(std::string_view name) {
  const auto found = state_.variables.find(name);
  if (found == state_.variables.end()) return nullptr;
  used_.emplace(name);
  return &found->second;
}

std::string Shell::value(std::string_view name) {
  const Variable* variable = use(name);
  if (variable == nullptr || variable->values.empty()) return {};
  work_.spend(variable->values.front().size());
  return variable->values.front();
}

void Shell::set_environment(const std::string& name, std::string text, Origin origin) {
  work_.spend(name.size() + text.size() + sizeof(Variable));
  last_values_[name] = text;
  state_.variables[name] = {{std::move(text)}, std::move(origin), true};
}

void Shell::assign(const std::string& name, Words values) {
  for (const std::string& each : values) work_.spend(each.size() + sizeof(std::string));
  if (!values.empty()) last_values_[name] = values.front();
  Variable& variable = state_.variables[name];
  if (variable.values != values) variable.origin = origin_;
  variable.values = std::move(values);
  variable.is_exported = variable.is_exported || state_.exports_all;
}

void Shell::assign_word(std::string_view word) {
  const std::string name = assigned_name(word);
  const std::size_t equals = word.find('=');
  const std::string_view text = word.substr(equals + 1);
  const bool appends = word[equals - 1] == '+';
  Words values;
  if (word[name.size()] == '[') {
    values = {placeholder(name)};
  } else if (text.starts_with('(') && text.ends_with(')')) {
    const Variable* old = appends ? use(name) : nullptr;
    if (old != nullptr) values = old->values;
    for (const Command& line : parse_script(text.substr(1, text.size() - 2), work_).parts) {
      for (std::string& each : expand_fields(line.words)) values.push_back(std::move(each));
    }
  } else {
    values = {appends ? value(name) : ""};
    values.front() += expand_text(text);
  }
  assign(name, std::move(values));
}

void Shell::shadow(const std::string& name, Shadowed& saved) {
  const auto found = state_.variables.find(name);
  if (found == state_.variables.end()) {
    saved.emplace(name, std::nullopt);
  } else {
    for (const std::string& each : found->second.values) work_.spend(each.size() + sizeof(std::string));
    saved.emplace(name, found->second);
  }
}

void Shell::restore(const Shadowed& saved) {
  for (const auto& [name, variable] : saved) {
    state_.variables.erase(name);
    if (variable) state_.variables.emplace(name, *variable);
  }
}

std::string Shell::absolute(std::string_view path) const {
  Words parts;
  const bool is_absolute = path.starts_with('/');
  for (std::string& part : split_words((is_absolute ? "" : state_.directory) + "/" + std::string(path), "/")) {
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (part != ".." && part != ".") parts.push_back(std::move(part));
  }
  work_.spend(state_.directory.size() + path.size());
  return "/" + join_words(parts, "/");
}

std::optional<std::string> Shell::read_file(std::string_view path) {
  const std::string name = absolute(path);
  const auto written = state_.files.find(name);
  std::optional<std::string> content = written != state_.files.end() ? written->second : original_file(name);
  if (content)
    work_.spend(content->size() + sizeof(std::string) * static_cast<std::size_t>(std::ranges::count(*content, '\n')));
  return content;
}

std::string Shell::content_of(std::string_view path) {
  if (path == "/dev/null") return {};
  return read_file(path).value_or(placeholder(absolute(path)) + "\n");
}

void Shell::write_file(std::string_view path, std::string content) {
  work_.spend(content.size());
  state_.files[absolute(path)] = std::move(content);
}

Shell::State Shell::copy_state() {
  for (const auto& [name, variable] : state_.variables) {
    work_.spend(name.size() + variable.origin.source.size() + sizeof(Variable));
    for (const std::string& each : variable.values) work_.spend(each.size() + sizeof(std::string));
  }
  for (const auto& [path, content] : state_.files)
    work_.spend(path.size() + sizeof(content) + (content ? content->size() : 0));
  for (const std::string& each : state_.arguments) work_.spend(each.size() + sizeof(std::string));
  work_.spend(state_.directory.size());
  return state_;
}

Status Shell::either(const Action& first, const Action& second) {
  const Nesting nesting(*this);
  State other = copy_state();
  std::string printed = std::exchange(output_, {});
  const Status first_status = first();
  const Flow first_flow = std::exchange(flow_, Flow::kNext);
  std::string first_output = std::exchange(output_, {});
  std::swap(state_, other);
  Status status = second();
  // A branch that exits reports an error or has started the server, so the script continues with the other one.
  if (flow_ == Flow::kExit && first_flow != Flow::kExit) {
    state_ = std::move(other);
    output_ = std::move(first_output);
    flow_ = first_flow;
    status = first_status;
  } else if (first_flow != Flow::kExit) {
    merge(other);
    if (output_ != first_output) output_ = merge_versions(first_output, output_);
    if (flow_ != first_flow) flow_ = flow_ == Flow::kBreak || first_flow == Flow::kBreak ? Flow::kBreak : Flow::kNext;
    if (status != first_status) status = Status::kUnknown;
  }
  print(std::exchange(output_, std::move(printed)));
  return status;
}

void Shell::merge(const State& other) {
  for (const auto& [name, variable] : other.variables)
    state_.variables.try_emplace(name, Variable{{}, origin_, variable.is_exported});
  for (auto& [name, variable] : state_.variables) {
    const auto found = other.variables.find(name);
    if (found == other.variables.end() || found->second.values != variable.values)
      variable.values = {placeholder(name)};
  }
  for (const auto& [path, content] : other.files) {
    if (!state_.files.contains(path)) state_.files.emplace(path, original_file(path));
  }
  for (auto& [path, content] : state_.files) {
    const auto found = other.files.find(path);
    const std::optional<std::string> theirs = found != other.files.end() ? found->second : original_file(path);
    // A file that only one branch creates is needed by whatever reads it later.
    if (!content) content = theirs;
    if (content && theirs && *content != *theirs) content = merge_versions(*content, *theirs);
  }
}

}  // namespace kraftsim::tools::containers
