"""A Simulation exposes Kafka's metrics and the ISRs, waits for conditions, and forks during a rolling restart."""

from __future__ import annotations

import kraftsim
import pytest

SECOND = 1_000_000_000
SCENARIO = {
    "version": 1,
    "description": "test",
    "duration": "100s",
    "recovery": {"process_start": "0s", "partition_size": "0B"},
    "coordination": ["kraft", "zookeeper"],
    "cluster": {"topics": [{"count": 2, "partitions": 3, "replication": 3, "min_insync_replicas": 2}]},
}


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
def test_metrics_and_partitions_follow_a_crash(coordination):
    sim = kraftsim.Simulation(SCENARIO, coordination=coordination)
    sim.inject({"crash": {"node": "broker 2", "restart_after": "30s"}})
    assert sim.metric("UnderReplicatedPartitions") == 0
    assert sim.metric("UnderReplicatedPartitions", "broker 2") is None
    assert sim.run_until({"metric": "UnderReplicatedPartitions", "equals": 6})
    by_node = sim.metrics()["UnderReplicatedPartitions"]
    assert (list(by_node), by_node["broker:1"] + by_node["broker 3"]) == (["broker 1", "broker 3"], 6)
    assert [sorted(partition.isr) for partition in sim.partitions()] == [["broker 1", "broker 3"]] * 6

    in_sync = {"node": "broker 2", "state": "in_sync"}
    began = sim.time_ns
    assert not sim.run_until(in_sync, timeout="1s")
    assert not sim.run_until(in_sync | {"timeout": "2s"})
    assert sim.time_ns == began + 3 * SECOND
    assert sim.run_until(in_sync)
    assert 30 * SECOND < sim.time_ns < 35 * SECOND
    assert all(set(partition.isr) == set(partition.replicas) for partition in sim.partitions())
    run = sim.finish()
    assert kraftsim.run(run.scenario, run.seed, coordination=coordination).digest == run.digest


def test_an_injected_roll_and_condition_survive_a_fork_and_a_rerun():
    sim = kraftsim.Simulation(SCENARIO)
    sim.inject({"at": "90s", "pause": {"node": "broker:1", "for": "1s"}})
    waiting = sim.inject({"when": {"node": "broker 2", "state": "fenced"}, "crash": {"node": "follower:any"}})
    assert waiting == "when broker:2 fenced: crash follower:any"
    sim.run_until("2s")
    assert sim.inject({"rolling_restart": {"node": "brokers"}}) == "brokers 1 to 3 are restarted one at a time"
    assert sim.run_until({"node": "broker:1", "state": "fenced"})
    fork = sim.fork()
    run = sim.finish()
    assert run.to_dict()["runs"][0]["rolling_restarts"][0]["outcome"] == "completed"
    assert sum(node.process == "down" for node in sim.nodes.values()) == 1
    assert fork.finish().digest == run.digest == kraftsim.run(run.scenario, run.seed, coordination="kraft").digest


def test_errors():
    sim = kraftsim.Simulation(SCENARIO)
    with pytest.raises(ValueError, match="unknown metric 'Nothing'; expected one of ActiveControllerCount"):
        sim.metric("Nothing")
    with pytest.raises(ValueError, match="expected one node"):
        sim.metric("UnderReplicatedPartitions", "broker:9")
    with pytest.raises(kraftsim.ScenarioError, match="requires a comparison"):
        sim.run_until({"metric": "UnderReplicatedPartitions"})
    assert sim.time_ns == 0
