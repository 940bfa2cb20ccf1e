// The answer for the whole cluster does not depend on what is simulated in detail: clients, sleeping classes,
// direct copies, shared canaries, the sample of partitions, or the order of topics.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/model/data/data_plane.hpp"
#include "sim/observe/measure/catalogue/metrics.hpp"
#include "sim/run/runner.hpp"
#include "tests/sim/properties/generator.hpp"

namespace kraftsim::properties::canaries {
namespace {

using measure::Measures;
using Outcome = std::function<Measures(std::uint64_t seed)>;

/// Two values agree if they differ by at most this much, or by a tenth.
struct Tolerance {
  const char* metric;
  std::int64_t absolute;
};
constexpr std::int64_t kSecond = 1'000'000'000;
const std::vector<Tolerance> kOfPartitions{{"unavailable_partitions_longest", kSecond},
                                           {"unavailable_acks_all_longest", kSecond},
                                           {"partitions_with_loss", 0}};
const std::vector<Tolerance> kOfClients{{"unavailable_writing_longest", kSecond}, {"late_writes_ppm", 10'000}};

Outcome outcome_of(const Document& document, Coordination mode, bool sleeps = true) {
  return [scenario = read(document), mode, sleeps](std::uint64_t seed) {
    scenario::Run run(scenario, mode, seed, {});
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): no user of Run may change its cluster
    if (!sleeps) const_cast<model::Cluster&>(run.cluster()).data().never_sleep();
    return run.finish({}).measures;
  };
}

std::int64_t value_of(const Measures& measures, const char* metric) {
  const std::vector<std::int64_t> samples = measure::find_metric(metric)->samples(measures);
  return samples.empty() ? 0 : std::ranges::max(samples);
}

/// The two sides draw different latencies, so they differ only if they do so in one direction for five seeds.
void check_agreement(const Outcome& one, const Outcome& other, const std::vector<Tolerance>& tolerances) {
  constexpr std::int64_t kSeeds = 5;
  std::vector<std::int64_t> signs(tolerances.size());
  for (std::int64_t seed = 1; seed <= kSeeds; ++seed) {
    const Measures first = one(static_cast<std::uint64_t>(seed));
    const Measures second = other(static_cast<std::uint64_t>(seed));
    for (std::size_t i = 0; i < tolerances.size(); ++i) {
      const std::int64_t a = value_of(first, tolerances[i].metric);
      const std::int64_t b = value_of(second, tolerances[i].metric);
      if (std::abs(a - b) > std::max(tolerances[i].absolute, std::max(a, b) / 10)) signs[i] += a < b ? 1 : -1;
      INFO(std::string(tolerances[i].metric), ": ", a, " and ", b);
      CHECK(std::abs(signs[i]) < kSeeds);
    }
    if (std::ranges::none_of(signs, [&](std::int64_t sign) { return std::abs(sign) == seed; })) return;
  }
}

Document without_workload(std::uint64_t seed, Coordination mode) {
  Document document = faulty_scenario(seed, mode);
  document["workload"] = Document::array();
  return document;
}

/// More partitions than a sample has, in topics that fail differently.
Document with_many_partitions(std::uint64_t seed, Coordination mode) {
  Document document = faulty_scenario(seed, mode);
  document["cluster"]["topics"] = Document::parse(R"([
    {"names": ["small"], "partitions": 30, "replication": 3, "min_insync_replicas": 2},
    {"names": ["large"], "partitions": 90, "replication": 2, "min_insync_replicas": 2}])");
  document["workload"] = Document::parse(R"([{"clients": {"producers": 1}}])");
  return document;
}

TEST_CASE("clients do not change the availability of partitions") {
  for_each_case(25, without_workload, [](const Document& document, Coordination mode, std::uint64_t) {
    Document with_clients = document;
    with_clients["workload"].push_back({{"clients", {{"producers", 1}, {"consumers", 1}}}});
    check_agreement(outcome_of(document, mode), outcome_of(with_clients, mode), kOfPartitions);
  });
}

TEST_CASE("classes that sleep have the outages of classes that never do") {
  for_each_case(25, without_workload, [](const Document& document, Coordination mode, std::uint64_t) {
    check_agreement(outcome_of(document, mode), outcome_of(document, mode, /*sleeps=*/false), kOfPartitions);
  });
}

/// Enough brokers for direct copies, and clients on all partitions.
Document with_eight_brokers(std::uint64_t seed, Coordination mode) {
  Document document = faulty_scenario(seed, mode);
  document["cluster"]["brokers"]["count"] = 8;
  document["workload"][0]["clients"].erase("partitions");
  // A new class that never sleeps would show the race of its replicas to learn of it.
  document["workload"] = Document::array({document["workload"][0]});
  return document;
}

TEST_CASE("direct copies give the outages and the losses of Fetch requests") {
  std::vector<Tolerance> tolerances = kOfPartitions;
  tolerances.insert(tolerances.end(), kOfClients.begin(), kOfClients.end());
  tolerances.push_back({"unavailable_reading_longest", kSecond});
  tolerances.push_back({"records_lost", 10});
  for_each_case(15, with_eight_brokers, [&](const Document& document, Coordination mode, std::uint64_t) {
    check_agreement(outcome_of(document, mode), outcome_of(document, mode, /*sleeps=*/false), tolerances);
  });
}

TEST_CASE("direct copies give the latencies of Fetch requests, with fewer events") {
  for (const char* const library : {"java", "librdkafka"}) {
    for (const char* const every : {"250ms", "2ms"}) {
      Document document = Document::parse(R"({"version": 1, "description": "healthy", "duration": "10s",
        "cluster": {"brokers": {"count": 12}, "topics": [{"count": 50, "partitions": 12, "replication": 3}]},
        "network": {"latency": {"p50": "1ms", "p99": "3ms"}},
        "workload": [{"clients": {"producers": 1, "consumers": 1}}]})");
      document["workload"][0]["clients"].update({{"library", library}, {"every", every}});
      const auto run = [scenario = read(document)](bool sleeps) {
        scenario::Run its(scenario, Coordination::kKraft, 1, {});
        // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): no user of Run may change its cluster
        if (!sleeps) const_cast<model::Cluster&>(its.cluster()).data().never_sleep();
        return its.finish({});
      };
      const scenario::RunResult direct = run(true);
      const scenario::RunResult fetched = run(false);
      CHECK(direct.events < fetched.events * 3 / 4);
      for (const char* const metric : {"produce_latency", "end_to_end_latency"}) {
        const std::vector<std::int64_t> one = measure::find_metric(metric)->samples(direct.measures);
        const std::vector<std::int64_t> other = measure::find_metric(metric)->samples(fetched.measures);
        for (const std::size_t percent : {10U, 50U, 90U}) {
          INFO(std::string(library), " ", std::string(every), " ", std::string(metric), " p", percent);
          const auto at = [&](const auto& all) { return static_cast<double>(all.at(all.size() * percent / 100)); };
          CHECK(at(one) == doctest::Approx(at(other)).epsilon(0.1));
        }
      }
    }
  }
}

/// The time for which partitions could not acknowledge writes, summed over them and over some seeds.
double partition_seconds(const Outcome& outcome) {
  constexpr std::uint64_t kSeeds = 6;
  double sum = 0;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const measure::Availability availability = outcome(seed).availability.value_or(measure::Availability{});
    for (const measure::PartitionOutage& outage : availability.outages) {
      sum += static_cast<double>(outage.group.partitions * outage.longest.count()) / kSecond;
    }
  }
  return sum;
}

TEST_CASE("shared canaries give the waits of separate ones") {
  for (const char* const changes : {
           R"({"latency": "600ms"})", R"({"loss": 0.1})",
           R"({"latency": "600ms", "then": {"at": "9s", "crash": {"node": "broker:2"}}})",
           R"({"latency": "900ms", "then": {"at": "9s", "pause": {"node": "broker:1", "for": "4s"}}})",
           R"({"loss": 0.4, "lag": 3000})",  // the lender's leader shrinks the ISRs
       }) {
    Document damage = Document::parse(changes);
    Document document = Document::parse(R"({"version": 1, "description": "one bad link", "duration": "30s",
      "cluster": {"brokers": {"count": 8}, "topics": [{"count": 20, "partitions": 12, "replication": 3}]},
      "faults": [{"at": "2s", "bad_link": {"from": "broker:1", "to": "brokers", "both": true, "for": "20s"}}]})");
    if (damage.contains("then")) document["faults"].push_back(damage["then"]);
    if (damage.contains("lag")) document["cluster"]["brokers"]["config"]["replica.lag.time.max.ms"] = damage["lag"];
    damage.erase("then");
    damage.erase("lag");
    document["faults"][0]["bad_link"].update(damage);
    for (const Coordination mode : {Coordination::kKraft, Coordination::kZookeeper}) {
      INFO(std::string(changes), " ", line(mode));
      document["coordination"] = line(mode);
      const double separate = partition_seconds(outcome_of(document, mode, /*sleeps=*/false));
      CHECK(separate > 1000);
      CHECK(partition_seconds(outcome_of(document, mode)) == doctest::Approx(separate).epsilon(0.1));
    }
  }
}

TEST_CASE("the sample of partitions gives the figures of all") {
  for_each_case(10, with_many_partitions, [](const Document& document, Coordination mode, std::uint64_t) {
    Document on_all = document;
    on_all["workload"][0]["clients"]["partitions"] = 120;
    check_agreement(outcome_of(document, mode), outcome_of(on_all, mode), kOfClients);
  });
}

TEST_CASE("the order of topics does not change the figures of clients") {
  for_each_case(10, with_many_partitions, [](const Document& document, Coordination mode, std::uint64_t) {
    Document reversed = document;
    std::swap(reversed["cluster"]["topics"][0], reversed["cluster"]["topics"][1]);
    check_agreement(outcome_of(document, mode), outcome_of(reversed, mode), kOfClients);
  });
}

}  // namespace
}  // namespace kraftsim::properties::canaries
