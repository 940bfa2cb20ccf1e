// A controller's log directory, in Kafka's files. What is appended is appended; every other write is rare, and writes
// the files anew.
#pragma once

#include <filesystem>

#include "core/raft/durable.hpp"

namespace kraft::interop {

class Disk {
 public:
  /// Reads what is there; an empty directory is a new node's. Throws std::runtime_error.
  Disk(std::filesystem::path folder, std::string cluster_id, raft::ReplicaKey self, raft::VoterSet voters);

  [[nodiscard]] const raft::Durable& contents() const { return contents_; }
  /// Returns when everything is on the disk.
  void perform(const std::vector<raft::Write>& writes);

 private:
  void append(const records::BatchList& batches) const;
  void write_all() const;
  void write(const std::filesystem::path& file, const std::string& content) const;
  [[nodiscard]] std::filesystem::path log_file() const;

  std::filesystem::path folder_;
  std::string cluster_id_;
  raft::ReplicaKey self_;
  raft::VoterSet voters_;
  raft::Durable contents_;
};

}  // namespace kraft::interop
