// What kafka-dump-log prints of the files of a metadata log, to the letter: segments, snapshots, both indexes. People
// compare the two with diff.
#pragma once

#include <iosfwd>
#include <string>

namespace kraftsim::tools {

/// Prints the file's contents to `out`, and to `errors` what is wrong with it, with the byte where it is. The name's
/// ending says what it is: .log, .checkpoint, .index, .timeindex, .snapshot.
///
/// Returns false if the file cannot be read, or something is wrong with it.
/// Source: Kafka 4.1.1, DumpLogSegments with --cluster-metadata-decoder.
[[nodiscard]] bool dump_log(const std::string& path, std::ostream& out, std::ostream& errors);

}  // namespace kraftsim::tools
