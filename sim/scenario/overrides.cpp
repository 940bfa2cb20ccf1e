// Setting values in a tree. What is set has no place in the file: messages about it name the argument instead, which
// is a source of its own.
#include "sim/scenario/overrides.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include <fmt/format.h>

#include "sim/model/kafka_engine/releases.hpp"
#include "sim/scenario/engine_choice.hpp"

namespace kraftsim::scenario {
namespace {

/// The member of that name, made if there is none.
Value& member(Value& object, const std::string& name, Place place) {
  if (Value* known = object.find(name)) return *known;
  Value& made = object.members.emplace_back(Member{name, place, {}}).value;
  made.place = place;
  return made;
}

/// The element of a list that a token means; one past the end appends. None if it means none.
Value* element(Value& list, std::string_view token, Place place) {
  std::size_t index = 0;
  const auto [stop, error] = std::from_chars(token.data(), token.data() + token.size(), index);
  if (error != std::errc() || stop != token.data() + token.size() || index > list.items.size()) return nullptr;
  if (index == list.items.size()) list.items.emplace_back().place = place;
  return &list.items[index];
}

/// Where the override's value goes, with the objects on the way made; none after a report.
Value* destination(const std::vector<std::string>& tokens, Value& root, Place place, Problems& problems) {
  Value* at = &root;
  std::string pointer;
  for (const std::string& token : tokens) {
    if (at->kind == Value::Kind::kNull) at->kind = Value::Kind::kObject;
    if (at->kind == Value::Kind::kObject) {
      at = &member(*at, token, place);
    } else if (at->kind == Value::Kind::kArray) {
      Value* const list = at;
      at = element(*list, token, place);
      if (at == nullptr) {
        problems.add(place, pointer, fmt::format("'{}' is not a valid index for a list of length {}", token,
                                                 list->items.size()));
        return nullptr;
      }
    } else {
      problems.add(place, pointer, fmt::format("expected an object or a list at this path, got {}", describe(*at)));
      return nullptr;
    }
    pointer = pointer_to(pointer, token);
  }
  return at;
}

/// Removes the key or list item at `tokens`. False if there is none.
bool remove_value(std::span<const std::string> tokens, Value& from) {
  const std::string& token = tokens.front();
  const bool is_last = tokens.size() == 1;
  if (Value* const known = from.find(token)) {
    if (!is_last) return remove_value(tokens.subspan(1), *known);
    std::erase_if(from.members, [&](const Member& each) { return each.name == token; });
    return true;
  }
  for (std::size_t index = 0; index < from.items.size(); ++index) {
    if (std::to_string(index) != token) continue;
    if (!is_last) return remove_value(tokens.subspan(1), from.items[index]);
    from.items.erase(from.items.begin() + static_cast<std::ptrdiff_t>(index));
    return true;
  }
  return false;
}

Value parse_value(const Override& override, std::uint32_t source) {
  JsonTree tree = parse_json(override.value, source);
  if (tree.root && tree.problems.empty()) return std::move(*tree.root);
  Value text;
  text.kind = Value::Kind::kString;
  text.place = {source, 0, static_cast<std::uint32_t>(override.value.size())};
  text.text = override.value;
  return text;
}

void discard_node_engines(Value& root) {
  Value* const cluster = root.find("cluster");
  Value* const nodes = cluster != nullptr ? cluster->find("nodes") : nullptr;
  if (nodes == nullptr) return;
  for (Member& node : nodes->members) {
    std::erase_if(node.value.members, [](const Member& key) { return key.name == "engine"; });
  }
}

/// The values of all keys named "kafka", at any depth.
void collect_releases(const Value& value, std::vector<const Value*>& releases) {
  for (const Value& item : value.items) collect_releases(item, releases);
  for (const Member& each : value.members) {
    if (each.name == "kafka") releases.push_back(&each.value);
    collect_releases(each.value, releases);
  }
}

/// The Kafka directory must be one side of the upgrade.
void check_kafka_home_among(const Override& home, const std::vector<const Value*>& releases, Problems& problems) {
  const std::string release = external::known_release(home.value);
  const auto is_local = [](const Value* named) { return external::is_local(named->text); };
  const auto matches = [&](const Value* named) { return external::full_release(named->text) == release; };
  const bool locals_match = std::ranges::all_of(releases, [&](auto* each) { return !is_local(each) || matches(each); });
  if (locals_match && std::ranges::any_of(releases, matches)) return;
  problems.add(releases.front()->place, home.pointer,
               fmt::format(R"(the Kafka home directory contains {0}, so expected "{1}" or "{1}{2}" among the )"
                           "scenario's releases, and no other local release",
                           home.value, release, cluster::kLocalSuffix));
}

void apply_kafka_home(const Override& home, Value& root, Problems& problems) {
  if (root.kind != Value::Kind::kObject) return;
  std::vector<const Value*> releases;
  collect_releases(root, releases);
  const auto is_another = [&](const Value* named) { return named != root.find("kafka"); };
  if (std::ranges::any_of(releases, is_another)) return check_kafka_home_among(home, releases, problems);
  if (const Value* stated = root.find("kafka"); stated != nullptr) {
    if (auto conflict = kafka_home_conflict(home.value, stated->text)) {
      return problems.add(stated->place, home.pointer, *std::move(conflict));
    }
    if (external::is_local(stated->text)) return;
  }
  const std::string release = external::known_release(home.value);
  const std::uint32_t source = problems.add_source({.path = "--kafka-home", .text = release, .is_file = false});
  member(root, "kafka", {source, 0, 0}) = parse_value({home.pointer, release}, source);
}

}  // namespace

void apply(const std::vector<Override>& overrides, Value& root, Problems& problems) {
  if (std::ranges::count(overrides, kEnginePointer, &Override::pointer) > 0) discard_node_engines(root);
  for (const Override& override : overrides) {
    if (override.kafka_home) continue;
    const std::string argument = fmt::format("--set {}={}", override.pointer, override.value);
    const std::uint32_t source = problems.add_source({.path = argument, .text = override.value, .is_file = false});
    const Place place{source, 0, 0};
    const auto tokens = pointer_tokens(override.pointer);
    if (!tokens || tokens->empty()) {
      problems.add(place, {}, fmt::format("expected a JSON pointer such as /cluster/brokers/count, got '{}'",
                                          override.pointer));
      continue;
    }
    Value given = parse_value(override, source);
    if (given.kind == Value::Kind::kNull && remove_value(*tokens, root)) continue;
    Value* const value = destination(*tokens, root, place, problems);
    if (value != nullptr) *value = std::move(given);
  }
  for (const Override& override : overrides) {
    if (override.kafka_home) apply_kafka_home(override, root, problems);
  }
}

}  // namespace kraftsim::scenario
