// Copies "engine" and "kafka" from the values that were read, which include the overrides.
#include "sim/scenario/engine_document.hpp"

#include <string>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::scenario {

void write_engine(const Scenario& scenario, Document& document) {
  const cluster::ClusterSpec& spec = scenario.clusters.front();
  const auto copy_engine = [&](Document& object, const std::string& pointer) {
    const auto stated = scenario.stated.find(pointer_to(pointer, "engine"));
    if (stated != scenario.stated.end() && spec.coordination == Coordination::kKraft) {
      object["engine"] = stated->second;
    } else {
      object.erase("engine");
    }
  };
  copy_engine(document, "");
  if (const Document::json_pointer nodes("/cluster/nodes"); document.contains(nodes)) {
    for (const auto& node : document[nodes].items())
      copy_engine(node.value(), pointer_to(nodes.to_string(), node.key()));
  }
  if (uses_external_engine(spec)) {
    document["kafka"] = external::full_name(spec.release);
  } else if (spec.release.empty()) {
    document.erase("kafka");
  } else {
    document["kafka"] = spec.release;
  }
}

}  // namespace kraftsim::scenario
