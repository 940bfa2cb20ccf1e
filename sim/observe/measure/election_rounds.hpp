// ElectionRounds: every attempt of a node to be elected, with the decision of each voter.
// A round belongs to the failover during which it began; other rounds, such as a refused pre-vote, are not reported.
#pragma once

#include <vector>

#include "sim/observe/measure/measures.hpp"

namespace kraftsim::measure {

class ElectionRounds {
 public:
  void started(NodeId candidate, Time at, const cluster::RoundStarted& started);
  void decided(NodeId voter, Time at, const cluster::VoteDecided& decided);
  void elected(NodeId candidate);
  /// Gives each failover its rounds and the epoch of its winner.
  void assign(std::vector<Failover>& failovers, bool of_ensemble) const;

 private:
  [[nodiscard]] ElectionRound* latest(NodeId candidate);

  std::vector<ElectionRound> rounds_;
};

}  // namespace kraftsim::measure
