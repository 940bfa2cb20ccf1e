// The descriptions are written for the authors of scenarios: editors and the manual show them.
#include "sim/scenario/cluster_keys.hpp"

namespace kraftsim::scenario {

void migration_keys(Keys& keys, cluster::MigrationPlan& plan) {
  using enum cluster::MigrationPlan::Step;
  keys.type(
      "migration",
      "The steps of Kafka 3.9's \"ZooKeeper to KRaft Migration\". Each delay starts when the previous step completes. "
      "In a rolling restart, a broker is restarted once the previous one is serving and all replicas are in sync.");
  keys.duration({.name = "controllers", .fallback = "5s"}, plan.controllers,
                "Delay from time 0 until the KRaft controllers start.");
  keys.duration({.name = "brokers", .fallback = "5s"}, plan.brokers,
                "Delay until the brokers are restarted with migration enabled. The migration starts automatically "
                "after the last restart.");
  keys.duration({.name = "kraft_brokers", .fallback = "10s"}, plan.kraft,
                "Delay from the first dual-write until the brokers are restarted in KRaft mode.");
  keys.duration({.name = "finalize", .fallback = "10s"}, plan.finalize,
                "Delay until the controllers are restarted without zookeeper.metadata.migration.enable. Rollback is "
                "impossible after this step.");
  keys.latency({.name = "restart", .fallback = "2s"}, plan.restart,
               "Downtime of a restarted process, sampled for each restart.");
  keys.choice({.name = "last_step", .fallback = "finalize"}, plan.last,
              {{"controllers", kControllers},
               {"migrating_brokers", kMigratingBrokers},
               {"kraft_brokers", kKraftBrokers},
               {"finalize", kFinalize}},
              "The last step to perform before stopping or rolling back.");
  keys.duration({.name = "roll_back"}, plan.roll_back, "Rolls back to ZooKeeper this long after the last step.");
  keys.duration({.name = "delete_controller", .fallback = "10s"}, plan.delete_controller,
                "In a rollback, the delay between stopping the controllers and deleting /controller manually. There is "
                "no active controller during this time.");
  keys.boolean({.name = "forget_migration", .fallback = "false"}, plan.forget_migration,
               "Simulates a rollback in which the operator does not delete /migration.");
  keys.boolean({.name = "forget_epoch", .fallback = "false"}, plan.forget_epoch,
               "Simulates a rollback in which the operator does not raise /controller_epoch when it is below the KRaft "
               "controller epoch. The ZooKeeper-mode controller then cannot update partitions that the KRaft "
               "controllers changed (KAFKA-20488).");
  keys.duration({.name = "again"}, plan.again,
                "Repeats the migration this long after a rollback, with controllers on empty disks.");
}

void raft_paper_keys(Keys& keys, cluster::RaftPaperPolicy& policy) {
  keys.type("raft_paper",
            "Elections as described in the Raft papers, with one randomised timeout for followers and candidates.");
  keys.range({.name = "timeout", .required = true}, policy.timeout_low, policy.timeout_high,
             "Election timeout range, sampled at every reset.");
  policy.candidate_timeout_low = policy.timeout_low;
  policy.candidate_timeout_high = policy.timeout_high;
  keys.range({.name = "candidate_timeout"}, policy.candidate_timeout_low, policy.candidate_timeout_high,
             "Time that a candidate waits for votes, if different from `timeout` (Raft Refloated).");
  keys.boolean({.name = "pre_vote", .fallback = "false"}, policy.pre_vote, "Enables pre-vote (Ongaro's thesis, §9.6).");
  keys.boolean({.name = "check_quorum", .fallback = "false"}, policy.check_quorum,
               "Enables check-quorum (Ongaro's thesis, §6.2).");
  keys.integer({.name = "shorter_logs", .fallback = "0", .max = kMostCoordinators - 1}, policy.shorter_logs,
               "Number of voters that start with a shorter log than the others, each of a different length "
               "(\"different logs\", Ongaro's thesis, §9.3).");
}

}  // namespace kraftsim::scenario
