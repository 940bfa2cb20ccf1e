// Tables are made from the JSON of a result, so a front end only has to keep that.
#include "sim/report/data/layout.hpp"

#include <algorithm>
#include <deque>

#include "sim/report/data/result.hpp"

namespace kraftsim::report {
namespace laying_out {
namespace {

using scenario::Document;
using Kind = ValueType::Kind;

Document object_schema(const Fields& fields);

/// The type of the items of a list or a map, without the member that is a map's key.
ValueType element_of(const ValueType& type) {
  ValueType element = type.element.front();
  if (!type.key_column.empty()) element.members.erase(element.members.begin());
  return element;
}

Document type_schema(const ValueType& type) {
  constexpr std::array kNames{"boolean", "integer", "number", "string", "string", "", "array", "object", "object"};
  if (type.kind == Kind::kAny) return Document::object();
  const char* const name = kNames.at(static_cast<std::size_t>(type.kind));
  Document schema{{"type", type.is_nullable ? Document::array({name, "null"}) : Document(name)}};
  if (type.kind == Kind::kSeed) schema["pattern"] = "^[0-9]{1,20}$";
  if (!type.choices.empty()) schema["enum"] = type.choices;
  if (!type.choices.empty() && type.is_nullable) schema["enum"].push_back(nullptr);
  if (!type.constraints.is_null()) schema.update(type.constraints);
  if (type.kind == Kind::kList) schema["items"] = type_schema(element_of(type));
  if (type.kind == Kind::kMap) schema["additionalProperties"] = type_schema(element_of(type));
  if (type.kind == Kind::kRecord) schema.update(object_schema(type.members));
  return schema;
}

/// Every key is always present.
Document object_schema(const Fields& fields) {
  Document properties = Document::object();
  for (const Field& each : fields) {
    ENSURE(!properties.contains(each.name), "an object declares each key once");
    Document& schema = properties[each.name] = {{"description", each.description}};
    schema.update(type_schema(each.type));
  }
  return {{"properties", std::move(properties)}, {"minProperties", fields.size()}, {"additionalProperties", false}};
}

/// A column before its conversion. It has one cell for each row of its table.
struct Cells {
  std::string name;
  std::string description;
  ValueType type;
  std::vector<const Document*> values;
  bool is_key = false;
};

bool is_table(const ValueType& type) { return !type.element.empty() && type.element.front().kind == Kind::kRecord; }

std::string cell_text(const Document& value) {
  if (value.is_null()) return {};
  if (value.is_string()) return value;
  if (!value.is_array() || !std::ranges::all_of(value, &Document::is_primitive))
    return value.dump(-1, ' ', false, Document::error_handler_t::replace);
  std::string text;
  for (const Document& item : value) text += (text.empty() ? "" : "; ") + cell_text(item);
  return text;
}

Column column_of(const Cells& cells) {
  Column column{.name = cells.name, .unit = cells.type.unit, .what = cells.description, .values = Column::Texts{}};
  const auto fill = [&]<class Number>(std::vector<Number> numbers, auto convert) {
    for (const Document* value : cells.values) {
      numbers.push_back(value->is_null() ? std::numeric_limits<Number>::quiet_NaN() : convert(*value));  // or 0
      column.valid.push_back(value->is_null() ? 0 : 1);
    }
    if (std::ranges::count(column.valid, 0) == 0) column.valid.clear();
    column.values = std::move(numbers);
  };
  switch (cells.type.kind) {
    case Kind::kFlag: fill(Column::Numbers(), [](const Document& flag) { return flag.get<bool>() ? 1 : 0; }); break;
    case Kind::kInteger: fill(Column::Numbers(), [](const Document& n) { return n.get<std::int64_t>(); }); break;
    case Kind::kNumber: fill(Column::Reals(), [](const Document& number) { return number.get<double>(); }); break;
    case Kind::kSeed: fill(Column::Seeds(), [](const Document& seed) { return std::stoull(cell_text(seed)); }); break;
    default:
      for (const Document* value : cells.values) get<Column::Texts>(column.values).push_back(cell_text(*value));
  }
  return column;
}

/// Collects the tables of one result.
class Tabulator {
 public:
  /// `keys` have a cell for each of the objects, which all have these fields.
  void add_tables(const std::string& parent, const Fields& fields, const std::vector<const Document*>& objects,
                  const std::vector<Cells>& keys) {
    for (const Field& each : fields) {
      if (is_table(each.type)) add_table(parent, each, member(objects, each.name), keys);
      if (each.type.kind == Kind::kRecord) add_tables(each.name, each.type.members, member(objects, each.name), keys);
    }
  }

  std::vector<Frame> frames;

 private:
  std::vector<const Document*> member(const std::vector<const Document*>& objects, const std::string& name) const {
    std::vector<const Document*> values;
    values.reserve(objects.size());
    for (const Document* object : objects) values.push_back(object->contains(name) ? &object->at(name) : &null_);
    return values;
  }

  /// The parameters of a grid have a column each.
  void add_parameters(const std::vector<const Document*>& maps, std::vector<Cells>& columns) const {
    if (maps.empty()) return;
    std::vector<std::string> pointers;
    for (const auto& each : maps.front()->items()) pointers.push_back(each.key());
    const std::vector<std::string> names = names_of(pointers);
    for (std::size_t i = 0; i < pointers.size(); ++i) {
      const std::vector<const Document*> values = member(maps, pointers[i]);
      const bool are_integers = std::ranges::all_of(values, &Document::is_number_integer);
      columns.push_back({parameter_column(names[i]),
                         "the scenario's " + pointers[i],
                         {.kind = are_integers ? Kind::kInteger : Kind::kAny},
                         values,
                         true});
    }
  }

  void add_columns(const std::string& prefix, const Fields& fields, const std::vector<const Document*>& objects,
                   std::vector<Cells>& columns) const {
    for (const Field& each : fields) {
      const std::vector<const Document*> values = member(objects, each.name);
      if (each.name == "parameters") {
        add_parameters(values, columns);
      } else if (each.type.kind == Kind::kRecord) {
        add_columns(prefix + each.name + ".", each.type.members, values, columns);
      } else if (!is_table(each.type)) {
        columns.push_back({prefix + each.name, each.description, each.type, values, !each.key_column.empty()});
      }
    }
  }

  void add_table(const std::string& parent, const Field& table, const std::vector<const Document*>& lists,
                 const std::vector<Cells>& keys) {
    const Fields fields = element_of(table.type).members;
    std::vector<Cells> columns = keys;
    for (Cells& column : columns) column.values.clear();
    if (table.type.kind == Kind::kMap) columns.push_back({table.type.key_column, "its name", {}, {}, true});
    std::vector<const Document*> objects;
    for (std::size_t i = 0; i < lists.size(); ++i) {
      for (const auto& item : lists[i]->items()) {
        objects.push_back(&item.value());
        for (std::size_t key = 0; key < keys.size(); ++key) columns[key].values.push_back(keys[key].values[i]);
        if (table.type.kind == Kind::kMap) columns.back().values.push_back(&names_.emplace_back(item.key()));
      }
    }
    add_columns("", fields, objects, columns);
    const bool is_taken = std::ranges::count(frames, table.name, &Frame::name) > 0;
    Frame& frame = frames.emplace_back(Frame{is_taken ? parent + "_" + table.name : table.name, table.description, {}});
    for (const Cells& column : columns) frame.columns.push_back(column_of(column));

    std::erase_if(columns, [](const Cells& column) { return !column.is_key; });
    for (Cells& column : std::span(columns).subspan(keys.size())) {
      const auto declared = std::ranges::find(fields, column.name, &Field::name);
      if (declared != fields.end()) column.name = declared->key_column;
    }
    add_tables(table.name, fields, objects, columns);
  }

  const Document null_;
  std::deque<Document> names_;  // the keys of maps, as cells
};

}  // namespace
}  // namespace laying_out

scenario::Document schema_of(std::span<const Layout> layouts) {
  using scenario::Document;
  Document schema{{"$schema", "https://json-schema.org/draft/2020-12/schema"},
                  {"title", "kraftsim result"},
                  {"description", "The output of a command with --format json."},
                  {"oneOf", Document::array()},
                  {"$defs", laying_out::object_schema(heading_fields()).at("properties")}};
  for (const Layout& layout : layouts) {
    Document own{{"title", layout.name}, {"description", layout.description}, {"type", "object"}};
    own.update(laying_out::object_schema(heading_fields() + layout.fields));
    for (const Field& common : heading_fields()) own["properties"][common.name] = {{"$ref", "#/$defs/" + common.name}};
    schema["oneOf"].push_back(std::move(own));
  }
  return schema;
}

std::vector<Frame> tables_of(const Layout& layout, const scenario::Document& result) {
  laying_out::Tabulator tabulator;
  tabulator.add_tables({}, heading_fields() + layout.fields, {&result}, {});
  return std::move(tabulator.frames);
}

}  // namespace kraftsim::report
