// Enumerators are stored by name, so a pickle outlives changes of their order. Unknown names are skipped.
// A member with its default value is omitted, which keeps the outline of an uneventful run short.
#include "python/bindings/outline.hpp"

namespace kraftsim::python {
namespace {

template <class Enum> std::optional<Enum> enumerator_of(const std::string& name, std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) {
    if (line(static_cast<Enum>(i)) == name) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

}  // namespace

nlohmann::json encode_outline(const scenario::RunResult& run) {
  using Json = nlohmann::json;
  Json json{{"events", run.events}};
  if (run.verdict != scenario::Verdict::kHeld) json["detail"] = run.detail;
  if (run.invariant) json["invariant"] = *run.invariant;
  if (run.verdict == scenario::Verdict::kInconclusive)
    json["reason"] = Json::array({line(run.reason.code), run.reason.subject});
  if (!run.engine_release.empty()) json["release"] = run.engine_release;
  for (std::size_t i = 0; i < check::kMarkers; ++i) {
    if (run.markers[i] > 0) json["markers"][line(static_cast<check::Marker>(i))] = run.markers[i];
  }
  for (const measure::Entry& entry : run.measures.events) {
    if (!entry.visibility.has_occurred()) continue;
    json["happened"][line(entry.kind)].push_back(
        Json::array({entry.duration ? Json(entry.duration->count()) : Json(), entry.open}));
  }
  for (const check::KnownBugHit& hit : run.known_bugs) {
    json["known_bugs"].push_back(Json::array({hit.name, hit.summary, hit.affects_safety}));
  }
  return json;
}

scenario::RunResult decode_outline(const nlohmann::json& json) {
  using Json = nlohmann::json;
  scenario::RunResult run;
  json.at("events").get_to(run.events);
  run.engine_release = json.value("release", "");
  if (json.contains("reason")) {
    const Json& reason = json.at("reason");
    run.set_inconclusive({scenario::reason_code_named(reason.at(0).get<std::string>()), reason.at(1)},
                         json.at("detail"));
  } else if (json.contains("detail")) {
    run.set_violated(json.value("invariant", ""), json.at("detail"));
  }
  const Json markers = json.value("markers", Json::object());
  for (const auto& [name, times] : markers.items()) {
    const auto marker = enumerator_of<check::Marker>(name, check::kMarkers);
    if (marker) times.get_to(run.markers[static_cast<std::size_t>(*marker)]);
  }
  const Json happened = json.value("happened", Json::object());
  for (const auto& [name, entries] : happened.items()) {
    const auto kind = enumerator_of<measure::Kind>(name, measure::kKinds);
    if (!kind) continue;
    for (const Json& saved : entries) {
      measure::Entry& entry = run.measures.events.emplace_back();
      entry.kind = *kind;
      if (!saved.at(0).is_null()) entry.duration = kraft::Duration(saved.at(0).get<std::int64_t>());
      saved.at(1).get_to(entry.open);
    }
  }
  for (const Json& bug : json.value("known_bugs", Json::array())) {
    run.known_bugs.push_back({.name = bug.at(0), .summary = bug.at(1), .affects_safety = bug.at(2)});
  }
  return run;
}

}  // namespace kraftsim::python
