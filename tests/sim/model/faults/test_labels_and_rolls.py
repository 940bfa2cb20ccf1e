"""Targets with labels, and the rolling restarts that go past a node which is down or blocked."""

import json

import pytest
from scenario_cli import kraftsim


@pytest.fixture
def run(tmp_path):
    def first_run(faults, seed=1, duration="20s", **cluster):
        scenario = {"version": 1, "description": "test", "duration": duration, "faults": faults, "cluster": cluster}
        (tmp_path / "case.json").write_text(json.dumps(scenario))
        return json.loads(kraftsim("run", tmp_path / "case.json", "--seed", str(seed), "--format", "json"))["runs"][0]

    return first_run


@pytest.mark.parametrize("seed", range(1, 7))
def test_a_label_names_one_node_and_two_labels_name_two(seed, run):
    targets = ["follower:any as a", "follower:any as b", "follower:any as a"]
    faults = [{"at": f"{2 + 5 * i}s", "pause": {"node": node, "for": "100ms"}} for i, node in enumerate(targets)]
    first, second, third = (entry["nodes"] for entry in run(faults, seed)["timeline"] if entry["kind"] == "fault")
    assert first == third != second


def restarted(result):
    return [step["node"] for step in result["rolling_restarts"][0]["steps"]]


def test_a_parallel_stateful_set_does_not_wait_for_a_later_pod(run):
    def with_a_node_down(down_nodes):
        roll = {"node": "brokers", "order": "reverse", "gate": "port", "down_nodes": down_nodes}
        faults = [{"at": "1s", "crash": {"node": "broker:1"}}, {"at": "2s", "rolling_restart": roll}]
        return restarted(run(faults, duration="60s"))

    assert not with_a_node_down("wait")
    assert len(with_a_node_down("ignore")) >= 2


def test_strimzi_restarts_other_nodes_while_one_is_blocked(run):
    """Three of four brokers have a replica. With one of them down, only the fourth may stop."""

    def with_a_blocked_node(blocked_nodes, down):
        others = [f"broker:{number}" for number in range(1, 5) if number != down]
        roll = {"node": others, "gate": "min_isr", "blocked_nodes": blocked_nodes}
        faults = [{"at": "1s", "stop": {"node": f"broker:{down}"}}, {"at": "10s", "rolling_restart": roll}]
        topics = [{"partitions": 1, "replication": 3, "min_insync_replicas": 2}]
        return len(restarted(run(faults, duration="60s", brokers={"count": 4}, topics=topics)))

    assert min(with_a_blocked_node("wait", down) for down in range(1, 5)) == 0
    assert min(with_a_blocked_node("retry", down) for down in range(1, 5)) == 1
