"""A fault waits for a metric or a node's state, and a fault that is not injected lets no expectation pass."""

from __future__ import annotations

import json
import subprocess

import pytest
from scenario_cli import BIN, NO_DATA, entries, kraftsim, run

SECOND = 1_000_000_000
CLUSTER = {"topics": [{"count": 2, "partitions": 3, "replication": 3, "min_insync_replicas": 2}]}
CRASH = {"at": "5s", "crash": {"node": "broker:1", "restart_after": "30s"}}
PAUSE = {"pause": {"node": "broker:2", "for": "1s"}}
IN_SYNC = {"metric": "UnderReplicatedPartitions", "below": 1}


def after_crash(when: dict, at: str = "6s", **fault: object) -> dict:
    return {"cluster": CLUSTER, "faults": [CRASH, {"at": at, "when": when} | PAUSE | fault]} | NO_DATA


def pauses(result: dict) -> list[float]:
    return [entry["at_ns"] / SECOND for entry in entries(result, "fault") if "pauses" in entry["text"]]


def first(result: dict, kind: str) -> float:
    return entries(result, kind)[0]["at_ns"] / SECOND


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
@pytest.mark.parametrize(
    ("when", "at", "event"),
    [
        (IN_SYNC, "30s", "isr_expanded"),
        (IN_SYNC | {"node": "brokers"}, "30s", "isr_expanded"),
        ({"metric": "UnderReplicatedPartitions", "above": 0}, "0s", "brokers_fenced"),
        ({"metric": "ActiveBrokerCount", "equals": 2}, "0s", "brokers_fenced"),
        ({"node": "broker:1", "state": "fenced"}, "0s", "brokers_fenced"),
        ({"node": "broker:1", "state": "out_of_sync"}, "0s", "brokers_fenced"),
        ({"node": "broker:1", "state": "unfenced"}, "6s", "brokers_unfenced"),
        ({"node": "brokers", "state": "in_sync"}, "6s", "isr_expanded"),
        ({"node": "broker:1", "state": "running"}, "6s", "fault_ended"),
        ({"node": "broker:1", "state": "down"}, "0s", "fault"),
    ],
)
def test_the_fault_follows_the_event_that_meets_its_condition(coordination, when, at, event):
    result = run(after_crash(when, at), "--coordination", coordination)
    (paused,) = pauses(result)
    assert 0 <= paused - first(result, event) < 1.5


def test_a_sum_that_lacks_a_dead_broker_says_so_and_named_nodes_must_report():
    result = run(after_crash(IN_SYNC))
    assert pauses(result) == [pytest.approx(6)]
    assert entries(result, "condition")[0]["text"].endswith("the sum is 0, but there is no value from broker 1")
    assert pauses(run(after_crash(IN_SYNC | {"node": "brokers"})))[0] > 35


def test_for_and_delay():
    down = {"node": "broker:1", "state": "down"}
    assert pauses(run(after_crash(down | {"for": "10s", "delay": "3s"}, "0s"))) == [18]
    # The broker runs for 5 s at first, which does not count towards the 8 s.
    running = {"node": "broker:1", "state": "running", "for": "8s"}
    assert pauses(run(after_crash(running, "0s"))) == [pytest.approx(43)]


@pytest.mark.parametrize(
    ("extra", "text"),
    [
        ({"timeout": "5s"}, "is skipped: its condition (UnderReplicatedPartitions above 100) is not met within 5 s"),
        ({}, "is never injected: its condition (UnderReplicatedPartitions above 100) is still not met after 54 s"),
        ({"above": 0, "delay": "2m"}, "is never injected: the run ends before it is due"),
    ],
)
def test_a_fault_that_is_not_injected_makes_expectations_inconclusive(extra, text):
    expect = [{"metric": "unavailable_controller", "max": {"below": "1s"}}]
    result = run(after_crash({"metric": "UnderReplicatedPartitions", "above": 100} | extra) | {"expect": expect})
    assert text in entries(result, "fault_not_injected")[0]["text"]
    assert result["verdict"] == "inconclusive"


def test_a_timeout_can_inject_the_fault():
    when = {"node": "broker:1", "state": "running", "timeout": "4s", "on_timeout": "inject"}
    assert pauses(run(after_crash(when))) == [pytest.approx(10)]


def test_each_occurrence_waits():
    result = run(after_crash({"node": "broker:1", "state": "running"}, "2s", every="10s", times=3))
    assert pauses(result) == pytest.approx([2, 35, 45])


def test_a_materialised_run_has_the_same_events_without_the_condition(tmp_path):
    original, fixed = tmp_path / "original.json", tmp_path / "fixed.json"
    scenario = after_crash({"node": "broker:1", "state": "in_sync"})
    scenario["faults"].append({"at": "10s", "rolling_restart": {"node": "coordinators", "wait": "3s"}})
    original.write_text(json.dumps({"version": 1, "description": "test", "duration": "60s"} | scenario))
    fixed.write_text(kraftsim("materialise", str(original)))
    assert all("when" not in fault for fault in json.loads(fixed.read_text())["faults"])

    def events(path: object) -> list[tuple[int, str]]:
        story = json.loads(kraftsim("run", str(path), "--format", "json"))["runs"][0]["timeline"]
        return [(entry["at_ns"], entry["text"]) for entry in story if entry["kind"] != "condition"]

    assert events(fixed) == events(original)


@pytest.mark.parametrize(
    ("fault", "message"),
    [
        ({"when": {"metric": "UnderReplicatedPartitions"}}, "requires a comparison"),
        ({"when": IN_SYNC | {"above": 0}}, "no integer is above 0 and below 1"),
        ({"when": IN_SYNC | {"node": "controller:1"}}, "controller 1 does not report UnderReplicatedPartitions"),
        ({"when": IN_SYNC | {"on_timeout": "inject"}}, '"on_timeout" requires "timeout"'),
        ({"when": IN_SYNC | {"for": "5s", "timeout": "1s"}}, 'expected at least the duration of "for"'),
        ({"when": {"metric": "ZkMigrationState", "equals": 1}}, "no node reports ZkMigrationState"),
        ({"when": {"state": "down"}}, 'add "node"'),
        ({"when": {"node": "broker:any", "state": "down"}}, "chosen at random"),
        ({"when": {"node": "controller:1", "state": "fenced"}}, "does not apply to controller 1"),
        ({"when": {"node": "broker:9", "state": "down"}}, "does not exist"),
        ({}, "exactly one of at, between"),
    ],
)
def test_errors(tmp_path, fault, message):
    path = tmp_path / "wrong.json"
    path.write_text(json.dumps({"version": 1, "description": "test", "duration": "60s", "faults": [fault | PAUSE]}))
    done = subprocess.run([BIN, "check", str(path)], capture_output=True, text=True, check=False, timeout=60)
    assert done.returncode == 3
    assert message in done.stderr + done.stdout
