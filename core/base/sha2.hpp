// SHA-256 and SHA-512 (FIPS 180-4), HMAC (RFC 2104) and PBKDF2 (RFC 8018), as SCRAM credentials need them.
// Mbed TLS computes them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace kraft {

enum class Sha2 : std::uint8_t { k256, k512 };

/// The hash of `text`, 32 or 64 bytes.
[[nodiscard]] std::vector<std::byte> hash(Sha2 kind, std::span<const std::byte> text);

/// Shows of `text` that whoever sends it knows `key`.
[[nodiscard]] std::vector<std::byte> hmac(Sha2 kind, std::span<const std::byte> key, std::span<const std::byte> text);

/// A key of the hash's length: Hi() of RFC 5802.
[[nodiscard]] std::vector<std::byte> pbkdf2(Sha2 kind, std::span<const std::byte> password,
                                            std::span<const std::byte> salt, std::uint32_t iterations);

}  // namespace kraft
