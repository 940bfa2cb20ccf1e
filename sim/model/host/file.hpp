// File: the contents of one file on a simulated disk, in the format of the real system.
// A run's result can carry the log directories of its nodes.
#pragma once

#include <string>

namespace kraftsim::cluster {

/// Of a disk; `path` is relative to what the node calls its log directory.
struct File {
  std::string path;
  std::string content;  // bytes
};

}  // namespace kraftsim::cluster
