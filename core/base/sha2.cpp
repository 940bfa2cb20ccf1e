// SHA-2 comes from the message digest API that Mbed TLS 2.28, 3 and 4 share. HMAC (RFC 2104) and PBKDF2 (RFC 8018) are
// composed from it: version 4 offers them only through a global key store, which is not thread-safe by default.
#include "core/base/sha2.hpp"

#include <mbedtls/md.h>

#include "core/base/check.hpp"

namespace kraft {

std::vector<std::byte> hash(Sha2 kind, std::span<const std::byte> text) {
  const auto* const algorithm = mbedtls_md_info_from_type(kind == Sha2::k256 ? MBEDTLS_MD_SHA256 : MBEDTLS_MD_SHA512);
  std::vector<std::byte> digest(mbedtls_md_get_size(algorithm));
  // tidy: allow(pointer-cast) because it is a C API
  const auto* const input = reinterpret_cast<const unsigned char*>(text.data());
  // tidy: allow(pointer-cast) because it is a C API
  const int error = mbedtls_md(algorithm, input, text.size(), reinterpret_cast<unsigned char*>(digest.data()));
  ENSURE_EQ(error, 0);
  return digest;
}

std::vector<std::byte> hmac(Sha2 kind, std::span<const std::byte> key, std::span<const std::byte> text) {
  const std::size_t block_size = kind == Sha2::k256 ? 64 : 128;
  std::vector<std::byte> block = key.size() > block_size ? hash(kind, key) : std::vector(key.begin(), key.end());
  block.resize(block_size);
  const auto keyed_hash = [&](std::byte pad, std::span<const std::byte> message) {
    std::vector<std::byte> input = block;
    for (std::byte& byte : input) byte ^= pad;
    input.insert(input.end(), message.begin(), message.end());
    return hash(kind, input);
  };
  return keyed_hash(std::byte{0x5c}, keyed_hash(std::byte{0x36}, text));
}

std::vector<std::byte> pbkdf2(Sha2 kind, std::span<const std::byte> password, std::span<const std::byte> salt,
                              std::uint32_t iterations) {
  std::vector<std::byte> link(salt.begin(), salt.end());
  for (const int byte : {0, 0, 0, 1}) link.push_back(static_cast<std::byte>(byte));  // the index of the only block
  link = hmac(kind, password, link);
  std::vector<std::byte> key = link;
  for (std::uint32_t iteration = 1; iteration < iterations; ++iteration) {
    link = hmac(kind, password, link);
    for (std::size_t i = 0; i < key.size(); ++i) key[i] ^= link[i];
  }
  return key;
}

}  // namespace kraft
