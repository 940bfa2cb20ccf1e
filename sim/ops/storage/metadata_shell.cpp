// Output is that of Kafka 4.1.1's shell with a command as its arguments; what is wrong goes to `errors` here.
#include "sim/ops/storage/metadata_shell.hpp"

#include <ostream>
#include <regex>
#include <sstream>

#include <nlohmann/json.hpp>

namespace kraftsim::tools {
namespace {

using Json = nlohmann::ordered_json;

std::vector<std::string> components(const std::string& path) {
  std::vector<std::string> found;
  std::istringstream in(path);
  for (std::string component; std::getline(in, component, '/');) {
    if (component == "..") {
      if (!found.empty()) found.pop_back();
    } else if (!component.empty() && component != ".") {
      found.push_back(component);
    }
  }
  return found;
}

/// `*`, `?` and {one,another}; anything else stands for itself, a brace without its partner too.
std::regex pattern(const std::string& glob) {
  std::string text;
  bool group = false;
  for (std::size_t i = 0; i < glob.size(); ++i) {
    const char c = glob[i];
    if (c == '*')
      text += ".*";
    else if (c == '?')
      text += '.';
    else if (c == '{' && !group && glob.find('}', i) != std::string::npos)
      text += "(?:", group = true;
    else if (c == '}' && group)
      text += ')', group = false;
    else if (c == ',' && group)
      text += '|';
    else if (std::string_view("$()+.[]^{|}\\").find(c) != std::string_view::npos)
      text += '\\', text += c;
    else
      text += c;
  }
  return std::regex(text);
}

std::string below(const std::string& folder, const std::string& name) {
  return folder == "/" ? folder + name : folder + "/" + name;
}

void print_tree(const MetadataNode& node, std::size_t depth, std::ostream& out) {
  const std::string indentation(2 * depth, ' ');
  if (!node.is_directory()) {
    out << indentation << node.text << '\n';
    return;
  }
  for (const auto& [name, child] : node.open()) {
    out << indentation << name << ":\n";
    print_tree(child, depth + 1, out);
  }
}

Json tree_json(const MetadataNode& node) {
  if (!node.is_directory()) return node.text;
  Json object = Json::object();
  for (const auto& [name, child] : node.open()) object[name] = tree_json(child);
  return object;
}

void add_paths(const std::string& path, const MetadataNode& node, std::vector<std::string>& paths) {
  paths.push_back(path);
  if (!node.is_directory()) return;
  for (const auto& [name, child] : node.open()) add_paths(below(path, name), child, paths);
}

std::vector<std::string> names(const MetadataNode& node) {
  std::vector<std::string> all;
  for (const auto& [name, child] : node.open()) all.push_back(name);
  return all;
}

}  // namespace

std::string MetadataShell::help() {
  return "  ls [PATH...]      list a directory\n"
         "  cat PATH...       print a file\n"
         "  tree PATH...      print a directory recursively, with file contents\n"
         "  find [PATH...]    list all paths under a directory\n"
         "  cd [PATH]         change the working directory\n"
         "  pwd               print the working directory\n";
}

std::vector<MetadataShell::Found> MetadataShell::find(const std::string& pattern_of_path) const {
  const bool absolute = pattern_of_path.starts_with('/');
  std::vector<Found> found{{"/", root_}};
  for (const std::string& component :
       components(absolute ? pattern_of_path : below(working_directory_, pattern_of_path))) {
    const bool literal = component.find_first_of("*?{") == std::string::npos;
    const std::regex wanted = literal ? std::regex() : pattern(component);
    std::vector<Found> next;
    for (const Found& at : found) {
      if (!at.node.is_directory()) continue;
      for (const auto& [name, child] : at.node.open()) {
        if (literal ? name == component : std::regex_match(name, wanted)) next.push_back({below(at.path, name), child});
      }
    }
    found = std::move(next);
  }
  return found;
}

bool MetadataShell::run(const std::vector<std::string>& words, std::ostream& out, std::ostream& errors) {
  if (words.empty()) return true;
  const std::string& command = words.front();
  std::vector<std::string> paths(words.begin() + 1, words.end());
  const bool reads = command == "cat" || command == "tree";
  if (reads && paths.empty()) {
    errors << command << ": expected a path, for example: " << command << " /image/features\n";
    return false;
  }
  if (command == "pwd") {
    out << working_directory_ << '\n';
    return true;
  }
  if (command != "ls" && command != "find" && command != "cd" && !reads) {
    errors << "unknown command '" << command << "'; available commands:\n" << help();
    return false;
  }
  if (paths.empty()) paths.emplace_back(command == "cd" ? "/" : ".");

  std::vector<Found> found;
  bool good = true;
  for (const std::string& path : paths) {
    const std::vector<Found> here = find(path);
    if (here.empty()) errors << command << ": " << path << ": no such file or directory\n";
    good = good && !here.empty();
    found.insert(found.end(), here.begin(), here.end());
  }
  Json answer = Json::object();
  const auto last = [](const std::string& path) { return path == "/" ? path : path.substr(path.rfind('/') + 1); };
  bool first = true;
  for (const auto& [path, node] : found) {
    const bool is_directory = node.is_directory();
    if (command == "cd") {
      if (is_directory) working_directory_ = path;
      if (!is_directory) errors << "cd: " << path << ": not a directory\n";
      good = good && is_directory;
    } else if (command == "cat" && is_directory) {
      errors << "cat: " << path << ": is a directory\n";
      good = false;
    } else if (command == "find") {
      std::vector<std::string> all;
      add_paths(path, node, all);
      if (json_)
        answer[path] = all;
      else
        for (const std::string& each : all) out << each << '\n';
    } else if (command == "ls" && is_directory) {
      const std::vector<std::string> all = names(node);
      if (json_) {
        answer[path] = all;
        continue;
      }
      if (found.size() > 1) out << (first ? "" : "\n") << last(path) << ":\n";
      for (const std::string& name : all) out << name << '\n';
    } else if (json_) {
      answer[path] = tree_json(node);
    } else if (command == "ls") {
      out << last(path) << '\n';
    } else {
      print_tree(node, 0, out);
    }
    first = false;
  }
  // One path, one answer; several, each under its path.
  if (!answer.empty()) out << (answer.size() == 1 ? answer.begin().value() : answer).dump(2) << '\n';
  return good;
}

}  // namespace kraftsim::tools
