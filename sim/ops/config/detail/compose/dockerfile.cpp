// Reads FROM, ARG, ENV, WORKDIR, COPY, ADD, ENTRYPOINT and CMD. Source: the Dockerfile reference.
#include "sim/ops/config/detail/compose/dockerfile.hpp"

#include <algorithm>
#include <cctype>

#include "sim/support/text.hpp"

namespace kraftsim::tools::compose {
namespace {

struct Instruction {
  std::string keyword{};  // in lower case
  std::string arguments{};
  Origin origin{};
};

/// Joins continuation lines and drops comments and here-documents.
std::vector<Instruction> instructions_of(const InputText& file) {
  std::vector<Instruction> instructions;
  std::string_view rest = file.text;
  std::string terminator;
  bool is_continued = false;
  for (int number = file.first_line; !rest.empty(); ++number) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    line = line.substr(0, line.find_last_not_of(" \t") + 1);
    const std::string_view content = line.substr(std::min(line.find_first_not_of(" \t"), line.size()));
    if (!terminator.empty()) {
      if (content == terminator) terminator.clear();
      continue;
    }
    if (content.empty() || content.starts_with('#')) continue;
    if (!is_continued) {
      const std::string_view keyword = content.substr(0, content.find_first_of(" \t"));
      instructions.push_back({support::lower(std::string(keyword)), "", Origin::file(file.name, number)});
      line = content.substr(keyword.size());
    }
    is_continued = line.ends_with('\\');
    instructions.back().arguments += line.substr(0, line.size() - (is_continued ? 1 : 0));
    if (const std::size_t marker = line.find("<<"); marker != std::string_view::npos) {
      line.remove_prefix(std::min(line.find_first_not_of("<-'\"", marker), line.size()));
      const std::string_view word = line.substr(0, line.find_first_of(" \t'\""));
      const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0 || c == '_'; };
      if (std::ranges::all_of(word, is_letter)) terminator = word;  // unlike the operand of a shift
    }
  }
  return instructions;
}

/// Splits at unquoted `separators` and removes quotes and escapes.
std::vector<std::string> instruction_words(std::string_view text, std::string_view separators = " \t") {
  std::vector<std::string> words;
  bool is_in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (quote == 0 && separators.contains(c)) {
      is_in_word = false;
      continue;
    }
    if (!is_in_word) words.emplace_back();
    is_in_word = true;
    if ((c == '"' || c == '\'') && (quote == 0 || quote == c)) {
      quote = quote == 0 ? c : '\0';
    } else {
      words.back() += c == '\\' && quote != '\'' && i + 1 < text.size() ? text[++i] : c;
    }
  }
  return words;
}

class DockerfileReader {
 public:
  DockerfileReader(const Build& build, ExpansionBudget& budget) : build_(build), budget_(budget) {}

  std::optional<BuiltImage> read(const InputText& file) {
    budget_.charge(file.text.size(), build_.origin);
    for (const Instruction& instruction : instructions_of(file)) {
      budget_.charge(0, instruction.origin);
      if (instruction.keyword == "from") {
        if (!stage_name_.empty() && stage_name_ == support::lower(build_.target.value)) break;
        start_stage(instruction);
      } else if (instruction.keyword == "arg") {
        declare_arguments(instruction);
      } else if (stage_) {
        apply(instruction, *stage_);
      }
    }
    return std::move(stage_);
  }

 private:
  /// Shell operators that Compose lacks, such as ${NAME%.*}, leave the text as it is.
  Text expand(const std::string& text, const Origin& origin, bool is_in_stage = true) {
    const Lookup lookup = [&](std::string_view name) {
      const Text* value = is_in_stage && stage_ ? find_variable(stage_->environment, name) : nullptr;
      return value != nullptr ? value : find_variable(arguments_, name);
    };
    try {
      return interpolate(text, origin, lookup, budget_);
    } catch (const FileError&) {
      budget_.charge(text.size(), origin);  // throws again if the budget was the cause
      return {text, origin};
    }
  }

  static bool is_list_form(const Instruction& instruction) {
    const std::size_t start = instruction.arguments.find_first_not_of(" \t");
    return start != std::string::npos && instruction.arguments[start] == '[' && instruction.arguments.ends_with(']');
  }

  static std::vector<std::string> operands(const Instruction& instruction) {
    return instruction_words(instruction.arguments, is_list_form(instruction) ? " \t[]," : " \t");
  }

  void start_stage(const Instruction& instruction) {
    std::vector<std::string> words = operands(instruction);
    std::erase_if(words, [](const std::string& word) { return word.starts_with("--"); });
    if (words.empty()) return;
    if (stage_) stages_[stage_name_] = std::move(*stage_);
    Text base = expand(words.front(), instruction.origin, false);
    const auto earlier = stages_.find(support::lower(base.value));
    if (earlier == stages_.end()) {
      stage_ = BuiltImage{.base = std::move(base)};
    } else {
      for (const auto& [name, text] : earlier->second.environment) {
        budget_.charge(name.size() + text.value.size(), instruction.origin);
      }
      for (const BuiltImage::Copy& copy : earlier->second.copies) budget_.charge(copy.target.size(), copy.origin);
      for (const auto* command : {&earlier->second.entrypoint, &earlier->second.command}) {
        if (!*command) continue;
        for (const std::string& word : (*command)->words) budget_.charge(word.size(), instruction.origin);
      }
      stage_ = earlier->second;
    }
    stage_name_ = words.size() == 3 ? support::lower(words.back()) : "";
  }

  void declare_arguments(const Instruction& instruction) {
    for (const std::string& word : operands(instruction)) {
      const std::string name = word.substr(0, word.find('='));
      const auto given = build_.arguments.find(name);
      if (given != build_.arguments.end() && given->second.has_value) {
        budget_.charge(given->second.text.value.size(), instruction.origin);
        arguments_[name] = given->second.text;
      } else if (name.size() < word.size()) {
        Text value = expand(word.substr(name.size() + 1), instruction.origin);
        arguments_[name] = std::move(value);
      }
    }
  }

  void apply(const Instruction& instruction, BuiltImage& image) {
    const std::string& keyword = instruction.keyword;
    std::vector<std::string> words = operands(instruction);
    if (keyword == "cmd" || keyword == "entrypoint") {
      if (!is_list_form(instruction)) words = {"/bin/sh", "-c", instruction.arguments};
      (keyword == "cmd" ? image.command : image.entrypoint) = Command{std::move(words), instruction.origin};
    } else if (words.empty()) {
      return;
    } else if (keyword == "env") {
      set_variables(words, instruction.origin, image);
    } else if (keyword == "workdir") {
      image.working_directory = in_image(expand(words.front(), instruction.origin).value, image);
    } else if (keyword == "copy" || keyword == "add") {
      add_copies(words, instruction.origin, image);
    } else if (keyword == "run" && !image.first_run) {
      image.first_run = instruction.origin;
    }
  }

  /// "ENV A=1 B=2", or the older "ENV A some value".
  void set_variables(std::vector<std::string>& words, const Origin& origin, BuiltImage& image) {
    if (!words.front().contains('=')) {
      std::string assignment = words.front();
      for (std::size_t i = 1; i < words.size(); ++i) assignment += (i == 1 ? "=" : " ") + words[i];
      words = {assignment};
    }
    for (const std::string& word : words) {
      const std::size_t equals = word.find('=');
      if (equals == std::string::npos) continue;
      // A variable that is not set here belongs to the base image, not to the user's shell.
      std::string value = expand(word.substr(equals + 1), origin).value;
      image.environment[word.substr(0, equals)] = {std::move(value), origin};
    }
  }

  void add_copies(const std::vector<std::string>& words, const Origin& origin, BuiltImage& image) {
    const std::string target = in_image(expand(words.back(), origin).value, image);
    for (std::size_t i = 0; i + 1 < words.size(); ++i) {
      if (words[i].starts_with("--from")) return;
      if (words[i].starts_with("--") || words[i].contains("://")) continue;
      const std::filesystem::path name = std::filesystem::path(expand(words[i], origin).value).relative_path();
      const std::filesystem::path source = (build_.context / name).lexically_normal();
      std::error_code error;
      const bool is_into_directory = target.ends_with('/') && !std::filesystem::is_directory(source, error);
      budget_.charge(target.size(), origin);
      image.copies.push_back({source, is_into_directory ? target + name.filename().string() : target, origin});
    }
  }

  std::string in_image(const std::string& path, const BuiltImage& image) {
    budget_.charge(image.working_directory.size(), build_.origin);
    return (std::filesystem::path("/") / image.working_directory / path).lexically_normal().generic_string();
  }

  const Build& build_;
  ExpansionBudget& budget_;
  Variables arguments_;
  std::map<std::string, BuiltImage> stages_;
  std::optional<BuiltImage> stage_;
  std::string stage_name_;
};

}  // namespace

std::optional<BuiltImage> read_build(const Build& build, ProjectFiles& files) {
  DockerfileReader reader(build, files.budget());
  if (const Text& text = build.dockerfile_inline; !text.value.empty()) {
    return reader.read({.name = text.origin.source, .text = text.value, .first_line = text.origin.line + 1});
  }
  const std::string name = build.dockerfile.value.empty() ? "Dockerfile" : build.dockerfile.value;
  const InputText* file = files.text(build.context / name, "Dockerfile");
  return file == nullptr ? std::nullopt : reader.read(*file);
}

}  // namespace kraftsim::tools::compose
