// An edited scenario may be invalid JSON, so its first character decides.
#include "sim/support/detail/machine/file_kinds.hpp"

#include <algorithm>
#include <initializer_list>

#include "sim/support/document.hpp"

namespace kraftsim::scenario {
namespace {

bool is_one_of(const std::filesystem::path& name, std::initializer_list<const char*> names) {
  return std::ranges::any_of(names, [&](const char* each) { return name == each; });
}

bool is_run_report(std::string_view json) {
  const Document document = try_parse_document(json);
  return document.is_object() && document.contains("runs");
}

}  // namespace

bool is_node_data(const std::filesystem::path& target) {
  constexpr std::size_t kOffsetDigits = 20;
  if (target.filename().string().find_first_not_of("0123456789") == kOffsetDigits &&
      is_one_of(target.extension(), {".log", ".index", ".timeindex", ".txnindex", ".snapshot", ".checkpoint"})) {
    return true;
  }
  std::error_code error;
  return std::filesystem::is_regular_file(target, error) &&
         (is_one_of(target.parent_path().filename(), {"__cluster_metadata-0", "version-2"}) ||
          is_one_of(target.filename(),
                    {"meta.properties", "bootstrap.checkpoint", "quorum-state", "partition.metadata",
                     "leader-epoch-checkpoint", "recovery-point-offset-checkpoint", "replication-offset-checkpoint",
                     "log-start-offset-checkpoint", "cleaner-offset-checkpoint"}));
}

bool needs_backup(const std::filesystem::path& target, std::string_view beginning) {
  if (beginning.empty()) return false;
  if (is_node_data(target) || is_one_of(target.extension(), {".properties", ".yaml", ".yml"})) return true;
  if (beginning.front() == '\0') return true;  // the base offset of a record batch
  const std::size_t first = beginning.find_first_not_of("\xEF\xBB\xBF \t\r\n");
  return first != std::string_view::npos && beginning[first] == '{' && !is_run_report(beginning);
}

}  // namespace kraftsim::scenario
