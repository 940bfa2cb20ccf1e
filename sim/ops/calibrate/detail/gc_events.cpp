// Extracts the pauses from the lines of a GC log. Unified logging ends each pause with a line that has its length.
// JDK 8 begins a pause with a bracket, which may be closed several lines later.
#include "sim/ops/calibrate/detail/gc_events.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/ops/calibrate/detail/quantity.hpp"
#include "sim/ops/text_lines.hpp"
#include "sim/support/json_text.hpp"

namespace kraftsim::tools::measurements {
namespace {

/// The number that `text` ends with before `suffix`.
std::optional<kraft::Duration> time_before(std::string_view text, std::string_view suffix, double unit) {
  if (!text.ends_with(suffix)) return {};
  text.remove_suffix(suffix.size());
  const auto number = parse_decimal(trailing_number(text));
  return number ? to_duration(*number, unit) : std::nullopt;
}

/// The number that `text` starts with, if `suffix` follows it.
std::optional<kraft::Duration> time_at(std::string_view text, std::string_view suffix, double unit) {
  return time_before(text.substr(0, leading_number(text).size() + suffix.size()), suffix, unit);
}

/// Whether a JDK 8 record that stops the application starts here.
bool starts_legacy_pause(std::string_view text) {
  if (text.starts_with("[Full GC") || text.starts_with("[Pause ")) return true;  // the latter is Shenandoah's
  if (!lines::consume(text, "[GC")) return false;
  return std::ranges::none_of(std::initializer_list<std::string_view>{" concurrent", " ref-proc", " Worker", "_"},
                              [&](std::string_view other) { return text.starts_with(other); });
}

class GcScanner {
 public:
  GcEvents scan(std::span<const InputText> files) {
    for (const InputText& file : files) {
      file_ = &file;
      lines::for_each(file, [&](std::string_view line, int number) {
        line_ = number;
        read_line(line);
      });
      abandon_record();
    }
    return std::move(result_);
  }

 private:
  void read_line(std::string_view line) {
    if (line.starts_with("<verbosegc") || line.starts_with("<exclusive-start") || line.starts_with("<af ")) {
      throw lines::error(*file_, line_, "expected the GC log of a HotSpot JVM, found the XML log of OpenJ9 or IBM J9");
    }
    if (!read_safepoint(line) && !read_unified(line)) read_legacy(line);
  }

  bool read_safepoint(std::string_view line) {
    constexpr std::string_view kStopped = "Total time for which application threads were stopped: ";
    std::optional<kraft::Duration> length;
    std::size_t at = line.find("Safepoint \"");  // since JDK 13
    if (at != lines::kNowhere) {
      length = time_at(lines::after(line, "Total: "), " ns", 1);
    } else {
      at = line.find(kStopped);
      if (at == lines::kNowhere) return false;
      length = time_at(line.substr(at + kStopped.size()), " seconds", 1e9);
    }
    abandon_record();
    const std::string_view prefix = line.substr(0, at);
    const bool is_unified = lines::trim(prefix).ends_with(']');
    if (length) add_ended(prefix, is_unified ? unified_stamp(prefix) : legacy_stamp(prefix), *length, true);
    return true;
  }

  /// "[0.208s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 6M->6M(96M) 15.650ms".
  bool read_unified(std::string_view line) {
    if (is_jvm_start(line)) {
      abandon_record();
      starts_jvm_ = true;
      return true;
    }
    if (lines::contains(line, "Allocation Stall (")) ++result_.allocation_stalls;
    const std::size_t at = line.find("GC(");
    if (at == lines::kNowhere) return false;
    std::string_view message = line.substr(at + 3);
    const auto id = parse_integer<std::uint32_t>(lines::take_until(message, ')'));
    if (!id) return false;
    message = lines::trim(message);
    if (message.size() > 3 && message[1] == ':') message.remove_prefix(3);  // the generation in ZGC: "Y: "
    const auto length = message.starts_with("Pause ") ? time_before(message, "ms", 1e6) : std::nullopt;
    if (!length) return true;
    // Older Serial and CMS collectors log a full collection inside a young one, whose time includes it.
    if (message.starts_with("Pause Young") && full_collection_ == std::int64_t{*id} + 1) result_.events.pop_back();
    add_ended(line.substr(0, at), unified_stamp(line.substr(0, at)), *length, false);
    if (message.starts_with("Pause Full")) full_collection_ = *id;
    return true;
  }

  /// The first message of unified logging. JDK 8 repeats its banner in each rotated file, so that one proves nothing.
  static bool is_jvm_start(std::string_view line) {
    const std::string_view collector = lines::after(line, "] Using ");
    return collector == "G1" || collector == "Serial" || collector == "Parallel" || collector == "Shenandoah" ||
           collector == "Concurrent Mark Sweep" || collector == "The Z Garbage Collector";
  }

  /// "2026-01-02T03:04:05.678+0000: 0.274: [GC pause (G1 Evacuation Pause) (young), 0.0218686 secs]".
  void read_legacy(std::string_view line) {
    std::size_t unread = 0;  // the text before this belongs to an earlier record
    for (std::size_t at = line.find_first_of("[]"); at != lines::kNowhere; at = line.find_first_of("[]", at + 1)) {
      if (line[at] == ']') {
        if (depth_ == 0) continue;
        if (--depth_ > 0) continue;
        const std::string_view record = line.substr(0, at);
        auto length = time_before(record, " secs", 1e9);
        if (!length) length = time_before(record, " ms", 1e6);
        if (length) add({.begins = record_begins_, .length = *length});
        unread = at;
      } else if (line.substr(at).starts_with("[0x")) {  // an address range, which ends with ')' or ']'
        at = line.find_first_of(")]", at);
        if (at == lines::kNowhere) return;
      } else if (starts_legacy_pause(line.substr(at)) && (depth_ == 0 || !std::exchange(may_nest_, false))) {
        abandon_record();
        const std::string_view prefix = line.substr(unread, at - unread);
        check_container(prefix);
        record_begins_ = legacy_stamp(prefix);
        // -XX:+CMSScavengeBeforeRemark logs a young collection inside the remark pause.
        may_nest_ = line.substr(at).starts_with("[GC (CMS Final Remark)") || line.substr(at).starts_with("[GC[YG");
        depth_ = 1;
        unread = at;
      } else if (depth_ > 0) {
        ++depth_;
      }
    }
  }

  void abandon_record() {
    if (std::exchange(depth_, 0) > 0) ++result_.incomplete;
  }

  void check_container(std::string_view prefix) {
    const std::string_view container = container_of(prefix);
    if (container.empty()) return;
    if (!container_.empty() && container != container_) {
      throw lines::error(*file_, line_,
                         fmt::format("expected the log of one JVM, found the containers '{}' and '{}'",
                                     scenario::shown(container_), scenario::shown(container)));
    }
    container_ = container;
  }

  void add_ended(std::string_view prefix, GcStamp stamp, kraft::Duration length, bool is_safepoint) {
    check_container(prefix);
    if (stamp.wall) *stamp.wall -= length;
    if (stamp.uptime) *stamp.uptime -= length;
    add({.begins = stamp, .length = length, .is_safepoint = is_safepoint});
  }

  void add(GcEvent event) {
    event.starts_jvm = std::exchange(starts_jvm_, false);
    event.file = file_;
    event.line = line_;
    result_.events.push_back(event);
    full_collection_.reset();
  }

  GcEvents result_;
  const InputText* file_ = nullptr;
  int line_ = 0;
  std::string container_;
  bool starts_jvm_ = false;
  std::optional<std::int64_t> full_collection_;  // its GC id, if the last event is one
  int depth_ = 0;                                // of the brackets of the open JDK 8 record
  bool may_nest_ = false;
  GcStamp record_begins_;
};

}  // namespace

GcEvents scan_gc_events(std::span<const InputText> files) { return GcScanner().scan(files); }

}  // namespace kraftsim::tools::measurements
