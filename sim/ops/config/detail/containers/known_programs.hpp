// What the programs in a container's scripts can do to a cluster. A program that is not listed here is unread.
// It knows programs and their options, but no paths.
#pragma once

#include <initializer_list>
#include <string_view>

#include "sim/ops/config/detail/containers/text.hpp"

namespace kraftsim::tools::containers {

/// "kafka-topics" for both /opt/kafka/bin/kafka-topics.sh and Confluent's kafka-topics.
[[nodiscard]] std::string_view tool_name(std::string_view path);
/// The values of an option that is written as `name value` or `name=value`.
[[nodiscard]] Words option_values(const Words& arguments, std::initializer_list<std::string_view> names);
[[nodiscard]] bool has_option(const Words& arguments, std::initializer_list<std::string_view> names);

/// Whether it is a common program, rather than a script that the input lacks.
[[nodiscard]] bool is_standard_program(std::string_view name);
/// Whether the program can change topics, configurations, the quorum or storage.
[[nodiscard]] bool is_administration_tool(std::string_view name);
/// Whether the command can change neither the cluster nor the content of a log directory, whatever paths it names.
[[nodiscard]] bool is_harmless(const Words& command);
/// Whether the command can stop, move or enter other containers.
[[nodiscard]] bool controls_containers(const Words& command);

}  // namespace kraftsim::tools::containers
