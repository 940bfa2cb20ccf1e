// Lines without a session id belong to the session that was opened or named last.
#include "sim/ops/incident/logs/detail/client_sessions.hpp"

#include <utility>

#include "sim/ops/text_lines.hpp"

namespace kraftsim::incident {

using enum EventType;

void ClientSessions::add_broker_line(const std::vector<Match>& matches) {
  for (const Match& match : matches) {
    if (match.pattern->type != kSessionRequested && match.pattern->type != kSessionLost) continue;
    is_requested_ = true;
    is_foreign_ = false;
  }
}

bool ClientSessions::add_client_line(std::string_view text, const std::vector<Match>& matches) {
  constexpr std::size_t kMostForeign = 1000;
  if (matches.empty()) {
    // A process lists its environment before it opens its first session.
    if (tools::lines::contains(text, "Client environment:")) is_foreign_ = !is_requested_;
    return !is_foreign_;
  }
  const Match& match = matches.front();
  const EventType type = match.pattern->type;
  if (type == kSessionOpening) {
    is_foreign_ = !std::exchange(is_requested_, false);
  } else if (type == kSessionEstablished && is_foreign_ && !is_established_) {
    if (foreign_.size() == kMostForeign) foreign_.erase(foreign_.begin());
    foreign_.insert(match.value);
  } else if (match.value != 0) {
    is_foreign_ = foreign_.contains(match.value);
  }
  is_established_ = type == kSessionEstablished || (is_established_ && type != kSessionOpening);
  if (!is_foreign_ && type == kSessionLost) is_requested_ = true;
  return !is_foreign_;
}

}  // namespace kraftsim::incident
