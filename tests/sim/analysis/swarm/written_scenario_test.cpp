// Writing follows from the declarations of the keys: what is written reads back as the same scenario, and an edit
// changes nothing but its own keys.
#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

#include "sim/analysis/swarm/draw.hpp"
#include "sim/analysis/swarm/swarm.hpp"
#include "sim/scenario/detail/cluster_keys.hpp"
#include "sim/scenario/detail/scenario_keys.hpp"
#include "sim/scenario/edit.hpp"

namespace kraftsim::scenario::written_scenario_test {
namespace {

/// Replaces each stated value with the written one, and counts them.
int overwrite(Document& stated, const Document& written, const ObjectType& type) {
  int count = 0;
  for (const auto& [name, value] : written.items()) {
    if (!stated.contains(name)) continue;
    if (const Field& field = *type.find(name); field.kind == Kind::kObject && value.is_object()) {
      count += overwrite(stated[name], value, object_type(field.of));
    } else {
      stated[name] = value;
      ++count;
    }
  }
  return count;
}

template <class T> int rewrite(Document& object, Declare<T> declare) {
  const Value tree = tree_of(object);
  const ObjectType& type = object_type(describe(declare).name);
  return overwrite(object, write(declare, read(ObjectView(type, &tree, {}, {}), declare)), type);
}

}  // namespace

TEST_CASE("writing and reading a generated scenario gives the same run") {
  int values = 0;
  for (const Coordination mode : {Coordination::kKraft, Coordination::kZookeeper, Coordination::kMigration}) {
    for (std::uint64_t seed = 1; seed <= (mode == Coordination::kKraft ? 60U : 8U); ++seed) {
      CAPTURE(seed);
      const Document original = draw_scenario(seed, mode);
      Document written = original;
      values += rewrite(written, scenario_keys) + rewrite(written["cluster"], cluster_keys);
      if (written["cluster"].contains("topics")) {
        for (Document& topics : written["cluster"]["topics"]) values += rewrite(topics, topics_keys);
      }
      if (!written.contains("workload")) written["workload"] = Document::array();
      for (Document& load : written["workload"]) {
        if (load.contains("create_topics")) values += rewrite(load["create_topics"], create_topics_keys);
        if (load.contains("administration")) values += rewrite(load["administration"], administration_keys);
      }
      set_faults(written, read_document(original, "generated.json").faults);
      CHECK(run_document(written, "generated.json", {}).digest == run_document(original, "generated.json", {}).digest);
    }
  }
  CHECK(values > 500);
}

TEST_CASE("an edit changes only its own keys") {
  Document document = parse_document(R"({"version": 1, "description": "d", "duration": "60000ms", "warm_up": "1s",
    "liveness": {"after": "last_fault", "bound": "9000ms"},
    "disk": {"fsync": {"uniform": ["1ms", "2ms"]}}})");
  Document expected = document;
  edit(document, [](Scenario&) {});
  CHECK(document == expected);

  edit(document, [](Scenario& stated) {
    stated.duration += std::chrono::seconds(1);
    stated.liveness->after_last_fault = false;
    stated.skip_settled = true;
  });
  expected["duration"] = "61s";
  expected["liveness"].erase("after");
  expected["skip_settled"] = true;
  CHECK(document == expected);
}

}  // namespace kraftsim::scenario::written_scenario_test
