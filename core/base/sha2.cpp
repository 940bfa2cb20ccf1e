// Adapts byte spans to the message digest API that Mbed TLS 2.28 and 3 share. Its calls fail only without memory.
#include "core/base/sha2.hpp"

#include <mbedtls/md.h>
#include <mbedtls/pkcs5.h>

#include "core/base/check.hpp"

namespace kraft {
namespace {

const mbedtls_md_info_t* algorithm_of(Sha2 kind) {
  return mbedtls_md_info_from_type(kind == Sha2::k256 ? MBEDTLS_MD_SHA256 : MBEDTLS_MD_SHA512);
}

const unsigned char* octets(std::span<const std::byte> bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());  // tidy: allow(pointer-cast) because it is a C API
}

/// `compute(algorithm, output)` writes one digest and returns Mbed TLS's error code.
template <typename Compute> std::vector<std::byte> computed_digest(Sha2 kind, const Compute& compute) {
  const mbedtls_md_info_t* const algorithm = algorithm_of(kind);
  std::vector<std::byte> digest(mbedtls_md_get_size(algorithm));
  // tidy: allow(pointer-cast) because it is a C API
  const int error = compute(algorithm, reinterpret_cast<unsigned char*>(digest.data()));
  ENSURE_EQ(error, 0);
  return digest;
}

}  // namespace

std::vector<std::byte> hash(Sha2 kind, std::span<const std::byte> text) {
  return computed_digest(kind, [&](const mbedtls_md_info_t* algorithm, unsigned char* output) {
    return mbedtls_md(algorithm, octets(text), text.size(), output);
  });
}

std::vector<std::byte> hmac(Sha2 kind, std::span<const std::byte> key, std::span<const std::byte> text) {
  return computed_digest(kind, [&](const mbedtls_md_info_t* algorithm, unsigned char* output) {
    return mbedtls_md_hmac(algorithm, octets(key), key.size(), octets(text), text.size(), output);
  });
}

std::vector<std::byte> pbkdf2(Sha2 kind, std::span<const std::byte> password, std::span<const std::byte> salt,
                              std::uint32_t iterations) {
  return computed_digest(kind, [&](const mbedtls_md_info_t* algorithm, unsigned char* output) {
    mbedtls_md_context_t context;
    mbedtls_md_init(&context);
    int error = mbedtls_md_setup(&context, algorithm, /*hmac=*/1);
    if (error == 0) {
      error = mbedtls_pkcs5_pbkdf2_hmac(&context, octets(password), password.size(), octets(salt), salt.size(),
                                        iterations, mbedtls_md_get_size(algorithm), output);
    }
    mbedtls_md_free(&context);
    return error;
  });
}

}  // namespace kraft
