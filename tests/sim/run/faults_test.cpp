// Faults as they are declared: whatever is said of them to people can be written, and is read as what it says.
#include "sim/model/faults/fault.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <set>
#include <string>

#include "sim/scenario/fault_text.hpp"
#include "sim/scenario/reader.hpp"

using namespace kraftsim;
using namespace kraftsim::scenario;

TEST_CASE("the example of each fault is one of its kind, and survives the way to text and back") {
  const auto read = [](const std::string& fault) {
    return read_text(fmt::format(R"({{"version": 1, "description": "d", "duration": "5m", "faults": [{}]}})", fault),
                     "scenarios/x.json")
        .faults.at(0);
  };
  std::set<std::string_view> names;
  for (const cluster::FaultAction& kind : cluster::fault_kinds()) {
    const cluster::FaultInfo& card = cluster::info_of(kind);
    CAPTURE(card.name);
    names.insert(card.name);
    const cluster::Fault fault = read(fmt::format(R"({{"at": "10s", "{}": {}}})", card.name, card.example));
    CHECK(fault.action.index() == kind.index());
    CHECK(fault.action != kind);
    CHECK(read(to_json(fault)) == fault);
  }
  CHECK(names.size() == cluster::fault_kinds().size());
}
