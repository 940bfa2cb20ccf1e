// Follows java.net.InetAddress: an entry expires a fixed time after its lookup, and using it does not extend that time.
#include "sim/model/world/name_service.hpp"

#include <algorithm>
#include <cstdlib>

namespace kraftsim::world {

Address NameService::replace(kraft::NodeId node, kraft::Time now) {
  const auto found = records_.find(node);
  if (found == records_.end()) return 0;
  Record& record = found->second;
  if (!record.changes) return record.address;
  if (now >= record.published) record.previous = record.address;
  record.published = now + profile_.propagation;
  return ++record.address;
}

NameService::Record NameService::record(kraft::NodeId name) const {
  const auto found = records_.find(name);
  return found == records_.end() ? Record{} : found->second;
}

std::optional<NameService::Lookup> NameService::cached(const Resolver& resolver, kraft::NodeId name,
                                                       kraft::Time now) const {
  const auto found = caches_.find({resolver.process, name});
  if (found == caches_.end()) return std::nullopt;
  const Cached& entry = found->second;
  const bool expired =
      now + (entry.at < settled_ && now >= settled_ ? age_ : kraft::Duration{}) >= entry.lookup.expires;
  return entry.boot != resolver.boot || expired ? std::nullopt : std::optional(entry.lookup);
}

NameService::Lookup NameService::answer(const Resolver& resolver, kraft::NodeId name, kraft::Time now) const {
  const Record present = record(name);
  if (present.repaired) return {.address = present.address, .expires = now};
  if (const auto known = cached(resolver, name, now)) return *known;
  if (present.failing) return {.address = std::nullopt, .expires = now + profile_.negative_ttl};
  return {.address = now < present.published ? present.previous : present.address, .expires = now + profile_.ttl};
}

NameService::Lookup NameService::look_up(const Resolver& resolver, kraft::NodeId name, kraft::Time now) {
  using namespace std::chrono_literals;
  const Lookup lookup = answer(resolver, name, now);
  const bool is_cached = cached(resolver, name, now).has_value();
  const auto [found, is_new] = caches_.try_emplace({resolver.process, name});
  Cached& entry = found->second;
  // The intervals between retries grow gradually, so a much longer one ends the series.
  const kraft::Duration longest_interval = std::clamp<kraft::Duration>(4 * entry.retry_interval, 13s, 1min);
  if (is_new || entry.boot != resolver.boot || now - entry.used_at > longest_interval) {
    entry = {.boot = resolver.boot, .at = entry.at, .lookup = entry.lookup, .used_at = now};
  } else if (now >= entry.lookup.expires) {
    ++entry.renewals;
    entry.renewal_delays += now - entry.lookup.expires;
  }
  if (now > entry.used_at) entry.retry_interval = now - std::exchange(entry.used_at, now);
  if (!is_cached) {
    entry.at = now;
    entry.lookup = lookup;
  }
  return lookup;
}

/// The error of the mean is multiplied by the skipped renewals, so it includes the names that were renewed as often.
kraft::Duration NameService::renewal_delay(kraft::NodeId process, const Cached& entry) const {
  if (entry.renewals == 0) return entry.retry_interval / 2;
  kraft::Duration delays{};
  std::int64_t renewals = 0;
  for (const auto& [key, other] : caches_) {
    if (key.first != process || other.boot != entry.boot || std::abs(other.renewals - entry.renewals) > 1) continue;
    delays += other.renewal_delays;
    renewals += other.renewals;
  }
  return delays / std::max(renewals, entry.renewals);
}

void NameService::renew_until(kraft::NodeId process, kraft::NodeId name, kraft::Time now) {
  const auto found = caches_.find({process, name});
  if (found == caches_.end()) return;
  Cached& entry = found->second;
  const Record present = record(name);
  const bool has_same_answer = present.failing ? !entry.lookup.address : entry.lookup.address == present.address;
  const kraft::Duration period = entry.lookup.expires - entry.at + renewal_delay(process, entry);
  if (!has_same_answer || period <= kraft::Duration{}) return;
  const kraft::Duration shift = (now - entry.at) / period * period;
  entry.at += shift;
  entry.lookup.expires += shift;
  entry.used_at = now;
}

bool NameService::is_current(const Resolver& resolver, kraft::NodeId name, kraft::Time now) const {
  return answer(resolver, name, now).address == record(name).address;
}

}  // namespace kraftsim::world
