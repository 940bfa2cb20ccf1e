// The commands of kafka-metadata-shell on a tree of metadata: ls, cat, find, tree, cd, pwd. It must not know terminals:
// words come in, text goes out.
#pragma once

#include <iosfwd>
#include <string>
#include <vector>

#include "sim/ops/storage/metadata_tree.hpp"

namespace kraftsim::tools {

class MetadataShell {
 public:
  /// `json`: answers are JSON, one value for each command.
  explicit MetadataShell(MetadataNode root, bool json = false) : root_(std::move(root)), json_(json) {}

  /// Carries out one command, "ls" with its paths for example; patterns such as /image/topics/byName/pay* may stand for
  /// several. Returns false if there is no such command, or nothing at a path; `errors` says which.
  bool run(const std::vector<std::string>& words, std::ostream& out, std::ostream& errors);
  [[nodiscard]] const std::string& working_directory() const { return working_directory_; }

  /// What each command does, a line each.
  [[nodiscard]] static std::string help();

 private:
  struct Found {
    std::string path;
    MetadataNode node;
  };
  [[nodiscard]] std::vector<Found> find(const std::string& pattern) const;

  MetadataNode root_;
  bool json_;
  std::string working_directory_ = "/";
};

}  // namespace kraftsim::tools
