// Recognises the files that an output must not silently replace, although this process has not read them.
// Kafka's files are recognised by name and kraftsim's by content, since an output may have any name.
#pragma once

#include <filesystem>
#include <string_view>

namespace kraftsim::scenario {

/// Whether the name or directory of `target` makes it part of the data of Kafka or ZooKeeper.
[[nodiscard]] bool is_node_data(const std::filesystem::path& target);

/// Whether a file is a scenario, profile, saved-results file, configuration, checkpoint or log segment. `beginning` is
/// its content, or more than kMaxScenarioBytes of it. Reports, traces and JUnit files are none of these.
[[nodiscard]] bool needs_backup(const std::filesystem::path& target, std::string_view beginning);

}  // namespace kraftsim::scenario
