// Reads `restart`, `deploy.restart_policy` and `stop_grace_period`. Source: the Compose specification.
#include "sim/ops/config/detail/compose/restart_policy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/ops/config/properties.hpp"

namespace kraftsim::tools::compose {
namespace restart_policy {
namespace {

using std::chrono::milliseconds;

/// A duration such as "1m30s" or "1.5s", rounded down to milliseconds.
std::optional<milliseconds> parse_duration(std::string_view text) {
  constexpr std::int64_t kThousand = 1000;
  constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"us", 0}, {"ms", 1}, {"s", kThousand}, {"m", 60 * kThousand}, {"h", 3600 * kThousand}};
  constexpr std::string_view kNumber = "0123456789.";
  constexpr std::size_t kLongest = 64;  // excludes overflow
  if (text.size() > kLongest) return std::nullopt;
  milliseconds total{};
  while (!text.empty() && text != "0") {
    const std::string number(text.substr(0, text.find_first_not_of(kNumber)));
    text.remove_prefix(number.size());
    const std::string_view name = text.substr(0, text.find_first_of(kNumber));
    text.remove_prefix(name.size());
    const std::size_t point = std::min(number.find('.'), number.size());
    const auto whole = to_number<std::int32_t>(number.substr(0, point));
    const auto thousandths =
        to_number<std::int32_t>((number + (point == number.size() ? ".000" : "000")).substr(point + 1, 3));
    const auto* unit = std::ranges::find(kUnits, name, [](const auto& each) { return each.first; });
    if (!whole || !thousandths || unit == std::end(kUnits)) return std::nullopt;
    total += milliseconds(*whole * unit->second + *thousandths * unit->second / kThousand);
  }
  return total;
}

std::optional<Sourced<milliseconds>> read_duration(const Text& text, std::string_view key, NodeRuntime& runtime) {
  if (text.value.empty()) return std::nullopt;
  if (const auto duration = parse_duration(text.value)) return Sourced<milliseconds>{*duration, text.origin};
  runtime.ignore(fmt::format("{}, because it is not a duration such as 1m30s", key), text.origin);
  return std::nullopt;
}

void read_limit(const Text& text, NodeRuntime& runtime) {
  const auto limit = to_number<std::int32_t>(text.value);
  if (limit > 0) runtime.max_restarts = {*limit, text.origin};
  if (!text.value.empty() && limit < 0) runtime.ignore("a restart limit that is not a whole number", text.origin);
}

/// Kafka and ZooKeeper exit by themselves only with an error status, so `on-failure` restarts them as `always` does.
void read_condition(const Text& condition, NodeRuntime& runtime) {
  const std::string& name = condition.value;
  if (name == "always" || name == "unless-stopped" || name == "any" || name == "on-failure") {
    runtime.manager = {NodeRuntime::Manager::kDocker, condition.origin};
  } else if (!name.empty() && name != "no" && name != "none" && name != "false") {
    runtime.ignore("a restart policy that Docker does not define", condition.origin);
  }
}

void read_deploy_policy(const RestartPolicy& policy, NodeRuntime& runtime) {
  read_condition(policy.condition.value.empty() ? Text{"any", policy.origin} : policy.condition, runtime);
  read_limit(policy.max_attempts, runtime);
  runtime.restart_delay = read_duration(policy.delay, "restart_policy.delay", runtime);
  if (runtime.restart_delay) {
    runtime.assume("restart_policy.delay takes effect, as in Swarm; `docker compose up` does not apply it",
                   policy.delay.origin);
  }
  if (!policy.window.value.empty()) runtime.ignore("restart_policy.window", policy.window.origin);
}

}  // namespace
}  // namespace restart_policy

NodeRuntime service_runtime(const Service& service) {
  NodeRuntime runtime;
  if (service.restart_policy) {
    restart_policy::read_deploy_policy(*service.restart_policy, runtime);
  } else {
    const auto& [text, origin, unset] = service.restart;
    const std::size_t colon = text.find(':');
    restart_policy::read_condition({text.substr(0, colon), origin}, runtime);
    if (colon != std::string::npos) restart_policy::read_limit({text.substr(colon + 1), origin}, runtime);
  }
  runtime.grace = restart_policy::read_duration(service.stop_grace_period, "stop_grace_period", runtime);
  if (runtime.grace && runtime.manager.value == NodeRuntime::Manager::kNone) {
    runtime.ignore("stop_grace_period of services without a restart policy; set `grace` in a rolling_restart instead",
                   runtime.grace->origin);
  }
  if (service.healthcheck) {
    runtime.ignore("health checks, because Compose does not restart an unhealthy container (Swarm does)",
                   *service.healthcheck);
  }
  return runtime;
}

}  // namespace kraftsim::tools::compose
