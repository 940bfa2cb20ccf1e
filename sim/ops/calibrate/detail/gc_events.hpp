// Extracts the pauses from the lines of a GC log, with their timestamps as logged.
// It does not order them or choose between safepoints and collections; gc_log.cpp does.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/ops/calibrate/detail/gc_stamp.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools::measurements {

struct GcEvent {
  GcStamp begins{};
  kraft::Duration length{};
  bool is_safepoint = false;  // any stop of the application threads; otherwise a collection
  bool starts_jvm = false;    // the first event after the start of a JVM was logged
  const InputText* file = nullptr;
  int line = 0;
};

struct GcEvents {
  std::vector<GcEvent> events{};
  std::int64_t incomplete = 0;         // JDK 8 records without an end
  std::int64_t allocation_stalls = 0;  // of ZGC
};

/// Throws FileError for the log of OpenJ9, or of several containers.
[[nodiscard]] GcEvents scan_gc_events(std::span<const InputText> files);

}  // namespace kraftsim::tools::measurements
