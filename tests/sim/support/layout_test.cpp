// Rounding and wrapping.
#include <doctest/doctest.h>

#include <limits>

#include "sim/support/layout.hpp"

namespace {

using namespace kraftsim::report;

TEST_CASE("durations for people") {
  CHECK(duration_text(0) == "0 s");
  CHECK(duration_text(7) == "7 ns");
  CHECK(duration_text(160'000) == "160 us");
  CHECK(duration_text(999'499) == "999 us");
  CHECK(duration_text(999'500) == "1 ms");
  CHECK(duration_text(59'240'000) == "59.2 ms");
  CHECK(duration_text(949'499'999) == "949 ms");
  CHECK(duration_text(999'960'000) == "1 s");
  CHECK(duration_text(1'884'499'999) == "1.9 s");
  CHECK(duration_text(-3'000'000'000) == "-3 s");
  CHECK(duration_text(1'000'000'000'000) == "16 min 40 s");
  CHECK(duration_text(7'500'000'000'000) == "2 h 5 min");
  CHECK(duration_text(std::numeric_limits<std::int64_t>::min()) == "-106752 days");
  CHECK(duration_text(std::nullopt) == "-");
}

TEST_CASE("counts and shares") {
  CHECK(count_text(7) == "7");
  CHECK(count_text(1'000) == "1,000");
  CHECK(count_text(123'456'789) == "123,456,789");
  CHECK(count_text(1, "run", "runs") == "1 run");
  CHECK(count_text(0, "run", "runs") == "0 runs");
  CHECK(share_text(1, 40) == "2.5 %");
  CHECK(share_text(2, 3) == "67 %");
  CHECK(share_text(3, 3) == "100 %");
  CHECK(share_text(1, 5'000) == "0.02 %");  // neither none nor all by rounding
  CHECK(share_text(1'999, 2'000) == "99.95 %");
  CHECK(share_text(0, 0) == "-");
  CHECK(mean_text(115.24) == "115.2");
  CHECK(mean_text(-0.0449) == "-0.045");
  CHECK(mean_text(-0.0) == "0.0");
}

TEST_CASE("paragraphs break at spaces, and only there") {
  const std::string word(50, 'x');
  CHECK(paragraph("a  b\nc") == "a b c\n");
  CHECK(paragraph(word + " " + word, 2) == "  " + word + "\n  " + word + "\n");
  CHECK(paragraph(std::string(200, 'y')) == std::string(200, 'y') + "\n");
  CHECK(paragraph("").empty());
  CHECK(paragraph(std::string(96, 'z') + " 30 s after") == std::string(96, 'z') + "\n30 s after\n");
  const std::string full = std::string(47, 'a') + " " + std::string(52, 'b');
  CHECK(paragraph(full) == full + "\n");  // 100 columns fit
}

}  // namespace
