// Recognises what belongs to Helm. Only a chart's templates say what its values mean, so kraftsim reads the rendered
// chart, and recognises values in order to ask for that.
#pragma once

#include "sim/ops/config/detail/kubernetes/resources.hpp"

namespace kraftsim::tools::operators {

/// Whether the document, which is of no other known kind, has keys that are usual in the values of a chart.
[[nodiscard]] bool is_helm_values(const Yaml& document);
/// Whether Argo CD, Flux or k3s installs a Kafka chart with this resource.
[[nodiscard]] bool installs_kafka_chart(const Resource& resource);
/// Whether only `helm test` creates the resource.
[[nodiscard]] bool is_test_hook(const Resource& resource);
[[nodiscard]] bool is_rendered_by_helm(const Resource& resource);

}  // namespace kraftsim::tools::operators
