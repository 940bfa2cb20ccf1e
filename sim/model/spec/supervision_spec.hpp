// SupervisionSpec: how a service manager restarts and probes one process.
// The scenario reader fills it from the manager's defaults and the `supervision` objects; sim/run acts on it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "core/base/time.hpp"

namespace kraftsim::cluster {

/// The settings as the reasons in an event narrative name them.
inline constexpr std::string_view kStartupProbeKey = "supervision.startup_probe";
inline constexpr std::string_view kLivenessProbeKey = "supervision.liveness_probe";
inline constexpr std::string_view kStartLimitKey = "supervision.start_limit";
/// The limit of `failure_threshold` and `start_limit`.
inline constexpr std::int64_t kLargestSupervisionCount = 10'000;

/// kDefault only retries a restart that fails; see NodeSpec::retries_restarts.
enum class ServiceManager : std::uint8_t { kKubernetes, kSystemd, kDocker, kDefault };
[[nodiscard]] std::string_view title(ServiceManager manager);  // "Kubernetes"

/// The defaults are those of a Kubernetes probe.
struct ProbeSpec {
  enum class Check : std::uint8_t {
    kPort,     // a TCP connection: the kernel accepts it while the listener is bound
    kProcess,  // the process exists
    kRequest,  // the listener is bound and the process responds within the timeout
  };
  Check check = Check::kPort;
  bool of_controller = false;  // a combined process is probed at its controller's listener, not its broker's
  kraft::Duration initial_delay{};
  kraft::Duration period = std::chrono::seconds(10);
  kraft::Duration timeout = std::chrono::seconds(1);
  std::int32_t failure_threshold = 3;
  std::optional<kraft::Duration> grace{};  // replaces that of the manager when this probe fails

  /// The time from a start to SIGTERM if every check fails at once.
  [[nodiscard]] kraft::Duration budget() const { return initial_delay + (failure_threshold - 1) * period; }
  friend bool operator==(const ProbeSpec&, const ProbeSpec&) = default;
};
[[nodiscard]] std::string_view line(ProbeSpec::Check check);  // "port": as in a scenario

struct SupervisionSpec {
  ServiceManager manager = ServiceManager::kKubernetes;
  bool first_restart_is_immediate = false;
  kraft::Duration restart_delay{};  // doubles with each restart
  kraft::Duration restart_delay_max{};
  kraft::Duration restart_delay_reset{};  // a process that ran this long starts again with the shortest delay
  std::int32_t start_limit = 0;           // starts per interval, after which the manager gives up; 0: no limit
  kraft::Duration start_limit_interval = std::chrono::seconds(10);
  kraft::Duration grace{};  // from SIGTERM to SIGKILL
  std::optional<ProbeSpec> startup_probe{};
  std::optional<ProbeSpec> liveness_probe{};
  friend bool operator==(const SupervisionSpec&, const SupervisionSpec&) = default;
};

/// The manager's defaults, with restarts enabled and without probes.
[[nodiscard]] SupervisionSpec default_supervision(ServiceManager manager);

}  // namespace kraftsim::cluster
