// What is put in is read by the ordinary reader, as the only fault of the scenario that is run.
#include "sim/run/simulation.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {
namespace {

constexpr Duration kNext{1};

Scenario read(const Simulation::Source& source) {
  return read_text(source.text, source.path, {.overrides = source.overrides, .only = {}});
}

/// Without what ends a run early because its last fault is over.
Simulation::Source open_ended(Simulation::Source source) {
  const Scenario scenario = read(source);
  if (scenario.stop_at_first_failover) source.overrides.push_back({"/stop_at_first_failover", "false"});
  if (scenario.liveness && scenario.liveness->after_last_fault) {
    source.overrides.push_back({"/liveness/after", "\"duration\""});
  }
  return source;
}

/// Adds an item to a list of the scenario that has `size` items, and may then be absent.
Override appended(std::string_view list, std::size_t size, const std::string& item) {
  if (size == 0) return {fmt::format("/{}", list), "[" + item + "]"};
  return {fmt::format("/{}/{}", list, size), item};
}

/// About the fault alone, wherever it was put to be read.
ScenarioError mistake(std::string pointer, std::string message, std::string suggestion = {}) {
  return ScenarioError({{"<fault>", 0, 0, std::move(pointer), std::move(message), std::move(suggestion)}});
}

std::string_view name_of(world::ProcessState state) {
  switch (state) {
    case world::ProcessState::kDown: return "down";
    case world::ProcessState::kUp: return "up";
    case world::ProcessState::kPaused: return "paused";
  }
  return {};
}

template <class Value>
Document or_null(const std::optional<Value>& value) {
  return value ? Document(*value) : Document();
}

}  // namespace

Simulation::Simulation(Source source, std::uint64_t seed, const std::optional<std::string>& coordination,
                       const Stop& stop, external::LogLevel engine_log)
    : source_(open_ended(std::move(source))),
      scenario_(std::make_shared<const Scenario>(read(source_))),
      faults_(scenario_->faults.size()),
      reseedings_(scenario_->reseed.size()),
      seed_(seed),
      engine_log_(engine_log),
      coordination_(choose(*scenario_, coordination)),
      run_(*scenario_, coordination_, seed, {.keep_going = {}, .engine_log = engine_log}) {
  while (!run_->began()) {
    run_.step_until(kraft::kNever);
    if (run_->is_over()) break;
    if (stop && stop()) return;
  }
  run_to(zero(), stop);
}

Simulation::Simulation(const Simulation& other, const Stop& stop)
    : source_(other.source_),
      scenario_(other.scenario_),
      faults_(other.faults_),
      reseedings_(other.reseedings_),
      seed_(other.seed_),
      engine_log_(other.engine_log_),
      coordination_(other.coordination_),
      run_(other.run_, stop),
      next_(other.next_),
      wall_(other.wall_) {}

Simulation Simulation::fork(std::uint64_t seed, const Stop& stop) const {
  if (is_over()) return {*this, stop};  // nothing is drawn any more
  const Duration now = std::max(Duration{}, next_ - zero());
  Source source = source_;
  source.overrides.push_back(
      appended("reseed", reseedings_, Document{{"at", duration_value(now)}, {"seed", std::to_string(seed)}}.dump()));
  if (now == Duration{}) return {std::move(source), seed_, line(coordination_), stop, engine_log_};
  Simulation other(*this, stop);
  other.source_ = std::move(source);
  ++other.reseedings_;
  other.run_.add(Reseeding{.at = Time(now), .seed = seed});
  return other;
}

void Simulation::run_to(Time until, const Stop& stop) {
  const auto began = std::chrono::steady_clock::now();
  bool stopped = false;
  while (!stopped && run_.step_until(until - kNext)) {
    next_ = run_->plane().world().now() + kNext;
    stopped = stop && stop();
  }
  if (!stopped && !run_->is_over()) next_ = std::max(next_, until);
  wall_ += std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now() - began);
}

Time Simulation::absolute(std::int64_t time_ns) const {
  return Duration(time_ns) < kraft::kNever - zero() ? zero() + Duration(time_ns) : kraft::kNever;
}

void Simulation::run_until(std::int64_t time_ns, const Stop& stop) { run_to(absolute(time_ns), stop); }

std::string Simulation::step() {
  run_.trace();
  run_.step_until(kraft::kNever);
  next_ = std::max(next_, run_->plane().world().now() + kNext);
  std::string text;
  for (const engine::TraceEntry& entry : run_.take_trace()) {
    text += (text.empty() ? "" : "\n") + line(entry, zero());
  }
  return text;
}

// ---- faults ----

cluster::Fault Simulation::read_fault(const std::string& text) const {
  Source alone = source_;
  alone.overrides.push_back({"/faults", "[" + text + "]"});
  try {
    return read(alone).faults.at(0);
  } catch (const ScenarioError& error) {
    std::vector<Diagnostic> diagnostics = error.diagnostics();
    for (Diagnostic& diagnostic : diagnostics) {
      const std::string_view place = "/faults/0";
      if (diagnostic.pointer.starts_with(place)) diagnostic.pointer.erase(0, place.size());
      diagnostic.path = "<fault>";
    }
    throw ScenarioError(std::move(diagnostics));
  }
}

std::string Simulation::inject(const std::string& text, const Stop& stop) {
  if (run_->is_over()) throw mistake({}, "cannot inject a fault: the run has ended");
  if (run_->is_healing())
    throw mistake({}, "cannot inject a fault: the cluster has been healed for the liveness check");
  const Document stated = try_parse_document(text);
  if (stated.is_discarded()) throw mistake({}, "expected a fault in JSON, got invalid JSON");
  if (stated.contains("between"))
    throw mistake("/between", "a random time is not supported here; use \"at\", or omit it to inject the fault now");
  Document item;
  item["at"] = duration_value(next_ - zero());
  if (stated.is_object()) item.update(stated);
  const std::string written = stated.is_object() ? item.dump() : text;
  const cluster::Fault fault = read_fault(written);
  const Time strikes = zero() + fault.at.time_since_epoch();
  if (strikes < next_) {
    throw mistake("/at", fmt::format("{} is in the past; the current time is {}",
                                     kraft::line(fault.at.time_since_epoch()), kraft::line(next_ - zero())));
  }
  source_.overrides.push_back(appended("faults", faults_, written));
  ++faults_;
  run_.add(fault);
  if (fault.condition) return fmt::format("when {}: {}", line(*fault.condition), line(fault.action));
  if (strikes > next_) return fmt::format("at {}: {}", kraft::line(fault.at.time_since_epoch()), line(fault.action));
  run_to(next_ + kNext, stop);
  const cluster::Injected* done = run_->last_stroke();
  if (done == nullptr) return {};  // stopped before
  return done->nodes.empty() ? done->text : tell(done->action, cluster::Telling(done->nodes, naming()));
}

// ---- looking ----

std::optional<std::string> Simulation::active_controller() const {
  for (const auto& node : run_->plane().node_states(cluster::ControlPlane::Counts::kSkip)) {
    if (node.is_active_controller) return cluster::name(node.node, naming());
  }
  return std::nullopt;
}

std::string Simulation::state() const {
  const auto name = [this](cluster::NodeId node) { return cluster::name(node, naming()); };
  Document nodes = Document::object();
  for (const auto& node : run_->plane().states()) {
    Document& state = nodes[name(node.node)];
    state["process"] = name_of(node.process);
    state["role"] = node.role.empty() ? Document() : Document(node.role);
    state["epoch"] = or_null(node.epoch);
    state["log_end_offset"] = or_null(node.log_end);
    state["high_watermark"] = or_null(node.committed);
    state["controller"] = node.controller ? Document(name(*node.controller)) : Document();
    state["metadata_offset"] = or_null(node.metadata);
    state["fenced"] = or_null(node.fenced);
  }
  const std::string broken = run_->broken();
  const Document state{{"time_ns", time_ns()},
                       {"over", is_over()},
                       {"broken", broken.empty() ? Document() : Document(broken)},
                       {"active_controller", or_null(active_controller())},
                       {"nodes", std::move(nodes)}};
  return state.dump();
}

// ---- the end ----

RunResult Simulation::finish(const Stop& stop) {
  run_to(kraft::kNever, stop);
  RunResult result = run_->result();
  result.wall = wall_;
  return result;
}

}  // namespace kraftsim::scenario
