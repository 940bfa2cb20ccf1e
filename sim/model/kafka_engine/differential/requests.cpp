// The mix of request types that is sent to a controller.
#include "sim/model/kafka_engine/differential/requests.hpp"

namespace kraft::differential {
namespace {

struct WeightedRequest {
  int weight;
  Body (*generate)(Choices&);
};
constexpr WeightedRequest kMix[] = {{40, heartbeat},
                                    {40, alter_partition},
                                    {16, register_broker},
                                    {16, create_topics},
                                    {16, alter_configs},
                                    {14, reassign_partitions},
                                    {10, assign_replicas_to_dirs},
                                    {10, elect_leaders},
                                    {5, create_partitions},
                                    {4, delete_topics},
                                    {5, alter_quotas},
                                    {5, create_acls},
                                    {4, delete_acls},
                                    {5, alter_credentials},
                                    {5, update_features},
                                    {2, unregister_broker},
                                    {2, allocate_producer_ids},
                                    {2, register_controller},
                                    {5, delegation_token}};

}  // namespace

Body any_request(Choices& choose) {
  int total = 0;
  for (const WeightedRequest& each : kMix) total += each.weight;
  const WeightedRequest* chosen = std::begin(kMix);
  for (int rest = choose.number(0, total - 1); rest >= chosen->weight; ++chosen) rest -= chosen->weight;
  return chosen->generate(choose);
}

}  // namespace kraft::differential
