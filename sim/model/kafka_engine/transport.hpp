// The link to an engine's process, which carries one request frame and then its response.
// machine/ implements it with a pool of JVMs. The browser build has no processes and throws instead.
#pragma once

#include <memory>
#include <string_view>

#include "core/protocol/type.hpp"
#include "sim/model/kafka_engine/build_changes.hpp"
#include "sim/model/kafka_engine/engine_build.hpp"

namespace kraftsim::external {

class Transport {
 public:
  Transport() = default;
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;
  Transport(Transport&&) = delete;
  Transport& operator=(Transport&&) = delete;
  /// Returns a healthy process to the pool.
  virtual ~Transport() = default;

  /// Sends a frame and waits for the response. Neither includes the length prefix, and the response is valid until the
  /// next call. Throws EngineError if the process dies or hangs.
  [[nodiscard]] virtual kraft::protocol::ByteSpan exchange(kraft::protocol::ByteSpan request) = 0;
  /// Without the release, which only the engine knows.
  [[nodiscard]] virtual EngineBuild build() const { return {}; }
  [[nodiscard]] virtual BuildChanges build_changes() const { return {}; }
};

/// Gives the caller exclusive use of a process that runs this Kafka release, such as "4.4.0" or "4.4.0-local". A Kafka
/// directory in use serves the local release, and also its own release unless `installed_only`. It never downloads
/// anything. Thread-safe. Throws EngineError.
[[nodiscard]] std::unique_ptr<Transport> connect(std::string_view release, bool installed_only);

}  // namespace kraftsim::external
