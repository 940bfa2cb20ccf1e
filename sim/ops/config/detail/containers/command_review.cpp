// Classifies each command by its program and by the paths in its arguments. Nothing here evaluates a script.
#include "sim/ops/config/detail/containers/command_review.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/model/spec/keys/keys.hpp"
#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/detail/containers/filters.hpp"
#include "sim/ops/config/detail/containers/known_programs.hpp"
#include "sim/ops/config/detail/kubernetes/declared_topics.hpp"
#include "sim/ops/config/secrets.hpp"

namespace kraftsim::tools::containers {
namespace {

using Reach = ScriptCommand::Reach;

/// How much of a log directory a path names, in ascending order.
enum class Overlap : std::uint8_t { kNone, kParent, kPart, kWhole };

/// The words within a command's arguments, which may be scripts of another language.
Words tokens_of(const Words& command) { return split_words(join_words(words_from(command, 1)), " \t\n'\"`(),;=|&<>"); }

/// The arguments of a program that could be files which it changes.
Words changed_paths(std::string_view name, const Words& command) {
  Words operands = Options(words_from(command, 1), "").operands;
  if (name == ">") return words_from(command, 1);
  if (is_one_of(name, {"cp", "ln"}) && !operands.empty()) return {operands.back()};
  return name == "sed" ? words_from(operands, 1) : operands;
}

/// A name such as "rm", for a note. Any other word could be a secret.
std::string program_title(std::string_view name) {
  constexpr std::size_t kLongest = 40;
  const auto is_plain = [](char c) { return is_name_character(c) || c == '-' || c == '.'; };
  if (name == ">") return "a redirection";
  return name != "eval" && name.size() <= kLongest && std::ranges::all_of(name, is_plain) ? std::string(name)
                                                                                          : "a script";
}

class ContainerReview {
 public:
  ContainerReview(const ReviewedCommands& reviewed, const LogDirectories& directories, Deployment& deployment)
      : run_(reviewed.run),
        role_(reviewed.role),
        writable_(directories.writable_from(*run_.container)),
        deployment_(deployment) {}

  /// Returns the topics that the commands create.
  std::vector<Deployment::Topic> review() && {
    for (const ScriptCommand& command : run_.commands) review(command);
    const Container& container = *run_.container;
    const bool has_command = !container.entrypoint.empty() || !container.command.empty();
    if (role_ == CommandRole::kHook) return std::move(topics_);
    if (!writable_.empty() && (run_.lacks_script || (role_ == CommandRole::kHelper && !has_command))) {
      withhold("a program that is not in the input can write to a log directory", container.name);
    } else if (run_.lacks_script && role_ == CommandRole::kHelper &&
               identify_image(container.image).vendor != Image::Vendor::kUnknown) {
      withhold("a container with Kafka's tools runs a script that is not in the input", container.name);
    }
    return std::move(topics_);
  }

 private:
  void review(const ScriptCommand& command) {
    if (command.words.empty() || is_harmless(command.words)) return;
    const std::string_view name = tool_name(command.words.front());
    if (name == "kafka-topics" && command.reach != Reach::kNotAtFirstStart && add_topic(command.words)) return;
    if (name == "kafka-storage" && has_option(command.words, {"format"})) return review_format(command);
    if (is_one_of(name, {">", "cp", "ln", "mv", "rm", "rmdir", "sed", "tee", "touch"}))
      return review_paths(name, command);
    const Words tokens = tokens_of(command.words);
    const auto tool =
        std::ranges::find_if(tokens, [](const auto& word) { return is_administration_tool(tool_name(word)); });
    const auto names_directory = [&](const std::string& word) {
      const bool is_path = word.starts_with('/') ? word.size() > 1 || name == "find" : word.starts_with('.');
      return is_path && overlap(word, command) != Overlap::kNone;
    };
    if (is_administration_tool(name) || (tool != tokens.end() && !is_harmless(Words(tool, tokens.end())))) {
      withhold("a Kafka tool is run, and its effect is not simulated",
               program_title(is_administration_tool(name) ? name : tool_name(*tool)));
    } else if (controls_containers(command.words)) {
      withhold("a command controls other containers, and its effect is not simulated", program_title(name));
    } else if (std::ranges::any_of(tokens, names_directory) || overlap(".", command) > Overlap::kParent ||
               (name == "xargs" && !writable_.empty() && has_option(tokens, {"rm", "mv"}))) {
      withhold_for_directory(name);
    } else if (role_ != CommandRole::kHelper && command.reach != Reach::kNotAtFirstStart) {
      deployment_.ignore("commands that name neither a log directory nor a Kafka tool", program_title(name),
                         run_.origin);
    }
  }

  /// Without --ignore-formatted, the tool fails at every later start.
  void review_format(const ScriptCommand& command) {
    if (role_ == CommandRole::kServerStart &&
        (command.reach != Reach::kAlways || has_option(command.words, {"-g", "--ignore-formatted"})))
      return;
    withhold(role_ == CommandRole::kServerStart
                 ? "kafka-storage format runs at every start without --ignore-formatted, so a restart may fail"
                 : "a Kafka tool is run, and its effect is not simulated",
             "kafka-storage");
  }

  void review_paths(std::string_view name, const ScriptCommand& command) {
    const Options options(words_from(command.words, 1), "");
    const bool is_recursive =
        name == "rm" && (options.has('r') || options.has('R') || has_option(command.words, {"--recursive"}));
    for (const std::string& path : changed_paths(name, command.words)) {
      // File systems create lost+found, images write myid, and Kafka locks the file .lock instead of relying on it.
      const Words parts = split_words(path, "/");
      if (parts.empty() ? !is_recursive : is_one_of(parts.back(), {"lost+found", "myid", ".lock", "*.hprof", "*.pid"}))
        continue;
      const Overlap found = overlap(path, command);
      const bool erases = is_recursive && (found == Overlap::kWhole || found == Overlap::kParent);
      if (erases && !is_unknown(path) && role_ == CommandRole::kServerStart && command.reach == Reach::kAlways) {
        deployment_.defects.push_back({Deployment::Defect::Kind::kErasedAtStart, run_.origin});
      } else if (erases || found > Overlap::kParent ||
                 (found == Overlap::kParent && is_one_of(name, {"mv", "ln"}) && path != options.operands.back()) ||
                 (is_recursive && path.starts_with("${") && !writable_.empty())) {
        withhold_for_directory(name);
      }
    }
  }

  /// A wildcard or a placeholder stands for any name that begins with the text before it.
  [[nodiscard]] Overlap overlap(const std::string& word, const ScriptCommand& command) const {
    if (word.starts_with("${")) return Overlap::kNone;
    std::string path = word.starts_with('/') ? word : command.directory + "/" + word;
    if (path.ends_with("/*")) path.pop_back();
    const std::size_t open = std::min(path.find_first_of("*?[{"), path.find("${"));
    const std::string prefix = path.substr(0, open);
    Overlap most = Overlap::kNone;
    for (const std::string& directory : writable_) {
      if (const std::optional<std::string> rest = path_below(directory, path)) {
        most = std::max(most, rest->empty() ? Overlap::kWhole : Overlap::kPart);
      } else if (path_below(path, directory)) {
        most = std::max(most, Overlap::kParent);
      } else if (open != std::string::npos && directory.starts_with(prefix) &&
                 may_match(path.substr(open), directory)) {
        most = std::max(most, Overlap::kPart);
      }
    }
    return most;
  }

  /// "/tmp/*.pid" cannot name "/tmp/kafka-logs".
  static bool may_match(const std::string& pattern, const std::string& directory) {
    const std::size_t dot = pattern.rfind('.');
    return dot == std::string::npos || contains(pattern, "/") || contains(directory, pattern.substr(dot));
  }

  /// False unless the command creates a topic whose replication is known.
  bool add_topic(const Words& command) {
    if (!has_option(command, {"--create"}) || has_option(command, {"--replica-assignment"})) return false;
    Deployment::Topic topic{.partitions = 0, .replicas = 0, .origin = run_.origin};
    for (const std::string& name : option_values(command, {"--topic"}))
      topic.name = is_unknown(name) ? fmt::format("unknown-name-{}-at-line-{}", topics_.size() + 1, run_.origin.line)
                                    : without_control_characters(name);
    for (const std::string& count : option_values(command, {"--partitions"}))
      topic.partitions = std::max(to_number<std::int32_t>(count).value_or(0), 0);
    for (const std::string& count : option_values(command, {"--replication-factor"})) {
      topic.replicas = to_number<std::int16_t>(count).value_or(0);
      if (topic.replicas < 1) return false;
    }
    for (const std::string& setting : option_values(command, {"--config"})) {
      const std::size_t equals = setting.find('=');
      const std::string key = setting.substr(0, equals);
      if (equals == std::string::npos || is_unknown(key)) return false;
      const std::string value = setting.substr(equals + 1);
      if (key == keys::kMinInsyncReplicas.name && to_number<std::int16_t>(value) < 1) return false;
      topic.configs.set(key, value, run_.origin);
    }
    // A placeholder that is not the value of an option may expand to further options.
    for (std::size_t i = 1; i < command.size(); ++i) {
      if (command[i].starts_with("${") && !command[i - 1].starts_with("--")) return false;
    }
    topics_.push_back(std::move(topic));
    return true;
  }

  void withhold(const char* text, const std::string& subject) {
    deployment_.ignore(text, without_control_characters(subject), run_.origin, kWithholdsPass);
  }
  void withhold_for_directory(std::string_view name) {
    withhold("a command may change a log directory, and its effect is not simulated", program_title(name));
  }

  const ContainerCommands& run_;
  CommandRole role_;
  Words writable_;  // log directories, as the container sees them
  Deployment& deployment_;
  std::vector<Deployment::Topic> topics_;  // a count of 0 stands for the cluster's default
};

}  // namespace

void review_commands(const std::vector<ReviewedCommands>& all, const LogDirectories& directories,
                     Deployment& deployment) {
  for (const ReviewedCommands& reviewed : all) {
    for (Deployment::Topic& topic : ContainerReview(reviewed, directories, deployment).review()) {
      const auto is_same = [&](const Deployment::Topic& known) { return known.name == topic.name; };
      if (std::ranges::none_of(deployment.topics, is_same))
        operators::add_topic_with_defaults(std::move(topic), deployment);
    }
  }
}

}  // namespace kraftsim::tools::containers
