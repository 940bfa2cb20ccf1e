// A setting is changed in every `supervision` object that could decide it, so that no override survives.
#include "sim/explain/supervision_candidates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "sim/cluster/supervision_spec.hpp"

namespace kraftsim::scenario {
namespace {

/// The pointers of all `supervision` objects, each followed by `suffix`, at which the document has a value.
std::vector<std::string> supervision_pointers(const Document& document, const std::string& suffix) {
  std::vector<std::string> pointers{"/cluster", "/cluster/controllers", "/cluster/zookeeper", "/cluster/brokers"};
  if (const Document::json_pointer nodes("/cluster/nodes"); document.contains(nodes)) {
    for (const auto& node : document.at(nodes).items()) pointers.push_back("/cluster/nodes/" + node.key());
  }
  for (std::string& pointer : pointers) pointer += "/supervision" + suffix;
  std::erase_if(pointers,
                [&](const std::string& pointer) { return !document.contains(Document::json_pointer(pointer)); });
  return pointers;
}

bool has_reason_with_key(const RunResult& run, const std::string& key) {
  return std::ranges::any_of(run.measures.story, [&](const measure::Entry& entry) {
    return std::ranges::count(entry.reasons, key, &cluster::Reason::key) > 0;
  });
}

}  // namespace

std::vector<Tried> supervision_to_try(const Document& document, const RunResult& run) {
  std::vector<Tried> tried;
  // The probe stays, because without a startup probe the liveness probe would take its place.
  for (const std::string_view key : {cluster::kStartupProbeKey, cluster::kLivenessProbeKey}) {
    if (!has_reason_with_key(run, std::string(key))) continue;
    const std::string_view name = key.substr(key.find('.') + 1);
    std::vector<std::string> pointers = supervision_pointers(document, fmt::format("/{}", name));
    std::string text = fmt::format("{} = {}", key, document.at(Document::json_pointer(pointers.back())).dump());
    for (std::string& pointer : pointers) pointer += "/failure_threshold";
    tried.push_back({.what = Tried::What::kSetting,
                     .text = std::move(text),
                     .changed = fmt::format("{}.failure_threshold = {}", name, cluster::kLargestSupervisionCount),
                     .pointers = std::move(pointers),
                     .value = cluster::kLargestSupervisionCount});
  }
  if (has_reason_with_key(run, std::string(cluster::kStartLimitKey))) {
    std::vector<std::string> pointers = supervision_pointers(document, "");
    // An object that only sets the address may lie under "manager": "none", where other keys are errors.
    std::erase_if(pointers, [&](const std::string& pointer) {
      const Document& object = document.at(Document::json_pointer(pointer));
      return object.size() == (object.contains("new_address") ? 1U : 0U);
    });
    for (std::string& pointer : pointers) pointer += "/start_limit";
    tried.push_back({.what = Tried::What::kSetting,
                     .text = fmt::format("the service manager's start limit ({})", cluster::kStartLimitKey),
                     .changed = "start_limit = 0",
                     .pointers = std::move(pointers),
                     .value = 0});
  }
  return tried;
}

}  // namespace kraftsim::scenario
