// Names of the kinds of work, in the order of `Service`, and which message is which kind.
#include "sim/model/kraft/service.hpp"

#include "sim/model/kraft/config_keys.hpp"
#include "sim/model/spec/log_creation.hpp"

namespace kraftsim::kraft_host {

namespace raft = kraft::raft;

namespace {

struct Pair {
  Service request;
  Service response;
};
/// Of Raft's RPCs. What voters ask and tell of themselves is as rare as slow: it costs what a request does.
template <class Request>
constexpr Pair kPair{Service::kControllerRequest, Service::kControllerRequest};
template <>
constexpr Pair kPair<raft::FetchRequest>{Service::kFetch, Service::kFetchResponse};
template <>
constexpr Pair kPair<raft::FetchSnapshotRequest>{Service::kFetch, Service::kFetchResponse};
template <>
constexpr Pair kPair<raft::VoteRequest>{Service::kVote, Service::kVoteResponse};
template <>
constexpr Pair kPair<raft::BeginQuorumEpochRequest>{Service::kBeginEpoch, Service::kBeginEpoch};
template <>
constexpr Pair kPair<raft::EndQuorumEpochRequest>{Service::kEndEpoch, Service::kEndEpoch};

}  // namespace

ServiceTimer::ServiceTimer(const cluster::ServiceTimes& times, kraft::Rng rng) : rng_(rng) {
  const auto& names = service_names();
  ENSURE_EQ(names.size(), kServices);
  times_[static_cast<std::size_t>(Service::kCreateLog)] = engine::Quantiles(cluster::kCreateLogTime);
  times_[static_cast<std::size_t>(Service::kCreateLogs)] = engine::Quantiles(cluster::kCreateLogsTime);
  for (std::size_t i = 0; i < kServices; ++i) {
    if (const auto found = times.find(names[i].name); found != times.end()) times_[i] = found->second;
  }
}

Service service_of(const raft::Message& message) {
  const Pair pair = kraft::by_request(message.body, []<class Request>() { return kPair<Request>; });
  return raft::is_request(message) ? pair.request : pair.response;
}

Service service_of(const kraft::node::Rpc& rpc) {
  return kraft::node::is_request(rpc) ? Service::kControllerRequest : Service::kBrokerResponse;
}

}  // namespace kraftsim::kraft_host
