// Every configuration key, as a constant. Only this folder spells their names; tools/tidy.py enforces it.
// A new key also needs a place in the listing order in catalog.cpp, or for clients in client_libraries.cpp.
#pragma once

#include "sim/model/spec/keys/broker_keys.hpp"
#include "sim/model/spec/keys/client_keys.hpp"
#include "sim/model/spec/keys/consumer_keys.hpp"
#include "sim/model/spec/keys/controller_keys.hpp"
#include "sim/model/spec/keys/data_keys.hpp"
#include "sim/model/spec/keys/quorum_keys.hpp"
#include "sim/model/spec/keys/zookeeper_keys.hpp"
