// Parses YAML into a graph in which an alias is only a reference. This shows whether a file exceeds the limits before
// any memory is spent on expanding it.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "sim/ops/config/yaml.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {

struct YamlGraph {
  struct Node {
    Yaml::Kind kind = Yaml::Kind::kNothing;
    bool is_plain = false;
    int line = 0;
    int column = 0;
    std::string text{};
    std::string tag{};
    std::vector<std::uint32_t> children{};  // indexes of `nodes`; in a map, each key is followed by its value
  };

  std::deque<Node> nodes{};
  std::vector<std::uint32_t> documents{};
};

/// The graph has no cycle, and its expansion is within the limits of limits.hpp. Throws FileError.
[[nodiscard]] YamlGraph parse_yaml_graph(const InputText& file);

}  // namespace kraftsim::tools
