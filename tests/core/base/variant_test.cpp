// Variant copies, moves and destroys each kind of alternative: as bytes, by its constructors, or not at all.
#include "core/base/variant.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <string>
#include <utility>

namespace kraft::testing {
namespace {

struct EmptyAlternative {
  friend bool operator==(EmptyAlternative, EmptyAlternative) = default;
};
using LargeAlternative = std::array<int, 40>;
using OwningAlternative = std::shared_ptr<std::string>;
using Mixed = Variant<EmptyAlternative, int, LargeAlternative, OwningAlternative, std::string>;

}  // namespace

TEST_CASE("a variant keeps its value through copies and moves between any two alternatives") {
  LargeAlternative large{};
  large.back() = 7;
  const auto owned = std::make_shared<std::string>("owned");
  {
    const std::array<Mixed, 5> values{EmptyAlternative{}, 3, large, owned, std::string(50, 'x')};
    for (const Mixed& before : values) {
      for (const Mixed& after : values) {
        Mixed copied = before;
        copied = after;
        Mixed moved = before;
        moved = std::move(copied);
        CHECK((moved == after));
      }
    }
    CHECK(owned.use_count() == 2);
  }
  CHECK(owned.use_count() == 1);
}

TEST_CASE("a variant can be assigned a part of its own value") {
  const std::string text(50, 'x');
  Mixed value = std::make_shared<std::string>(text);
  value = *get<OwningAlternative>(value);
  CHECK(get<std::string>(value) == text);
}

}  // namespace kraft::testing
