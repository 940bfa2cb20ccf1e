// Each track is a "thread" of a "process", as the format has it. What may overlap is told as asynchronous slices, which
// the viewer lays beside each other.
#include "sim/report/trace/perfetto.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include "sim/observe/measure/jmx.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::report {
namespace {

using kraft::NodeId;
using kraft::Time;
using scenario::Document;

enum class Track : int { kRoles = 1, kProcess, kFenced, kController, kStory };

class TraceWriter {
 public:
  /// `group`: of the nodes of one run among those of all.
  TraceWriter(const scenario::RunResult& run, int group) : run_(run), group_(group) {}

  void write(std::string& out) {
    out_ = &out;
    name_groups();
    const measure::Measures& m = run_.measures;
    for (const measure::Stretch& role : m.roles) {
      const std::string epoch = role.epoch ? fmt::format(" of epoch {}", *role.epoch) : "";
      slice(role.node, Track::kRoles, role.what + epoch, role.from, role.to);
    }
    for (const measure::Stretch& off : m.processes) slice(off.node, Track::kProcess, off.what, off.from, off.to);
    for (const measure::Fenced& fenced : m.fencings) {
      slice(fenced.broker, Track::kFenced, "fenced", fenced.from, fenced.to);
    }
    for (const measure::Term& term : m.terms) {
      slice(kCluster, Track::kController, cluster::name(term.controller, run_.measures.naming()), term.from, term.to);
    }
    for (const measure::Struck& fault : m.faults) beside(kCluster, "fault", fault.fault, fault.at, fault.to);
    for (const measure::Missed& missed : m.missed) {
      beside(kCluster, "unavailability", "no " + line(missed.what), missed.from, missed.to);
    }
    for (const measure::Asked& asked : m.operations.asked) {
      const std::string error = asked.error.empty() ? "" : ": " + asked.error;
      beside(cluster::kClientNode, "operation", "metadata operation" + error, asked.at, asked.at + asked.took);
    }
    for (const measure::Entry& entry : m.story) {
      event(kCluster, "i", entry.text, entry.at, fmt::format(R"(,"tid":{},"s":"p")", static_cast<int>(Track::kStory)));
    }
    for (const measure::JmxSample& sample : m.jmx) {
      event(sample.node, "C", std::string(measure::jmx_metrics()[sample.metric].name), sample.at,
            fmt::format(R"(,"args":{{"value":{}}})", sample.value));
    }
  }

 private:
  static constexpr NodeId kCluster{0};  // stands for all nodes

  /// Times are in microseconds.
  static std::string micros(std::int64_t nanos) { return fmt::format("{}.{:03}", nanos / 1000, nanos % 1000); }

  void event(NodeId node, const char* phase, const std::string& name, Time at, const std::string& more) {
    constexpr int kNodes = 1'000'000;  // more than a run can have
    if (at < Time{}) at = Time{};
    *out_ += fmt::format("{}\n{{\"ph\":\"{}\",\"name\":{},\"pid\":{},\"ts\":{}{}}}",
                   out_->ends_with('[') ? "" : ",", phase, Document(name).dump(), group_ * kNodes + node.value(),
                   micros(kraft::nanos(at)), more);
  }
  [[nodiscard]] Time end(std::optional<Time> to) const { return to.value_or(Time{} + length()); }
  /// Of the run, from the scenario's time 0.
  [[nodiscard]] kraft::Duration length() const {
    return run_.began ? run_.simulated - run_.began->time_since_epoch() : run_.simulated;
  }

  void slice(NodeId node, Track track, const std::string& what, Time from, std::optional<Time> to) {
    const std::int64_t length = (end(to) - std::max(from, Time{})).count();
    event(node, "X", what, from, fmt::format(R"(,"tid":{},"dur":{})", static_cast<int>(track), micros(length)));
  }
  void beside(NodeId node, const char* kind, const std::string& what, Time from, std::optional<Time> to) {
    // A plain "id" is global to the trace, and would join the slices of different runs.
    const std::string id = fmt::format(R"(,"cat":"{}","id2":{{"local":"{:#x}"}})", kind, ++slices_);
    event(node, "b", what, from, id);
    event(node, "e", what, end(to), id);
  }

  void name_groups() {
    const std::string title = run_.coordination == cluster::Coordination::kKraft ? "KRaft" : "ZooKeeper";
    name(kCluster, "process_name", title + ": cluster", 0);
    name(cluster::kClientNode, "process_name", title + ": clients", 0);
    name(kCluster, "thread_name", "active controller", static_cast<int>(Track::kController));
    name(kCluster, "thread_name", "events", static_cast<int>(Track::kStory));
    std::vector<NodeId> nodes;
    for (const auto* stretches : {&run_.measures.roles, &run_.measures.processes}) {
      for (const measure::Stretch& stretch : *stretches) nodes.push_back(stretch.node);
    }
    for (const measure::Fenced& fenced : run_.measures.fencings) nodes.push_back(fenced.broker);
    for (const measure::JmxSample& sample : run_.measures.jmx) nodes.push_back(sample.node);
    std::ranges::sort(nodes);
    nodes.erase(std::unique(nodes.begin(), nodes.end()), nodes.end());
    for (const NodeId node : nodes) {
      name(node, "process_name", title + ": " + cluster::name(node, run_.measures.naming()), 0);
      name(node, "thread_name", "role", static_cast<int>(Track::kRoles));
      name(node, "thread_name", "process", static_cast<int>(Track::kProcess));
      name(node, "thread_name", "registration", static_cast<int>(Track::kFenced));
    }
  }
  void name(NodeId node, const char* what, const std::string& name, int track) {
    event(node, "M", what, Time{}, fmt::format(R"(,"tid":{},"args":{{"name":{}}})", track, Document(name).dump()));
  }

  const scenario::RunResult& run_;
  int group_;
  int slices_ = 0;
  std::string* out_ = nullptr;
};

}  // namespace

std::string perfetto(std::span<const scenario::RunResult> runs) {
  std::string out = R"({"displayTimeUnit":"ms","traceEvents":[)";
  int group = 0;
  for (const scenario::RunResult& run : runs) TraceWriter(run, group++).write(out);
  return out + "\n]}\n";
}

}  // namespace kraftsim::report
