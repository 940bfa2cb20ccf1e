// Passwords that a new cluster knows from its beginning (SCRAM, RFC 5802), as --add-scram of kafka-storage takes them.
// Whoever starts the first brokers could not log in to set one.
#pragma once

#include <string>

#include "core/protocol/metadata_records.hpp"

namespace kraftsim::tools {

/// "SCRAM-SHA-256=[name=alice,password=secret]"; also iterations, and salt and saltedpassword in base64. `salt`: if it
/// says none. Throws BadRequest.
[[nodiscard]] kraft::protocol::UserScramCredentialRecord read_credential(const std::string& text,
                                                                         const std::string& salt);

}  // namespace kraftsim::tools
