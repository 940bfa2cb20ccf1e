// The names and default settings of the service managers.
#include "sim/model/spec/supervision_spec.hpp"

namespace kraftsim::cluster {

std::string_view title(ServiceManager manager) {
  switch (manager) {
    case ServiceManager::kKubernetes: return "Kubernetes";
    case ServiceManager::kSystemd: return "systemd";
    case ServiceManager::kDocker: return "Docker";
    case ServiceManager::kDefault: return "the default supervisor";
  }
  return {};
}

std::string_view line(ProbeSpec::Check check) {
  switch (check) {
    case ProbeSpec::Check::kPort: return "port";
    case ProbeSpec::Check::kProcess: return "process";
    case ProbeSpec::Check::kRequest: return "request";
  }
  return {};
}

SupervisionSpec default_supervision(ServiceManager manager) {
  using std::chrono::milliseconds;
  using std::chrono::minutes;
  using std::chrono::seconds;
  switch (manager) {
    case ServiceManager::kKubernetes:  // "Pod Lifecycle": container restarts and terminationGracePeriodSeconds
      return {.manager = manager,
              .first_restart_is_immediate = true,
              .restart_delay = seconds(10),
              .restart_delay_max = minutes(5),
              .restart_delay_reset = minutes(10),
              .grace = seconds(30)};
    case ServiceManager::kSystemd:  // system.conf: DefaultRestartSec, DefaultStartLimitBurst, DefaultTimeoutStopSec
      return {.manager = manager,
              .restart_delay = milliseconds(100),
              .restart_delay_max = milliseconds(100),
              .restart_delay_reset = minutes(10),
              .start_limit = 5,
              .grace = seconds(90)};
    case ServiceManager::kDocker:  // Moby's restart manager, and the timeout of `docker stop`
      return {.manager = manager,
              .restart_delay = milliseconds(100),
              .restart_delay_max = minutes(1),
              .restart_delay_reset = seconds(10),
              .grace = seconds(10)};
    case ServiceManager::kDefault:  // it needs no back-off, because each failure that it retries takes seconds
      return {.manager = manager, .restart_delay = seconds(1), .restart_delay_max = seconds(1), .grace = seconds(90)};
  }
  return {};
}

}  // namespace kraftsim::cluster
