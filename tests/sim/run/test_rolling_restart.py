"""A rolling restart takes one node at a time, waits at its gate, and reports where and why it is blocked."""

from __future__ import annotations

import itertools
import json

import pytest
from scenario_cli import entries, on_scenario, run

SECOND = 1_000_000_000
TOPICS = [{"count": 2, "partitions": 3, "replication": 3, "min_insync_replicas": 2}]
NO_OUTAGE = [{"metric": "unavailable_partitions_longest", "max": {"below": "30s"}}]


def rolling(*others: dict, cluster: dict | None = None, **roll: object) -> dict:
    return {
        "duration": "150s",
        "cluster": {"topics": TOPICS} | (cluster or {}),
        "faults": [{"at": "5s", "rolling_restart": {"node": "brokers"} | roll}, *others],
    }


def roll_of(result: dict) -> dict:
    (roll,) = result["rolling_restarts"]
    return roll


def order_of(result: dict) -> list[str]:
    return [step["node"] for step in roll_of(result)["steps"]]


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
def test_every_node_restarts_once_and_only_after_the_previous_one_serves(coordination):
    result = run(rolling(node="*") | {"expect": NO_OUTAGE}, "--coordination", coordination)
    roll = roll_of(result)
    assert (result["verdict"], roll["outcome"], roll["done"]) == ("passed", "completed", 6)
    assert len(set(order_of(result))) == 6
    for earlier, later in itertools.pairwise(roll["steps"]):
        assert earlier["started_ns"] <= earlier["serving_ns"] <= later["stopped_ns"]
    restarts = entries(result, "fault")
    assert [entry["at_ns"] for entry in restarts] == [step["stopped_ns"] for step in roll["steps"]]
    assert "the active controller, receives SIGTERM (rolling restart, 6 of 6)" in restarts[-1]["text"]


def test_a_combined_node_restarts_once():
    result = run(rolling(node="*", cluster={"combined": True}))
    assert roll_of(result)["outcome"] == "completed"
    assert sorted(order_of(result)) == ["broker 1", "broker 2", "broker 3"]
    assert all(len(entry["nodes"]) == 2 for entry in entries(result, "fault"))


@pytest.mark.parametrize(
    ("order", "numbers"), [("id", [1, 2, 3, 4]), ("reverse", [4, 3, 2, 1]), ("rack", [1, 3, 2, 4])]
)
def test_order(order, numbers):
    result = run(rolling(order=order, cluster={"brokers": {"count": 4, "racks": ["a", "b"]}}))
    assert order_of(result) == [f"broker {number}" for number in numbers]


def test_the_order_follows_a_change_of_the_active_controller():
    failover = {"at": "6s", "restart": {"node": "active_controller", "restart_after": "3s"}}
    scenario = rolling(failover, node="coordinators", wait="10s", cluster={"controllers": {"count": 5}})
    for seed in "123":
        result = run(scenario, "--seed", seed)
        assert roll_of(result)["outcome"] == "completed"
        steps = [entry["text"] for entry in entries(result, "fault") if "rolling restart" in entry["text"]]
        assert not any("the active controller" in text for text in steps[:-1])


def test_the_gate_prevents_the_outage_of_a_roll_that_outruns_catch_up():
    def with_gate(gate: str) -> dict:
        topics = [{"count": 2, "partitions": 3, "replication": 2, "min_insync_replicas": 1, "size": "1GB"}]
        scenario = rolling(gate=gate, downtime="40s", cluster={"topics": topics})
        return run(scenario | {"duration": "400s", "workload": [{"clients": {"producers": 1, "rate": "60MB/s"}}]})

    hasty, careful = with_gate("port"), with_gate("in_sync")
    outage = max(entries(hasty, "partitions_offline"), key=lambda entry: entry["duration_ns"])
    assert outage["duration_ns"] > 40 * SECOND
    assert "(rolling restart, " in hasty["timeline"][outage["cause"]]["text"]
    assert roll_of(careful)["outcome"] == "completed"
    assert all(entry["duration_ns"] < SECOND for entry in careful["timeline"] if entry["kind"] == "partitions_offline")


def test_a_broker_that_is_down_blocks_the_roll_even_before_it_leaves_the_isr():
    crash = {"at": "4s", "crash": {"node": "broker:3"}}
    result = run(rolling(crash, timeout="30s") | {"expect": NO_OUTAGE})
    roll = roll_of(result)
    assert (roll["outcome"], roll["to_ns"], roll["blocked_at"], roll["steps"]) == (
        "gave_up",
        35 * SECOND,
        "broker 1",
        [],
    )
    assert roll["reason"] == "waiting for 6 under-replicated or offline partitions (broker 3 is out of sync)"
    assert result["verdict"] == "inconclusive"
    assert "the rolling restart gave up before restarting broker 1" in result["summary"]
    (outcome,) = entries(result, "rolling_restart_incomplete")
    assert "broker 3 is killed" in result["timeline"][outcome["cause"]]["text"]


def test_down_nodes_can_be_restarted_first_but_not_without_power():
    def after(**crash: object) -> dict:
        return run(rolling({"at": "1s", "crash": {"node": ["broker:2", "broker:3"]} | crash}, down_nodes="restart"))

    revived = after()
    assert (roll_of(revived)["outcome"], order_of(revived)) == ("completed", ["broker 2", "broker 3", "broker 1"])
    assert order_of(after(machine=True)) == []


def test_the_min_isr_gate_proceeds_while_enough_replicas_remain():
    def with_minimum(replicas: int) -> dict:
        topics = [TOPICS[0] | {"min_insync_replicas": replicas}]
        stop = {"at": "0s", "stop": {"node": "broker:3"}}
        return roll_of(run(rolling(stop, node=["broker:1", "broker:2"], gate="min_isr", cluster={"topics": topics})))

    assert with_minimum(1)["outcome"] == "completed"
    blocked = with_minimum(2)
    assert (blocked["outcome"], blocked["to_ns"], blocked["steps"]) == ("unfinished", None, [])
    assert "below min.insync.replicas" in blocked["reason"]


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
@pytest.mark.parametrize(("gate", "voters", "done"), [("in_sync", 5, 0), ("min_isr", 5, 1), ("min_isr", 3, 0)])
def test_the_quorum_gate(coordination, gate, voters, done):
    role = "controllers" if coordination == "kraft" else "zookeeper"
    crash = {"at": "0s", "crash": {"node": "coordinator:2"}}
    scenario = rolling(crash, node="coordinator:1", gate=gate, cluster={role: {"count": voters}})
    roll = roll_of(run(scenario | {"duration": "30s"}, "--coordination", coordination))
    assert roll["done"] == done
    assert done or roll["reason"].endswith("2, which is down")


@pytest.mark.parametrize("settings", [{"grace": "7s"}, {"cluster": {"supervision": {"grace": "7s"}}}])
def test_a_shutdown_that_hangs_is_killed_after_the_grace_period(settings):
    pause = {"at": "4s", "pause": {"node": "broker:1", "for": "60s"}}
    result = run(rolling(pause, node="broker:1", downtime="3s", **settings))
    (step,) = roll_of(result)["steps"]
    assert (step["killed"], step["started_ns"]) == (True, 15 * SECOND)
    assert entries(result, "stopped")[0]["text"] == "broker 1 is killed after failing to shut down within 7 s"


def test_a_setting_that_keeps_a_node_from_starting_stops_the_roll_at_that_node():
    result = run(rolling(timeout="60s", config={"initial.broker.registration.timeout.ms": 1}))
    assert (roll_of(result)["outcome"], order_of(result)) == ("gave_up", ["broker 1"])
    assert roll_of(result)["reason"] == "waiting for broker 1, which is down"


def test_an_upgrade_ends_with_the_metadata_version():
    def upgrade(node: str) -> dict:
        return roll_of(run(rolling(node=node, kafka="3.9", metadata_version="3.9") | {"kafka": "3.8"}))

    assert upgrade("*")["outcome"] == "completed"
    partial = upgrade("coordinators")
    assert (partial["outcome"], partial["done"], partial["blocked_at"]) == ("gave_up", 3, None)
    assert "the metadata.version change, which failed with" in partial["reason"]


def test_the_duration_of_an_unfinished_roll_is_a_lower_bound():
    def verdict(duration: str, expect: dict) -> str:
        return run(rolling(wait="20s") | {"duration": duration, "expect": [expect]})["verdict"]

    quick = {"metric": "rolling_restart_duration", "max": {"below": "200s"}}
    assert (verdict("150s", quick), verdict("30s", quick)) == ("passed", "inconclusive")
    assert verdict("30s", {"metric": "rolling_restarts_incomplete", "most": 0}) == "failed"


def test_a_roll_during_a_migration_restarts_both_quorums():
    scenario = rolling(node="*") | {"coordination": "migration", "migration": {"last_step": "migrating_brokers"}}
    scenario["faults"][0] |= {"at": "20s", "when": {"migration": "DUAL_WRITE"}}
    result = run(scenario | {"duration": "300s"})
    assert (result["verdict"], roll_of(result)["outcome"], roll_of(result)["done"]) == ("passed", "completed", 9)


def test_explain_names_the_restart_behind_an_outage():
    topics = [{"count": 1, "partitions": 1, "replication": 1}]
    scenario = rolling(downtime="10s", cluster={"topics": topics}) | {"duration": "90s"}
    explanation = json.loads(on_scenario("explain", scenario, "--reruns", "4", "--jobs", "1", "--format", "json"))
    text = json.dumps(explanation)
    assert "are restarted one at a time" in text
    assert "receives SIGTERM (rolling restart, " in text


def test_a_crash_during_the_shutdown_is_not_a_clean_exit_and_the_roll_waits_for_power():
    result = run(rolling({"at": "6s", "crash": {"node": "broker:1", "machine": True, "restart_after": "30s"}}))
    assert entries(result, "stopped")[0]["text"].startswith("broker 1 is killed")
    assert (roll_of(result)["outcome"], roll_of(result)["steps"][0]["started_ns"]) == ("completed", 36 * SECOND)


@pytest.mark.parametrize("seed", range(1, 9))
def test_an_upgrade_is_finalized_although_the_last_controller_registers_late(seed):
    upgrade = rolling(node="*", kafka="4.1", metadata_version="4.1", gate="min_isr") | {"kafka": "3.9", "recovery": {}}
    assert roll_of(run(upgrade, "--seed", str(seed)))["outcome"] == "completed"


def test_controllers_first_restarts_the_active_controller_before_the_brokers():
    roles = [node.split()[0] for node in order_of(run(rolling(node="*", order="controllers_first")))]
    assert roles == ["controller"] * 3 + ["broker"] * 3


def test_the_gate_is_not_checked_before_the_initial_delay():
    first, second, _ = roll_of(run(rolling(gate="port", initial_delay="20s")))["steps"]
    assert 20 * SECOND <= second["stopped_ns"] - first["started_ns"] < 21 * SECOND


@pytest.mark.parametrize(
    ("gate", "release", "waits"), [("port", "3.9", True), ("controller_port", "3.9", False), ("port", "3.4", False)]
)
def test_a_port_gate_may_open_before_the_broker_has_loaded_its_logs(gate, release, waits):
    slow = {"kafka": release, "recovery": {"log_load": "5s"}}
    first, second, _ = roll_of(run(rolling(cluster={"combined": True}, gate=gate) | slow))["steps"]
    assert (second["stopped_ns"] - first["started_ns"] > 10 * SECOND) == waits
