// A pattern is matched recursively, from its last segment.
#include "sim/analysis/explain/places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/model/spec/keys/client_libraries.hpp"
#include "sim/model/spec/versions.hpp"
#include "sim/scenario/names.hpp"

namespace kraftsim::scenario {

std::vector<Stated> find_stated(const Document& document, const std::string& pattern) {
  if (pattern.empty()) return {{"", "", &document}};
  const std::size_t slash = pattern.rfind('/');
  const std::string last = pattern.substr(slash + 1);
  std::vector<Stated> found;
  for (const Stated& parent : find_stated(document, pattern.substr(0, slash))) {
    if (!parent.value->is_structured()) continue;
    for (const auto& child : parent.value->items()) {
      if (last != "*" && last != child.key()) continue;
      found.push_back({parent.pointer + "/" + child.key(), last == "*" ? child.key() : parent.name, &child.value()});
    }
  }
  return found;
}

std::vector<Stated> supervision_objects_in(const Document& document) {
  std::vector<Stated> objects;
  for (const std::string owner : {"/cluster", "/cluster/*", "/cluster/nodes/*"}) {
    std::ranges::move(find_stated(document, owner + "/supervision"), std::back_inserter(objects));
  }
  return objects;
}

std::vector<std::string> places_of(const Document& document, const cluster::ConfigKey& key) {
  if (key.role != keys::Role::kClient) return {fmt::format("/cluster/{}/config/{}", section_name(key.role), key.name)};
  std::vector<std::string> pointers;
  for (const Stated& clients : find_stated(document, "/workload/*/clients")) {
    const auto library = cluster::find_client_key(key.name)->library;
    if (library && clients.value->value("library", line(cluster::ClientLibrary::kJava)) != line(*library)) continue;
    pointers.push_back(fmt::format("{}/config/{}", clients.pointer, key.name));
  }
  return pointers;
}

Tried& add_setting(std::vector<Tried>& tried, const std::string& text, const std::string& changed,
                   const std::vector<std::string>& pointers, const Document& value) {
  auto same =
      std::ranges::find_if(tried, [&](const Tried& each) { return each.text == text && each.changed == changed; });
  if (same == tried.end()) same = tried.insert(same, {.what = Tried::What::kSetting, .text = text, .changed = changed});
  for (const std::string& pointer : pointers) {
    if (std::ranges::count(same->changes, pointer, &Change::pointer) == 0) same->changes.push_back({pointer, value});
  }
  return *same;
}

std::int64_t default_of(const cluster::ClusterSpec& spec, const cluster::ConfigKey& key) {
  return key.declared->number(cluster::settings_of(spec.release, spec.coordination, key.role));
}

Tried key_change(const Document& document, const cluster::ClusterSpec& spec, const cluster::KnownKey& known,
                 std::int64_t other) {
  const cluster::ConfigKey& key = known.key;
  const std::int64_t value = largest_setting(spec, key.role, *key.declared);
  std::vector<std::string> pointers = places_of(document, key);
  // A reason does not name the role that waited, so brokers change with the controllers if their value is the same.
  const cluster::ConfigKey* const of_brokers = find_key(key.name, known.coordination, keys::Role::kBroker);
  if (key.role == keys::Role::kController && of_brokers != nullptr && !spec.brokers.empty() &&
      largest_setting(spec, keys::Role::kBroker, *key.declared) == value) {
    pointers.push_back(places_of(document, *of_brokers).front());
  }
  Tried tried{.what = Tried::What::kSetting,
              .text = fmt::format("{} = {}{}", key.name, key.text(value),
                                  value == default_of(spec, key) ? ", the default" : ""),
              .changed = fmt::format("{} = {}", key.name, key.text(other)),
              .range = range_of(key, value > 0 ? value : other)};
  Document written = key.choices.empty() ? Document(other) : Document(key.text(other));
  if (key.is_boolean()) written = other != 0;
  if (key.is_text()) written = other != 0 ? "instance" : "";
  for (const std::string& pointer : pointers) tried.changes.push_back({pointer, written});
  return tried;
}

bool is_changed(const std::vector<Tried>& tried, const std::string& pointer) {
  return std::ranges::any_of(
      tried, [&](const Tried& each) { return std::ranges::count(each.changes, pointer, &Change::pointer) > 0; });
}

std::vector<Change> all_removals(const std::vector<const Tried*>& candidates) {
  std::vector<Change> changes;
  for (const Tried* each : candidates) changes.insert(changes.end(), each->changes.begin(), each->changes.end());
  // The pointers differ only in their index, and the highest goes first.
  std::ranges::sort(changes, std::greater(),
                    [](const Change& each) { return std::pair(each.pointer.size(), each.pointer); });
  return changes;
}

Document with(const Document& document, const std::vector<Change>& changes) {
  Document changed = document;
  for (const auto& [pointer, value] : changes) {
    const Document::json_pointer place(pointer);
    if (!value.is_null() || !changed.contains(place)) {
      changed[place] = value;
    } else if (Document& parent = changed.at(place.parent_pointer()); parent.is_array()) {
      parent.erase(std::stoul(place.back()));
    } else {
      parent.erase(place.back());
    }
  }
  return changed;
}

}  // namespace kraftsim::scenario
