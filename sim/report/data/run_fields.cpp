// Times are on the clock of the timeline, whose zero is the scenario's time 0.
#include "sim/report/data/run_fields.hpp"

#include "sim/analysis/experiment/summary.hpp"
#include "sim/observe/narrative/round_text.hpp"
#include "sim/report/engine_notes.hpp"
#include "sim/report/sweep_notes.hpp"

namespace kraftsim::report {
namespace {

/// The schemas of which the phases of a failover satisfy one: that of a metadata mode, or of the ZooKeeper ensemble.
scenario::Document phase_sets() {
  scenario::Document sets = scenario::Document::array();
  const auto add = [&](std::span<const cluster::Phase> phases) {
    scenario::Document& names = sets.emplace_back()["propertyNames"]["enum"];
    for (const cluster::Phase phase : phases) names.push_back(line(phase));
  };
  using enum cluster::Coordination;
  for (const cluster::Coordination mode : {kKraft, kZookeeper, kMigration}) add(phases_of(mode));
  add(ensemble_phases());
  return sets;
}

}  // namespace

Fields timeout_fields() {
  using cluster::Reason;
  return {field("kind", "a stable name, such as timeout, rejection or down", &Reason::kind),
          field("request", "the request that failed", &Reason::request),
          field("key", "the configuration key of the timeout", &Reason::key),
          field("error", "Kafka's name of the error", &Reason::error),
          field("timeout_ns", "the timeout that expired", &Reason::timeout),
          field("peer", "the other node", &Reason::peer)};
}

Fields timeline_fields() {
  using measure::Entry;
  return {field("at_ns", "when it began", &Entry::at).key(),
          field("kind", "the type of the event", &Entry::kind).key("event"),
          field("nodes", "the nodes involved", &Entry::nodes),
          field("text", "the event as a sentence", &Entry::text),
          field("cause", "the row of the entry that caused it", &Entry::cause),
          field("faults", "its causes, as rows of the table faults", &Entry::faults),
          field("duration_ns", "its duration, if it has one", &Entry::duration),
          field("lower_bound", "whether it had not ended with the run", &Entry::open),
          field("count", "how many nodes, partitions or records it affected", &Entry::count),
          field("total", "out of how many", &Entry::total),
          rows("timeouts", "the timeouts and errors involved", &Entry::reasons, timeout_fields())};
}

Fields failover_fields(const Fields& of_round) {
  using measure::ElectionRound;
  using measure::Failover;
  using measure::RoundVote;
  const Fields round{
      field("at_ns", "when it began", &ElectionRound::at).key("round_at_ns"),
      field("type", "the kind of round, such as a pre-vote", &ElectionRound::type),
      field("candidate", "the node that asked for votes", &ElectionRound::candidate),
      field("epoch", "the epoch of the request", &ElectionRound::epoch),
      field("trigger", "what started it", &ElectionRound::trigger),
      field("won", "whether it gained a majority", &ElectionRound::won),
      rows("votes", "the answer of each voter", &ElectionRound::votes,
           {field("voter", "the node", &RoundVote::voter), field("result", "its answer", &RoundVote::result),
            field("after_ns", "time from the request to the answer", &RoundVote::after)}),
      field("text", "the round as a sentence", [](const ElectionRound& its, const measure::Measures& measures) {
        return round_text(its, measures.naming());
      })};
  return {field("fault", "the fault that preceded it", &Failover::fault),
          field("fault_at_ns", "the time from which its phases are measured", &Failover::fault_at).key(),
          field("cause", "why the leader was replaced", &Failover::cause),
          field("epochs", "epochs that it used", &Failover::epochs),
          field("elections", "epochs that had a candidate", &Failover::elections),
          field("leader", "the new leader", &Failover::leader),
          field("phases", "by phase, the time until it was reached; null if it was not",
                [](const Failover& failover, const ReportedPhases& reported) {
                  Named<std::optional<kraft::Duration>> phases;
                  for (const cluster::Phase phase : reported.phases)
                    phases.emplace_back(line(phase), failover.at(phase));
                  return phases;
                })
              .where("anyOf", phase_sets()),
          field("previous_leader", "the leader before it", &Failover::previous_leader),
          field("epoch", "the new leader's epoch", &Failover::epoch),
          field("faults", "its causes, as rows of the table faults", &Failover::faults),
          rows("rounds", "each attempt to be elected", &Failover::rounds, round + of_round)};
}

Fields failover_tables(const Fields& columns) {
  using measure::Measures;
  const auto of_mode = [](const Measures& measures) { return ReportedPhases{phases_of(measures.coordination)}; };
  const auto of_ensemble = [] { return ReportedPhases{{ensemble_phases().begin(), ensemble_phases().end()}}; };
  return with(of_mode, {rows("failovers", "each change of the active controller", &Measures::failovers, columns)}) +
         with(of_ensemble,
              {rows("ensemble_failovers", "each change of ZooKeeper's leader", &Measures::ensemble, columns)});
}

Fields expectation_fields() {
  using scenario::ExpectationResult;
  return {field("text", "the expectation", &ExpectationResult::text),
          field("observed_ns", "the observed value, if it is a duration", &ExpectationResult::observed_ns),
          field("observed", "any other observation", &ExpectationResult::observed),
          field("passed", "whether it passed; null if that is inconclusive", &ExpectationResult::held),
          field("lower_bound", "whether the observed value is only a lower bound", &ExpectationResult::lower_bound)};
}

Fields not_modelled_fields() {
  return {field("mechanism", "a stable name of the behaviour", &measure::NotModelled::mechanism),
          field("text", "what is missing, as a sentence", &measure::NotModelled::text)};
}

Fields ending_fields() {
  using scenario::RunResult;
  return {verdict_field(field("verdict", "the outcome of the run", &RunResult::verdict)),
          field("invariant", "the violated invariant", &RunResult::invariant),
          field("detail", "the violation, or why the run is inconclusive", &RunResult::detail),
          field("reason", "the code of the reason for an inconclusive run",
                [](const RunResult& run) {
                  return only_if(run.verdict == scenario::Verdict::kInconclusive, run.reason.code);
                }),
          digest_field("hash of all events; identical runs have identical digests", &RunResult::digest)};
}

Fields engine_fields() {
  using cluster::ClusterSpec;
  return {field("engine", "the engine of the controllers, or mixed",
                [](const ClusterSpec& spec) { return engine_name(spec); }),
          field("controller_engines", "the engine of each controller; empty if all are native",
                [](const ClusterSpec& spec) {
                  Named<std::string> engines;
                  for (const cluster::NodeSpec& node : spec.coordinators) {
                    if (uses_external_engine(spec))
                      engines.emplace_back(name(node.id, spec.naming()), line(node.engine));
                  }
                  return engines;
                })};
}

Fields engine_run_fields() {
  using check::KnownBugHit;
  using external::EngineBuild;
  using scenario::RunResult;
  const auto spec = [](const scenario::Scenario& scenario, const RunResult& run) -> const cluster::ClusterSpec& {
    return scenario.spec(run.coordination);
  };
  return with(spec, engine_fields()) +
         Fields{field("engine_release", "the release of Kafka that ran", &RunResult::engine_release),
                rows("engine_builds", "the builds of Kafka that ran", &RunResult::engine_builds,
                     {field("release", "its release", &EngineBuild::release),
                      field("jars", "hash of its jars", &EngineBuild::jars),
                      field("local", "whether it is from --kafka-home", &EngineBuild::is_local),
                      field("program", "the program that replaced the JVM", &EngineBuild::program)}),
                field("engine_steps", "steps that Kafka's code took", &RunResult::engine_steps),
                rows("known_bugs", "the known Kafka bugs that the run triggered", &RunResult::known_bugs,
                     {field("name", "its name", &KnownBugHit::name),
                      field("summary", "what it does", &KnownBugHit::summary),
                      field("invariant", "the invariant that it violated", &KnownBugHit::invariant),
                      field("detail", "the first violation", &KnownBugHit::detail),
                      field("first_at_ns", "time of that violation", &KnownBugHit::first_at),
                      field("count", "number of violations", &KnownBugHit::count),
                      field("affects_safety", "whether it ends a run", &KnownBugHit::affects_safety)})};
}

Fields different_roles_fields() {
  const Fields roles{
      field("configuration", "the position of the configuration", [](const std::size_t& position) { return position; }),
      field("times", "how often the fault was injected", &RolesHit::times),
      field("broker", "how often it hit a broker", &RolesHit::broker),
      field("dedicated_controller", "how often it hit a dedicated controller", &RolesHit::dedicated_controller),
      field("active_controller", "how often it hit the active controller", &RolesHit::active_controller)};
  return {field("fault", "the fault", &SidesDiffer::fault),
          record(
              "baseline", "what it hit in the baseline",
              [](const SidesDiffer& one) { return std::pair(one.baseline, one.roles.baseline); }, roles),
          record(
              "variant", "what it hit in the variant",
              [](const SidesDiffer& one) { return std::pair(one.variant, one.roles.variant); }, roles),
          field("text", "the difference as a sentence", &SidesDiffer::text)};
}

Named<std::uint64_t> marker_counts(const check::MarkerCounts& counts) {
  Named<std::uint64_t> named;
  for (std::size_t i = 0; i < check::kMarkers; ++i) named.emplace_back(check::marker_names()[i].name, counts[i]);
  return named;
}

Fields percentile_fields() {
  const auto value = [](std::optional<measure::Sample> Percentiles::* member, bool is_lower_bound) {
    return [=](const Percentiles& all) {
      const std::optional<measure::Sample>& sample = all.*member;
      return sample ? only_if(sample->open == is_lower_bound, sample->value) : std::nullopt;
    };
  };
  return {field("p50", "the median", value(&Percentiles::p50, false)),
          field("p99", "the 99th percentile", value(&Percentiles::p99, false)),
          field("p50_at_least", "the median, if it is only a lower bound", value(&Percentiles::p50, true)),
          field("p99_at_least", "the 99th percentile, if it is only a lower bound", value(&Percentiles::p99, true))};
}

}  // namespace kraftsim::report
