// The examples of the standards: FIPS 180-4, and RFC 4231 for proofs, with a short key and one longer than a block.
#include "core/base/sha2.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>

namespace kraft {
namespace {

std::span<const std::byte> bytes(const std::string& text) { return std::as_bytes(std::span(text)); }
std::string hex(const std::vector<std::byte>& value) {
  std::string text;
  for (const std::byte byte : value) text += fmt::format("{:02x}", std::to_integer<int>(byte));
  return text;
}

}  // namespace

TEST_CASE("hashes and proofs are those of the standards") {
  CHECK(hex(hash(Sha2::k256, bytes("abc"))) == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
  CHECK(hex(hash(Sha2::k512, bytes("abc"))) ==
        "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a"
        "2192992a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f");
  CHECK(hex(hmac(Sha2::k256, bytes("Jefe"), bytes("what do ya want for nothing?"))) ==
        "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
  const std::string long_key(131, '\xaa');
  CHECK(hex(hmac(Sha2::k256, bytes(long_key), bytes("Test Using Larger Than Block-Size Key - Hash Key First"))) ==
        "60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54");
  CHECK(hex(hmac(Sha2::k512, bytes(long_key), bytes("Test Using Larger Than Block-Size Key - Hash Key First"))) ==
        "80b24263c7c1a3ebb71493c1dd7be8b49b46d1f41b4aeec1121b013783f8f352"
        "6b56d037e05f2598bd0fd2215d6a1e5295e64f73f63f0aec8b915a985d786598");
}

TEST_CASE("PBKDF2 gives the keys of Python's hashlib") {
  CHECK(hex(pbkdf2(Sha2::k256, bytes("password"), bytes("salt"), 4096)) ==
        "c5e478d59288c841aa530db6845c4c8d962893a001ce4e11a4963873aa98134a");
  CHECK(hex(pbkdf2(Sha2::k512, bytes(""), bytes(""), 2)).starts_with("a422663fda8609a1e2fd53541260edf8"));
}

TEST_CASE("a text may end anywhere in a block") {
  std::string text;
  std::string all;
  for (int size = 0; size < 300; ++size, text += 'x') {
    all += hex(hash(Sha2::k256, bytes(text))) + hex(hash(Sha2::k512, bytes(text)));
  }
  // Python's hashlib says so.
  CHECK(hex(hash(Sha2::k256, bytes(all))) == "bb5d53d265c6c36a800afe3fe63f0e69a9ffcd829ee41b54f5768abcac287cd6");
}

}  // namespace kraft
