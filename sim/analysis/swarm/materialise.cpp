// The faults that a run carried out come back as text from fault_text.hpp.
#include "sim/analysis/swarm/materialise.hpp"

#include "sim/analysis/swarm/expectation_failure.hpp"
#include "sim/analysis/swarm/swarm.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::scenario {

Materialised materialise(const Document& document, const std::string& path, const RunOptions& options) {
  const Document narrowed = without_foreign_expectations(document);
  Materialised result{narrowed, run_document(narrowed, path, options)};
  Document& written = result.document;
  select_mode(written, result.run.coordination);
  set_faults(written, result.run.faults);
  edit_replay(written, [&](Replay& replay) {
    replay.seed = result.run.seed;
    replay.invariant = result.run.invariant.value_or("");
    replay.digest.clear();
  });
  return result;
}

}  // namespace kraftsim::scenario
