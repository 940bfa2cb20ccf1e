// What of a real cluster means something here, and how a scenario says it.
#include "sim/ops/import/import.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/metadata/feature_control.hpp"
#include "sim/cluster/quorum_mistakes.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/role_settings.hpp"
#include "sim/ops/import/anonymise.hpp"
#include "sim/ops/quorum/config_problems.hpp"
#include "sim/ops/quorum/quorum_output.hpp"
#include "sim/ops/storage/topic_checkpoint.hpp"
#include "sim/ops/storage/zookeeper_cluster.hpp"
#include "sim/ops/storage/zookeeper_data.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/versions.hpp"
#include "sim/support/document.hpp"

namespace kraftsim::tools {
namespace {

namespace fs = std::filesystem;
using cluster::KeyRole;
using kraft::NodeId;
using kraft::metadata::ResourceType;
using scenario::Document;

kraft::metadata::ConfigResource all_brokers() { return {ResourceType::kBroker, ""}; }

/// Racks are given to nodes in turn: the shortest list that gives each node its own.
std::vector<std::string> in_turn(std::vector<std::string> racks) {
  for (std::size_t period = 1; period < racks.size(); ++period) {
    bool repeats = true;
    for (std::size_t i = period; i < racks.size(); ++i) repeats = repeats && racks[i] == racks[i - period];
    if (repeats) return {racks.begin(), racks.begin() + static_cast<std::ptrdiff_t>(period)};
  }
  return racks;
}

class Import {
 public:
  Import(const std::vector<fs::path>& paths, ImportOptions options) : options_(options) {
    read(paths);
    if (!with_zookeeper_) find_controllers();
    find_brokers();
    take_settings();
  }

  /// From the nodes' configurations alone.
  explicit Import(const Quorum& quorum) : quorum_{.nodes = {}, .voters = quorum.voters, .dynamic = quorum.dynamic} {
    for (const QuorumNode& node : quorum.members()) {
      if (!node.is_controller() && !node.settings.has("process.roles", "broker")) continue;
      quorum_.nodes.push_back({.path = node.path, .id = node.id, .settings = node.settings});
    }
    tell_apart();
    find_controllers();
    find_brokers();
    take_settings();
  }

  [[nodiscard]] const std::vector<Problem>& timeout_conflicts() const { return timeout_conflicts_; }

  Imported run() {
    Document cluster = Document::object();
    if (with_zookeeper_) {
      cluster["zookeeper"] = servers();
    } else {
      cluster["controllers"] = controllers();
      is_combined_ = is_combined();
      if (is_combined_) cluster["combined"] = true;
    }
    cluster["brokers"] = brokers();
    state_controller_min_isr(cluster);
    if (Document shapes = topics(); !shapes.empty()) cluster["topics"] = std::move(shapes);
    if (!exceptions_.empty()) cluster["nodes"] = std::move(exceptions_);
    if (broker_count() == 0) note("no broker has registered: the controllers are alone");
    leave_aside();
    Document document{{"version", 1},
                      {"name", "imported"},
                      {"description", description()},
                      {"duration", "60s"}};
    if (with_zookeeper_) document["coordination"] = "zookeeper";
    if (const std::string version = release(); !version.empty()) document["kafka"] = version;
    document["cluster"] = std::move(cluster);
    if (broker_count() > 0) {
      const Document load = new_topics(document["cluster"].value("topics", Document::array()));
      document["workload"] = Document::array({{{"create_topics", load}}});
    }
    document["faults"] =
        Document::array({{{"at", "10s"}, {"crash", {{"node", "active_controller"}, {"restart_after", "20s"}}}}});
    std::string text = scenario::text_of(document);
    try {
      const scenario::Scenario read =
          scenario::read_text(text, "the scenario", {.overrides = {}, .only = {}, .simulation_warnings = false});
      std::set<std::string> said;  // once, whichever nodes it is about; and what the files were found to have before
      for (const Problem& mistake : cluster::mistakes_in_files(read.clusters.front())) said.insert(line(mistake));
      for (const bool can_add : {false, true}) {
        if (quorum_.voters.size() == 2) said.insert(line(cluster::two_voters(can_add)));
      }
      for (const scenario::Diagnostic& warning : read.warnings) {
        const std::string key = warning.pointer.substr(warning.pointer.rfind('/') + 1);
        const bool is_setting = key.find('.') != std::string::npos;
        if (!said.insert(is_setting ? key : warning.message).second) continue;
        problems_.push_back(is_setting ? timeout_conflict(key, warning.message, read.clusters.front())
                                       : Problem{warning.message});
        if (is_setting) timeout_conflicts_.push_back(problems_.back());
      }
    } catch (const scenario::ScenarioError& error) {
      throw FileError(fmt::format("this cluster cannot be simulated:\n{}", error.what()));
    }
    std::string checkpoint;
    if (!options_.checkpoint.empty() && state_ != nullptr && document["cluster"].contains("topics")) {
      checkpoint = topic_checkpoint(*state_, options_.anonymous);
      document["cluster"].erase("topics");
      document["cluster"]["checkpoint"] = options_.checkpoint;
      text = scenario::text_of(document);
    }
    return {std::move(text),      std::move(checkpoint), std::move(notes_),
            std::move(problems_), assumed_brokers_ == 0, state_ != nullptr || !deployment_.topics.empty()};
  }

 private:
  void note(std::string text) {
    if (!text.empty() && std::ranges::find(notes_, text) == notes_.end()) notes_.push_back(std::move(text));
  }

  /// It is a problem only if the given files show that a broker's session expires between two heartbeats.
  [[nodiscard]] Problem timeout_conflict(const std::string& key, const std::string& message,
                                         const cluster::ClusterSpec& spec) const {
    constexpr std::string_view kInterval = "broker.heartbeat.interval.ms";
    constexpr std::string_view kSessionTimeout = "broker.session.timeout.ms";
    const auto value = [](const cluster::NodeSpec& node, std::string_view name) {
      if (const auto set = node.config.find(name); set != node.config.end()) return set->second;
      return std::ranges::find(scenario::known_keys(), name, [](const auto& known) { return known.key.name; })
          ->key.default_value;
    };
    const bool knows_session = std::ranges::any_of(quorum_.nodes, [&](const QuorumNode& node) {
      return node.is_controller() && !has_placeholder(node.settings.value(kSessionTimeout));
    });
    const bool expires = key == kInterval && knows_session && std::ranges::any_of(spec.brokers, [&](const auto& node) {
                           return value(node, kInterval) >= value(spec.coordinators.front(), kSessionTimeout);
                         });
    return {fmt::format("{}: {}", key, message),
            {},
            expires ? Problem::Severity::kProblem : Problem::Severity::kWarning};
  }

  // ---- reading ----

  void read(const std::vector<fs::path>& paths) {
    std::vector<QuorumNode> nodes;
    std::vector<fs::path> settings;
    std::vector<fs::path> outputs;
    std::vector<fs::path> zookeeper;
    std::vector<fs::path> all;
    for (const fs::path& path : paths) std::ranges::move(look_into(path), std::back_inserter(all));
    for (const fs::path& path : all) {
      std::error_code error;
      if (is_zookeeper_data(path)) {
        zookeeper.push_back(path);
      } else if (fs::exists(path / "meta.properties", error)) {
        nodes.push_back(read_log_dir(path));
      } else if (fs::is_directory(path, error) || path.extension() == ".checkpoint" || path.extension() == ".log") {
        nodes.push_back({.path = path.string(), .metadata = read_cluster_state(path)});
      } else {
        (is_deployment(path) ? settings : outputs).push_back(path);
      }
    }
    deployment_ = read_deployment(settings);
    if (const auto unread = add_settings_in_log_dirs(all, deployment_); !unread.empty()) {
      note(fmt::format("found but not read: {}; name the file that the node uses",
                       options_.anonymous ? "several configurations" : fmt::format("{}", fmt::join(unread, ", "))));
    }
    std::ranges::for_each(deployment_.notes, [&](const std::string& text) { note(text); });
    described_ = read_quorum_output(outputs);
    read_zookeeper(zookeeper, nodes);
    quorum_ = make_quorum(std::move(nodes), std::move(deployment_.nodes), described_);
    quorum_.releases = deployment_.releases;
    state_ = quorum_.newest_metadata();
    for (const QuorumNode& node : quorum_.nodes) {
      if (state_ == nullptr && !node.unreadable.empty()) throw FileError(node.unreadable);
      if (node.settings.empty() || node.is_controller() || node.settings.has("process.roles", "broker")) continue;
      if (with_zookeeper_ && !node.settings.contains("process.roles")) continue;
      throw FileError(node.path + ": process.roles is neither \"controller\" nor \"broker\", and no zookeeper.connect "
                                  "is set");
    }
    if (options_.anonymous) anonymise(quorum_);
    if (with_zookeeper_) {
      find_refused_values(quorum_, problems_);
    } else {
      problems_ = find_problems(quorum_);
    }
    tell_apart();
  }

  /// A cluster runs with ZooKeeper if its data is given, or brokers that have no role.
  void read_zookeeper(const std::vector<fs::path>& folders, std::vector<QuorumNode>& nodes) {
    std::string connect;
    for (const Deployment::Node& node : deployment_.nodes) {
      if (node.settings.contains("process.roles") || !node.settings.contains("zookeeper.connect")) continue;
      with_zookeeper_ = true;
      connect = node.settings.value("zookeeper.connect");
    }
    if (folders.empty()) return;
    with_zookeeper_ = true;
    zookeeper_ = read_zookeeper_cluster(folders, connect);
    if (!zookeeper_->incomplete.empty()) {
      problems_.push_back({"the current brokers and topics: " +
                               (options_.anonymous ? "ZooKeeper's transaction logs (dataLogDir) are incomplete"
                                                   : zookeeper_->incomplete),
                           {},
                           Problem::Severity::kUnknown});
    }
    nodes.push_back({.path = folders.front().string(), .metadata = zookeeper_->state});
    if (zookeeper_->state.brokers.empty()) infer_stopped_brokers(*nodes.back().metadata);
  }

  /// Registrations in ZooKeeper are ephemeral, so the data of a stopped cluster has none.
  void infer_stopped_brokers(ClusterState& state) {
    for (const auto& [id, topic] : state.topics) {
      for (const auto& [index, partition] : topic.partitions) {
        for (const NodeId replica : partition.replicas) {
          state.brokers[replica].broker_id = replica;
          state.brokers[replica].fenced = false;
        }
      }
    }
    note("no broker is registered in ZooKeeper: the brokers that have replicas are assumed");
  }

  /// An id that is missing or given twice, which is a problem of its own, becomes the next that is free.
  void tell_apart() {
    std::set<NodeId> taken;
    for (QuorumNode& node : quorum_.nodes) {
      if (node.settings.empty()) continue;
      while (node.id.value() < 0 || taken.contains(node.id)) node.id = NodeId(node.id.value() + 1);
      taken.insert(node.id);
    }
  }

  // ---- nodes ----

  void find_controllers() {
    for (const QuorumVoter& voter : quorum_.voters) controllers_.push_back(voter.id);
    std::ranges::sort(controllers_);
    voters_ = controllers_.size();
    std::set<NodeId> others;
    if (state_ != nullptr && !state_->controllers.empty()) {
      for (const auto& [id, controller] : state_->controllers) others.insert(id);
    } else {
      for (const QuorumNode& node : quorum_.nodes) {
        if (node.is_controller()) others.insert(node.id);
      }
    }
    for (const NodeId voter : controllers_) others.erase(voter);
    controllers_.insert(controllers_.end(), others.begin(), others.end());
    if (voters_ == 0) {
      voters_ = controllers_.size();
      count_addresses();
    }
    if (voters_ > 0) return;
    note("nothing says how many controllers there are: three are assumed");
    voters_ = 3;
  }

  /// controller.quorum.bootstrap.servers should name every controller; one address may stand for all of them.
  void count_addresses() {
    std::size_t most = 1;
    for (const QuorumNode& node : quorum_.nodes) {
      most = std::max(most, node.settings.list("controller.quorum.bootstrap.servers").size());
    }
    if (most == 1 || most <= voters_) return;
    note(fmt::format("controller.quorum.bootstrap.servers names {} controllers: so many vote here, and those without "
                     "settings are like the others",
                     most));
    voters_ = most;
  }

  void find_brokers() {
    if (state_ != nullptr) {
      for (const auto& [id, broker] : state_->brokers) brokers_[id] = broker.rack.value_or("");
      return;
    }
    bool are_voters = described_.observers.empty() && !described_.voters.empty();  // or they would observe them
    for (const QuorumNode& node : quorum_.nodes) {
      if (!with_zookeeper_ && !node.settings.has("process.roles", "broker")) continue;
      brokers_[node.id] = node.settings.value("broker.rack");
      are_voters = are_voters || node.is_controller();
    }
    if (deployment_.has_all_nodes) return;
    for (const QuorumVoter& observer : described_.observers) {
      if (std::ranges::find(controllers_, observer.id) == controllers_.end()) brokers_.try_emplace(observer.id);
    }
    if (are_voters) {
      for (const NodeId id : controllers_) brokers_.try_emplace(id);
      assumed_brokers_ = voters_ - std::min(voters_, brokers_.size());
    }
    constexpr std::size_t kUsual = 3;
    if (are_voters || !described_.voters.empty() || brokers_.size() >= kUsual) return;
    note("nothing says how many brokers there are: three are assumed");
    assumed_brokers_ = kUsual - brokers_.size();
  }

  [[nodiscard]] std::size_t broker_count() const { return brokers_.size() + assumed_brokers_; }

  /// Here controller N and broker N share a process: the first brokers must be the controllers.
  bool is_combined() {
    const auto is_broker = [&](NodeId controller) { return brokers_.contains(controller); };
    if (std::ranges::none_of(controllers_, is_broker)) return false;
    const auto same_id = [](NodeId controller, const auto& broker) { return controller == broker.first; };
    if (controllers_.size() <= brokers_.size() && voters_ <= broker_count() &&
        std::equal(controllers_.begin(), controllers_.end(), brokers_.begin(), same_id)) {
      return true;
    }
    note("some nodes are both controller and broker; here every controller has a process of its own");
    return false;
  }

  // ---- settings ----

  void take_settings() {
    if (with_zookeeper_) broker_settings_ = RoleSettings(KeyRole::kBroker, cluster::Coordination::kZookeeper);
    take_settings("controller", controller_settings_);
    take_settings("broker", broker_settings_);
    if (state_ == nullptr) return;
    if (!state_->features.empty()) {  // what is not there is at level 0
      constexpr const char* kElr = "eligible.leader.replicas.version";
      const auto elr = state_->features.find(kElr);
      note(controller_settings_.set_for_all(kElr, elr == state_->features.end() ? "0" : std::to_string(elr->second)));
    }
    if (const auto* of_all = state_->settings.configs.find(all_brokers())) {
      for (const auto& [key, text] : *of_all) {  // they count more than what is in the files
        note(broker_settings_.set_for_all(key, text));
        note(controller_settings_.set_for_all(key, text));
        ignore_unless_known(key);
      }
    }
  }

  /// People set much alike everywhere: where no node of a role is known, the others speak for it.
  void take_settings(std::string_view role, RoleSettings& settings) {
    const auto has_role = [&](const QuorumNode& node) {
      return with_zookeeper_ ? role == "broker" : node.settings.has("process.roles", role);
    };
    const bool any = std::ranges::any_of(quorum_.nodes, has_role);
    for (const QuorumNode& node : quorum_.nodes) {
      for (const auto& [key, text] : node.settings) {
        if (has_role(node)) note(settings.set(node.id, key, text));
        if (!any) note(settings.set_for_all(key, text));
        ignore_unless_known(key);
      }
    }
  }

  /// Known: the simulator has this setting, or the import has already made use of it.
  void ignore_unless_known(const std::string& key) {
    constexpr std::string_view kUsed[] = {"process.roles",
                                          "node.id",
                                          "broker.id",
                                          "broker.rack",
                                          "zookeeper.connect",
                                          "controller.quorum.voters",
                                          "controller.quorum.bootstrap.servers",
                                          "controller.listener.names",
                                          "listeners",
                                          "num.partitions",
                                          "default.replication.factor",
                                          "cluster.id",
                                          "log.dir",
                                          "log.dirs"};
    const bool is_known = std::ranges::find(kUsed, key) != std::end(kUsed) ||
                          std::ranges::any_of(scenario::known_keys(), [&](const auto& known) {
                            return known.key.name == key && known.key.role != KeyRole::kClient;
                          });
    if (!is_known) ignored_.insert(key);
  }

  /// Into a role's part of the scenario, and the exceptions among its nodes.
  void write_settings(const RoleSettings& settings, std::string_view role, const std::vector<NodeId>& nodes,
                      Document& into) {
    const RoleSettings::Split split = settings.split();
    if (!split.usual.empty()) into["config"] = split.usual;
    for (const auto& [id, values] : split.other) {
      const auto place = std::ranges::find(nodes, id);
      if (place == nodes.end()) {
        note(fmt::format("node {} is no {} of this cluster; its own settings are left aside", id.value(), role));
      } else {
        exceptions_[fmt::format("{}:{}", role, place - nodes.begin() + 1)]["config"] = values;
      }
    }
  }

  /// Nodes whose settings name other voters than the cluster has, or have several at the same localhost, where each
  /// finds itself: what comes of that the run shows.
  void write_voters(std::string_view role, const std::vector<NodeId>& nodes) {
    if (quorum_.dynamic || with_zookeeper_) return;
    std::vector<std::string> agreed;
    for (std::size_t i = 1; i <= voters_; ++i) agreed.push_back(fmt::format("{}@host:9093", i));
    std::ranges::sort(agreed);
    for (const QuorumNode& node : quorum_.nodes) {
      const auto place = std::ranges::find(nodes, node.id);
      const std::vector<cluster::VoterAddress> said =
          cluster::parse_voters(node.settings.value("controller.quorum.voters"));
      if (said.empty() || place == nodes.end()) continue;
      std::vector<std::string> here;
      for (const cluster::VoterAddress& voter : said) {
        const auto controller = std::ranges::find(controllers_, voter.id);
        if (controller == controllers_.end()) continue;
        const auto alike = std::ranges::count(said, voter.address, &cluster::VoterAddress::address);
        const bool lost = voter.is_local() && alike > 1;
        here.push_back(fmt::format("{}@{}:9093", controller - controllers_.begin() + 1, lost ? "localhost" : "host"));
      }
      std::ranges::sort(here);
      if (here.empty() || here == agreed) continue;
      exceptions_[fmt::format("{}:{}", role, place - nodes.begin() + 1)]["voters"] =
          fmt::format("{}", fmt::join(here, ","));
    }
  }

  /// Partitions are spread over as many log directories as most brokers have.
  void write_log_dirs(Document& into) {
    std::map<std::size_t, std::size_t> counts;
    if (with_zookeeper_) return;
    if (state_ != nullptr) {
      for (const auto& [id, broker] : state_->brokers) ++counts[std::max<std::size_t>(1, broker.log_dirs.size())];
    } else {
      for (const QuorumNode& node : quorum_.nodes) {
        if (node.settings.has("process.roles", "broker")) {
          ++counts[std::max<std::size_t>(1, node.settings.list("log.dirs").size())];
        }
      }
    }
    if (counts.empty()) return;
    const auto how_often = [](const auto& count) { return count.second; };
    const std::size_t usual = std::ranges::max_element(counts, {}, how_often)->first;
    if (usual > 1) into["log_dirs"] = usual;
    if (counts.size() > 1) {
      note(fmt::format("brokers have from {} to {} log directories; here each has {}", counts.begin()->first,
                       counts.rbegin()->first, usual));
    }
  }

  // ---- the scenario ----

  Document controllers() {
    Document result{{"count", voters_}};
    if (controllers_.size() > voters_) result["observers"] = controllers_.size() - voters_;
    const bool found_by_address = std::ranges::any_of(quorum_.nodes, [](const QuorumNode& node) {
      return !node.settings.list("controller.quorum.bootstrap.servers").empty();
    });
    if (quorum_.dynamic || (quorum_.voters.empty() && found_by_address)) result["kraft_version"] = 1;
    write_settings(controller_settings_, "controller", controllers_, result);
    write_voters("controller", controllers_);
    tell_ids("controller", controllers_);
    return result;
  }

  /// A scenario's controllers inherit min.insync.replicas from its brokers unless it is stated. Real ones do not.
  void state_controller_min_isr(Document& document) const {
    if (with_zookeeper_ || !broker_settings_.split().usual.contains(cluster::kMinInsync)) return;
    Document& config = document["controllers"]["config"];
    if (!config.contains(cluster::kMinInsync)) config[cluster::kMinInsync] = 1;
  }

  Document servers() {
    std::size_t count = zookeeper_ ? zookeeper_->servers : 0;
    for (const QuorumNode& node : quorum_.nodes) {
      if (count == 0) count = node.settings.list("zookeeper.connect").size();
    }
    if (count == 0) {
      note("nothing says how many ZooKeeper servers there are: three are assumed");
      count = 3;
    }
    return {{"count", count}};
  }

  Document brokers() {
    Document result{{"count", broker_count()}};
    std::vector<NodeId> ids;
    std::vector<std::string> racks;
    for (const auto& [id, rack] : brokers_) {
      ids.push_back(id);
      if (!rack.empty()) racks.push_back(rack);
    }
    if (!racks.empty() && racks.size() == broker_count()) {
      result["racks"] = in_turn(std::move(racks));
    } else if (!racks.empty()) {
      note("not every broker has a rack, as far as is known: racks are left aside");
    }
    write_log_dirs(result);
    write_settings(broker_settings_, "broker", ids, result);
    if (!is_combined_) write_voters("broker", ids);
    tell_ids("broker", ids);
    return result;
  }

  /// Nodes are numbered anew.
  void tell_ids(std::string_view role, const std::vector<NodeId>& ids) {
    constexpr std::size_t kMost = 12;
    std::vector<std::string> pairs;
    bool same = true;
    for (std::size_t i = 0; i < ids.size(); ++i) {
      same = same && ids[i].value() == static_cast<std::int32_t>(i + 1);
      if (i < kMost) pairs.push_back(fmt::format("{}:{} is node {}", role, i + 1, ids[i].value()));
    }
    if (same) return;
    if (ids.size() > kMost) pairs.push_back("and so on");
    note(fmt::format("nodes are numbered anew: {}", fmt::join(pairs, ", ")));
    numbering_ += fmt::format(" Here {}.", fmt::join(pairs, ", "));
  }

  /// Topics of one shape are one entry.
  Document topics() {
    struct Shape {
      std::size_t partitions;
      std::size_t replicas;
      std::int64_t min_insync;
      auto operator<=>(const Shape&) const = default;
    };
    std::map<Shape, std::size_t> shapes;
    const std::size_t most = std::max<std::size_t>(broker_count(), 1);
    std::size_t narrowed = 0;
    const auto add = [&](std::size_t partitions, std::size_t replicas, std::int64_t min_insync) {
      if (replicas > most) ++narrowed;
      if (partitions > 0) ++shapes[{partitions, std::clamp<std::size_t>(replicas, 1, most), min_insync}];
    };
    if (state_ != nullptr) {
      for (const auto& [id, topic] : state_->topics) {
        std::size_t replicas = 1;
        for (const auto& [number, partition] : topic.partitions) {
          replicas = std::max(replicas, partition.replicas.size());
        }
        const std::string* least = state_->settings.config({ResourceType::kTopic, topic.name}, cluster::kMinInsync);
        add(topic.partitions.size(), replicas, least == nullptr ? 0 : to_number<std::int64_t>(*least).value_or(0));
      }
    } else {
      for (const Deployment::Topic& topic : deployment_.topics) {
        add(static_cast<std::size_t>(topic.partitions), static_cast<std::size_t>(topic.replicas), topic.min_insync);
      }
    }
    if (state_ == nullptr && shapes.empty()) note("no topics are known; the run creates some");
    if (narrowed > 0) note(fmt::format("{} topics have more replicas than there are brokers; fewer here", narrowed));
    Document result = Document::array();
    for (const auto& [shape, count] : shapes) {
      Document& entry = result.emplace_back(
          Document{{"count", count}, {"partitions", shape.partitions}, {"replication", shape.replicas}});
      if (shape.min_insync > 0) entry["min_insync_replicas"] = shape.min_insync;
    }
    return result;
  }

  /// With the brokers' defaults. Without default.replication.factor, they are replicated like the existing `topics`.
  Document new_topics(const Document& topics) {
    std::size_t existing = 1;
    for (const Document& topic : topics) existing = std::max(existing, topic["replication"].get<std::size_t>());
    const auto set_to = [&](std::string_view key, std::size_t number = 1) {
      for (const QuorumNode& node : quorum_.nodes) {
        const std::string text = node.settings.value(key);
        std::from_chars(text.data(), text.data() + text.size(), number);
      }
      return number;
    };
    Document result{{"every", "500ms"}, {"keep", 20}};
    if (const std::size_t partitions = set_to("num.partitions"); partitions > 1) result["partitions"] = partitions;
    result["replication"] = std::clamp<std::size_t>(set_to("default.replication.factor", existing), 1, broker_count());
    return result;
  }

  /// The release of Kafka, if it behaves otherwise than the newest; metadata tell only which there was at least.
  std::string release() {
    std::set<std::string> releases = deployment_.releases;
    if (releases.empty() && state_ != nullptr) {
      const auto level = state_->features.find("metadata.version");
      const std::string_view name =
          level == state_->features.end() ? "" : kraft::metadata::metadata_version_name(level->second);
      if (!name.empty()) releases.emplace(name.substr(0, name.find('-')));
    }
    const cluster::Coordination coordination =
        with_zookeeper_ ? cluster::Coordination::kZookeeper : cluster::Coordination::kKraft;
    for (const std::string& each : releases) {  // the first that is known and differs
      const auto& known = scenario::kafka_versions();
      if (std::ranges::find(known, each) == known.end() || !scenario::has(each, coordination)) continue;
      const bool differs = std::ranges::any_of(scenario::version_changes(), [&](const scenario::VersionChange& change) {
        return change.coordination == coordination &&
               scenario::version_number(change.since) > scenario::version_number(each);
      });
      if (!differs) continue;
      const bool is_sure = !deployment_.releases.empty();
      note(fmt::format("the cluster runs as Kafka {} would{}", each,
                       is_sure ? "" : ", by its metadata.version; if its software is newer, change \"kafka\""));
      return each;
    }
    return {};
  }

  std::string description() const { return about_it() + numbering_; }

  std::string about_it() const {
    if (state_ == nullptr || options_.anonymous) return "A cluster like one that exists. Its active controller dies.";
    if (zookeeper_) {
      return fmt::format("A cluster like the one whose ZooKeeper data ends at zxid {:#x}. Its active controller dies.",
                         zookeeper_->last_zxid);
    }
    return fmt::format("A cluster like the one whose metadata log ends at offset {}. Its active controller dies.",
                       state_->end_offset);
  }

  // ---- what is left aside ----

  void leave_aside() {
    if (options_.anonymous && !ignored_.empty()) {
      note(fmt::format("{} settings that mean nothing here are left aside", ignored_.size()));
    } else if (!ignored_.empty()) {
      note(fmt::format("settings left aside: {}", fmt::join(ignored_, ", ")));
    }
    if (state_ == nullptr) return;
    std::vector<std::string> fenced;
    for (const auto& [id, broker] : state_->brokers) {
      if (broker.fenced) fenced.push_back(line(id));
    }
    std::size_t lacking = 0;
    for (const auto& [id, topic] : state_->topics) {
      lacking += static_cast<std::size_t>(std::ranges::count_if(topic.partitions, [](const auto& partition) {
        return partition.second.isr.size() < partition.second.replicas.size();
      }));
    }
    if (lacking > 0) {
      note(fmt::format("{} partitions had replicas out of sync; here all are in sync at first", lacking));
    }
    if (!state_->topics.empty()) note("the load creates up to 20 topics more; without \"workload\" there are none");
    if (!fenced.empty()) {
      note(fmt::format("brokers that were fenced are alive here: node {}", fmt::join(fenced, ", ")));
    }
    const kraft::metadata::Settings& settings = state_->settings;
    std::vector<std::string> kinds;
    const auto count = [&](const char* what, std::size_t things) {
      if (things > 0) kinds.push_back(fmt::format("{} ({})", what, things));
    };
    std::size_t settings_of_one = 0;
    for (const auto& [resource, values] : settings.configs) {
      if (resource == all_brokers()) continue;
      const bool taken = resource.type == ResourceType::kTopic && values.contains(cluster::kMinInsync);
      settings_of_one += values.size() - (taken ? 1 : 0);
    }
    count("settings of single topics, brokers and groups", settings_of_one);
    count("quotas", settings.quotas.size());
    count("access rules", settings.acls.size());
    count("users' credentials", settings.credentials.size());
    count("delegation tokens", settings.tokens.size());
    if (!kinds.empty()) note(fmt::format("left aside: {}", fmt::join(kinds, ", ")));
  }

  ImportOptions options_;
  Deployment deployment_;
  DescribedQuorum described_;
  Quorum quorum_;
  const ClusterState* state_ = nullptr;  // in quorum_
  bool with_zookeeper_ = false;
  bool is_combined_ = false;
  std::optional<ZookeeperCluster> zookeeper_;
  std::vector<NodeId> controllers_;      // voters first, as a scenario numbers them
  std::size_t voters_ = 0;
  std::map<NodeId, std::string> brokers_;  // with their racks
  std::size_t assumed_brokers_ = 0;        // that nothing is known of
  RoleSettings controller_settings_{KeyRole::kController};
  RoleSettings broker_settings_{KeyRole::kBroker};
  std::string numbering_;                     // which node is which, where the ids differ
  Document exceptions_ = Document::object();  // nodes that differ from their role
  std::set<std::string> ignored_;
  std::vector<std::string> notes_;
  std::vector<Problem> problems_;
  std::vector<Problem> timeout_conflicts_;  // among problems_
};

}  // namespace

Imported import_cluster(const std::vector<fs::path>& paths, const ImportOptions& options) {
  return Import(paths, options).run();
}

std::vector<Problem> find_timeout_conflicts(const Quorum& quorum) {
  Import settings(quorum);
  try {
    settings.run();
  } catch (const FileError&) {  // a cluster that cannot be simulated has no timeouts to compare
  }
  return settings.timeout_conflicts();
}

}  // namespace kraftsim::tools
