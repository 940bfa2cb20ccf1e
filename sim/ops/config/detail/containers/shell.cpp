// The control flow of the static shell evaluator.
#include "sim/ops/config/detail/containers/shell.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/containers/pattern.hpp"
#include "sim/ops/config/properties.hpp"
#include "sim/ops/limits.hpp"

namespace kraftsim::tools::containers {
namespace {

/// The numbers of a word such as {1..3}.
std::optional<Words> brace_range(std::string_view word, WorkLimit& work) {
  if (!word.starts_with('{') || !word.ends_with('}')) return std::nullopt;
  const Words bounds = split_at(word.substr(1, word.size() - 2), "..");
  const auto first = to_number<int>(bounds.front());
  const auto last = to_number<int>(bounds.back());
  if (bounds.size() != 2 || !first || !last || *first > *last) return Words{placeholder("range")};
  Words numbers;
  for (std::int64_t i = *first; i <= *last; ++i) {
    work.spend(sizeof(std::string));
    numbers.push_back(std::to_string(i));
  }
  return numbers;
}

/// Whether the command is run for its status, unlike the steps of "mkdir x && cd x".
bool is_test(const Command& command) {
  return command.kind != Command::Kind::kSimple ||
         (!command.words.empty() && is_one_of(command.words.front(), {"[", "test", "grep", "ls", "stat", "diff"}));
}

/// Whether the command contains one that ends its script or function, other than to report an error.
bool can_leave(const Command& command) {
  const Words& words = command.words;
  if (command.kind != Command::Kind::kSimple) return std::ranges::any_of(command.parts, can_leave);
  if (words.empty()) return false;
  if (words.front() == "exec") return words.size() > 1;
  return is_one_of(words.front(), {"exit", "return", "continue", "break"}) && (words.size() == 1 || words[1] == "0");
}

Status do_nothing() { return Status::kSuccess; }

}  // namespace

Shell::Nesting::Nesting(Shell& shell) : shell_(shell) {
  constexpr std::size_t kCost = 100;
  shell.work_.spend(kCost);
  if (shell.depth_ >= kMaxNesting) {
    throw StartupError(fmt::format("its scripts and functions are nested more than {} levels deep", kMaxNesting));
  }
  ++shell.depth_;
}

Status Shell::evaluate(std::string_view script) {
  scripts_ += script;
  const Command tree = parse_script(script, work_);
  collect_commands(tree);
  return run(tree);
}

Status Shell::guarded(const Action& action) {
  ++guards_;
  const Status status = action();
  --guards_;
  return status;
}

std::string Shell::capture(std::string_view script) {
  std::string outer = std::exchange(output_, {});
  status_ = in_subshell(
      [&] { return evaluate(strip(script).starts_with('<') ? "cat " + std::string(script) : std::string(script)); });
  std::string text = std::exchange(output_, std::move(outer));
  text.erase(text.find_last_not_of('\n') + 1);
  return text;
}

Status Shell::in_subshell(const Action& action) {
  State outer = copy_state();
  const Status status = action();
  outer.files = std::move(state_.files);
  state_ = std::move(outer);
  flow_ = Flow::kNext;
  return status;
}

Status Shell::run_child(std::string_view script, Words arguments) {
  return in_subshell([&] {
    std::erase_if(state_.variables, [](const auto& each) { return !each.second.is_exported; });
    state_.arguments = std::move(arguments);
    return evaluate(script);
  });
}

void Shell::print(std::string_view text) {
  work_.spend(text.size() + 1);
  output_ += text;
}

Status Shell::run(const Command& command) {
  using enum Redirection::Kind;
  const Nesting nesting(*this);
  std::optional<std::string> input;
  const Redirection* output = nullptr;
  for (const Redirection& each : command.redirections) {
    switch (each.kind) {
      case kRead: input = content_of(expand_text(*each.word)); break;
      case kHereString: input = expand_text(*each.word) + "\n"; break;
      case kHereDocument: input = expand_document(*each.word); break;
      case kLiteralDocument: input = *each.word; break;
      default: output = &each;
    }
    work_.spend(each.word->size());
  }
  const std::string target = output == nullptr || output->kind == kDiscard ? "" : expand_text(*output->word);
  std::string outer_output;
  if (input) std::swap(*input, input_);
  if (output != nullptr) std::swap(outer_output, output_);
  status_ = run_unredirected(command);
  const bool is_choice = command.kind == Command::Kind::kIf || command.kind == Command::Kind::kCase ||
                         command.kind == Command::Kind::kAndOr;
  may_have_left_ = may_have_left_ || (is_choice && can_leave(command));
  if (input) std::swap(*input, input_);
  if (output != nullptr) {
    std::string text = std::exchange(output_, std::move(outer_output));
    if (output->kind == kAppend) {
      const bool is_new = exists_unread(absolute(target)) != Status::kSuccess && !read_file(target);
      if (!is_new) text.insert(0, content_of(target));
    }
    reached_.insert({">", *output->word});
    if (!target.empty() && !target.starts_with("/dev/")) {
      record({">", target});
      write_file(target, std::move(text));
    }
  }
  return status_;
}

Status Shell::run_unredirected(const Command& command) {
  using enum Command::Kind;
  switch (command.kind) {
    case kSimple: return run_simple(command.words);
    case kAndOr: return run_and_or(command);
    case kPipeline: return run_pipeline(command);
    case kNot: return negated(run(command.parts.front()));
    case kSubshell: return in_subshell([&] { return run(command.parts.front()); });
    case kIf: return guarded([&] { return run_if(command, 0); });
    case kWhile: return guarded([&] { return run_while(command); });
    case kFor: return run_for(command);
    case kCase: return guarded([&] { return run_case(command); });
    case kTest: return test(command.words, true);
    case kArithmetic: {
      const std::optional<std::int64_t> number = calculate(expand_document(command.words.front()));
      return number ? status_of(*number != 0) : Status::kUnknown;
    }
    case kFunction:
      work_.spend(scripts_.size());  // an upper bound on the size of the body
      functions_[command.words.front()] = std::make_shared<const Command>(command.parts.front());
      return Status::kSuccess;
    case kSequence:
      for (const Command& part : command.parts) {
        if (flow_ == Flow::kNext) run(part);
      }
      break;
  }
  return status_;
}

Status Shell::run_simple(const Words& words) {
  reached_.insert(words);
  std::size_t first = 0;
  while (first < words.size() && !assigned_name(words[first]).empty()) ++first;
  const Words rest = words_from(words, first);
  if (rest.empty()) {
    for (const std::string& word : words) assign_word(word);
    const bool has_substitution =
        !words.empty() && contains_any(words.back(), {"$(", "`"}) && !contains(words.back(), "$((");
    return has_substitution ? status_ : Status::kSuccess;
  }
  if (is_one_of(rest.front(), {"export", "local", "declare", "readonly", "typeset"})) return declare(rest);
  const Words command = expand_fields(rest);
  Shadowed saved;
  for (std::size_t i = 0; i < first; ++i) {
    const std::string name = assigned_name(words[i]);
    shadow(name, saved);
    assign_word(words[i]);
    state_.variables[name].is_exported = true;
  }
  // The expansion does not keep the difference between a wildcard and a quoted asterisk.
  const bool quotes_wildcard =
      std::ranges::any_of(rest, [](const auto& word) { return word.ends_with("/*\"") || word.ends_with("/*'"); });
  const Action action = [&] { return invoke(command); };
  const Status status = quotes_wildcard && rest.front() == "rm" ? guarded(action) : action();
  restore(saved);
  return status;
}

Status Shell::invoke(const Words& command) {
  if (command.empty()) return Status::kSuccess;
  const Nesting nesting(*this);
  for (const std::string& word : command) work_.spend(word.size() + sizeof(std::string));
  if (const auto found = functions_.find(command.front()); found != functions_.end()) {
    const std::shared_ptr<const Command> body = found->second;  // the function can redefine itself
    return call(*body, command);
  }
  const std::string_view name = base_name(command.front());
  const Words arguments = words_from(command, 1);
  if (name == "trap") record(command);
  if (const std::optional<Status> status = run_builtin(name, arguments)) return *status;
  if (const std::optional<Status> status = run_utility(name, arguments)) {
    record(command);
    return *status;
  }
  return run_program(command);
}

Status Shell::call(const Command& function, const Words& command) {
  Words outer_arguments = std::exchange(state_.arguments, command);
  Shadowed outer_locals = std::exchange(locals_, {});
  const Status status = run(function);
  restore(std::exchange(locals_, std::move(outer_locals)));
  state_.arguments = std::move(outer_arguments);
  if (flow_ == Flow::kReturn) flow_ = Flow::kNext;
  return status;
}

Status Shell::run_and_or(const Command& chain) {
  Status status = Status::kSuccess;
  bool follows_test = false;
  for (const Command& part : chain.parts) {
    if (flow_ != Flow::kNext) break;
    const Action unguarded = [&] { return run(part); };
    const Action next = [&] { return follows_test || part.follows_or ? guarded(unguarded) : unguarded(); };
    if (status == Status::kUnknown) {
      const Status skipped = status_of(part.follows_or);
      status = either(next, [&] { return skipped; });
    } else if ((status == Status::kFailure) == part.follows_or) {
      status = next();
    }
    follows_test = follows_test || is_test(part);
  }
  return status;
}

Status Shell::run_pipeline(const Command& pipeline) {
  std::string outer = std::exchange(output_, {});
  std::string unread;
  for (const Command& part : pipeline.parts) {
    const bool is_first = &part == pipeline.parts.data();
    if (!is_first) input_ = std::exchange(output_, {});
    in_subshell([&] { return run(part); });
    if (is_first) unread = std::exchange(input_, {});
  }
  input_ = std::move(unread);
  print(std::exchange(output_, std::move(outer)));
  return status_;
}

Status Shell::run_if(const Command& command, std::size_t first) {
  for (; first + 1 < command.parts.size(); first += 2) {
    const Status condition = run(command.parts[first]);
    const Action body = [&] { return run(command.parts[first + 1]); };
    if (condition == Status::kSuccess) return body();
    if (condition != Status::kFailure) return either(body, [&] { return run_if(command, first + 2); });
  }
  return first < command.parts.size() ? run(command.parts[first]) : Status::kSuccess;
}

Status Shell::run_case(const Command& command) {
  const std::string subject = expand_text(command.words.front());
  const std::function<Status(std::size_t)> from = [&](std::size_t first) {
    for (; first < command.parts.size(); ++first) {
      const Command& item = command.parts[first];
      if (is_unknown(subject) && item.words.front() != "*") {
        return either([&] { return run(item); }, [&] { return from(first + 1); });
      }
      for (const std::string& pattern : item.words) {
        if (matches_glob(subject, expand_pattern(pattern), work_)) return run(item);
      }
    }
    return Status::kSuccess;
  };
  return from(0);
}

bool Shell::leaves_loop() {
  const bool leaves = flow_ != Flow::kNext && flow_ != Flow::kContinue;
  if (flow_ == Flow::kContinue || flow_ == Flow::kBreak) flow_ = Flow::kNext;
  return leaves;
}

Status Shell::run_while(const Command& loop) {
  const auto same = [](const auto& a, const auto& b) {
    return a.first == b.first && a.second.values == b.second.values;
  };
  for (;;) {
    const State before = copy_state();
    const std::size_t unread = input_.size();
    const Status condition = run(loop.parts[0]);
    if (condition == Status::kFailure) break;
    const Action body = [&] { return run(loop.parts[1]); };
    if (condition == Status::kSuccess) {
      body();
    } else {
      either(body, do_nothing);
    }
    if (leaves_loop() || condition != Status::kSuccess) break;
    if (loop.parts.size() > 2) run(loop.parts[2]);
    // A loop that changes nothing waits for another process.
    if (unread == input_.size() && std::ranges::equal(before.variables, state_.variables, same)) break;
  }
  return Status::kSuccess;
}

Status Shell::run_for(const Command& loop) {
  Words values;
  for (const std::string& word : words_from(loop.words, 1)) {
    std::optional<Words> more = brace_range(word, work_);
    if (!more)
      more = contains(word, "/*") && !contains(word, "${") ? Words{placeholder("files")} : expand_fields({word});
    values.insert(values.end(), more->begin(), more->end());
  }
  const Action body = [&] { return run(loop.parts.front()); };
  for (const std::string& each : values) {
    assign(loop.words.front(), {each});
    if (each.starts_with("${")) {
      either(body, do_nothing);  // the number of iterations is unknown
    } else {
      body();
    }
    if (leaves_loop()) break;
  }
  return Status::kSuccess;
}

}  // namespace kraftsim::tools::containers
