// Finds the release that the input shows, then the nearest one that can be simulated in the cluster's metadata mode.
#include "sim/ops/import/detail/release_choice.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/model/spec/versions.hpp"

namespace kraftsim::tools {
namespace release_choice {
namespace {

using cluster::Coordination;
using Series = std::pair<int, int>;

constexpr Series kFirstWithKraft{2, 8};  // KIP-500, as early access
constexpr Series kFirstWithoutZookeeper{4, 0};

Series series_of(const Release& release) { return {release.major, release.minor}; }

/// The series that can be simulated in this mode, the oldest first.
std::vector<Release> supported_series(Coordination mode) {
  std::vector<Release> found;
  for (const std::string_view version : cluster::kafka_versions()) {
    const auto release = parse_release(version, {});
    if (release && !release->patch && cluster::has(version, mode)) found.push_back(*release);
  }
  return found;
}

bool patch_differs_from_series(const Release& release, Coordination mode) {
  using enum cluster::KeyRole;
  return std::ranges::any_of(std::initializer_list<cluster::KeyRole>{kController, kBroker, kClient}, [&](auto role) {
    return cluster::settings_of(release.text(), mode, role) != cluster::settings_of(release.series(), mode, role);
  });
}

std::optional<Release> oldest_named(const std::vector<Release>& named, ImportReport& report) {
  if (named.empty()) return std::nullopt;
  const Release& oldest = *std::ranges::min_element(named, {}, [](const Release& release) {
    return std::tuple(release.major, release.minor, release.patch.value_or(std::numeric_limits<int>::max()));
  });
  std::set<Series> series;
  std::vector<std::string> texts;
  for (const Release& release : named) {
    if (series.insert(series_of(release)).second) texts.push_back(release.series());
  }
  if (series.size() > 1) {
    report.assume(fmt::format("the nodes run different Kafka releases ({}); all are simulated as the oldest, {}",
                              abbreviated_list(texts, 6), oldest.series()));
  }
  return oldest;
}

std::optional<Release> from_lower_bound(Release bound, const char* name, ImportReport& report) {
  report.assume(
      fmt::format("Kafka {} is inferred from {}, which is only a lower bound; change \"kafka\" if the "
                  "cluster runs a newer release",
                  bound.series(), name));
  bound.patch.reset();
  return bound;
}

std::optional<Release> shown_release(const ReleaseEvidence& evidence, Coordination mode, ImportReport& report,
                                     std::vector<Problem>& problems) {
  std::optional<Release> named = oldest_named(evidence.named, report);
  const auto exceeds_named = [&](const std::optional<Release>& bound) {
    return bound && (!named || series_of(*bound) > series_of(*named));
  };
  if (exceeds_named(evidence.metadata_version)) {
    if (named) {
      report.ignore(fmt::format("the release {}, which is older than the cluster's metadata.version", named->series()),
                    {}, named->origin);
    }
    return from_lower_bound(*evidence.metadata_version, "metadata.version", report);
  }
  // KRaft nodes follow metadata.version, so the key is a leftover there.
  if (mode != Coordination::kZookeeper || !exceeds_named(evidence.protocol_version)) return named;
  if (!named) return from_lower_bound(*evidence.protocol_version, "inter.broker.protocol.version", report);
  problems
      .emplace_back(ProblemCode::kUnsupportedRelease,
                    fmt::format("inter.broker.protocol.version: expected at most {0}, got {1}; a Kafka {0} broker does "
                                "not start",
                                named->series(), evidence.protocol_version->series()),
                    cluster::Advice(cluster::KafkaDocs::kUpgrade))
      .add_origin(evidence.protocol_version->origin);
  return named;
}

void check_mode_exists(const Release& release, Coordination mode, std::vector<Problem>& problems) {
  const bool zookeeper = mode == Coordination::kZookeeper;
  if (zookeeper ? series_of(release) < kFirstWithoutZookeeper : series_of(release) >= kFirstWithKraft) return;
  // The diagnosis reports it with the nodes that it affects.
  if (zookeeper && std::ranges::count(problems, ProblemCode::kModeMismatch, &Problem::code) > 0) return;
  problems
      .emplace_back(ProblemCode::kUnsupportedRelease,
                    fmt::format("the nodes are configured for {}, but the release is Kafka {}; they do not start",
                                zookeeper ? "ZooKeeper, which was removed in 4.0" : "KRaft, which was added in 2.8",
                                release.series()),
                    cluster::Advice(cluster::KafkaDocs::kUpgrade))
      .add_origin(release.origin);
}

}  // namespace
}  // namespace release_choice

ReleaseChoice choose_release(const ReleaseEvidence& evidence, cluster::Coordination mode, ImportReport& report,
                             std::vector<Problem>& problems) {
  using release_choice::series_of;
  constexpr const char* kRow = "Kafka release";
  const std::vector<Release> supported = release_choice::supported_series(mode);
  const std::string newest = supported.back().series();
  const char* const in_mode = mode == cluster::Coordination::kZookeeper ? "with ZooKeeper" : "with KRaft";
  if (evidence.has_newer_metadata) {
    report.assume(fmt::format("the release is newer than any that kraftsim knows; simulating Kafka {}", newest), {}, {},
                  kWithholdsPass);
    report.read(kRow, newest, Origin::assumed("the nearest that can be simulated"));
    return {newest, newest};
  }
  const std::optional<Release> shown = release_choice::shown_release(evidence, mode, report, problems);
  if (!shown) {
    report.assume(
        fmt::format("the Kafka release is unknown; simulating {}, the newest {}. Set \"kafka\" in the "
                    "scenario to the release that the cluster runs",
                    newest, in_mode));
    report.read(kRow, newest, Origin::assumed("the release is unknown"));
    return {"", newest, "", /*may_be_older=*/true};
  }
  release_choice::check_mode_exists(*shown, mode, problems);
  const auto later = std::ranges::upper_bound(supported, series_of(*shown), {}, series_of);
  const Release& nearest = later == supported.begin() ? *later : *std::prev(later);
  if (series_of(nearest) == series_of(*shown)) {
    const std::string stated =
        release_choice::patch_differs_from_series(*shown, mode) ? shown->text() : shown->series();
    report.read(kRow, shown->text(), shown->origin);
    return {stated, stated, shown->origin.kind == Origin::Kind::kAssumption ? shown->origin.source : ""};
  }
  const char* const relation = later == supported.begin() ? "older than any"
                               : later == supported.end() ? "newer than any"
                                                          : "not a";
  report.assume(fmt::format("Kafka {} is {} release that can be simulated {}; simulating {}", shown->series(), relation,
                            in_mode, nearest.series()),
                {}, shown->origin, kWithholdsPass);
  report.read(kRow, nearest.series(), Origin::assumed("the nearest to " + shown->series()));
  return {nearest.series(), nearest.series()};
}

}  // namespace kraftsim::tools
