// One step of a generated sequence, and what a controller makes of it.
// Both controllers take the same steps, and their outcomes are compared after each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/metadata/image.hpp"
#include "core/node/message.hpp"

namespace kraft::differential {

using namespace records;  // the records, requests and responses
using metadata::contains;
using metadata::Image;
using metadata::Partition;
using metadata::TopicPartition;
using node::Body;

inline constexpr NodeId kControllerId{3000};

struct Step {
  enum class Kind : std::uint8_t { kRequest, kWait, kRestart };
  Kind kind = Kind::kRequest;
  Body request{};

  /// nullptr if the step is not such a request.
  template <class Request> [[nodiscard]] const Request* as() const {
    return kind == Kind::kRequest ? get_if<Request>(&request) : nullptr;
  }
};

struct Outcome {
  std::optional<Body> response{};
  MetadataRecords records{};
  std::string log{};  // the errors that Kafka logged

  /// nullptr if there is no such response.
  template <class Response> [[nodiscard]] Response* as() { return response ? get_if<Response>(&*response) : nullptr; }
};

}  // namespace kraft::differential
