#include <doctest/doctest.h>

#include "sim/model/spec/generated_brokers.hpp"
#include "sim/model/spec/spec.hpp"

namespace kraftsim::cluster {

TEST_CASE("a generated broker is named as a broker, although its ID lies above those of the clients") {
  const NodeIds ids;
  const Naming naming{.coordination = Coordination::kKraft, .ids = ids};
  CHECK(name(kFirstGeneratedBroker, naming) == "broker 20001");
  CHECK(names({kFirstGeneratedBroker, broker_id(2)}, naming) == "brokers 2 and 20001");
  CHECK(names({kFirstGeneratedBroker, data_client_id(0)}, naming) == "the clients and broker 20001");
}

}  // namespace kraftsim::cluster
