// The status tiles of a cluster at one time.
// Every kind of outage has a tile, which is bad for as long as the timeline shows such an outage as open.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/report/document/page.hpp"
#include "sim/web/nodes.hpp"

namespace kraftsim::web {

struct Tile {
  std::string key;  // is the same in every mode and at every time
  std::string title;
  std::string text{};
  std::string hint{};
  report::doc::Tone tone = report::doc::Tone::kPlain;
};
[[nodiscard]] std::vector<Tile> tiles_of(const scenario::Scenario& scenario, const Moment& moment,
                                         std::span<const NodeView> nodes);

/// The expectations that one run in this mode cannot pass, because they concern all seeds together.
[[nodiscard]] std::vector<std::string> sweep_expectations(const scenario::Scenario& scenario,
                                                          scenario::Coordination mode);

}  // namespace kraftsim::web
