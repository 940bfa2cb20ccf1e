// Decides for each container whether it is a Kafka node, a ZooKeeper server or a helper.
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/ops/config/compose/container_survey.hpp"
#include "sim/ops/config/config_values.hpp"
#include "sim/ops/config/detail/application_topics.hpp"
#include "sim/ops/config/detail/containers/cluster.hpp"
#include "sim/ops/config/detail/containers/command_review.hpp"
#include "sim/ops/config/detail/containers/known_programs.hpp"
#include "sim/ops/config/detail/containers/startup.hpp"
#include "sim/ops/config/detail/jvm_options.hpp"
#include "sim/ops/config/input_format.hpp"
#include "sim/ops/config/secrets.hpp"
#include "sim/ops/log_file.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

constexpr std::int64_t kWorkPerContainer = 32 << 20;
constexpr std::int64_t kWorkPerDeployment = 512 << 20;

bool has_command(const Container& container) { return !container.entrypoint.empty() || !container.command.empty(); }

/// Decides only where a container's command cannot be evaluated.
bool is_named_like_helper(const Container& container) {
  const std::string name = support::lower(container.name);
  if (contains(name, "test") && !defines_node(container.environment)) return true;
  return contains_any(name, {"init", "setup", "topic", "create", "client", "producer", "consumer", "tool", "admin",
                             "connect"}) ||
         std::ranges::any_of(split_words(name, "-_./"), [](const std::string& word) {
           return is_one_of(word, {"cli", "gen", "wait", "acl", "acls", "job", "config", "util", "utils"});
         });
}

bool defines_server(const Container& container) {
  return defines_node(container.environment) || defines_zookeeper_server(container.environment);
}

/// A broker's image can have a name like a tool's, such as kafka-with-exporter.
bool is_evidently_node(const Container& container) {
  const std::string name = support::lower(container.name);
  const auto has_number = [&](const char* variable) {
    return to_number<int>(container.environment.value(variable)).has_value();
  };
  return defines_node(container.environment) &&
         (identify_image(name).is_named_kafka() || name.starts_with("broker") || name.starts_with("controller")) &&
         std::ranges::any_of(std::array{"KAFKA_NODE_ID", "KAFKA_BROKER_ID", "KAFKA_CFG_NODE_ID", "KAFKA_CFG_BROKER_ID"},
                             has_number);
}

/// Whether an unrecognised image is worth evaluating.
bool may_run_server(const Container& container) {
  const std::string text =
      support::lower(container.name + " " + join_words(container.entrypoint) + " " + join_words(container.command));
  return defines_server(container) || contains_any(text, {"kafka", "zookeeper", "broker", "controller"});
}

/// Variables that an image's scripts read for their own purposes, and that do not affect the control plane.
bool is_image_option(std::string_view name) {
  return contains_any(name, {"PASSWORD", "_USER", "KAFKA_TLS_", "KAFKA_ZOOKEEPER_TLS_", "KAFKA_ENABLE_KRAFT",
                             "_VOLUME_DIR", "KAFKA_ZOOKEEPER_PROTOCOL", "KAFKA_CLIENT_LISTENER_NAME"});
}

std::string absent_maps_text(const Container& container) {
  if (container.absent_maps.empty()) return {};
  return fmt::format("The input lacks all or part of {}; add the output of `kubectl get configmap NAME -o yaml`. ",
                     without_control_characters(join_words(container.absent_maps, ", ")));
}

/// The prefix of the variable that sets `key`; empty if a file or a script sets it.
std::string variable_prefix(const Startup& startup, const Properties& settings, const std::string& key) {
  for (const auto& [name, origin] : startup.container().environment.origins) {
    if (key_of_variable(name) != key || origin != settings.origin(key)) continue;
    return name.starts_with("KAFKA_CFG_") || startup.image().vendor == Image::Vendor::kBitnami ? "KAFKA_CFG_"
                                                                                               : "KAFKA_";
  }
  return {};
}

/// A pod also loses a log directory that is on none of its volumes.
std::optional<Origin> ephemeral_storage_of(const Container& container, const Properties& settings) {
  if (container.ephemeral_storage || container.runtime.manager.value != NodeRuntime::Manager::kKubernetes) {
    return container.ephemeral_storage;
  }
  std::vector<std::string> directories = settings.list(settings.contains("log.dirs") ? "log.dirs" : "log.dir");
  if (directories.empty() && container.image.contains("apache/kafka")) directories = {"/tmp/kafka-logs"};
  directories.push_back(settings.value("metadata.log.dir"));
  for (const std::string& directory : directories) {
    const auto contains_it = [&](const auto& volume) { return path_below(volume.first, directory).has_value(); };
    const bool is_known = directory.starts_with('/') && !has_placeholder(directory);
    if (is_known && std::ranges::none_of(container.runtime.volumes, contains_it)) return container.origin;
  }
  return std::nullopt;
}

class ContainerReader {
 public:
  explicit ContainerReader(Deployment& deployment) : deployment_(deployment), directories_(deployment) {}

  void read(const Container& container, ContainerReading reading) {
    const std::size_t servers = nodes_.size() + zookeeper_.size();
    if (container.is_task) {
      skip(container);
    } else {
      read_server(container);
    }
    if (reading == ContainerReading::kServersOnly) return;
    if (nodes_.size() + zookeeper_.size() == servers) add_commands(container, container, CommandRole::kHelper);
    for (const auto& [words, origin] : container.hooks) {
      Container hook = container;
      hook.init.clear();
      hook.entrypoint = words;
      hook.command.clear();
      hook.command_origin = origin;
      add_commands(hook, container, CommandRole::kHook);
    }
  }

  void finish() {
    if (nodes_.empty() && deployment_.nodes.empty() && other_broker_ != nullptr) {
      throw FileError(fmt::format(
          "{}: expected Apache Kafka, found the image {}, whose control plane is not Kafka's and is not simulated",
          other_broker_->image_origin.text(), without_control_characters(identify_image(other_broker_->image).name)));
    }
    note_names(deployment_,
               {Note::Kind::kIgnored, "containers that do not start a Kafka or ZooKeeper server", {}, first_skipped_},
               skipped_);
    note_names(deployment_,
               {Note::Kind::kIgnored,
                "variables that the image or its command does not pass to Kafka",
                {},
                first_ineffective_},
               {ineffective_.begin(), ineffective_.end()});
    for (const auto& [text, shared] : notes_) note_names(deployment_, shared.note, shared.names);
    if (!nodes_.empty()) deployment_.has_all_nodes = true;
    if (prefixes_.size() == 1) {
      deployment_.variable_prefix = *prefixes_.begin();
      deployment_.settings_place = prefixes_.contains("") ? "server.properties" : "the containers' environment";
    }
    add_kafka_nodes(std::move(nodes_), deployment_);
    add_ensemble(std::move(zookeeper_), deployment_);
    directories_.report(deployment_);
    report_cluster_ids();
    review_commands(commands_, directories_, deployment_);
  }

 private:
  /// Evaluates `evaluated` only for its commands, which run with the volumes of `owner`.
  void add_commands(const Container& evaluated, const Container& owner, CommandRole role) {
    const std::int64_t allowed = std::min(kWorkPerContainer, remaining_work_);
    WorkLimit work(allowed);
    Startup startup(evaluated, identify_image(evaluated.image), work);
    try {
      startup.start();
    } catch (const StartupError&) {  // NOLINT(bugprone-empty-catch): all_commands then has the text of the scripts
    }
    for (ContainerCommands& run : startup.all_commands()) {
      if (run.container == &evaluated) run.container = &owner;
      commands_.push_back({std::move(run), role});
    }
    remaining_work_ -= allowed - std::max<std::int64_t>(work.remaining(), 0);
  }

  /// Nodes that each compute a cluster id never form one cluster.
  void check_cluster_id(const Container& container, const Outcome& outcome,
                        const std::vector<ContainerCommands>& runs) {
    if (outcome.generates_cluster_id) {
      // A pod may get the id from a Secret that is not in the input.
      const bool is_pod = container.runtime.manager.value == NodeRuntime::Manager::kKubernetes;
      (is_pod || !outcome.is_exact ? computed_ids_ : random_ids_).push_back(container.origin);
    }
    if (!is_unknown(outcome.cluster_id)) return;
    const std::string source = first_placeholder(outcome.cluster_id);
    const auto has_source = [&](const auto& variable) { return contains(variable.second, source); };
    const auto is_given = [&](const ContainerCommands& run) {
      return std::ranges::any_of(run.container->environment, has_source);
    };
    if (std::ranges::any_of(runs, is_given)) return;
    const auto always_generates = [](const ContainerCommands& run) {
      return std::ranges::any_of(run.commands, [](const ScriptCommand& command) {
        return command.reach == ScriptCommand::Reach::kAlways && has_option(command.words, {"random-uuid"});
      });
    };
    const Origin& origin = outcome.cluster_id_origin.source.empty() ? container.origin : outcome.cluster_id_origin;
    if (source == placeholder("UUID") && std::ranges::any_of(runs, always_generates)) {
      random_ids_.push_back(origin);
    } else if (!source.starts_with("${/")) {
      computed_ids_.push_back(origin);
    }
  }

  void report_cluster_ids() {
    if (random_ids_.size() > 1) {
      deployment_.defects.push_back({Deployment::Defect::Kind::kRandomClusterId, random_ids_.front()});
    } else if (computed_ids_.size() + random_ids_.size() > 1) {
      deployment_.assume("the input states no cluster id, and the nodes may get different ones", {},
                         computed_ids_.front(), kWithholdsPass);
    }
  }

  void read_server(const Container& container) {
    Image image = identify_image(container.image);
    // A locally built or unknown image is identified by the name of its service.
    if (container.image.empty())
      image = {.product = identify_image(container.name).product, .name = support::lower(container.name)};
    if (container.image.empty() && defines_node(container.environment)) image.product = Image::Product::kKafka;
    if (image.product == Image::Product::kUnknown && identify_image(container.name).is_named_kafka()) {
      image = {.product = Image::Product::kKafka, .name = identify_image(container.name).name};
    }
    if (image.product == Image::Product::kTool && contains(image.name, "kafka") && is_evidently_node(container)) {
      image = {.product = Image::Product::kKafka, .name = image.name};
    }
    if (image.product == Image::Product::kOtherBroker && other_broker_ == nullptr) other_broker_ = &container;
    const bool is_server_image = image.product == Image::Product::kKafka || image.product == Image::Product::kZookeeper;
    if (!is_server_image && (image.product != Image::Product::kUnknown || !may_run_server(container)))
      return skip(container);

    const std::int64_t allowed = std::min(kWorkPerContainer, remaining_work_);
    WorkLimit work(allowed);
    Startup startup(container, std::move(image), work);
    try {
      startup.start();
      add(startup);
    } catch (const StartupError& error) {
      const bool is_likely_server = defines_server(container) ||
                                    (is_server_image && (!has_command(container) || !is_named_like_helper(container)));
      if (is_likely_server || startup.mentions_server() || startup.outcome().kafka || work.remaining() < 0) {
        throw FileError(fmt::format("{}: cannot determine the configuration of {}: {}. {}For a running cluster, {}",
                                    container.origin.text(), without_control_characters(container.name), error.what(),
                                    absent_maps_text(container), kSupplyResolvedSettings));
      }
      if (is_server_image) assume_helper(container);
      skip(container);
    }
    remaining_work_ -= allowed - work.remaining();
  }

  void note_unknown_release(const Image& image, const Origin& origin, bool is_kraft) {
    if (parse_release(std::string_view(image.tag).substr(image.tag.starts_with('v') ? 1 : 0), {})) {
      deployment_.ignore("an image's tag, which may be its own version and not Kafka's", image.tag, origin);
    }
    const bool is_maintained = image.vendor == Image::Vendor::kConfluent || image.vendor == Image::Vendor::kBitnami ||
                               image.vendor == Image::Vendor::kApache;
    if (!is_kraft && is_maintained && is_one_of(image.tag, {"", "latest"})) {
      deployment_.conditions.insert("the brokers' image was pulled before Kafka 4.0, which has no ZooKeeper mode");
    }
  }

  struct SharedNote {
    Note note{};
    Words names{};
  };

  void add_shared_note(const Note& note, const Container& container) {
    SharedNote& shared = notes_.try_emplace(note.text, SharedNote{note}).first->second;
    shared.note.withholds_pass = shared.note.withholds_pass || note.withholds_pass;
    shared.names.push_back(container.name);
  }

  void assume(std::string text, const Container& container) {
    add_shared_note({Note::Kind::kAssumed, std::move(text), {}, container.origin}, container);
  }

  void assume_helper(const Container& container) {
    assume("a container with the name of a helper, whose script cannot be evaluated, does not start a server",
           container);
  }

  void skip(const Container& container) {
    if (defines_server(container)) {
      assume("a container that has the variables of a server, but runs another program, is not a server", container);
    }
    if (skipped_.empty()) first_skipped_ = container.origin;
    skipped_.push_back(container.name);
  }

  void add(Startup& startup) {
    const Container& container = startup.container();
    Outcome& outcome = startup.outcome();
    if (!outcome.kafka && !outcome.zookeeper) explain_missing_server(startup);
    // An image without any configuration exits at once; such a service only provides Kafka's tools.
    const auto is_given = [](const auto& each) { return each.second.kind == Origin::Kind::kFile; };
    if (outcome.kafka && !outcome.kafka->contains("process.roles") && !outcome.kafka->contains("zookeeper.connect") &&
        std::ranges::none_of(outcome.kafka->origins, is_given) && is_named_like_helper(container)) {
      outcome.kafka.reset();
    }
    if (!outcome.kafka && !outcome.zookeeper) {
      const bool is_opaque = startup.image().vendor == Image::Vendor::kUnknown && !has_command(container);
      if (!is_opaque || startup.image().product != Image::Product::kKafka || is_named_like_helper(container))
        return skip(container);
      constexpr const char* kText = "containers whose image is not recognised and whose variables do not define a node";
      return add_shared_note({Note::Kind::kIgnored, kText, {}, container.origin}, container);
    }
    if (!outcome.unread_scripts.empty())
      startup.assume("a script that is not in the input does not change the configuration", kWithholdsPass);
    NodeRuntime runtime = container.runtime;
    read_jvm_variables(outcome.variables, runtime);
    const Sourced<std::string> default_heap{outcome.kafka ? "-Xmx1G" : "", Origin::default_of("kafka-server-start.sh")};
    check_heap(jvm_options_of(outcome.variables, default_heap), container.memory_limit, runtime);
    std::vector<ContainerCommands> runs = startup.all_commands();
    runs.back().lacks_script = false;  // the assumption above covers it
    if (outcome.kafka) {
      add_node(startup, *outcome.kafka, runtime);
      directories_.add(container, data_directories(*outcome.kafka, /*of_zookeeper=*/false));
      if (outcome.kafka->contains("process.roles")) check_cluster_id(container, outcome, runs);
    }
    for (ContainerCommands& run : runs) commands_.push_back({std::move(run), CommandRole::kServerStart});
    if (outcome.zookeeper) {
      directories_.add(container, data_directories(*outcome.zookeeper, /*of_zookeeper=*/true));
      zookeeper_.push_back({{.origin = container.origin,
                             .settings = std::move(*outcome.zookeeper),
                             .hosts = container.hosts,
                             .ephemeral_storage = container.ephemeral_storage,
                             .runtime = runtime},
                            container.name,
                            outcome.zookeeper_id});
    }
    for (const Note& note : outcome.notes) add_shared_note(note, container);
  }

  /// Throws unless the container is a helper, or its server can be assumed from its variables.
  void explain_missing_server(Startup& startup) {
    const Container& container = startup.container();
    const Image& image = startup.image();
    const Words& unread = startup.outcome().unread_scripts;

    if (startup.mentions_server())
      throw StartupError(
          "its script exits before it starts the server, or starts it in a way that cannot be evaluated");
    if (has_command(container) && unread.empty()) return;
    if (is_named_like_helper(container)) {
      if (defines_server(container) && !unread.empty()) {
        throw StartupError(
            fmt::format("it has the name of a helper but the variables of a server, and runs the script {}, which is "
                        "not in the input; supply that file, or remove the container if it does not start a server",
                        printable_value("path", unread.back())));
      }
      if (!unread.empty() && image.product != Image::Product::kUnknown) assume_helper(container);
      return;
    }
    if (!unread.empty() && startup.is_supplied(startup.absolute(unread.back()))) {
      throw StartupError(fmt::format("it runs the mounted script {}, which is not in the input; supply that file",
                                     printable_value("path", unread.back())));
    }
    if (has_command(container)) {
      // The script is part of the image.
      startup.assume("a script inside the image starts the server as the image's default command does");
      if (image.product == Image::Product::kZookeeper) return run_zookeeper_image(startup);
      if (image.vendor == Image::Vendor::kUnknown || defines_node(container.environment)) run_kafka_image(startup);
    }
    if (!startup.outcome().kafka && image.is_named_kafka()) {
      throw StartupError(
          "its configuration is inside the image or generated by an unrecognised script; import its server.properties");
    }
  }

  static void check_membership(const Startup& startup, const Properties& settings) {
    if (!settings.contains("process.roles") && !settings.contains("zookeeper.connect")) {
      const bool is_bitnami = startup.image().vendor == Image::Vendor::kBitnami;
      const bool uses_other_prefix =
          !is_bitnami && std::ranges::any_of(startup.container().environment,
                                             [](const auto& each) { return each.first.starts_with("KAFKA_CFG_"); });
      throw StartupError(
          fmt::format("expected {0}PROCESS_ROLES or {0}ZOOKEEPER_CONNECT, found neither, so Kafka does not start{1}",
                      is_bitnami ? "KAFKA_CFG_" : "KAFKA_",
                      uses_other_prefix ? "; only Bitnami's image reads KAFKA_CFG_ variables" : ""));
    }
    const auto has_unknown_id = [](const std::string& voter) { return is_unknown(voter.substr(0, voter.find('@'))); };
    for (const std::string_view key : {"process.roles", "controller.quorum.voters"}) {
      if (std::ranges::any_of(settings.list(key), has_unknown_id)) {
        throw StartupError(
            fmt::format("the value of {} is only known at run time; supply what sets it, or import the "
                        "server.properties of each running node",
                        key));
      }
    }
  }

  void add_node(Startup& startup, Properties settings, const NodeRuntime& runtime) {
    const Container& container = startup.container();
    Outcome& outcome = startup.outcome();
    for (const std::string key : {"process.roles", "zookeeper.connect"}) {
      if (strip(settings.value(key)).empty()) settings.erase(key);
    }
    check_membership(startup, settings);
    const bool is_kraft = settings.contains("process.roles");
    prefixes_.insert(variable_prefix(startup, settings, is_kraft ? "process.roles" : "zookeeper.connect"));
    // Static voters take precedence, and a KRaft node ignores zookeeper.connect unless it migrates.
    const auto drop_default = [&](const std::string& key) {
      if (settings.origin(key).kind == Origin::Kind::kDefault) settings.erase(key);
    };
    if (!settings.value("controller.quorum.voters").empty()) drop_default("controller.quorum.bootstrap.servers");
    if (is_kraft) drop_default("zookeeper.connect");
    if (is_kraft && !outcome.cluster_id.empty() && !is_unknown(outcome.cluster_id))
      settings.set("cluster.id", outcome.cluster_id, outcome.cluster_id_origin);

    for (const auto& [name, text] : container.environment) {
      if (!is_setting_variable(name) || startup.was_used(name) || is_image_option(name) || leading_name(name) != name)
        continue;
      if (settings.value(key_of_variable(name)) == text) continue;
      if (ineffective_.empty()) first_ineffective_ = container.environment.origin(name);
      ineffective_.insert(name);
    }
    const std::optional<Release>& release = startup.release();
    // The version of an unrecognised image is not Kafka's if that release lacks the node's metadata mode.
    const bool is_contradicted =
        release && startup.image().vendor == Image::Vendor::kUnknown &&
        release->origin.kind == Origin::Kind::kAssumption &&
        (is_kraft ? std::pair(release->major, release->minor) < std::pair(2, 8) : release->major >= 4);
    if (release && !is_contradicted) {
      deployment_.add_release(*release);
      if (release->origin.kind == Origin::Kind::kAssumption) {
        outcome.notes.push_back({Note::Kind::kAssumed,
                                 "the release is inferred from the image: " + release->origin.source,
                                 {},
                                 container.image_origin});
      }
    }
    if (!release) note_unknown_release(startup.image(), container.image_origin, is_kraft);
    for (Deployment::Topic& topic : outcome.topics) {
      if (topics_.insert(topic.name).second) deployment_.topics.push_back(std::move(topic));
    }
    const std::optional<Origin> ephemeral = ephemeral_storage_of(container, settings);
    nodes_.push_back({{.from = container.origin.source + ": " + container.name,
                       .settings = std::move(settings),
                       .is_whole = outcome.is_exact,
                       .origin = container.origin,
                       .hosts = container.hosts,
                       .ephemeral_storage = ephemeral,
                       .runtime = runtime},
                      outcome.is_standalone,
                      std::move(outcome.initial_controllers)});
  }

  Deployment& deployment_;
  LogDirectories directories_;
  std::vector<ReviewedCommands> commands_;
  std::vector<Origin> random_ids_;    // of the nodes that generate their cluster id at every start
  std::vector<Origin> computed_ids_;  // of those that compute it in another way
  std::int64_t remaining_work_ = kWorkPerDeployment;
  std::vector<StartedNode> nodes_;
  std::vector<StartedZookeeper> zookeeper_;
  std::set<std::string> topics_;
  std::set<std::string> prefixes_;  // of each node; see variable_prefix
  std::map<std::string, SharedNote> notes_;
  Words skipped_;
  Origin first_skipped_;
  std::set<std::string> ineffective_;
  Origin first_ineffective_;
  const Container* other_broker_ = nullptr;
};

}  // namespace

void note_names(Deployment& deployment, Note note, const Words& names) {
  constexpr std::size_t kShown = 20;
  if (names.empty()) return;
  const Words shown(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(std::min(names.size(), kShown)));
  const std::string more = names.size() > kShown ? fmt::format(" and {} more", names.size() - kShown) : "";
  note.subject = without_control_characters(join_words(shown, ", ")) + more;
  deployment.add_note(std::move(note));
}

}  // namespace kraftsim::tools::containers

namespace kraftsim::tools {

void read_containers(const std::vector<Container>& containers, Deployment& deployment, ContainerReading reading) {
  containers::ContainerReader reader(deployment);
  for (const Container& container : containers) reader.read(container, reading);
  reader.finish();
  for (const Container& container : containers) add_application_topics_of_container(container.environment, deployment);
}

}  // namespace kraftsim::tools
