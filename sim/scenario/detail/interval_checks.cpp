// A distribution of intervals counts by its median.
#include "sim/scenario/detail/interval_checks.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

namespace kraftsim::scenario {
namespace {

using kraft::Duration;

constexpr std::uint32_t kMedianPpm = 500'000;
constexpr std::uint32_t kMaximum = 1'000'000;

/// An interval below `ordinary` may repeat `most` times, which takes about 1 GB of memory at most.
struct Limit {
  Duration ordinary{};
  std::int64_t most = 0;
};
constexpr Limit kOfEvents{.ordinary = std::chrono::milliseconds(1), .most = 2'000'000};
// Each of these keeps kilobytes.
constexpr Limit kOfOperations{.ordinary = std::chrono::milliseconds(1), .most = 200'000};
constexpr Limit kOfReportRows{.ordinary = std::chrono::milliseconds(100), .most = 200'000};

/// Something that happens once in every `interval`, for `length`.
struct Repetition {
  Duration interval{};
  Duration length{};
  Limit limit = kOfEvents;
  std::string_view subject = "an interval";
};

void check(const ObjectView& view, std::string_view key, const Repetition& repetition, Problems& problems) {
  const Duration share = std::chrono::ceil<std::chrono::microseconds>(repetition.length / repetition.limit.most);
  const Duration least = std::min(repetition.limit.ordinary, share);
  if (repetition.interval >= least) return;
  view.wrong(problems, key,
             fmt::format("expected {} of at least {}, got {}; it repeats for {}, which is too often to simulate",
                         repetition.subject, kraft::line(least), kraft::line(repetition.interval),
                         kraft::line(repetition.length)));
}

/// Of a key that is a single duration, and may be absent or 0.
void check_key(const ObjectView& view, std::string_view key, Duration length, Limit limit, Problems& problems) {
  if (const Duration interval = view.duration(key); interval > Duration{}) {
    check(view, key, {.interval = interval, .length = length, .limit = limit}, problems);
  }
}

void check_flaky(const ObjectView& flaky, Duration length, Problems& problems) {
  const auto down = flaky.maybe_duration("down");
  const auto up = flaky.maybe_duration("up");
  if (!down || !up) return;
  check(flaky, "up", {.interval = *down + *up, .length = length, .subject = "a sum of 'down' and 'up'"}, problems);
}

void check_fault(const ObjectView& fault, Duration run, Problems& problems) {
  const Duration length = fault.maybe_duration("until").value_or(run) - fault.duration("at");
  const Value* const every = fault.find("every");
  const auto intervals = every != nullptr ? ValueReader(nullptr).span(*every, {}) : std::nullopt;
  if (intervals && (!fault.has("times") || fault.integer("times") > kOfReportRows.most)) {
    check(fault, "every",
          {.interval = intervals->quantile(kMedianPpm),
           .length = std::min(length, run),
           .limit = kOfReportRows,
           .subject = every->kind == Value::Kind::kObject ? "a median interval" : "an interval"},
          problems);
  }
  const ObjectView flaky = fault.object("flaky");
  const bool ends_early = flaky.has("for") && every == nullptr;
  check_flaky(flaky, ends_early ? std::min(length, flaky.span("for").quantile(kMaximum)) : length, problems);
}

void check_pauses(const ObjectView& pauses, Duration length, Problems& problems) {
  const std::int64_t count = std::ssize(pauses.items("after"));
  if (count == 0) return;
  Duration mean{};
  for (const char* const key : {"after", "for"}) {
    for (const ObjectView::Item& item : pauses.items(key)) {
      const auto part = ValueReader(nullptr).duration(*item.value, item.pointer);
      if (!part) return;
      mean += *part / count;
    }
  }
  check(pauses, "after", {.interval = mean, .length = length, .subject = "a mean sum of 'after' and 'for'"}, problems);
}

}  // namespace

void check_intervals(const ObjectView& root, const ObjectView& profile, Problems& problems) {
  const Duration run = root.duration("duration");
  const Duration with_warm_up = run + root.latency("warm_up").value_or(engine::Quantiles()).quantile(kMaximum);
  check_key(root, "jmx", run, kOfReportRows, problems);
  check_pauses((root.has("pauses") ? root : profile).object("pauses"), with_warm_up, problems);
  for (const ObjectView& load : root.objects("workload")) {
    check_key(load.object("clients"), "every", with_warm_up, kOfEvents, problems);
    check_key(load.object("administration"), "every", run, kOfOperations, problems);
    const ObjectView creations = load.object("create_topics");
    const Duration until = std::min(run, creations.maybe_duration("until").value_or(run));
    check_key(creations, "every", until, kOfOperations, problems);
  }
  for (const ObjectView& fault : root.objects("faults")) check_fault(fault, run, problems);
  for (const ObjectView& rate : root.objects("failure_rates")) {
    const ObjectView flaky = rate.object("flaky");
    check_flaky(flaky, flaky.has("for") ? flaky.span("for").quantile(kMaximum) : run, problems);
  }
}

}  // namespace kraftsim::scenario
