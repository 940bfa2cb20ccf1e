// Snapshots are not read: the tests end before there are any.
#include "tests/interop/controller/disk.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <iterator>
#include <span>
#include <stdexcept>

#include "core/node/log_dir.hpp"
#include "core/node/recovery.hpp"
#include "core/records/bytes.hpp"

namespace kraft::interop {
namespace {

namespace fs = std::filesystem;

std::string read(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

/// Writes, syncs, closes.
void write_through(const fs::path& path, int flags, const void* data, std::size_t size) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | flags, 0644);
  const bool written = file >= 0 && ::write(file, data, size) == static_cast<ssize_t>(size) && fsync(file) == 0;
  if (file >= 0) close(file);
  if (!written) throw std::runtime_error(path.string() + " cannot be written");
}

}  // namespace

Disk::Disk(fs::path folder, std::string cluster_id, raft::ReplicaKey self, raft::VoterSet voters)
    : folder_(std::move(folder)), cluster_id_(std::move(cluster_id)), self_(self), voters_(std::move(voters)) {
  if (fs::exists(log_file())) {
    std::string why;
    const auto state = node::recover_quorum_state(read(log_file().parent_path() / "quorum-state"), why);
    const std::string log = read(log_file());
    const node::RecoveredLog found = node::recover_log(std::as_bytes(std::span(log)), {});
    if (!state) throw std::runtime_error("the quorum-state file cannot be read: " + why);
    if (!found.unusable.empty()) throw std::runtime_error("the log cannot be read: " + found.unusable);
    contents_.quorum_state = *state;
    for (const records::BatchRef& batch : found.batches) contents_.log.append(batch);
  }
  write_all();  // without what was cut off
}

void Disk::perform(const std::vector<raft::Write>& writes) {
  bool only_appended = true;
  for (const raft::Write& write : writes) {
    raft::perform(contents_, write);
    only_appended = only_appended && holds_alternative<raft::AppendBatches>(write);
  }
  if (!only_appended) return write_all();
  for (const raft::Write& write : writes) append(get<raft::AppendBatches>(write).batches);
}

void Disk::append(const records::BatchList& batches) const {
  for (const records::BatchRef& batch : batches) {
    const protocol::Bytes bytes = records::to_bytes(*batch);
    write_through(log_file(), O_APPEND, bytes.data(), bytes.size());
  }
}

void Disk::write_all() const {
  for (const node::File& file : node::log_dir(cluster_id_, self_, contents_, voters_))
    write(folder_ / file.path, file.content);
}

/// The old file or the new one, never half of it.
void Disk::write(const fs::path& file, const std::string& content) const {
  fs::create_directories(file.parent_path());
  const fs::path part = file.string() + ".part";
  write_through(part, O_TRUNC, content.data(), content.size());
  fs::rename(part, file);
}

fs::path Disk::log_file() const { return folder_ / "__cluster_metadata-0" / "00000000000000000000.log"; }

}  // namespace kraft::interop
