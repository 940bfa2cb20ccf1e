// What the declarations of all types have in common.
#include "sim/report/data/fields.hpp"

namespace kraftsim::report {

const void* Scope::find(const char* type) const {
  ENSURE(outer_ != nullptr, "a getter takes only the objects that enclose its field");
  return type == type_ ? object_ : outer_->find(type);
}

Fields operator+(Fields first, const Fields& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

Field Field::key(const std::string& column) && {
  key_column = column.empty() ? name : column;
  return std::move(*this);
}

Field Field::in(std::string_view unit) && {
  type.unit = unit;
  return std::move(*this);
}

Field Field::one_of(std::vector<std::string> choices) && {
  ENSURE(type.kind == ValueType::Kind::kText);
  type.choices = std::move(choices);
  return std::move(*this);
}

Field Field::where(const std::string& keyword, scenario::Document keyword_value) && {
  type.constraints[keyword] = std::move(keyword_value);
  return std::move(*this);
}

scenario::Document object_of(const Fields& fields, const Scope& scope) {
  scenario::Document object = scenario::Document::object();
  auto& members = object.get_ref<scenario::Document::object_t&>();
  members.reserve(fields.size());  // growing would copy every value
  for (const Field& each : fields) members.emplace_back(each.name, each.value(scope, each.type));
  return object;
}

Field by_first_column(Field table) {
  ENSURE(table.type.kind == ValueType::Kind::kList);
  table.type.kind = ValueType::Kind::kMap;
  table.type.key_column = table.type.element.front().members.front().name;
  table.value = [list_of = std::move(table.value)](const Scope& scope, const ValueType& type) {
    scenario::Document list = list_of(scope, type);
    scenario::Document map = scenario::Document::object();
    auto& members = map.get_ref<scenario::Document::object_t&>();
    members.reserve(list.size());
    for (scenario::Document& row : list) {
      const std::string name = row.at(type.key_column);
      row.erase(type.key_column);
      members.emplace_back(name, std::move(row));
    }
    return map;
  };
  return table;
}

}  // namespace kraftsim::report
