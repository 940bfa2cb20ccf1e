// The operator's zookeeper-shell session in a migrating cluster. A rollback uses it to raise /controller_epoch and to
// delete /controller and /migration.
#include "sim/model/migration/cluster.hpp"

#include <utility>

#include "core/base/overloaded.hpp"
#include "sim/model/migration/detail/process_layout.hpp"

namespace kraftsim::migration {

using kraft::kNever;
using kraft::overloaded;

void MigrationCluster::delete_controller() {
  using Kind = zookeeper::Path::Kind;
  const zookeeper::ZnodeTree& tree = zookeeper_.truth().tree();
  const zookeeper::Znode* const epoch = tree.find(zookeeper::path(Kind::kControllerEpoch));
  const zookeeper::Znode* const migration = tree.find(zookeeper::path(Kind::kMigration));
  std::vector<zookeeper::Request> requests;
  if (epoch != nullptr && migration != nullptr && !spec_->migration.forget_epoch) {
    const std::int64_t krafts = zookeeper::as<zookeeper::MigrationData>(migration->data).controller_epoch;
    if (zookeeper::as<zookeeper::ControllerEpochData>(epoch->data).epoch < krafts) {
      const auto raised = kraft::share<zookeeper::Data>(zookeeper::ControllerEpochData{krafts});
      requests.emplace_back(zookeeper::Write{{zookeeper::SetData{zookeeper::path(Kind::kControllerEpoch), raised}}});
    }
  }
  requests.emplace_back(zookeeper::Write{{zookeeper::Delete{zookeeper::path(Kind::kController)}}});
  if (!spec_->migration.forget_migration) {
    requests.emplace_back(zookeeper::Write{{zookeeper::Delete{zookeeper::path(Kind::kMigration)}}});
  }
  shell_asks_ = true;
  zookeeper::Effects fx;
  shell_.ask(world_->local_now(kShell), std::move(requests), fx);
  settle_shell(fx);
}

void MigrationCluster::at_shell(const world::Happening& happening) {
  const Time now = world_->local_now(kShell);
  zookeeper::Effects fx;
  visit(overloaded{
            [&](const world::Arrived& h) {
              for (const auto& message : static_cast<const zookeeper::Segment&>(*h.payload).messages()) {
                shell_.receive(now, message->packet, fx);
              }
            },
            [&](const world::ConnectionLost& h) {
              if (h.as_client) shell_.connection_lost(now, h, fx);
            },
            [&](const world::TimerFired&) {
              timers_[kShell] = kNever;
              shell_.timer(now, fx);
            },
            [](const auto&) {},
        },
        happening.what);
  settle_shell(fx);
}

void MigrationCluster::settle_shell(zookeeper::Effects& fx) {
  zookeeper_.speak(kShell, fx);
  if (shell_.take_loss()) return delete_controller();  // the operator sees the error, and repeats the commands
  if (shell_.take_answers()) shell_asks_ = false;
  const Time wake = shell_.wake_at();
  if (const auto timer = timers_.try_emplace(kShell, kNever).first; timer->second != wake) {
    timer->second = wake;
    world_->set_timer({kShell, kAbove.first_thread}, wake);
  }
}

}  // namespace kraftsim::migration
