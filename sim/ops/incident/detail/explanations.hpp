// Lists the faults that could have caused the symptoms of a stall, according to the lines that the nodes logged.
// replay/explanation_test.hpp then drops those whose consequences the logs contradict.
#pragma once

#include "sim/ops/incident/detail/inference.hpp"

namespace kraftsim::incident {

/// Sets the explanations of a fault from its types, and adds the types of those that logs cannot tell from them.
void add_explanations(const Logs& logs, const Inference::Symptoms& symptoms, InferredFault& fault);
/// Sets the types of a fault to those of its explanations that are not contradicted.
void keep_remaining_types(InferredFault& fault);

}  // namespace kraftsim::incident
