// Values are decoded by ObjectView, which takes the limits and defaults from the table that these keys have described.
#include "sim/scenario/detail/keys.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace kraftsim::scenario {

void Keys::type(Text name, Text what) {
  if (type_ == nullptr) return;
  type_->name = name;
  type_->what = what;
}

void Keys::one_of(std::initializer_list<Text> names) {
  if (type_ != nullptr) type_->one_of.emplace_back(names);
}

void Keys::fraction(const Field& key, std::uint32_t& millionths, Text what) {
  if (visit(Kind::kFraction, key, what)) assign(millionths, view_->fraction(key.name));
  if (written_ != nullptr) put(key, parse_document(fraction_json(millionths)));
}

void Keys::range(const Field& key, kraft::Duration& low, kraft::Duration& high, Text what) {
  if (written_ != nullptr) put(key, Document::array({duration_value(low), duration_value(high)}));
  const auto ends = visit(Kind::kDurationRange, key, what) ? view_->range(key.name) : std::nullopt;
  if (!ends) return;
  low = ends->low;
  high = ends->high;
}

void Keys::texts(Field key, std::vector<std::string>& member, Text what) {
  if (key.shape == Shape::kOne) key.shape = Shape::kList;
  if (visit(key.choices.empty() ? Kind::kText : Kind::kChoice, key, what)) member = view_->texts(key.name);
  if (written_ != nullptr && !member.empty()) put(key, member);
}

void Keys::targets(Field key, std::vector<cluster::Target>& member, Text what) {
  key.shape = Shape::kOneOrList;
  if (written_ != nullptr) {
    for (const cluster::Target& target : member) (*written_)[std::string(key.name)].push_back(line(target));
  }
  if (!visit(Kind::kTarget, key, what)) return;
  for (const ObjectView::Item& item : view_->items(key.name)) {
    if (auto target = ValueReader(nullptr).target(*item.value, {})) member.push_back(*std::move(target));
  }
}

const Value* Keys::unbound(const Field& key, Text what) {
  return visit(key.kind, key, what) ? view_->find(key.name) : nullptr;
}

void Keys::put(const Field& key, Document value) {
  const std::string text = value.is_string() ? value.get<std::string>() : value.is_primitive() ? value.dump() : "";
  if (key.fallback.empty() || text != key.fallback) (*written_)[std::string(key.name)] = std::move(value);
}

bool Keys::visit(Kind kind, const Field& key, Text what) {
  if (written_ != nullptr) return false;
  if (view_ != nullptr) return (defaults_ == Defaults::kApplied && !key.fallback.empty()) || view_->has(key.name);
  ENSURE(type_->find(key.name) == nullptr, key.name);
  ENSURE(key.fallback.empty() || (kind != Kind::kRate && kind != Kind::kSize && kind != Kind::kFraction),
         "the default of a rate, a size or a fraction is its member's");
  Field& field = type_->fields.emplace_back(key);
  field.kind = kind;
  field.what = what;
  return false;
}

std::optional<std::size_t> Keys::chosen(const Field& key, Text what) {
  if (!visit(Kind::kChoice, key, what)) return std::nullopt;
  auto found = std::ranges::find(key.choices, view_->text(key.name));
  if (found == key.choices.end()) found = std::ranges::find(key.choices, key.fallback);
  if (found == key.choices.end()) return std::nullopt;
  return static_cast<std::size_t>(found - key.choices.begin());
}

}  // namespace kraftsim::scenario
