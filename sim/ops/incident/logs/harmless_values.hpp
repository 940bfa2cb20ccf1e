// Reduces a logged message to the parts that are known not to be secret.
// Any message can quote a credential anywhere, and a password can look like a word, so everything else is hidden.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace kraftsim::incident {

/// Topics, hosts and directories that recognised lines or settings of the servers state.
using KnownNames = std::set<std::string, std::less<>>;

/// Adds each name in a list of addresses or paths, such as "PLAINTEXT://kafka-0:9092,SSL://kafka-0:9093".
void add_names(std::string_view list, KnownNames& names);

/// Keeps the words of known_words.hpp, identifiers that consist of them, `names`, exception classes, addresses and
/// quantities. The rest becomes "<hidden>". The result is printable ASCII.
[[nodiscard]] std::string with_harmless_values(std::string_view text, const KnownNames& names);

}  // namespace kraftsim::incident
