// Configures both controllers from the seed, steps them, and describes a difference.
#include "tests/differential/sequence.hpp"

#include <fmt/format.h>

#include "sim/model/kafka_engine/detail/differential/compare.hpp"
#include "sim/model/kafka_engine/detail/differential/id_map.hpp"
#include "sim/model/kafka_engine/detail/differential/normalise.hpp"
#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/spec/versions.hpp"
#include "tests/differential/generator.hpp"
#include "tests/differential/single_voter.hpp"

namespace kraft::differential {
namespace {

namespace cluster = kraftsim::cluster;

node::ControllerConfig config_of(std::uint64_t seed, const std::string& release, cluster::ConfigValues values) {
  Rng rng = Rng::stream(seed, 0, "config");
  values.emplace("min.insync.replicas", rng.chance(2, 3) ? 2 : 1);
  values.emplace("eligible.leader.replicas.version", rng.chance(3, 4));
  values.emplace("unclean.leader.election.enable", rng.chance(1, 6));
  values.merge(kraftsim::cluster::settings_of(release, cluster::Coordination::kKraft, cluster::KeyRole::kController));
  cluster::NodeSpec node;
  node.config = std::move(values);
  node::ControllerConfig config = kraftsim::kraft_host::controller_config(cluster::ClusterSpec{}, node);
  config.raft.append_linger = {};
  config.max_idle_interval = {};
  config.broker_session_timeout = kSessionTimeout;
  config.leader_imbalance_check_interval = kPreferredElectionInterval;
  config.unclean_election_interval = kUncleanElectionInterval;
  return config;
}

std::string describe(const Step& step) {
  if (step.kind == Step::Kind::kRequest) return protocol::line(any(step.request));
  return step.kind == Step::Kind::kWait ? "wait " + line(kWaitDuration) : "start the controller";
}

std::string describe(const Image& image) {
  std::string text;
  for (const auto& [id, broker] : image.brokers) {
    text += fmt::format("  broker {} epoch={} fenced={} shuttingDown={}\n", line(id), line(broker.epoch), broker.fenced,
                        broker.in_controlled_shutdown);
  }
  for (const auto& [topic_id, topic] : image.topics) {
    for (const auto& [id, partition] : topic.partitions) {
      text += fmt::format("  {} {} {}\n", topic.name, line(TopicPartition{topic_id, id}), line(partition));
    }
  }
  for (const auto& [name, level] : image.features) text += fmt::format("  {}={}\n", name, level);
  for (const MetadataRecord& record : settings_records(image.settings)) {
    if (holds_alternative<ConfigRecord>(record)) text += "  " + protocol::line(record) + "\n";
  }
  return text;
}

/// Kafka 4.0.1 to 4.1.2 halt if one MetadataDelta creates a topic, deletes it and then clears every ELR, because
/// TopicsDelta keeps the topic in createdTopics. A restart loads the whole log as one delta.
class ClearElrAfterDeletion {
 public:
  void update(const MetadataRecords& records) {
    for (const MetadataRecord& record : records) {
      const auto* clearing = get_if<ClearElrRecord>(&record);
      has_deletion_ = has_deletion_ || holds_alternative<RemoveTopicRecord>(record);
      is_in_log_ = is_in_log_ || (has_deletion_ && clearing != nullptr && clearing->topic_name.empty());
    }
  }

  [[nodiscard]] bool explains(const Comparison& comparison, std::string_view failure) const {
    constexpr std::int32_t kFixedIn = 402;
    return is_in_log_ && comparison.step.kind == Step::Kind::kRestart && comparison.series < kFixedIn &&
           failure.contains("java.lang.NullPointerException") &&
           failure.contains("TopicsDelta.maybeReplayClearElrRecord");
  }

 private:
  bool has_deletion_ = false;
  bool is_in_log_ = false;
};

}  // namespace

std::optional<std::string> run_sequence(std::uint64_t seed, const SequenceOptions& options, Coverage& coverage) {
  const node::ControllerConfig config = config_of(seed, options.release, {});
  SingleVoter native(config_of(seed, options.release, options.native_config), seed, nullptr);
  SingleVoter kafka(config, ~seed, options.without_kafka ? nullptr : kraftsim::external::open_session(options.release));
  Generator generator(seed);
  IdMap ids;
  Ref<Image> before = share<Image>();
  Ref<Image> kafka_before = before;
  StaleIndexes stale;
  ClearElrAfterDeletion replay_bug;
  for (int number = 0; number <= options.steps; ++number) {
    const Step step = number == 0 ? Step{.kind = Step::Kind::kRestart} : generator.next(*before);
    Comparison comparison{.step = step,
                          .before = *before,
                          .kafka_before = *kafka_before,
                          .stale = stale,
                          .series = kraftsim::cluster::version_number(options.release),
                          .elections = config.elections};
    const auto report = [&] {
      return fmt::format("seed {}, step {}: {}\n{}{}", seed, number, describe(step),
                         describe("native", comparison.native), describe("Kafka", comparison.kafka));
    };
    try {
      comparison.native = native.take(step);
      comparison.kafka = kafka.take(ids.to_kafka(step));
    } catch (const NodeFailure& failure) {
      if (!replay_bug.explains(comparison, failure.what())) {
        return report() + failure.what() + "\nstate before the step:\n" + describe(*before);
      }
      coverage.count_difference("clear-elr-after-deletion");
      coverage.count_sequence(true);
      return std::nullopt;
    }
    ids.to_native(comparison.native, comparison.kafka);
    ids.align(native.last_offset(), kafka.last_offset());
    sort_lists(comparison.native);
    sort_lists(comparison.kafka);
    if (options.verbose) fmt::print("{}", report());
    coverage.count(step, comparison.native);
    const Agreement agreement = compare(comparison, [&](std::string_view name) { coverage.count_difference(name); });
    if (agreement == Agreement::kUnexplained) return report() + "state before the step:\n" + describe(*before);
    if (agreement == Agreement::kDiverged) {
      coverage.count_sequence(true);
      return std::nullopt;
    }
    generator.observe(step, comparison.native, *native.image());
    stale.update(*before, comparison.native.records);
    replay_bug.update(comparison.native.records);
    before = native.image();
    kafka_before = kafka.image();
  }
  coverage.count_sequence(false);
  return std::nullopt;
}

}  // namespace kraft::differential
