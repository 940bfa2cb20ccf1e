// Overrides are applied to the reader's own tree, so they mean the same here as there.
#include "sim/analysis/swarm/mode_document.hpp"

#include <utility>
#include <vector>

#include "sim/analysis/swarm/expectation_failure.hpp"
#include "sim/scenario/edit.hpp"
#include "sim/scenario/engine_document.hpp"
#include "sim/scenario/overrides.hpp"

namespace kraftsim::scenario {
namespace {

Document document_of(const Value& value) {
  if (value.kind == Value::Kind::kString) return value.text;
  if (value.kind == Value::Kind::kNull) return {};
  if (value.kind == Value::Kind::kArray) {
    Document items = Document::array();
    for (const Value& item : value.items) items.push_back(document_of(item));
    return items;
  }
  if (value.kind != Value::Kind::kObject) return parse_document(value.text);
  Document members = Document::object();
  for (const Member& member : value.members) members[member.name] = document_of(member.value);
  return members;
}

/// Of a scenario that the reader has accepted with these overrides.
Document overridden(std::string_view text, const std::vector<Override>& overrides) {
  Problems problems;
  Value root = *parse_json(text, problems.add_source({.path = {}, .text = std::string(text)})).root;
  apply(overrides, root, problems);
  return document_of(root);
}

}  // namespace

Document mode_document(std::string_view text, const std::string& path, ReadOptions options, Coordination coordination) {
  Document document = overridden(text, options.overrides);
  options.only = coordination;
  const Scenario scenario = read_text(text, path, options);
  write_engine(scenario, document);
  select_mode(document, coordination);
  document = without_foreign_expectations(std::move(document));
  edit(document, [&](Scenario& stated) { stated.name = scenario.name; });
  return document;
}

}  // namespace kraftsim::scenario
