// Whatever differs in a value differs in its fingerprint.
#include "core/base/variant.hpp"
#include "sim/model/world/fingerprint.hpp"

#include <doctest/doctest.h>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/ids.hpp"
#include "core/base/shared.hpp"
#include "core/base/time.hpp"

namespace kraftsim::engine {
namespace {

struct Page : kraft::Shared<Page> {
  explicit Page(int n) : number(n) {}
  int number;
  [[nodiscard]] auto fields() const { return std::tie(number); }
};
struct Inner {
  kraft::NodeId id{};
  bool good = false;
};
struct Value {
  Inner inner{};
  std::optional<kraft::Offset> offset{};
  std::vector<std::string> names{};
  kraft::Variant<std::monostate, int, Inner> either{};
  kraft::Duration time{};
  std::pair<int, int> both{};
  kraft::Ref<Page> page{};
};

TEST_CASE("every part of a value counts, wherever it is") {
  std::vector<Value> values(1);
  const auto with = [&values](auto change) { change(values.emplace_back()); };
  with([](Value& v) { v.inner.id = kraft::NodeId(1); });
  with([](Value& v) { v.inner.good = true; });
  with([](Value& v) { v.offset = kraft::Offset(0); });
  with([](Value& v) { v.offset = kraft::Offset(1); });
  with([](Value& v) { v.names = {""}; });
  with([](Value& v) { v.names = {"ab", "c"}; });
  with([](Value& v) { v.names = {"a", "bc"}; });
  with([](Value& v) { v.either = 0; });
  with([](Value& v) { v.either = 1; });
  with([](Value& v) { v.either = Inner{}; });
  with([](Value& v) { v.time = kraft::Duration(1); });
  with([](Value& v) { v.both = {1, 0}; });
  with([](Value& v) { v.both = {0, 1}; });
  with([](Value& v) { v.page = kraft::share<Page>(0); });
  with([](Value& v) { v.page = kraft::share<Page>(1); });
  std::set<std::uint64_t> seen;
  for (const Value& value : values) seen.insert(fingerprint(value));
  CHECK(seen.size() == values.size());
}

TEST_CASE("what is shared counts by what it says, not by where it lies") {
  CHECK(fingerprint(kraft::share<Page>(4)) == fingerprint(kraft::share<Page>(4)));
}

}  // namespace
}  // namespace kraftsim::engine
