// The trace notation of a reason. The names of the kinds appear in JSON results and must not change.
#include "sim/model/host/reason.hpp"

#include "sim/model/spec/keys/catalog.hpp"

namespace kraftsim::cluster {

std::string line(Reason::Kind kind) {
  switch (kind) {
    case Reason::Kind::kTimeout: return "timeout";
    case Reason::Kind::kRejection: return "rejection";
    case Reason::Kind::kUnreachable: return "unreachable";
    case Reason::Kind::kExit: return "exit";
    case Reason::Kind::kBlocked: return "blocked";
    case Reason::Kind::kAsleep: return "asleep";
    case Reason::Kind::kDown: return "down";
    case Reason::Kind::kPaused: return "paused";
    case Reason::Kind::kStarting: return "starting";
    case Reason::Kind::kCatchingUp: return "catching_up";
    case Reason::Kind::kTakingOver: return "taking_over";
    case Reason::Kind::kDisk: return "disk";
    case Reason::Kind::kSlowCpu: return "slow_cpu";
    case Reason::Kind::kSlowNetwork: return "slow_network";
    case Reason::Kind::kCut: return "cut";
    case Reason::Kind::kRetransmission: return "retransmission";
  }
  return {};
}

bool is_session_expiry(const Reason& reason) {
  if (reason.kind != Reason::Kind::kTimeout || reason.key.empty()) return false;
  const keys::Declaration* const key = find_key(reason.key);
  return key != nullptr && key->purpose == keys::Purpose::kSessionTimeout;
}

std::string line(const Reason& reason) {
  std::string text = line(reason.kind);
  if (!reason.request.empty()) text += " request=" + reason.request;
  if (!reason.key.empty()) text += " key=" + reason.key;
  if (!reason.error.empty()) text += " error=" + reason.error;
  if (reason.timeout) text += " after=" + kraft::line(*reason.timeout);
  if (reason.peer) text += " peer=n" + std::to_string(reason.peer->value());
  if (reason.client) text += " client=" + std::to_string(*reason.client);
  if (reason.partition) text += " partition=" + std::to_string(*reason.partition);
  return text;
}

}  // namespace kraftsim::cluster
