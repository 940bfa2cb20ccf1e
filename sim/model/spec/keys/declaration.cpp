// Reading a key as another type than the declared one is a programming error.
#include "sim/model/spec/keys/declaration.hpp"

#include "core/base/check.hpp"

namespace kraftsim::keys {

std::int64_t Declaration::number(const Values& values) const {
  const auto set = values.find(std::string_view(name));
  return set == values.end() ? default_value : set->second;
}

bool Declaration::enabled(const Values& values) const {
  ENSURE(type == Type::kBoolean || type == Type::kFeatureLevel, name);
  return number(values) != 0;
}

kraft::Duration Declaration::duration(const Values& values) const {
  if (type == Type::kSeconds) return std::chrono::seconds(number(values));
  ENSURE(type == Type::kMilliseconds, name);
  return std::chrono::milliseconds(number(values));
}

}  // namespace kraftsim::keys
