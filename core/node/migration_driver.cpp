// Each job is a function that is called again with every answer; `stage_` says how far it is. Times, order and
// conditions are those of KRaftMigrationDriver, ZkMigrationClient and KafkaZkClient of 3.9.
#include "core/node/migration_driver.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"

namespace kraft::node {
namespace {

using metadata::Znode;
using metadata::ZnodeAnswer;
using metadata::ZnodeChange;
using metadata::ZnodeEdit;
using metadata::ZnodeRead;
using metadata::ZnodeRequest;
using metadata::ZnodeWrite;
using ZnodeAct = ZnodeChange::What;
using ZnodeKind = Znode::Kind;

// PollTimeSupplier.
constexpr Duration kFirstPoll = std::chrono::milliseconds(100);
constexpr Duration kLongestPoll = std::chrono::seconds(60);

ZnodeRequest data_of(ZnodeKind kind, std::string name = {}, std::int32_t partition = 0) {
  return ZnodeRead{.znode = {kind, std::move(name), partition}};
}
ZnodeRequest children_of(ZnodeKind kind) { return ZnodeRead{.znode = {.kind = kind}, .children = true}; }

ZnodeChange check(ZnodeKind kind, std::int32_t version) {
  return {.what = ZnodeAct::kCheck, .znode = {.kind = kind}, .version = version};
}

bool creates_topic(const ZnodeEdit& edit) {
  return edit.front().what == ZnodeAct::kCreate && edit.front().znode.kind == ZnodeKind::kTopic;
}

bool is_active(MigrationState state) {
  return state != MigrationState::kUninitialized && state != MigrationState::kInactive;
}

/// MigrationPropagator.sendRPCsToBrokersFromMetadataDelta.
bool concerns_brokers(const metadata::Touched& touched) {
  return !touched.partitions.empty() || !touched.topics.empty() || !touched.brokers.empty();
}

/// What came while ZooKeeper was made equal to the image is written before the brokers are told.
bool writes_changes(MigrationState state) {
  return state == MigrationState::kKraftControllerToBrokerComm || state == MigrationState::kDualWrite;
}

}  // namespace

std::string line(MigrationState state) {
  switch (state) {
    case MigrationState::kUninitialized: return "UNINITIALIZED";
    case MigrationState::kInactive: return "INACTIVE";
    case MigrationState::kWaitForControllerQuorum: return "WAIT_FOR_CONTROLLER_QUORUM";
    case MigrationState::kWaitForBrokers: return "WAIT_FOR_BROKERS";
    case MigrationState::kBecomeController: return "BECOME_CONTROLLER";
    case MigrationState::kZkMigration: return "ZK_MIGRATION";
    case MigrationState::kSyncKraftToZk: return "SYNC_KRAFT_TO_ZK";
    case MigrationState::kKraftControllerToBrokerComm: return "KRAFT_CONTROLLER_TO_BROKER_COMM";
    case MigrationState::kDualWrite: return "DUAL_WRITE";
  }
  return {};
}

void MigrationDriver::step(Time now, MigrationInput&& input, MigrationEffects& effects) {
  const Step step{now, effects};
  visit(overloaded{[&](MigrationTick&&) {},
                   [&](MigrationNews&& in) { publish(std::move(in)); },
                   [&](ZnodesAnswered&& in) { go_on(step, in.answers); },
                   [&](ZookeeperSessionLost&&) { give_up(step); },
                   [&](Migrated&& in) {
                     if (job_ != Job::kMigrate) return;
                     if (!in.last_offset) return give_up(step);
                     last_written_ = *in.last_offset;
                     go_on(step, {});
                   }},
        std::move(input));
  run(step);
  if (job_ == Job::kNone && effects.fault.empty()) effects.wake_at = events_.empty() ? poll_at_ : now;
}

// ---- what is published ----

/// Of a transaction nobody is told before it ends (MetadataBatchLoader).
void MigrationDriver::publish(MigrationNews&& in) {
  // As Raft tells its listeners: a leader is one once it has caught up with its own epoch.
  raft::LeaderAndEpoch leader = in.news.leader;
  if (leader.leader_id == self_ && !in.news.leads) leader.leader_id.reset();
  if (leader != leader_) {
    leader_ = leader;
    events_.emplace_back(LeaderChange{leader_});
  }
  pending_snapshot_ = pending_snapshot_ || in.news.snapshot != nullptr;
  for (const records::BatchRef& batch : in.news.committed) pending_.add(*batch);
  const bool news = in.news.snapshot != nullptr || !in.news.committed.empty();
  if (!news || in.image->before_transaction != nullptr) return;
  events_.emplace_back(Change{.before = {},
                              .image = std::move(in.image),
                              .touched = std::exchange(pending_, {}),
                              .snapshot = std::exchange(pending_snapshot_, false),
                              .leader = leader_});
}

// ---- events and jobs ----

/// Telling brokers is the host's work, and may take it long: what comes after that is for the next step.
void MigrationDriver::run(const Step& step) {
  while (job_ == Job::kNone && step.effects.fault.empty() && step.effects.tell.empty()) {
    if (poll_at_ <= step.now) events_.emplace_front(Poll{});
    if (events_.empty()) return;
    Event event = std::move(events_.front());
    events_.pop_front();
    begin(step, std::move(event));
  }
}

void MigrationDriver::begin(const Step& step, Event&& event) {
  visit(overloaded{
            [&](Poll&&) {
              const Duration pause = kFirstPoll * (std::int64_t{1} << std::min(polls_++, 20));
              poll_at_ = step.now + std::min(pause, kLongestPoll);  // in place of the one that was due
              begin_poll(step);
            },
            [&](LeaderChange&& change) {
              if (change.leader != leader_) return;  // there is a newer one
              if (state_ == MigrationState::kUninitialized) {
                events_.emplace_front(change);
                return begin(step, Job::kRecover);
              }
              zookeeper_epoch_ = epoch_version_ = -1;
              stuck_.reset();
              awaited_.clear();
              enter(step, MigrationState::kInactive);
              if (leads()) begin(step, Job::kLead);
            },
            [&](Change&& change) {
              change.before = std::exchange(image_, change.image);
              published_ = published_ || !image_->features.empty();  // KAFKA-15389
              if (!is_active(state_)) return;
              if (!writes_changes(state_)) {
                const bool somebody_came = !change.touched.brokers.empty() || change.touched.controllers;
                if (somebody_came) events_.emplace_back(Poll{});
                return;
              }
              if (change.leader != leader_ || !has_what_is_there()) return;
              change_ = std::move(change);
              begin(step, Job::kWriteChange);
            },
        },
        std::move(event));
}

void MigrationDriver::begin_poll(const Step& step) {
  switch (state_) {
    case MigrationState::kUninitialized: return begin(step, Job::kRecover);
    case MigrationState::kInactive: return;
    case MigrationState::kWaitForControllerQuorum: return wait_for_quorum(step);
    case MigrationState::kWaitForBrokers:
      if (!image_->brokers.empty()) begin(step, Job::kFindBrokers);
      return;
    case MigrationState::kBecomeController: return begin(step, Job::kClaim);
    case MigrationState::kZkMigration: return begin(step, Job::kMigrate);
    case MigrationState::kSyncKraftToZk:
      if (has_what_is_there()) begin(step, Job::kSync);
      return;
    case MigrationState::kKraftControllerToBrokerComm:
      if (std::exchange(told_all_, true)) return enter(step, MigrationState::kDualWrite);
      events_.emplace_front(Poll{});
      return tell_everything(step);
    case MigrationState::kDualWrite: return;
  }
}

void MigrationDriver::begin(const Step& step, Job job) {
  job_ = job;
  stage_ = 0;
  reading_ = Reading::kNothing;
  topics_.clear();
  settings_.clear();
  batch_.clear();
  edits_.clear();
  incomplete_.clear();
  editing_ = false;
  znodes_ = 0;
  working_for_ = leader_;
  go_on(step, {});
}

void MigrationDriver::go_on(const Step& step, const Answers& answers) {
  switch (job_) {
    case Job::kNone: return;  // it was given up
    case Job::kRecover:
    case Job::kLead: return recover(step, answers);
    case Job::kFindBrokers: return find_brokers(step, answers);
    case Job::kClaim: return claim(step, answers);
    case Job::kMigrate: return migrate(step, answers);
    case Job::kSync: return sync(step, answers);
    case Job::kWriteChange: return write_change(step, answers);
  }
}

/// The event failed (MigrationEvent.handleException): a state that is polled tries again, anything else is left out. Of
/// the first reading that is fatal: the next controller ends the transaction and begins anew
/// (ZkRecordConsumer.abortMigration).
void MigrationDriver::give_up(const Step& step) {
  const Job job = std::exchange(job_, Job::kNone);
  there_ = noted_;
  if (job == Job::kMigrate) step.effects.fault = "Aborting the ZK migration";
  if (job == Job::kLead) be_stuck(step, {.why = MigrationStuck::Why::kNotRead});
  if (job == Job::kWriteChange) leave_out(step);
}

void MigrationDriver::leave_out(const Step& step) {
  if (!change_->snapshot && edits_.empty() && !concerns_brokers(change_->touched)) return;
  if (!left_out_) left_out_.emplace();
  for (const ZnodeEdit& edit : edits_) {
    for (const ZnodeChange& change : edit) left_out_->insert(change.znode);
  }
  if (stuck_) return;  // that has been told
  const bool creates = editing_ && creates_topic(edits_.front());
  step.effects.notices.emplace_back(ChangeLeftOut{.topic = creates ? edits_.front().front().znode.name : incomplete_,
                                                  .refused = !incomplete_.empty(),
                                                  .partitions = std::ssize(change_->touched.partitions)});
}

/// Until there is another leader.
void MigrationDriver::be_stuck(const Step& step, MigrationStuck&& how) {
  if (stuck_ && (how.topic.empty() || how.topic == stuck_->topic)) return;
  stuck_ = std::move(how);
  step.effects.notices.emplace_back(*stuck_);
}

/// OffsetAndEpoch.compareTo: the epoch counts first.
bool MigrationDriver::has_what_is_there() const {
  return std::pair(image_->epoch, image_->last_offset()) >= std::pair(there_.epoch, there_.offset);
}

void MigrationDriver::enter(const Step& step, MigrationState state) {
  if (state == state_) return;
  step.effects.notices.emplace_back(MigrationStateChanged{state_, state});
  state_ = state;
  told_all_ = false;
  polls_ = 0;
  events_.emplace_back(Poll{});
}

void MigrationDriver::ask(const Step& step, std::vector<ZnodeRequest> requests) {
  ENSURE(!requests.empty() && step.effects.ask.empty());
  step.effects.ask = std::move(requests);
}

void MigrationDriver::write(const Step& step, records::MetadataRecords records) {
  step.effects.write = Migrate{std::move(records)};
}

ZnodeChange MigrationDriver::set_migration(std::int32_t version) const {
  return {.what = ZnodeAct::kSet, .znode = {.kind = ZnodeKind::kMigration}, .version = version, .data = there_};
}

// ---- /migration is read, or made ----

void MigrationDriver::recover(const Step& step, const Answers& answers) {
  if (stage_ == 0) {
    stage_ = 1;
    return ask(step, {data_of(ZnodeKind::kMigration)});
  }
  const ZnodeAnswer& answer = answers.front();
  if (stage_ == 1 && !answer.ok()) {
    stage_ = 2;
    return ask(step, {ZnodeWrite{
                         {.what = ZnodeAct::kCreate, .znode = {.kind = ZnodeKind::kMigration}, .data = there_}}});
  }
  if (stage_ == 2) {  // who was slower reads what the other has made
    stage_ = 0;
    return recover(step, {});
  }
  there_ = noted_ = get<metadata::MigrationZnode>(answer.data);
  migration_version_ = answer.version;
  const bool lead = std::exchange(job_, Job::kNone) == Job::kLead;
  if (!lead) return enter(step, MigrationState::kInactive);
  if (working_for_ != leader_) return;
  there_.controller = self_;
  there_.controller_epoch = leader_.epoch;
  noted_ = there_;
  enter(step, MigrationState::kWaitForControllerQuorum);
}

// ---- waiting ----

void MigrationDriver::wait_for_quorum(const Step& step) {
  if (!published_) return;
  switch (image_->migration) {
    case metadata::MigrationPhase::kBefore: {
      std::vector<NodeId> awaited = config_.controllers;
      std::erase_if(awaited, [&](NodeId id) {
        const metadata::Controller* controller = image_->controllers.find(id);
        return controller != nullptr && controller->can_migrate;
      });
      if (!awaits(step, std::move(awaited))) enter(step, MigrationState::kWaitForBrokers);
      return;
    }
    case metadata::MigrationPhase::kUnderWay:
      if (there_.offset > Offset(0)) return enter(step, MigrationState::kBecomeController);
      // The controller that copied the metadata failed before it wrote /migration, or the znode was deleted or reset.
      enter(step, MigrationState::kInactive);
      return be_stuck(step, {.why = MigrationStuck::Why::kCopyNotRecorded});
    case metadata::MigrationPhase::kNone:  // ActivationRecordsGenerator.recordsForNonEmptyLog
      step.effects.fault = "Should not have ZK migrations enabled on a cluster that was created in KRaft mode";
      return;
    case metadata::MigrationPhase::kDone: return enter(step, MigrationState::kInactive);
  }
}

bool MigrationDriver::awaits(const Step& step, std::vector<NodeId>&& nodes) {
  if (nodes != awaited_) step.effects.notices.emplace_back(AwaitsNodes{nodes});
  awaited_ = std::move(nodes);
  return !awaited_.empty();
}

bool MigrationDriver::awaits_some_of(const Step& step, const std::set<NodeId>& brokers) {
  std::vector<NodeId> awaited(brokers.begin(), brokers.end());
  std::erase_if(awaited, [&](NodeId id) {
    const metadata::Broker* broker = image_->brokers.find(id);
    return broker != nullptr && broker->is_migrating;
  });
  return awaits(step, std::move(awaited));
}

void MigrationDriver::find_brokers(const Step& step, const Answers& answers) {
  std::set<NodeId> brokers;
  switch (stage_++) {
    case 0: return ask(step, {children_of(ZnodeKind::kBrokerIds)});
    case 1:
      for (const std::string& id : answers.front().children) brokers.emplace(std::stoi(id));
      if (brokers.empty() || awaits_some_of(step, brokers)) break;
      return ask(step, {children_of(ZnodeKind::kTopics), children_of(ZnodeKind::kDeletedTopics)});
    case 2: {
      std::vector<ZnodeRequest> requests;
      for (const std::string& topic : answers[0].children) {
        const bool goes = std::ranges::find(answers[1].children, topic) != answers[1].children.end();
        if (!goes) requests.push_back(data_of(ZnodeKind::kTopic, topic));
      }
      if (!requests.empty()) return ask(step, std::move(requests));
      enter(step, MigrationState::kBecomeController);
      break;
    }
    case 3:
      for (const ZnodeAnswer& answer : answers) {
        if (!answer.ok()) continue;  // deleted meanwhile
        for (const metadata::Replicas& replicas : get<metadata::TopicZnode>(answer.data).partitions) {
          brokers.insert(replicas.begin(), replicas.end());
        }
      }
      if (!awaits_some_of(step, brokers) && working_for_ == leader_) enter(step, MigrationState::kBecomeController);
      break;
  }
  job_ = Job::kNone;
}

// ---- /controller ----

/// KafkaZkClient.tryRegisterKRaftControllerAsActiveController. /controller is persistent from then on, so that no
/// broker takes it when this controller goes. If the answer is lost, it finds itself there, and takes itself for a
/// newer leader.
void MigrationDriver::claim(const Step& step, const Answers& answers) {
  switch (stage_++) {
    case 0: return ask(step, {data_of(ZnodeKind::kControllerEpoch), data_of(ZnodeKind::kController)});
    case 1: {
      zookeeper_epoch_ = get<metadata::EpochZnode>(answers[0].data).epoch;
      epoch_version_ = answers[0].version;
      const metadata::ControllerZnode mine{.controller = self_, .kraft_epoch = there_.controller_epoch.value()};
      ZnodeWrite take;
      if (answers[1].ok()) {
        const auto& found = get<metadata::ControllerZnode>(answers[1].data);
        if (found == mine) be_stuck(step, {.why = MigrationStuck::Why::kClaimed});
        if (found.kraft_epoch >= mine.kraft_epoch) break;
        take.push_back(
            {.what = ZnodeAct::kDelete, .znode = {.kind = ZnodeKind::kController}, .version = answers[1].version});
      }
      ++zookeeper_epoch_;
      take.insert(take.begin(), {.what = ZnodeAct::kSet,
                                 .znode = {.kind = ZnodeKind::kControllerEpoch},
                                 .version = epoch_version_++,
                                 .data = metadata::EpochZnode{zookeeper_epoch_}});
      take.push_back({.what = ZnodeAct::kCreate, .znode = {.kind = ZnodeKind::kController}, .data = mine});
      return ask(step, {std::move(take)});
    }
    case 2:
      if (!answers.front().ok()) break;
      // Until now the last controller could still write /migration. Only after a write of one's own is its version what
      // one reads (KAFKA-16171, KAFKA-16667).
      return ask(step, {ZnodeWrite{set_migration(metadata::kAnyZnodeVersion)}});
    case 3: noted_ = there_; return ask(step, {data_of(ZnodeKind::kMigration)});
    case 4:
      migration_version_ = answers.front().version;
      job_ = Job::kNone;
      if (working_for_ != leader_) return;
      return enter(step,
                   there_.offset > Offset(0) ? MigrationState::kSyncKraftToZk : MigrationState::kZkMigration);
  }
  zookeeper_epoch_ = epoch_version_ = -1;
  job_ = Job::kNone;
}

// ---- reading ----

bool MigrationDriver::read(const Step& step, const Answers& answers) {
  switch (reading_) {
    case Reading::kNothing:
      reading_ = Reading::kNames;
      ask(step, {children_of(ZnodeKind::kTopics), children_of(ZnodeKind::kDeletedTopics)});
      return false;
    case Reading::kNames: {
      deletions_ = answers[1].children;
      std::vector<ZnodeRequest> requests;
      for (const std::string& topic : answers[0].children) {
        // ZooKeeper's controller has not got round to deleting it. It is not moved, and deleted by what follows.
        if (job_ == Job::kMigrate && std::ranges::find(deletions_, topic) != deletions_.end()) continue;
        topics_.push_back({.name = topic, .topic = {}, .partitions = {}});
        requests.push_back(data_of(ZnodeKind::kTopic, topic));
      }
      reading_ = Reading::kTopics;
      if (requests.empty()) return read(step, {});
      ask(step, std::move(requests));
      return false;
    }
    case Reading::kTopics:
      for (std::size_t i = 0; i < topics_.size(); ++i) {
        if (answers[i].ok()) topics_[i].topic = get<metadata::TopicZnode>(answers[i].data);
      }
      std::erase_if(topics_, [](const metadata::TopicRead& topic) { return topic.topic.id.is_zero(); });
      next_topic_ = 0;
      reading_ = Reading::kStates;
      ask_for_next_topic(step);
      return false;
    case Reading::kStates: {
      metadata::TopicRead& topic = topics_[next_topic_++];
      auto& config = settings_[metadata::topic_config(topic.name)];
      if (answers[0].ok()) config = get<metadata::SettingZnode>(answers[0].data);
      for (std::size_t i = 1; i < answers.size(); ++i) {
        metadata::PartitionRead& partition = topic.partitions.emplace_back();
        if (!answers[i].ok()) continue;
        partition = {.state = get<metadata::PartitionZnode>(answers[i].data),
                     .version = answers[i].version,
                     .exists = true};
      }
      if (job_ == Job::kMigrate) {
        std::ranges::move(records_of(topic, config), std::back_inserter(batch_));
        topic.partitions.clear();
        if (std::ssize(batch_) >= config_.min_batch_size) {
          write(step, std::exchange(batch_, {}));
          return false;
        }
      }
      ask_for_next_topic(step);
      return false;
    }
    case Reading::kSettingNames: {
      setting_names_ = answers.front().children;
      std::vector<ZnodeRequest> requests;
      for (const std::string& name : setting_names_) requests.push_back(data_of(ZnodeKind::kSetting, name));
      reading_ = Reading::kSettings;
      if (requests.empty()) return read(step, {});
      ask(step, std::move(requests));
      return false;
    }
    case Reading::kSettings:
      for (std::size_t i = 0; i < answers.size(); ++i) {
        if (answers[i].ok()) settings_[setting_names_[i]] = get<metadata::SettingZnode>(answers[i].data);
      }
      reading_ = Reading::kAll;
      return true;
    case Reading::kAll: break;
  }
  return true;
}

/// Its configuration and the states of its partitions; after the last topic, what else there is.
void MigrationDriver::ask_for_next_topic(const Step& step) {
  if (next_topic_ == topics_.size()) {
    reading_ = Reading::kSettingNames;
    return ask(step, {children_of(ZnodeKind::kSettings)});
  }
  const metadata::TopicRead& topic = topics_[next_topic_];
  std::vector<ZnodeRequest> requests{data_of(ZnodeKind::kSetting, metadata::topic_config(topic.name))};
  for (std::size_t i = 0; i < topic.topic.partitions.size(); ++i) {
    requests.push_back(data_of(ZnodeKind::kPartitionState, topic.name, static_cast<std::int32_t>(i)));
  }
  ask(step, std::move(requests));
}

// ---- everything to the log ----

void MigrationDriver::migrate(const Step& step, const Answers& answers) {
  enum : std::int32_t { kBegin, kRead, kFlushed, kCompleted, kNoted };
  switch (stage_) {
    case kBegin:
      stage_ = kRead;
      return write(step, {records::BeginTransactionRecord{.name = "ZK Migration"}});
    case kRead: {
      const bool was_written = answers.empty() && reading_ == Reading::kStates;
      if (was_written) return ask_for_next_topic(step);
      if (!read(step, answers)) return;
      for (const auto& [name, setting] : settings_) {
        std::ranges::move(records_of(name, setting, ids_), std::back_inserter(batch_));
      }
      stage_ = kFlushed;
      if (!batch_.empty()) return write(step, std::exchange(batch_, {}));
      [[fallthrough]];
    }
    case kFlushed:
      stage_ = kCompleted;
      return write(
          step, {records::ZkMigrationStateRecord{static_cast<std::int8_t>(metadata::MigrationPhase::kUnderWay)},
                 records::EndTransactionRecord{}});
    case kCompleted:
      stage_ = kNoted;
      there_.offset = last_written_;
      there_.epoch = working_for_.epoch;
      return ask(step, {ZnodeWrite{set_migration(migration_version_)}});
    case kNoted:
      if (!answers.front().ok()) return give_up(step);  // another controller writes there
      noted_ = there_;
      ++migration_version_;
      job_ = Job::kNone;
      return enter(step, MigrationState::kSyncKraftToZk);
  }
}

// ---- writing back ----

/// What ZooKeeper has refused of an edit is a failure, but for what each of ZkTopicMigrationClient's methods allows.
/// Where a new topic is there already, in part or as a whole, the driver does not note that the rest was written:
/// createTopic.
bool MigrationDriver::was_written(const Step& step, const Answers& answers) {
  using Error = ZnodeAnswer::Error;
  const ZnodeEdit& edit = edits_.front();
  const auto of_migration = [](const ZnodeAnswer& answer) { return !answer.ok() && answer.failed == 1; };
  const auto of_epoch = [](const ZnodeAnswer& answer) { return !answer.ok() && answer.failed == 0; };
  if (std::ranges::any_of(answers, of_epoch)) return false;  // there is another controller
  if (std::ranges::any_of(answers, of_migration)) {
    be_stuck(step, {.why = MigrationStuck::Why::kWritten});
    return false;
  }
  const auto is_there = [](const ZnodeAnswer& answer) { return answer.error == Error::kNodeExists; };
  if (creates_topic(edit) && std::ranges::any_of(answers, is_there)) {
    if (answers.back().ok()) be_stuck(step, {MigrationStuck::Why::kTopicExisted, edit.front().znode.name});
    return is_there(answers.front());
  }
  const bool deletes_topic = edit.back().what == ZnodeAct::kDelete && edit.back().znode.kind == ZnodeKind::kTopic;
  for (std::size_t i = deletes_topic ? answers.size() - 1 : 0; i < answers.size(); ++i) {
    const bool is_gone = edit[i].what == ZnodeAct::kDelete && answers[i].error == Error::kNoNode;
    if (answers[i].ok() || is_there(answers[i]) || (is_gone && !deletes_topic)) continue;
    // A comparison begins anew, and fails again. A change is left out, and the next one is written, unless the driver
    // has not noted that the last request was.
    const bool is_missing = answers[i].error == Error::kNoNode && edit[i].znode.kind != ZnodeKind::kSetting;
    if (is_missing) incomplete_ = edit[i].znode.name;
    if (is_missing && (job_ == Job::kSync || answers.back().ok())) {
      be_stuck(step, {.why = MigrationStuck::Why::kIncompleteTopic, .topic = incomplete_});
    }
    return false;
  }
  if (answers.back().ok()) ++migration_version_;
  return true;
}

/// A setting that is not there is created, one that is there is set (ZkConfigMigrationClient.writeConfigs). True if the
/// edit is to be sent again so.
bool MigrationDriver::corrects_setting(const Answers& answers) {
  using Error = ZnodeAnswer::Error;
  ZnodeChange& change = edits_.front().front();
  if (edits_.front().size() > 1 || change.znode.kind != ZnodeKind::kSetting) return false;
  const Error error = answers.front().error;
  const bool lacks = change.what == ZnodeAct::kSet && error == Error::kNoNode;
  const bool exists = change.what == ZnodeAct::kCreate && error == Error::kNodeExists;
  if (lacks) change.what = ZnodeAct::kCreate;
  if (exists) change.what = ZnodeAct::kSet;
  return lacks || exists;
}

/// KafkaZkClient.retryMigrationRequestsUntilConnected: each znode with checks that nobody else has taken over, the last
/// one of an edit with a write of /migration. If its answer is lost, the next checks fail: the driver takes its own
/// write for another controller's.
bool MigrationDriver::write_edits(const Step& step, const Answers& answers) {
  if (std::exchange(editing_, false) && !corrects_setting(answers)) {
    if (!was_written(step, answers)) {
      give_up(step);
      return false;
    }
    znodes_ += std::ssize(answers);
    const ZnodeChange& last = edits_.front().back();
    if (last.what == ZnodeAct::kDelete && last.znode.kind == ZnodeKind::kTopic) {
      const auto is_partition = [](const ZnodeChange& change) { return change.znode.kind == ZnodeKind::kPartition; };
      step.effects.notices.emplace_back(
          TopicDeletedThere{last.znode.name, std::ranges::count_if(edits_.front(), is_partition)});
    }
    edits_.pop_front();
  }
  if (edits_.empty()) return true;
  std::vector<ZnodeRequest> requests;
  const ZnodeEdit& edit = edits_.front();
  for (const ZnodeChange& change : edit) {
    const bool last = &change == &edit.back();
    requests.push_back(ZnodeWrite{
        check(ZnodeKind::kControllerEpoch, epoch_version_),
        last ? set_migration(migration_version_) : check(ZnodeKind::kMigration, migration_version_), change});
  }
  editing_ = true;
  ask(step, std::move(requests));
  return false;
}

void MigrationDriver::sync(const Step& step, const Answers& answers) {
  enum : std::int32_t { kRead, kWrite };
  if (stage_ == kRead) {
    if (!read(step, answers)) return;
    stage_ = kWrite;
    for (const std::string& topic : deletions_) {
      edits_.push_back({{.what = ZnodeAct::kDelete, .znode = {ZnodeKind::kDeletedTopic, topic}}});
    }
    std::ranges::move(sync_topics(*image_, topics_, there_.controller_epoch), std::back_inserter(edits_));
    std::ranges::move(sync_settings(*image_, settings_), std::back_inserter(edits_));
  }
  if (!write_edits(step, answers)) return;
  left_out_.reset();
  if (stuck_ && stuck_->why == MigrationStuck::Why::kIncompleteTopic) stuck_.reset();  // it is whole, or gone
  if (job_ == Job::kWriteChange) return;  // it has more to do
  job_ = Job::kNone;
  if (working_for_ == leader_) enter(step, MigrationState::kKraftControllerToBrokerComm);
}

/// MetadataChangeEvent: ZooKeeper first, then how far it is, then the brokers.
void MigrationDriver::write_change(const Step& step, const Answers& answers) {
  enum : std::int32_t { kCompare, kCompareLast, kWrite, kNoted };
  const bool compares = change_->snapshot;
  if (stage_ == kCompare && !compares) {
    std::ranges::move(metadata::edits(*change_->before, *image_, change_->touched, there_.controller_epoch),
                      std::back_inserter(edits_));
    stage_ = kWrite;
  }
  if (stage_ <= kCompareLast) {
    sync(step, answers);
    if (job_ == Job::kNone || !step.effects.ask.empty()) return;
    stage_ = kWrite;
  } else if (stage_ == kWrite) {
    if (!write_edits(step, answers)) return;
  }
  if (stage_ == kWrite) {
    stage_ = kNoted;
    there_.offset = image_->last_offset();
    there_.epoch = image_->epoch;
    reported_ = there_.offset;
    return ask(step, {ZnodeWrite{set_migration(migration_version_)}});
  }
  if (!answers.front().ok()) {
    if (answers.front().error == ZnodeAnswer::Error::kBadVersion) {
      be_stuck(step, {.why = MigrationStuck::Why::kWritten});
    }
    return give_up(step);
  }
  noted_ = there_;
  ++migration_version_;
  step.effects.notices.emplace_back(ZookeeperWritten{there_.offset, znodes_});
  job_ = Job::kNone;
  if (compares) return tell_everything(step);
  if (!concerns_brokers(change_->touched)) return;
  step.effects.tell.push_back(
      {.image = image_, .before = change_->before, .touched = change_->touched, .controller_epoch = zookeeper_epoch_});
}

void MigrationDriver::tell_everything(const Step& step) {
  step.effects.tell.push_back(
      {.image = image_, .before = {}, .touched = {}, .controller_epoch = zookeeper_epoch_});
}

}  // namespace kraft::node
