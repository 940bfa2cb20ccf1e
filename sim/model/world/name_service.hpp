// DNS as the JVM sees it: every node has a name and an address, and every process caches its lookups.
// A process looks a name up when it opens a connection. Established connections are not affected.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

namespace kraftsim::world {

/// The defaults are those of a JVM without a security manager.
struct DnsProfile {
  kraft::Duration ttl = std::chrono::seconds(30);           // networkaddress.cache.ttl
  kraft::Duration negative_ttl = std::chrono::seconds(10);  // networkaddress.cache.negative.ttl
  kraft::Duration propagation{};                            // until DNS returns a new address
  friend bool operator==(const DnsProfile&, const DnsProfile&) = default;
};

/// The addresses of one node are numbered from 0.
using Address = std::int32_t;

/// Why a process cannot connect to a peer whose machine is reachable.
enum class NameProblem : std::uint8_t {
  kOldAddress,  // it dialled an address that the peer no longer has
  kUnresolved,  // the lookup failed, or its failure is cached
};

/// `client` cannot connect to `server` from `at` until `until`.
struct NameFailure {
  kraft::Time at{};
  kraft::Time until{};
  kraft::NodeId client{};
  kraft::NodeId server{};
  NameProblem problem{};
};

class NameService {
 public:
  /// One incarnation of a process, which is the lifetime of its cache.
  struct Resolver {
    kraft::NodeId process{};
    std::uint32_t boot = 0;
  };
  struct Lookup {
    std::optional<Address> address{};  // none: the name does not resolve
    kraft::Time expires{};
  };

  void configure(const DnsProfile& profile) { profile_ = profile; }
  /// From `at` on, the lookups before that time are older by `age`.
  void age_lookups(kraft::Time at, kraft::Duration age) {
    settled_ = at;
    age_ = age;
  }
  /// From now on, `replace` gives the node a new address.
  void use_new_addresses(kraft::NodeId node) { records_[node].changes = true; }
  /// The node's pod or host is replaced. Returns its address.
  Address replace(kraft::NodeId node, kraft::Time now);
  void set_failing(kraft::NodeId node, bool failing) { records_[node].failing = failing; }
  /// From now on the name always resolves to the node's present address, whatever has been cached.
  void repair(kraft::NodeId node) { records_[node].repaired = true; }

  /// The process would have repeated this lookup throughout a suspension that ends now. Its entry is renewed at the
  /// pace that it had before.
  void renew_until(kraft::NodeId process, kraft::NodeId name, kraft::Time now);

  [[nodiscard]] Lookup look_up(const Resolver& resolver, kraft::NodeId name, kraft::Time now);
  /// A lookup by this resolver would return the node's present address.
  [[nodiscard]] bool is_current(const Resolver& resolver, kraft::NodeId name, kraft::Time now) const;

 private:
  struct Record {
    Address address = 0;
    Address previous = 0;
    kraft::Time published{};  // until then DNS returns `previous`
    bool changes = false;
    bool failing = false;
    bool repaired = false;
  };
  struct Cached {
    std::uint32_t boot = 0;
    kraft::Time at{};
    Lookup lookup{};
    // ---- of the present series of retries ----
    kraft::Time used_at{};
    kraft::Duration retry_interval{};  // the latest
    std::int64_t renewals = 0;
    kraft::Duration renewal_delays{};  // the sum of the times from an expiry to the next lookup
  };

  [[nodiscard]] Record record(kraft::NodeId name) const;
  /// The mean time from the expiry of this entry of the process to its next lookup.
  [[nodiscard]] kraft::Duration renewal_delay(kraft::NodeId process, const Cached& entry) const;
  [[nodiscard]] std::optional<Lookup> cached(const Resolver& resolver, kraft::NodeId name, kraft::Time now) const;
  [[nodiscard]] Lookup answer(const Resolver& resolver, kraft::NodeId name, kraft::Time now) const;

  DnsProfile profile_;
  kraft::Time settled_{};
  kraft::Duration age_{};
  std::map<kraft::NodeId, Record> records_;                           // of names that are not constant
  std::map<std::pair<kraft::NodeId, kraft::NodeId>, Cached> caches_;  // by process and name
};

}  // namespace kraftsim::world
