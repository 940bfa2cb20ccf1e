// Chooses the kind of each step, and adds the steps that keep the two controllers comparable.
#include "tests/differential/generator.hpp"

#include "sim/model/kafka_engine/detail/differential/normalise.hpp"
#include "sim/model/kafka_engine/differential/requests.hpp"

namespace kraft::differential {
namespace {

Step request_step(Body request) { return {.kind = Step::Kind::kRequest, .request = std::move(request)}; }

}  // namespace

Step Generator::next(const Image& image) {
  Choices choose(rng_, image);
  const int step = steps_++;
  if (step < 2 * kBrokers) {
    const NodeId broker(1 + step / 2);
    return request_step(step % 2 == 0 ? registration_of(choose, broker) : plain_heartbeat(image, broker));
  }
  if (!to_delete_.empty()) {
    return request_step(DeleteTopicsRequest{.topics = {{.name = to_delete_.extract(to_delete_.begin()).value()}},
                                            .timeout_ms = 60'000});
  }
  return waits_ > 0 ? approach_wait(image) : mixed_step(choose);
}

Step Generator::mixed_step(Choices& choose) {
  if (choose.image().topics.empty() && choose.percent(50)) return request_step(create_topics(choose));
  if (choose.percent(4)) {
    if (choose.percent(12)) return {.kind = Step::Kind::kRestart};
    waits_ = choose.number(1, 2);
    silent_ = choose.percent(70) ? std::optional(choose.broker()) : std::nullopt;
    return approach_wait(choose.image());
  }
  return request_step(any_request(choose));
}

/// Kafka fences the brokers whose sessions expire together in hash order, which decides the new leaders. So all
/// unfenced brokers but one send a heartbeat first.
Step Generator::approach_wait(const Image& image) {
  for (const auto& [id, broker] : image.brokers) {
    if (!broker.fenced && id != silent_ && !heard_.contains(id)) return request_step(plain_heartbeat(image, id));
  }
  --waits_;
  return {.kind = Step::Kind::kWait};
}

void Generator::observe(const Step& step, const Outcome& outcome, const Image& after) {
  if (step.kind != Step::Kind::kRequest) heard_.clear();
  const auto* request = step.as<BrokerHeartbeatRequest>();
  if (request != nullptr && node::error_of(*outcome.response) == Error::kNone) heard_.insert(request->broker_id);
  for (const MetadataRecord& record : outcome.records) {
    const auto* partition = get_if<PartitionRecord>(&record);
    if (partition == nullptr) continue;
    const std::string& topic = after.topics.find(partition->topic_id)->name;
    if (is_placed_automatically(step, topic)) to_delete_.insert(topic);
  }
}

}  // namespace kraft::differential
