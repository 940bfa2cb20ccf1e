// A static evaluator of shell scripts. It executes nothing: variables and files exist only in memory, and whatever it
// cannot evaluate becomes a placeholder. In a file, a line that begins with a placeholder stands for unknown content.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/ops/config/detail/containers/script.hpp"
#include "sim/ops/config/detail/containers/text.hpp"
#include "sim/ops/config/origin.hpp"

namespace kraftsim::tools::containers {

enum class Status : std::uint8_t {
  kSuccess,
  kFailure,
  kUnknown,
  kPresumedSuccess,  // of a program that is not modelled: success before && and ||, but unknown as a condition
};
[[nodiscard]] inline Status status_of(bool succeeded) { return succeeded ? Status::kSuccess : Status::kFailure; }
[[nodiscard]] inline Status negated(Status status) {
  return status == Status::kSuccess   ? Status::kFailure
         : status == Status::kFailure ? Status::kSuccess
                                      : Status::kUnknown;
}

/// A command whose effect outside the shell is not, or not fully, evaluated. An output redirection is {">", PATH}.
struct ScriptCommand {
  enum class Reach : std::uint8_t {
    kAlways,
    kConditionally,
    kNotAtFirstStart,  // the evaluation did not reach it, so its variables are only approximated
  };
  Words words{};
  std::string directory{};  // the base of relative paths
  Reach reach = Reach::kAlways;
};

class Shell {
 public:
  struct Variable {
    Words values{};  // one, unless it is an array
    Origin origin{};
    bool is_exported = false;
  };
  using Variables = std::map<std::string, Variable, std::less<>>;
  /// By absolute path. A file without content was removed.
  using Files = std::map<std::string, std::optional<std::string>, std::less<>>;

  Shell(WorkLimit& work, Origin origin) : work_(work), origin_(std::move(origin)) {}
  Shell(const Shell&) = delete;
  Shell& operator=(const Shell&) = delete;
  virtual ~Shell() = default;

  /// Runs a function, a builtin or a program.
  Status invoke(const Words& command);
  /// Runs a script in this shell, as `eval` does.
  Status evaluate(std::string_view script);
  /// The result of $(script).
  std::string capture(std::string_view script);

  [[nodiscard]] const Variables& variables() const { return state_.variables; }
  /// Also records that the variable has an effect. Null if it is not set.
  const Variable* use(std::string_view name);
  /// Empty if the variable is not set.
  std::string value(std::string_view name);
  [[nodiscard]] bool was_used(std::string_view name) const { return used_.contains(name); }
  void set_environment(const std::string& name, std::string text, Origin origin);

  [[nodiscard]] std::string absolute(std::string_view path) const;
  /// Nothing if the content is not known.
  std::optional<std::string> read_file(std::string_view path);
  void write_file(std::string_view path, std::string content);
  [[nodiscard]] const Files& written_files() const { return state_.files; }
  WorkLimit& work() { return work_; }
  /// Those of all scripts so far, whether or not they were reached.
  [[nodiscard]] std::vector<ScriptCommand> commands() const;

 protected:
  /// The content of a file that no script has written.
  virtual std::optional<std::string> original_file(const std::string& path) = 0;
  /// Whether a file exists whose content is not known.
  virtual Status exists_unread(const std::string& path) = 0;
  /// Runs a program that is not part of the shell or a standard utility.
  virtual Status run_program(const Words& command) = 0;
  virtual Status source_file(const Words& command) = 0;

  /// Runs a script in a new shell process; `arguments` begins with $0.
  Status run_child(std::string_view script, Words arguments);
  [[nodiscard]] const Origin& script_origin() const { return origin_; }
  void print(std::string_view text);
  /// The content of a file, or a placeholder line.
  std::string content_of(std::string_view path);
  [[nodiscard]] const std::string& scripts() const { return scripts_; }
  /// Whether any script so far contains one of these texts.
  [[nodiscard]] bool scripts_mention(std::initializer_list<std::string_view> parts) const {
    return contains_any(scripts_, parts);
  }
  /// Adds a command that has been reached to `commands`.
  void record(Words command);
  void change_directory(std::string_view path) { state_.directory = absolute(path); }

 private:
  enum class Flow : std::uint8_t { kNext, kContinue, kBreak, kReturn, kExit };
  struct State {
    Variables variables{};
    Files files{};
    Words arguments{"sh"};
    std::string directory = "/";
    bool exports_all = false;
  };
  using Values = std::map<std::string, std::string, std::less<>>;
  using Action = std::function<Status()>;
  using Shadowed = std::map<std::string, std::optional<Variable>>;
  class Nesting;
  class Expansion;
  class Arithmetic;
  class Condition;

  // shell.cpp
  Status run(const Command& command);
  Status run_unredirected(const Command& command);
  Status run_simple(const Words& words);
  Status run_and_or(const Command& chain);
  Status run_pipeline(const Command& pipeline);
  Status run_if(const Command& command, std::size_t first);
  Status run_case(const Command& command);
  Status run_while(const Command& loop);
  Status run_for(const Command& loop);
  Status call(const Command& function, const Words& command);
  Status in_subshell(const Action& action);
  bool leaves_loop();

  Status guarded(const Action& action);

  // shell_commands.cpp
  void collect_commands(const Command& command);
  void collect_substitutions(const std::string& word);
  [[nodiscard]] static std::string approximate(std::string_view word, const Values& values);

  // shell_state.cpp
  State copy_state();
  /// Evaluates both branches of an unknown condition. Whatever differs afterwards becomes unknown.
  Status either(const Action& first, const Action& second);
  void merge(const State& other);
  void assign(const std::string& name, Words values);
  /// Applies an unexpanded NAME=value, NAME+=value or NAME=(values).
  void assign_word(std::string_view word);
  void shadow(const std::string& name, Shadowed& saved);
  void restore(const Shadowed& saved);

  // shell_expansion.cpp, shell_arithmetic.cpp, shell_conditions.cpp
  Words expand_fields(const Words& words);
  std::string expand_text(std::string_view word);
  std::string expand_pattern(std::string_view word);
  std::string expand_document(std::string_view body);
  std::optional<std::int64_t> calculate(std::string_view expression);
  /// `is_extended`: the words of [[ ]], which are not yet expanded.
  Status test(const Words& words, bool is_extended);

  // shell_builtins.cpp, shell_utilities.cpp
  std::optional<Status> run_builtin(std::string_view name, const Words& arguments);
  Status declare(const Words& words);
  Status read_line(const Words& arguments);
  Status run_shell(const Words& arguments);
  Status run_wrapped(const Words& arguments);
  std::optional<Status> run_utility(std::string_view name, const Words& arguments);
  Status run_filter(std::string_view name, const Words& arguments);
  void copy_files(const Words& operands);
  std::string substitute_environment(const Words& operands);

  WorkLimit& work_;
  Origin origin_;  // of the values that scripts assign
  State state_;
  std::map<std::string, std::shared_ptr<const Command>, std::less<>> functions_;
  std::set<std::string, std::less<>> used_;
  Shadowed locals_;
  std::string scripts_;
  std::vector<Words> parsed_;  // the simple commands and output redirections of all scripts, unexpanded
  std::set<Words> reached_;    // those of them that have been evaluated
  std::map<Words, ScriptCommand> recorded_;
  Values last_values_;  // of the variables of any shell process
  int guards_ = 0;      // conditions around the current command
  std::string input_;
  std::string output_;
  Status status_ = Status::kSuccess;
  Flow flow_ = Flow::kNext;
  bool may_have_left_ = false;  // an earlier condition can end the script without an error
  int depth_ = 0;
};

/// Bounds the recursion of the evaluator.
class Shell::Nesting {
 public:
  explicit Nesting(Shell& shell);
  Nesting(const Nesting&) = delete;
  Nesting& operator=(const Nesting&) = delete;
  ~Nesting() { --shell_.depth_; }

 private:
  Shell& shell_;
};

/// The variable that a word such as NAME=value or NAME[1]+=value assigns. Empty if the word is not an assignment.
[[nodiscard]] std::string assigned_name(std::string_view word);

}  // namespace kraftsim::tools::containers
