"""Clients refresh their metadata and reconnect when their libraries do, and no sooner."""

import pytest
from client_cases import MODES, lengths, scenario, stalls
from scenario_cli import run

AGE_KEYS = {"java": "metadata.max.age.ms", "librdkafka": "topic.metadata.refresh.interval.ms"}


@pytest.mark.parametrize("library", AGE_KEYS)
def test_a_producer_stays_with_a_deposed_leader_that_lacks_replicas_until_its_periodic_refresh(library):
    """NOT_ENOUGH_REPLICAS makes neither library ask for metadata."""
    faults = [
        {"at": "2s", "partition": {"links": [["broker:1", "broker:2"], ["broker:1", "broker:3"]]}},
        {"at": "15s", "partition": {"links": [["broker:1", "coordinators"]]}},
    ]
    entry = {"library": library, "consumers": 0, "partitions": 1, "config": {AGE_KEYS[library]: 60_000}}
    case = scenario([entry], faults, 75)
    case["cluster"]["brokers"]["config"] = {"replica.lag.time.max.ms": 4000}
    case["cluster"]["topics"][0] |= {"partitions": 1, "assignment": "1:2:3"}
    [stall] = lengths(stalls(case), "1", "producers")
    assert 45 < stall < 62


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("library", AGE_KEYS)
def test_clients_back_off_from_a_crashed_broker_although_connections_need_no_handshake(mode, library):
    crash = {"at": "2s", "crash": {"node": "broker:1", "restart_after": "20s"}}
    case = scenario([{"library": library, "commit": "auto"}], [crash], 40, coordination=mode, profile="instant")
    instant = run(case)
    assert instant["verdict"] == "held"
    assert instant["events"] < 2 * run(case | {"profile": "lan"})["events"]
