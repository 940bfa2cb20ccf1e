// Kafka: ScramParser and ScramFormatter.
#include "sim/ops/storage/detail/scram.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/sha2.hpp"
#include "core/metadata/credential_control.hpp"
#include "core/protocol/base64.hpp"
#include "sim/ops/bad_request.hpp"
#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools {
namespace {

using kraft::Sha2;
using kraft::protocol::Bytes;

Bytes as_bytes(std::string_view text) {
  Bytes bytes(text.size());
  std::ranges::transform(text, bytes.begin(), [](char c) { return static_cast<std::byte>(c); });
  return bytes;
}

[[noreturn]] void refuse_credential(const std::string& why) {
  throw BadRequest(fmt::format("--add-scram: {}; example: SCRAM-SHA-256=[name=alice,password=secret]", why));
}

/// What stands between [ and ], without quotes.
Properties pairs_in(const std::string& list) {
  constexpr std::string_view kKeys[] = {"name", "password", "iterations", "salt", "saltedpassword"};
  Properties pairs;
  std::istringstream text(list);
  for (std::string pair; std::getline(text, pair, ',');) {
    const std::size_t equals = std::min(pair.find('='), pair.size());
    const std::string key = pair.substr(0, equals);
    if (equals == pair.size() || std::ranges::find(kKeys, key) == std::end(kKeys)) {
      refuse_credential(
          fmt::format("expected each field to begin with one of {}=", fmt::join(kKeys, "=, ")));  // not with a secret
    }
    std::string value = pair.substr(equals + 1);
    if (value.size() >= 2 && value.starts_with('"') && value.ends_with('"')) value = value.substr(1, value.size() - 2);
    pairs[key] = value;
  }
  return pairs;
}

Bytes decoded(const Properties& pairs, const char* key) {
  const auto bytes = kraft::protocol::from_base64(pairs.value(key));
  if (!bytes) refuse_credential(fmt::format("{} is not valid base64", key));
  return *bytes;
}

}  // namespace

kraft::protocol::UserScramCredentialRecord read_credential(const std::string& text, const std::string& salt) {
  using kraft::metadata::kMaxScramIterations;
  using kraft::metadata::kMinScramIterations;
  const std::string mechanism = text.substr(0, text.find('='));
  const std::string rest = text.substr(mechanism.size());
  if (mechanism != "SCRAM-SHA-256" && mechanism != "SCRAM-SHA-512") {
    refuse_credential("expected the mechanism SCRAM-SHA-256 or SCRAM-SHA-512");
  }
  if (!rest.starts_with("=[") || !rest.ends_with(']')) refuse_credential("expected the user's fields in [ and ]");
  const Properties pairs = pairs_in(rest.substr(2, rest.size() - 3));
  if (pairs.value("name").empty()) refuse_credential("name is missing");
  if (!pairs.contains("password") && !(pairs.contains("saltedpassword") && pairs.contains("salt"))) {
    refuse_credential("expected password, or saltedpassword and salt");
  }
  const std::string said =
      pairs.contains("iterations") ? pairs.value("iterations") : std::to_string(kMinScramIterations);
  const std::int32_t iterations = to_number<std::int32_t>(said).value_or(0);
  if (iterations < kMinScramIterations || iterations > kMaxScramIterations) {
    refuse_credential(
        fmt::format("iterations: expected {} to {}, got '{}'", kMinScramIterations, kMaxScramIterations, said));
  }

  const Sha2 function = mechanism == "SCRAM-SHA-256" ? Sha2::k256 : Sha2::k512;
  const Bytes salt_bytes = pairs.contains("salt") ? decoded(pairs, "salt") : as_bytes(salt);
  const Bytes key = pairs.contains("password")
                        ? pbkdf2(function, as_bytes(pairs.value("password")), salt_bytes,
                                 static_cast<std::uint32_t>(iterations))
                        : decoded(pairs, "saltedpassword");
  return kraft::metadata::credential_of({.name = pairs.value("name"),
                                         .mechanism = static_cast<std::int8_t>(function == Sha2::k256 ? 1 : 2),
                                         .iterations = iterations,
                                         .salt = salt_bytes,
                                         .salted_password = key});
}

}  // namespace kraftsim::tools
