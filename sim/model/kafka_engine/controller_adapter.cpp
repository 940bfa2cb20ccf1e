// Presents an engine's metadata controller through the inputs and effects of kraft::node::Controller.
// The committed image is built here from the engine's records, so that the metadata invariants check those records.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/metadata/apply.hpp"
#include "core/node/metadata_loader.hpp"
#include "core/protocol/rpc.hpp"
#include "sim/model/kafka_engine/controller_codec.hpp"
#include "sim/model/kafka_engine/detail/controller_fencing.hpp"
#include "sim/model/kafka_engine/detail/controller_registration.hpp"
#include "sim/model/kafka_engine/engine_channel.hpp"
#include "sim/model/kafka_engine/node.hpp"
#include "sim/model/kafka_engine/session.hpp"

namespace kraftsim::external {
namespace controller_adapter {
namespace {

namespace node = kraft::node;
using kraft::Epoch;
using kraft::NodeId;
using kraft::Offset;
using kraft::Time;

class EngineController final : public Controller {
 public:
  EngineController(std::shared_ptr<Session> session, const NodeStart& start, const RaftClient& raft, Time now)
      : session_(std::move(session)),
        raft_(&raft),
        self_(start.self.id),
        cluster_id_(start.cluster_id),
        loader_(start.config.snapshot, now),
        channel_(self_, std::nullopt),
        next_correlation_id_(kraft::nanos(now) + 1) {
    if (start.incarnation_id && !session_->link_of(self_).registers_controllers()) {
      registration_.emplace(
          node::ControllerRegistrationRequest{.controller_id = self_,
                                              .incarnation_id = *start.incarnation_id,
                                              .features = kraft::metadata::feature_list(start.config.features.stated)});
    }
    mutable_state().incarnation_id = start.incarnation_id;
    mutable_state().config = start.config;
    mutable_state().committed_image = mutable_state().latest_image = loader_.image();
  }

  void step(Time now, node::Input&& input, kraft::metadata::ApplyCache& cache, node::Effects& effects) override {
    FieldWriter event;
    event.i64(-1);  // only a broker has an applied offset
    if (auto* received = get_if<node::Receive>(&input); received != nullptr && is_request(received->rpc)) {
      on_request(now, std::move(*received), effects);
    } else if (received != nullptr) {
      if (channel_.receive(received->rpc, event)) call(now, Operation::kChannelEvent, event, effects);
    } else if (const auto* lost = get_if<node::Disconnected>(&input)) {
      if (channel_.disconnected(*lost, event)) call(now, Operation::kChannelEvent, event, effects);
    } else if (const auto* news = get_if<node::RaftNews>(&input)) {
      on_news(now, *news, cache, effects);
    } else {
      ENSURE(holds_alternative<node::Tick>(input), "an external controller does not migrate");
      poll(now, std::max({state().wake_at, timer_set_at_, get<node::Tick>(input).resumed}), effects);
    }
    channel_.flush(next_correlation_id_, effects);
    mutable_state().registration_expired = channel_.has_expired();
    effects.wake_at = state().wake_at;
    if (registration_) {
      effects.wake_at =
          std::min(effects.wake_at, registration_->step(now, *loader_.image(), leader_.leader_id, effects));
    }
  }

 private:
  struct OpenRequest {
    NodeId from{};
    kraft::CorrelationId correlation_id{};
    std::int16_t api_key = 0;
    kraft::protocol::Version version = 0;
    std::optional<std::int16_t> metadata_version{};  // that it is to finalize
  };
  struct Term {
    Epoch epoch;
    FencingTracker fencing;
  };

  void on_request(Time now, node::Receive&& received, node::Effects& effects) {
    node::Rpc& rpc = received.rpc;
    if (const auto* heartbeat = get_if<node::BrokerHeartbeatRequest>(&rpc.body)) {
      if (heartbeat->want_fence || heartbeat->want_shut_down) volunteers_.insert(heartbeat->broker_id);
    }
    const kraft::protocol::Request request = to_kafka_request(std::move(rpc.body), cluster_id_);
    const kraft::protocol::RequestHeader header{.api_key = kraft::protocol::any(request).message->id,
                                                .api_version = session_->version_of(request, self_),
                                                .client_id = line(rpc.from)};
    OpenRequest& open = open_[++last_token_] = {rpc.from, rpc.correlation_id, header.api_key, header.api_version};
    if (const auto* updates = get_if<kraft::protocol::UpdateFeaturesRequest>(&request)) {
      for (const auto& update : updates->feature_updates) {
        if (update.feature == kraft::metadata::kMetadataVersionFeature)
          open.metadata_version = update.max_version_level;
      }
    }
    FieldWriter body;
    body.i64(last_token_).time(received.came).bytes(kraft::protocol::write_request(header, request));
    call(now, Operation::kControllerRequest, body, effects);
    if (state().wake_at > received.came) volunteers_.clear();  // otherwise the request is still queued
  }

  void on_news(Time now, const node::RaftNews& news, kraft::metadata::ApplyCache& cache, node::Effects& effects) {
    leader_ = news.leader;
    loader_.step(now, news, cache, effects);
    // Kafka writes no snapshot before the bootstrap records, and cannot replay their transaction right after one.
    if (loader_.image()->features.empty()) effects.to_raft.clear();
    mutable_state().committed_image = loader_.image();
    if (!term_ || state().latest_image->end_offset <= loader_.image()->end_offset) {
      mutable_state().latest_image = loader_.image();
    }
    extend_decided(std::max(loader_.image()->end_offset, news.leads ? news.next_offset : Offset(0)));
    // Kafka's controller learns of a resignation only when an append fails or the epoch changes. It cannot write in
    // between, so it does not count as active.
    if (!news.leads && term_ && term_->epoch == news.leader.epoch) renounce(effects);
    // A timer that is due has its own place in the thread's queue, behind the requests that arrived before it.
    poll(now, term_ ? std::min(now, state().wake_at - kraft::Duration(1)) : now, effects);
  }

  void poll(Time now, Time arrival, node::Effects& effects) {
    FieldWriter body;
    body.time(std::min(arrival, now)).i32(leader_.epoch.value()).i64(loader_.image()->end_offset.value());
    call(now, Operation::kControllerPoll, body, effects);
    volunteers_.clear();
  }

  void call(Time now, Operation operation, FieldWriter& body, node::Effects& effects) {
    const std::vector<Effect>& response = session_->call(operation, self_, now, body);
    if (session_->incidents().fatal_fault) return;
    if (response.empty() || response.back().kind != EffectKind::kControllerState) {
      protocol_error("the response to a controller operation does not end with ControllerState");
    }
    const std::size_t first_answer = effects.answers.size();
    for (const Effect& effect : response) {
      FieldReader in(effect.body);
      if (effect.kind == EffectKind::kSendResponse) {
        on_response(in, effects);
      } else if (effect.kind == EffectKind::kControllerAppend) {
        on_append(in, effects);
      } else if (effect.kind == EffectKind::kControllerState) {
        on_state(now, in, effects);
      } else if (!channel_.apply(now, effect)) {
        protocol_error(fmt::format("unexpected effect {} of a controller operation", static_cast<int>(effect.kind)));
      }
    }
    for (std::size_t i = first_answer; i < effects.answers.size(); ++i) {
      effects.answers[i].controller_id = term_ ? std::optional(self_) : leader_.leader_id;
    }
  }

  void on_response(FieldReader& in, node::Effects& effects) {
    const auto open = open_.extract(in.i64());
    if (!open) protocol_error("the controller responded to an unknown request");
    const OpenRequest& request = open.mapped();
    effects.answers.push_back({.from = self_,
                               .to = request.from,
                               .correlation_id = request.correlation_id,
                               .body = read_controller_response(in.bytes(), request.api_key, request.version),
                               .controller_id = std::nullopt});
    const bool is_refused = node::error_of(effects.answers.back().body) == kraft::Error::kInvalidUpdateVersion;
    if (request.metadata_version && is_refused && state().config.features.stated) {
      note_refusal(*request.metadata_version, effects);
    }
  }

  void note_refusal(std::int16_t level, node::Effects& effects) const {
    namespace metadata = kraft::metadata;
    const metadata::Image& image = *state().latest_image;
    effects.notices.emplace_back(node::MetadataVersionRefused{
        .level = level,
        .finalized = metadata::finalized_metadata_version(image),
        .blockers = metadata::blockers_of(image, state().config.features, metadata::kMetadataVersionFeature, level)});
  }

  void on_append(FieldReader& in, node::Effects& effects) {
    const Epoch epoch(in.i32());
    const Offset last(in.i64());
    kraft::records::MetadataRecords records = read_appended_records(in);
    session_->records().convert_registrations(records);
    Term& term = enter(epoch, effects);
    effects.work.records_decided += std::ssize(records);
    extend_decided(last + 1);
    kraft::Ref<kraft::metadata::Image>& latest = mutable_state().latest_image;
    latest = kraft::metadata::apply(kraft::metadata::skip_to(latest, last + 1 - std::ssize(records)), records, epoch);
    for (const auto& record : records) term.fencing.observe(record, volunteers_, effects.notices);
    effects.to_raft.emplace_back(kraft::raft::Append{.epoch = epoch, .records = std::move(records)});
  }

  void on_state(Time now, FieldReader& in, node::Effects& effects) {
    const Epoch epoch(in.i32());
    const Time wake_at = in.time();
    const std::string fault = in.string();
    if (!fault.empty()) session_->incidents().controller_fault = fault;
    if (epoch > renounced_) {
      enter(epoch, effects);
    } else if (term_) {
      session_->incidents().controller_resigned = !fault.empty();
      renounce(effects);
    }
    if (std::exchange(mutable_state().wake_at, wake_at) != wake_at) timer_set_at_ = now;
  }

  Term& enter(Epoch epoch, node::Effects& effects) {
    if (term_ && term_->epoch == epoch) return *term_;
    renounce(effects);
    mutable_state().is_active = true;
    mutable_state().decided_end = std::max(loader_.image()->end_offset, raft_->state().next_append_offset);
    effects.notices.emplace_back(node::BecameActive{epoch});
    return term_.emplace(Term{epoch, FencingTracker(*loader_.image())});
  }

  void renounce(node::Effects& effects) {
    if (!term_) return;
    const Offset committed = loader_.image()->end_offset;
    effects.notices.emplace_back(node::Renounced{term_->epoch, state().decided_end - committed});
    // The controller has already asked its Raft client to resign. The repetition makes the simulator poll that client.
    const ReplicaState& replica = raft_->state();
    if (replica.role == kraft::raft::Role::kLeader && replica.epoch == term_->epoch) {
      effects.to_raft.emplace_back(kraft::raft::Resign{term_->epoch});
    }
    renounced_ = term_->epoch;
    term_.reset();
    mutable_state().is_active = false;
    mutable_state().decided_end = committed;
    mutable_state().latest_image = loader_.image();
  }

  void extend_decided(Offset end) { mutable_state().decided_end = std::max(state().decided_end, end); }

  std::shared_ptr<Session> session_;
  const RaftClient* raft_;
  NodeId self_;
  std::string cluster_id_;
  node::MetadataLoader loader_;
  EngineChannel channel_;  // of the engine's ControllerRegistrationManager
  kraft::CorrelationId next_correlation_id_;
  std::optional<ModelledRegistration> registration_;  // if the engine has no such manager
  kraft::raft::LeaderAndEpoch leader_{};
  std::optional<Term> term_;     // while the controller is active
  std::set<NodeId> volunteers_;  // whose requests to be fenced or shut down the controller has not finished
  Epoch renounced_{-1};
  std::map<std::int64_t, OpenRequest> open_;
  std::int64_t last_token_ = 0;
  Time timer_set_at_{};  // a timer that is set for the past fires at this time
};

}  // namespace
}  // namespace controller_adapter

std::shared_ptr<Controller> attach_controller(const std::shared_ptr<Session>& session, const NodeStart& start,
                                              const RaftClient& raft, kraft::Time now) {
  return std::make_shared<controller_adapter::EngineController>(session, start, raft, now);
}

}  // namespace kraftsim::external
