// An alias can stand for something large many times over, or for what it is a part of. So there are limits to how much
// a file may come to, and to how deep it goes.
#include "sim/ops/config/yaml.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include "sim/ops/log_file.hpp"
#include "sim/support/text_file.hpp"

namespace kraftsim::tools {
namespace {

constexpr std::int64_t kMaxYamlBytes = 64 << 20;
constexpr int kMostValues = 2'000'000;
constexpr int kDeepest = 100;

class YamlReader {
 public:
  explicit YamlReader(std::string file) : file_(std::move(file)) {}

  [[nodiscard]] std::string place(const YAML::Mark& mark) const {
    return mark.is_null() ? file_ : fmt::format("{}:{}:{}", file_, mark.line + 1, mark.column + 1);
  }

  Yaml read(const YAML::Node& node, int depth = 0) {
    Yaml value{.place = place(node.Mark())};
    if (depth > kDeepest)
      throw FileError(value.place + ": nested more than 100 levels deep; check for a recursive alias");
    if (++values_ > kMostValues) throw FileError(value.place + ": the aliases expand to too many values");
    if (node.IsScalar()) {
      value.kind = Yaml::Kind::kText;
      value.text = node.Scalar();
    } else if (node.IsSequence()) {
      value.kind = Yaml::Kind::kList;
      for (const YAML::Node& item : node) value.items.push_back(read(item, depth + 1));
    } else if (node.IsMap()) {
      value.kind = Yaml::Kind::kMap;
      read_map(node, value, depth);
    }
    return value;
  }

 private:
  void read_map(const YAML::Node& node, Yaml& value, int depth) {
    std::vector<Yaml> merged;
    for (const auto& entry : node) {
      if (!entry.first.IsScalar()) throw FileError(place(entry.first.Mark()) + ": expected a string as the key");
      const std::string& key = entry.first.Scalar();
      Yaml read_value = read(entry.second, depth + 1);
      if (key == "<<") {
        merged.push_back(std::move(read_value));
      } else if (!value.entries.emplace(key, std::move(read_value)).second) {
        throw FileError(fmt::format("{}: duplicate key \"{}\"", place(entry.first.Mark()), key));
      }
    }
    for (Yaml& each : merged) merge(std::move(each), value);
  }

  /// What is there already stays: the map's own entries, then those of the first map merged.
  static void merge(Yaml from, Yaml& into) {
    if (from.kind == Yaml::Kind::kList) {
      for (Yaml& each : from.items) merge(std::move(each), into);
    } else if (from.kind == Yaml::Kind::kMap) {
      into.entries.merge(from.entries);
    } else {
      throw FileError(from.place + ": only maps can be merged");
    }
  }

  std::string file_;
  int values_ = 0;
};

}  // namespace

const Yaml* Yaml::find(std::initializer_list<std::string_view> keys) const {
  const Yaml* value = this;
  for (const std::string_view key : keys) {
    const auto found = value->entries.find(key);
    if (found == value->entries.end()) return nullptr;
    value = &found->second;
  }
  return value;
}

std::string Yaml::text_at(std::initializer_list<std::string_view> keys) const {
  const Yaml* value = find(keys);
  return value == nullptr ? std::string() : value->text;
}

std::vector<Yaml> read_yaml(const std::filesystem::path& path) {
  const scenario::TextFile file = scenario::read_text_file(path, kMaxYamlBytes, "YAML file");
  if (!file.error.empty()) throw FileError(fmt::format("{}: {}", path.string(), file.error));
  YamlReader reader(path.string());
  std::vector<Yaml> documents;
  try {
    for (const YAML::Node& document : YAML::LoadAll(file.text)) documents.push_back(reader.read(document));
  } catch (const YAML::Exception& error) {
    throw FileError(fmt::format("{}: invalid YAML: {}", reader.place(error.mark), error.msg));
  }
  return documents;
}

}  // namespace kraftsim::tools
