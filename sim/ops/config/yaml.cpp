// Expands the aliases and merge keys of a YAML graph into plain values.
#include "sim/ops/config/yaml.hpp"

#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/detail/templates.hpp"
#include "sim/ops/config/detail/yaml_graph.hpp"
#include "sim/ops/log_file.hpp"

namespace kraftsim::tools {
namespace {

/// The recursion is bounded, because parse_yaml_graph limits the depth.
class YamlExpander {
 public:
  YamlExpander(const YamlGraph& graph, const std::string& file, std::vector<DuplicateYamlKey>& duplicates)
      : graph_(graph), file_(file), duplicates_(duplicates) {}

  Yaml expand(std::uint32_t index, bool is_document = false) {
    const YamlGraph::Node& node = graph_.nodes[index];
    Yaml value{.kind = node.kind,
               .origin = Origin::file(file_, node.line),
               .text = node.text,
               .tag = node.tag,
               .is_plain = node.is_plain};
    if (node.kind == Yaml::Kind::kMap) {
      expand_map(node, value, is_document);
    } else {
      value.items.reserve(node.children.size());
      for (const std::uint32_t child : node.children) value.items.push_back(expand(child));
    }
    return value;
  }

 private:
  void expand_map(const YamlGraph::Node& node, Yaml& map, bool is_document) {
    std::vector<std::uint32_t> merged;
    for (std::size_t i = 0; i + 1 < node.children.size(); i += 2) {
      const YamlGraph::Node& key = graph_.nodes[node.children[i]];
      if (key.text == "<<" && key.is_plain) {
        merged.push_back(node.children[i + 1]);
        continue;
      }
      Yaml value = expand(node.children[i + 1]);
      if (value.kind == Yaml::Kind::kNothing) value.origin.line = key.line;  // yaml-cpp reports the next token's
      const auto [entry, is_new] = map.entries.try_emplace(key.text);
      const bool is_same = value.kind == entry->second.kind && value.text == entry->second.text &&
                           value.kind != Yaml::Kind::kList && value.kind != Yaml::Kind::kMap;
      if (!is_new && !is_same) {
        duplicates_.push_back({key.text, Origin::file(file_, key.line), key.column, is_document});
      }
      entry->second = std::move(value);
    }
    for (const std::uint32_t index : merged) merge(index, map);
  }

  /// Existing entries take precedence: those of the map itself, then those of the first map that is merged.
  void merge(std::uint32_t index, Yaml& map) {
    const YamlGraph::Node& node = graph_.nodes[index];
    if (node.kind == Yaml::Kind::kList) {
      for (const std::uint32_t child : node.children) merge(child, map);
    } else if (node.kind == Yaml::Kind::kMap) {
      map.entries.merge(expand(index).entries);
    } else {
      throw FileError(fmt::format("{}:{}:{}: only maps can be merged", file_, node.line, node.column));
    }
  }

  const YamlGraph& graph_;
  const std::string& file_;
  std::vector<DuplicateYamlKey>& duplicates_;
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

std::string DuplicateYamlKey::error() const {
  return fmt::format("{}:{}: duplicate key \"{}\"", origin.text(), column, key);
}

std::vector<Yaml> parse_yaml(const InputText& file, std::vector<DuplicateYamlKey>& duplicates) {
  YamlGraph graph;
  try {
    graph = parse_yaml_graph(file);
  } catch (const FileError&) {
    if (const std::optional<Origin> origin = find_template_syntax(file)) throw FileError(template_error(*origin));
    throw;
  }
  YamlExpander expander(graph, file.name, duplicates);
  std::vector<Yaml> documents;
  documents.reserve(graph.documents.size());
  for (const std::uint32_t index : graph.documents) documents.push_back(expander.expand(index, /*is_document=*/true));
  return documents;
}

std::vector<Yaml> parse_yaml(const InputText& file) {
  std::vector<DuplicateYamlKey> duplicates;
  std::vector<Yaml> documents = parse_yaml(file, duplicates);
  if (!duplicates.empty()) throw FileError(duplicates.front().error());
  return documents;
}

}  // namespace kraftsim::tools
