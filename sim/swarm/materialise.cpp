// The faults that a run carried out come back as text from fault_text.hpp.
#include "sim/swarm/materialise.hpp"

#include "sim/scenario/fault_text.hpp"
#include "sim/scenario/replay_section.hpp"
#include "sim/support/document.hpp"
#include "sim/swarm/expectation_failure.hpp"
#include "sim/swarm/swarm.hpp"

namespace kraftsim::scenario {

Materialised materialise(const Document& document, const std::string& path, const RunOptions& options) {
  const Document narrowed = without_foreign_expectations(document);
  Materialised result{narrowed, run_document(narrowed, path, options)};
  Document& written = result.document;
  written["coordination"] = line(result.run.coordination);
  Document faults = Document::array();
  for (const cluster::Fault& fault : result.run.faults) faults.push_back(parse_document(to_json(fault)));
  written["faults"] = std::move(faults);
  set_replay_seed(written, result.run.seed);
  written["replay"].erase("invariant");
  if (result.run.invariant) written["replay"]["invariant"] = *result.run.invariant;
  written["replay"].erase("digest");
  return result;
}

}  // namespace kraftsim::scenario
