"""The report names the broker for which topic deletions wait."""

import random
from typing import Any

import pytest
from scenario_cli import NO_DATA, entries, on_scenario, run
from traces import fault

Json = dict[str, Any]


def churn(*faults: Json, replication: int = 3) -> Json:
    return {
        "coordination": "zookeeper",
        "duration": "90s",
        "cluster": {"brokers": {"count": 3}},
        "workload": [{"create_topics": {"every": "1s", "partitions": 3, "replication": replication, "keep": 4}}],
        "faults": faults,
    } | NO_DATA


def other_than_controller(seed: int) -> str:
    (stop,) = entries(run(churn(fault(1, "stop", "active_controller")), "--seed", str(seed)), "fault")
    return "broker:2" if stop["nodes"] == ["broker 1"] else "broker:1"


@pytest.mark.parametrize("seed", range(1, 9))
def test_deletions_wait_until_the_broker_returns(seed: int) -> None:
    rng = random.Random(seed)
    broker = other_than_controller(seed)
    kind, key = rng.choice([("crash", "restart_after"), ("pause", "for")])
    length = rng.randint(25, 50) if kind == "crash" else rng.randint(5, 50)
    result = run(churn(fault(10.5, kind, broker, **{key: f"{length}s"})), "--seed", str(seed))
    (wait,) = entries(result, "deletion_waiting")
    assert wait["nodes"] == [broker.replace(":", " ")]
    assert length - 1.5 < wait["duration_ns"] / 1e9 < length + 2
    assert result["timeline"][wait["cause"]]["kind"] in ("fault", "brokers_fenced")


def test_the_impact_names_a_wait_that_does_not_end() -> None:
    broker = other_than_controller(1)
    report = " ".join(on_scenario("run", churn(fault(10.5, "crash", broker))).split())
    name = broker.replace(":", " ")
    assert f"topic deletions waited for {name} until the end" in report
    assert f"the controller waits for {name} to delete its replicas" in report


def test_a_migration_ends_the_wait() -> None:
    scenario = churn(fault(3, "pause", "broker:1", **{"for": "12s"})) | {"coordination": "migration"}
    result = run(scenario | {"migration": {"controllers": "1s", "brokers": "1s"}, "duration": "3m"})
    assert not any(wait["lower_bound"] for wait in entries(result, "deletion_waiting"))


def test_partitions_that_are_marked_for_deletion_are_not_unavailable() -> None:
    result = run(churn(fault(10.5, "stop", other_than_controller(1)), replication=1))
    assert entries(result, "deletion_waiting")[0]["lower_bound"]
    # Each of the broker's partitions is unavailable only until its topic is deleted, four creations later.
    assert all(outage["duration_ns"] < 10e9 for outage in entries(result, "partitions_offline"))


@pytest.mark.parametrize(("mode", "faults"), [("zookeeper", []), ("kraft", [fault(10, "crash", "broker:1")])])
def test_no_wait_is_reported_without_a_failed_replica_or_in_kraft_mode(mode: str, faults: list[Json]) -> None:
    result = run(churn(*faults) | {"coordination": mode})
    assert [entry for entry in result["timeline"] if entry["kind"] == "deletion_waiting"] == []
