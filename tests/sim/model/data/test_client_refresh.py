"""Clients refresh their metadata and reconnect when their libraries do, and no sooner."""

import pytest
from client_cases import MODES, lengths, report, scenario, stalls
from scenario_cli import run

LIBRARIES = ("java", "librdkafka")


def deposed_leader(entry: dict, lag_ms: int, deposed_at: int, seconds: int) -> dict:
    """Broker 1 loses its followers, and later the controllers. Clients still reach it."""
    faults = [
        {"at": "5s", "partition": {"links": [["broker:1", "broker:2"], ["broker:1", "broker:3"]]}},
        {"at": f"{deposed_at}s", "partition": {"links": [["broker:1", "coordinators"]]}},
    ]
    case = scenario([{"consumers": 0, "partitions": 1} | entry], faults, seconds)
    case["cluster"]["brokers"]["config"] = {"replica.lag.time.max.ms": lag_ms}
    case["cluster"]["topics"][0] |= {"partitions": 1, "assignment": "1:2:3"}
    return case


@pytest.mark.parametrize("library", LIBRARIES)
def test_a_producer_stays_with_a_deposed_leader_that_lacks_replicas_until_its_periodic_refresh(library):
    """NOT_ENOUGH_REPLICAS makes neither library ask for metadata."""
    case = deposed_leader({"library": library}, 30_000, 70, 360)
    assert max(lengths(stalls(case), "1", "producers")) >= 295
    assert "records failed" in report(case)[0]["producers"]["text"]


@pytest.mark.parametrize("entry", [{}, {"every": "100ms", "rate": "100kB/s"}])
def test_a_java_producer_leaves_a_deposed_leader_only_if_its_own_timeout_comes_first(entry):
    """Of two trials on Kafka 4.4.0, one stalled for 30 s, and the other until its end."""
    case = deposed_leader(entry, 6000, 20, 50)
    longest = [max(lengths(stalls(case, "--seed", str(seed)), "1", "producers")) for seed in range(1, 13)]
    assert {round(each) for each in longest} == {30, 45}


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("library", LIBRARIES)
def test_clients_back_off_from_a_crashed_broker_although_connections_need_no_handshake(mode, library):
    crash = {"at": "2s", "crash": {"node": "broker:1", "restart_after": "20s"}}
    case = scenario([{"library": library, "commit": "auto"}], [crash], 40, coordination=mode, profile="instant")
    instant = run(case)
    assert instant["verdict"] == "passed"
    assert instant["events"] < 2 * run(case | {"profile": "lan"})["events"]
