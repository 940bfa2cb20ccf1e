"""Reassignments and requested preferred leader elections, in both metadata modes."""

import pytest
from client_cases import MODES, SECOND, report
from scenario_cli import entries, run

pytestmark = pytest.mark.parametrize("mode", MODES)


def case(mode, faults=(), size="1GB", clients=True, seconds=120, **reassign):
    """Broker 1 has two or three of the twelve replicas that broker 4 lacks."""
    topic = {"names": ["orders"], "partitions": 12, "replication": 2} | ({"size": size} if size else {})
    workload = [{"reassign": {"at": "5s", "from": 1, "to": 4} | reassign}]
    if clients:
        workload.append({"clients": {"producers": 1, "consumers": 1} | ({"rate": "1MB/s"} if size else {})})
    return {
        "coordination": mode,
        "duration": f"{seconds}s",
        "cluster": {"brokers": {"count": 4}, "topics": [topic]},
        "workload": workload,
        "faults": list(faults),
    }


def outcome(scenario, *options):
    result = run(scenario, *options)
    assert result["verdict"] == "passed", result["detail"]
    [entry] = entries(result, "reassignment")
    return entry


@pytest.mark.parametrize("clients", [True, False])
def test_a_throttle_determines_the_duration(mode, clients):
    scenario = case(mode, size="1200MB", clients=clients, throttle="10MB/s") | {"recovery": {"produce_rate": "1MB/s"}}
    entry = outcome(scenario)
    needed = entry["total"] * 100 / 10
    assert not entry["lower_bound"] and needed <= entry["duration_ns"] / SECOND <= 1.1 * needed + 2
    del scenario["workload"][0]["reassign"]["throttle"]
    assert outcome(scenario)["duration_ns"] / SECOND < needed / 2


def test_the_source_has_nothing_left_to_move_afterwards(mode):
    scenario = case(mode, size=None)
    scenario["workload"].append({"reassign": {"at": "30s", "from": 1, "to": 4}})
    result = run(scenario)
    first, second = entries(result, "reassignment")
    assert first["total"] > 0 and not first["lower_bound"] and second["total"] == 0


def test_a_reassignment_waits_for_a_dead_destination_and_continues_when_it_returns(mode):
    crash = {"at": "8s", "crash": {"node": "broker:4"}}
    scenario = case(mode, [crash], throttle="10MB/s")
    row = report(scenario)[0]["reassignment"]
    assert row["status"] == "affected" and "it waits for broker 4, which is not running" in row["text"]
    crash["crash"]["restart_after"] = "30s"
    assert not outcome(scenario)["lower_bound"]


def test_an_unfinished_copy_names_its_limit(mode):
    text = outcome(case(mode, throttle="1MB/s", seconds=30))["text"]
    assert "it waits for broker 4 to copy" in text and "the throttle of the reassignment" in text


@pytest.mark.parametrize("seed", range(1, 9))
def test_a_reassignment_survives_a_controller_failover_without_losing_records(mode, seed):
    fault = {"between": ["4990ms", "12s"], "crash": {"node": "active_controller", "restart_after": "25s"}}
    scenario = case(mode, [fault], throttle="50MB/s", seconds=150)
    entry = outcome(scenario, "--seed", str(seed))
    # ZooKeeper mode rejects the request if the failed controller is the destination.
    assert not entry["lower_bound"] or "INVALID_REPLICA_ASSIGNMENT" in entry["text"]
    assert report(scenario, "--seed", str(seed))[0]["data_loss"]["status"] == "ok"


def test_a_preferred_election_returns_the_leaders_once_their_replica_is_in_sync(mode):
    scenario = case(mode, [{"at": "1s", "stop": {"node": "broker:2", "restart_after": "15s"}}], size=None, seconds=50)
    scenario["workload"] = [{"preferred_election": {"at": at}} for at in ("10s", "30s", "40s")]
    for role in ("controllers", "brokers"):
        scenario["cluster"].setdefault(role, {})["config"] = {"auto.leader.rebalance.enable": False}
    result = run(scenario)
    early, in_time, late = (entry["text"] for entry in entries(result, "partition_change"))
    assert "fails with PREFERRED_LEADER_NOT_AVAILABLE" in early and "fails" not in in_time and "already" in late
    [election] = entries(result, "preferred_election")
    assert election["count"] == 3 and 30 * SECOND <= election["at_ns"] < 31 * SECOND


def test_a_rejected_preferred_election_is_no_metadata_outage(mode):
    scenario = case(mode, [{"at": "1s", "stop": {"node": "broker:2"}}], size=None, seconds=50)
    scenario["workload"] = [{"preferred_election": {"at": "10s"}}]
    [row] = [row for row in run(scenario)["impact"] if "PREFERRED_LEADER_NOT_AVAILABLE" in row["text"]]
    assert row["text"] == "1 metadata operation was rejected (PREFERRED_LEADER_NOT_AVAILABLE)"
