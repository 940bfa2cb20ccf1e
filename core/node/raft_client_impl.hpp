// The definitions of BasicRaftClient, for the translation units that instantiate it.
// News are made of what differs from what was told last, so that a step without any costs nothing above.
#pragma once

#include <utility>

#include "core/node/raft_client.hpp"

namespace kraft::node {

template <class Replica>
void BasicRaftClient<Replica>::step(Time now, raft::Input&& input, RaftEffects& effects) {
  if (const auto* append = get_if<raft::Append>(&input); append != nullptr && !first_queued_) {
    const bool accepted = replica_.role() == raft::Role::kLeader && replica_.epoch() == append->epoch;
    if (accepted) first_queued_ = now;
  }
  if (holds_alternative<raft::Persisted>(input)) {
    for (Write& write : writes_) write.durable = write.durable.value_or(now);
  }
  replica_.step(now, std::move(input), effects.raft);
  check_for_news(now, effects);
}

template <class Replica>
void BasicRaftClient<Replica>::step(Time now, const raft::Message& message, RaftEffects& effects) {
  replica_.step(now, message, effects.raft);
  check_for_news(now, effects);
}

template <class Replica>
void BasicRaftClient<Replica>::check_for_news(Time now, RaftEffects& effects) {
  const bool leading = replica_.role() == raft::Role::kLeader;
  bool appended = false;
  bool stopped = false;  // an only voter leads to the end
  for (const raft::Notice& notice : effects.raft.notices) {
    appended = appended || (leading && holds_alternative<raft::Appended>(notice));
    stopped = stopped || holds_alternative<raft::ShutdownComplete>(notice);
  }
  if (!leading) {
    writes_.clear();
    first_queued_.reset();
  }
  const raft::LeaderAndEpoch leader{.leader_id = stopped ? std::nullopt : replica_.leader_id(),
                                    .epoch = replica_.epoch()};
  const bool leads = leading && !stopped && replica_.high_watermark().has_value();
  // Most steps have no news, and end here.
  const Offset committed = replica_.high_watermark().value_or(Offset(0));
  const bool told_all = committed <= told_ && told_ >= replica_.log().start_offset() && told_ > Offset(0);
  if (!appended && (told_all || committed == Offset(0)) && leader == told_leader_ && leads == told_leads_) return;
  make_news(now, leader, leads, effects);
}

template <class Replica>
void BasicRaftClient<Replica>::make_news(Time now, const raft::LeaderAndEpoch& leader, bool leads,
                                         RaftEffects& effects) {
  const bool leading = replica_.role() == raft::Role::kLeader;
  RaftNews& news = effects.news.emplace();
  news.leader = leader;
  news.leads = leads;
  for (const raft::Notice& notice : effects.raft.notices) {
    if (const auto* records = get_if<raft::Appended>(&notice); records != nullptr && leading) {
      note_appended(now, *records, news);
    }
  }
  note_committed(now, effects);
  tell_committed(news);
  if (news.leads) news.next_offset = replica_.next_append_offset();
  told_leader_ = news.leader;
  told_leads_ = news.leads;
}

/// What lingered together counts as one batch. One of Raft's own has nobody who waits for it.
template <class Replica>
void BasicRaftClient<Replica>::note_appended(Time now, const raft::Appended& appended, RaftNews& news) {
  const auto& batches = replica_.log().batches();
  for (std::size_t i = replica_.log().index_of(appended.base_offset);
       i < batches.size() && batches[i]->end_offset() <= appended.end_offset; ++i) {
    news.appended.push_back(batches[i]);
  }
  if (!first_queued_ || news.appended.back()->is_control()) return;
  writes_.push_back({.base = appended.base_offset,
                     .end = appended.end_offset,
                     .queued = *first_queued_,
                     .appended = now,
                     .durable = std::nullopt});
  first_queued_.reset();
}

template <class Replica>
void BasicRaftClient<Replica>::note_committed(Time now, RaftEffects& effects) {
  if (writes_.empty()) return;
  const Offset committed = replica_.high_watermark().value_or(Offset(0));
  auto write = writes_.begin();
  for (; write != writes_.end() && write->end <= committed; ++write) {
    effects.committed.push_back({.base_offset = write->base,
                                 .end_offset = write->end,
                                 .queued = write->queued,
                                 .appended = write->appended,
                                 .durable = write->durable.value_or(now)});
  }
  writes_.erase(writes_.begin(), write);
}

template <class Replica>
void BasicRaftClient<Replica>::tell_committed(RaftNews& news) {
  const std::optional<Offset> committed = replica_.high_watermark();
  if (!committed) return;
  if (replica_.latest_snapshot() != nullptr && (told_ == Offset(0) || told_ < replica_.log().start_offset())) {
    news.snapshot = replica_.snapshots().back();
    told_ = news.snapshot->header.end_offset;
  }
  if (*committed > told_) {
    const auto& batches = replica_.log().batches();
    for (std::size_t i = replica_.log().index_of(told_);
         i < batches.size() && batches[i]->end_offset() <= *committed; ++i) {
      news.committed.push_back(batches[i]);
      told_ = batches[i]->end_offset();
    }
  }
  if (news.snapshot == nullptr && news.committed.empty()) return;
  const raft::VoterHistory::Entry& quorum = replica_.voter_history().at(told_);
  if (told_quorum_ == quorum.offset) return;
  told_quorum_ = quorum.offset;
  news.quorum = quorum;
}

}  // namespace kraft::node
