// Which client library reads which configuration key, and the key with the same purpose in the other library.
// The catalog, the scenario reader and the advice of reports all take this from here.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/model/spec/keys/declaration.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

/// A key of producers or consumers. Only a key of one library can have a counterpart.
struct ClientKey {
  enum class Readers : std::uint8_t { kAll, kProducers, kConsumers, kGroups };

  const keys::Declaration* key = nullptr;
  Readers readers = Readers::kAll;
  std::optional<ClientLibrary> library{};  // none: both libraries have it
  const keys::Declaration* counterpart = nullptr;

  [[nodiscard]] bool is_read_by(const DataClients& clients) const;
};

/// In the order of `kraftsim list config`.
[[nodiscard]] std::span<const ClientKey> client_keys();
/// Null if no client has this key.
[[nodiscard]] const ClientKey* find_client_key(std::string_view name);

/// The key that limits how long a client waits for a broker that does not respond.
[[nodiscard]] const keys::Declaration& response_timeout_key(ClientLibrary library);
/// "Java client", "librdkafka".
[[nodiscard]] std::string title(ClientLibrary library);

}  // namespace kraftsim::cluster
