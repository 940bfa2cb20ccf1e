// The random choices from which requests are generated: mostly things that exist in the image, sometimes others.
// Each choice is a statement or an element of a braced list, so the order of draws is the same with every compiler.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include "core/base/rng.hpp"
#include "sim/model/kafka_engine/differential/step.hpp"

namespace kraft::differential {

inline constexpr int kBrokers = 5;

/// The brokers that generated requests register and impersonate. Their IDs are consecutive.
struct GeneratedBrokers {
  NodeId first{1};
  int count = kBrokers;
};

struct ChosenPartition {
  std::string topic{};
  TopicPartition id{};
  const Partition* state = nullptr;  // null if it does not exist
};

class Choices {
 public:
  Choices(Rng& rng, const Image& image, GeneratedBrokers brokers = {}) : rng_(rng), image_(image), brokers_(brokers) {}

  [[nodiscard]] const Image& image() const { return image_; }
  [[nodiscard]] bool percent(std::uint64_t chance) { return rng_.chance(chance, 100); }
  /// From `low` to `high`, both included.
  [[nodiscard]] int number(int low, int high) {
    return low + static_cast<int>(rng_.below(static_cast<std::uint64_t>(high - low) + 1));
  }
  [[nodiscard]] std::int8_t code(int low, int high) { return static_cast<std::int8_t>(number(low, high)); }
  /// The number of items in a request.
  [[nodiscard]] int items() { return percent(70) ? 1 : number(2, 3); }
  template <class T> [[nodiscard]] T among(const std::vector<T>& values) { return values[rng_.below(values.size())]; }
  [[nodiscard]] std::string word(std::initializer_list<const char*> words) {
    return words.begin()[rng_.below(words.size())];
  }
  [[nodiscard]] Uuid uuid() { return {rng_.next() | 1U, rng_.next()}; }

  /// The generated broker with this number, from 1.
  [[nodiscard]] NodeId broker_number(int number) const { return NodeId(brokers_.first.value() + number - 1); }
  [[nodiscard]] NodeId generated_broker() { return broker_number(number(1, brokers_.count)); }
  /// A generated broker, or rarely one that does not exist.
  [[nodiscard]] NodeId broker();
  /// The broker's epoch, or rarely a wrong one.
  [[nodiscard]] BrokerEpoch epoch_of(NodeId broker);
  /// One of the three log directories that the broker can have, or rarely a reserved one.
  [[nodiscard]] DirectoryId directory_of(NodeId broker);
  /// A replica assignment, which is rarely invalid.
  [[nodiscard]] Array<NodeId> replicas(std::size_t count);
  [[nodiscard]] std::string new_topic_name();
  /// Usually an existing topic, and always one with a name that `new_topic_name` can return.
  [[nodiscard]] std::string topic();
  [[nodiscard]] ChosenPartition partition();

 private:
  Rng& rng_;
  const Image& image_;
  GeneratedBrokers brokers_;
};

[[nodiscard]] inline DirectoryId log_directory(NodeId broker, int index) {
  return {static_cast<std::uint64_t>(broker.value()), static_cast<std::uint64_t>(index)};
}

}  // namespace kraft::differential
