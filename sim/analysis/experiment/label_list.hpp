// Names several configurations in one sentence.
// Caveats and notes that apply to more than one configuration are stated once, with this list.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace kraftsim::report {

/// "KRaft and ZooKeeper", or "all 6 configurations" if these are all of more than two.
[[nodiscard]] std::string label_list(const std::vector<std::string>& labels, std::size_t configurations);

}  // namespace kraftsim::report
