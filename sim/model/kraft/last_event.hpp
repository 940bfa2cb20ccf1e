// LastEvent: what the nodes of a KRaft cluster did in one event that their state does not show. Only the invariants
// read it.
#pragma once

#include <utility>
#include <vector>

#include "core/raft/message.hpp"
#include "sim/model/kraft/controller_step.hpp"
#include "sim/model/world/happening.hpp"

namespace kraftsim::kraft_host {

/// A binding vote that has left its node: one that was granted, or a candidate's own when it asks for others.
struct VoteCast {
  kraft::NodeId voter;
  kraft::Epoch epoch;
  kraft::NodeId candidate;
};

struct LastEvent {
  std::vector<const kraft::raft::Message*> sent;  // in order
  std::vector<world::PayloadRef> payloads;        // own the messages of `sent`
  std::vector<VoteCast> votes_cast;
  bool dropped_connections = false;  // because requests on them timed out
  /// The steps in which a controller was active or sent a response. None in a migration.
  std::vector<ControllerStep> controller_steps;

  void note_sent(const kraft::raft::Message& message, world::PayloadRef owner) {
    if (const auto* request = get_if<kraft::raft::VoteRequest>(&message.body)) {
      if (!request->pre_vote) votes_cast.push_back({message.from, request->epoch, message.from});
    } else if (const auto* response = get_if<kraft::raft::VoteResponse>(&message.body)) {
      const bool is_cast = response->vote_granted && !response->pre_vote;
      if (is_cast) votes_cast.push_back({message.from, response->leader.epoch, message.to});
    }
    sent.push_back(&message);
    payloads.push_back(std::move(owner));
  }
  /// Keeps the capacity of the lists.
  void clear() {
    sent.clear();
    payloads.clear();
    votes_cast.clear();
    dropped_connections = false;
    controller_steps.clear();
  }
};

}  // namespace kraftsim::kraft_host
