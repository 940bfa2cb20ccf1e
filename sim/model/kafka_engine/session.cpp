// Starts the engine of a release when the first node needs it, and separates incidents from the other effects.
#include "sim/model/kafka_engine/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/model/kafka_engine/releases.hpp"

namespace kraftsim::external {

std::shared_ptr<Session> open_session(std::string_view release, const SessionOptions& options) {
  return std::make_shared<Session>(release, options);
}

const std::vector<EngineBuild>& builds_of(const Session& session) { return session.builds(); }

const EngineBuild& build_of(const Session& session, kraft::NodeId node) { return session.link_of(node).build(); }

BuildChanges build_changes_of(const Session& session, kraft::NodeId node) {
  return session.link_of(node).build_changes();
}

std::uint64_t steps_of(const Session& session) { return session.steps(); }

void set_log_level(Session& session, LogLevel level) { session.set_log_level(level); }

Incidents& incidents_of(Session& session) { return session.incidents(); }

Session::Session(std::string_view release, const SessionOptions& options)
    : options_(options), first_release_(full_name(release)), records_(options.tracks_releases) {
  open(first_release_);
}

EngineLink& Session::open(const std::string& release) {
  if (const auto found = links_.find(release); found != links_.end()) return found->second;
  EngineLink& link = links_.try_emplace(release, connect(release, options_.has_local_release)).first->second;
  builds_.push_back(link.build());
  ++steps_;
  return link;
}

void Session::assign(kraft::NodeId node, std::string_view release) {
  link_by_node_[node] = &open(release.empty() ? first_release_ : full_name(release));
  originals_.note_external(node);
}

const std::vector<Effect>& Session::call(Operation operation, kraft::NodeId node, kraft::Time now, FieldWriter& body) {
  effects_.clear();
  ++steps_;
  for (const Effect& effect : link_of(node).exchange(operation, log_level_, node, now, body)) {
    FieldReader fields(effect.body);
    if (effect.kind == EffectKind::kLog) {
      const auto level = static_cast<std::uint8_t>(fields.i8());
      if (level >= kLogLevelNames.size()) protocol_error(fmt::format("unknown log level {}", level));
      incidents_.log.push_back(
          {.node = node, .level = static_cast<LogLevel>(level), .logger = fields.string(), .text = fields.string()});
    } else if (effect.kind == EffectKind::kFault) {
      if (!incidents_.fatal_fault) incidents_.fatal_fault = fields.string();
    } else if (effect.kind == EffectKind::kIgnoredSetting) {
      incidents_.ignored_setting = fields.string();
    } else if (effect.kind == EffectKind::kFinding) {
      incidents_.findings.push_back(
          {.node = node, .invariant = fields.string(), .detail = fields.string(), .known_bug = fields.string()});
    } else if (effect.kind == EffectKind::kInputs) {
      const bool are_varied = fields.boolean();
      for (std::int32_t left = fields.i32(); left > 0; --left) inputs_[fields.string()] |= are_varied;
    } else {
      effects_.push_back(effect);
    }
  }
  if (incidents_.fatal_fault) effects_.clear();
  return effects_;
}

kraft::protocol::Version Session::version_of(const kraft::protocol::Request& request, kraft::NodeId node) const {
  const kraft::protocol::MessageType& api = *kraft::protocol::any(request).message;
  const EngineLink& link = link_of(node);
  if (const auto theirs = link.versions_of(api.id)) {
    const kraft::protocol::Version version = std::min(api.versions.last, theirs->last);
    if (api.versions.contain(version) && theirs->contain(version)) return version;
  }
  throw EngineError(
      EngineError::Kind::kUnsupported,
      fmt::format("Kafka {} supports no version of {} that kraftsim can send", link.build().release, api.name));
}

Dispatch take_dispatch(Session& session, const kraft::raft::Message& message) {
  if (!is_request(message)) return Dispatch::kImmediate;
  const auto entry = session.dispatches().extract(message.correlation_id);
  return entry ? entry.mapped() : Dispatch::kImmediate;
}

}  // namespace kraftsim::external
