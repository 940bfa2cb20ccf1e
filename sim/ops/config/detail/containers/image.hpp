// Recognises container images by name.
// The name selects the entrypoint's rules, and the tag the Kafka release.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/ops/config/release.hpp"

namespace kraftsim::tools::containers {

struct Image {
  enum class Product : std::uint8_t {
    kUnknown,
    kKafka,
    kZookeeper,
    kTool,        // a client of Kafka: a UI, an exporter, Connect
    kOtherBroker  // speaks Kafka's protocol, but has another control plane
  };
  /// Determines the entrypoint.
  enum class Vendor : std::uint8_t {
    kUnknown,
    kApache,
    kConfluent,
    kConfluentLocal,
    kBitnami,
    kWurstmeister,
    kDebezium,
    kStrimzi,
    kUbuntu,
    kSpotify,
    kSingleKraft,      // one combined node
    kSingleZookeeper,  // one broker and one ZooKeeper server
  };

  Product product = Product::kUnknown;
  Vendor vendor = Vendor::kUnknown;
  std::string name{};  // the last part of the repository, in lower case
  std::string tag{};

  /// "the Bitnami image", for Origin::default_of.
  [[nodiscard]] std::string owner() const;
  /// Whether the name is that of a server, rather than of an application that uses Kafka.
  [[nodiscard]] bool is_named_kafka() const;
  /// The installation directory of Kafka.
  [[nodiscard]] std::string home() const;
  /// The origin of the result is an assumption if the tag itself does not contain the release.
  [[nodiscard]] std::optional<Release> release(const Origin& origin) const;
};

/// Whether Apache Kafka has such a release, as opposed to the version of an application or a distribution.
[[nodiscard]] bool is_kafka_release(const Release& release);

/// Accepts any registry, mirror path and digest.
[[nodiscard]] Image identify_image(std::string_view reference);

}  // namespace kraftsim::tools::containers
