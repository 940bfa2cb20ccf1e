// Keeps credentials out of messages and generated files.
// Every key and value from the input passes through these functions before it is printed.
#pragma once

#include <string>
#include <string_view>

namespace kraftsim::tools {

/// Whether the value of this configuration key is, or may contain, a credential.
[[nodiscard]] bool is_secret_key(std::string_view key);
/// Whether the key is a secret one, or the value has a credential in a URL, a query string or a JAAS entry.
[[nodiscard]] bool contains_secret(std::string_view key, std::string_view value);
/// Whether a key is safe to print. A password that was wrapped onto its own line is read as a key, and is not.
[[nodiscard]] bool is_printable_key(std::string_view key, std::string_view value);
/// Whether a setting is one of Kafka's or ZooKeeper's own that holds no credential. An unknown key may hold anything.
[[nodiscard]] bool is_harmless_setting(std::string_view key, std::string_view value);
/// The value of a setting for a listing: "<hidden>" unless it is empty or harmless.
[[nodiscard]] std::string listed_value(std::string_view key, std::string_view value);
/// The value for a message: "<hidden>" if it contains a secret.
[[nodiscard]] std::string printable_value(std::string_view key, std::string_view value);
/// Replaces line breaks and terminal escapes with spaces.
[[nodiscard]] std::string without_control_characters(std::string_view text);

}  // namespace kraftsim::tools
