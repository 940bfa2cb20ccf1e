// Finds and changes the places of settings in a scenario document.
// A place is a JSON pointer.
#pragma once

#include <string>
#include <vector>

#include "sim/analysis/explain/explain.hpp"
#include "sim/model/spec/keys/catalog.hpp"

namespace kraftsim::scenario {

struct Stated {
  std::string pointer;
  std::string name;  // that the last wildcard matched
  const Document* value = nullptr;
};
/// The values at a pointer in which "*" matches every member or element.
[[nodiscard]] std::vector<Stated> find_stated(const Document& document, const std::string& pattern);
/// The supervision objects of the cluster, its roles and its nodes, in that order.
[[nodiscard]] std::vector<Stated> supervision_objects_in(const Document& document);
/// The places that set the key for all nodes or clients of its role, whether the document has them or not.
[[nodiscard]] std::vector<std::string> places_of(const Document& document, const cluster::ConfigKey& key);

/// Adds the places to the candidate with this description, which is created if necessary. A null value removes them.
Tried& add_setting(std::vector<Tried>& tried, const std::string& text, const std::string& changed,
                   const std::vector<std::string>& pointers, const Document& value = {});
/// In the cluster's release.
[[nodiscard]] std::int64_t default_of(const cluster::ClusterSpec& spec, const cluster::ConfigKey& key);
/// The candidate that sets the key to `other` for its whole role. It has no changes if no client reads the key.
[[nodiscard]] Tried key_change(const Document& document, const cluster::ClusterSpec& spec,
                               const cluster::KnownKey& known, std::int64_t other);
/// Whether a candidate changes this place.
[[nodiscard]] bool is_changed(const std::vector<Tried>& tried, const std::string& pointer);
/// The changes of candidates that each remove items of the same list, in an order that keeps their indexes valid.
[[nodiscard]] std::vector<Change> all_removals(const std::vector<const Tried*>& candidates);
/// The document after `--set` has applied the changes.
[[nodiscard]] Document with(const Document& document, const std::vector<Change>& changes);

}  // namespace kraftsim::scenario
