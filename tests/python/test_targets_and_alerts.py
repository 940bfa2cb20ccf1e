"""Faults that target a partition's leader, and alerts on the voters."""

from __future__ import annotations

import kraftsim
import pytest
from kraftsim import spec

CLUSTER = spec.Cluster(topics=[spec.Topics(names=["orders", "orders-1"], count=2, partitions=3, replication=3)])
OBSERVER_CRASH = spec.Crash(node="controller:4", at="1s")


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
def test_a_fault_hits_the_partitions_present_leader(mode):
    for seed, (topic, index) in enumerate([("orders", 1), ("orders-1", 0), ("orders", 2)]):
        simulation = kraftsim.Simulation(kraftsim.Scenario(duration="16s", cluster=CLUSTER), seed, coordination=mode)
        victims = []
        for time in ("1s", "7s"):
            simulation.run_until(time)
            [leader] = [each.leader for each in simulation.partitions() if each[:2] == (topic, index)]
            simulation.inject(spec.Stop(node=f"partition_leader:{topic}-{index}"))
            victims.append(leader)
        simulation.run_until("14s")
        down = {name for name, node in simulation.nodes.items() if node.process == "down" and "broker" in name}
        assert down == set(victims) and len(down) == 2


@pytest.mark.parametrize(
    ("name", "message"),
    [("order-0", "such as 'partition_leader:orders-0'"), ("orders-3", "0 to 2"), ("orders", "a partition index")],
)
def test_an_unknown_partition_is_an_error(name, message):
    with pytest.raises(kraftsim.ScenarioError, match=f"/faults/0/crash/node.*{message}"):
        kraftsim.Scenario(duration="9s", cluster=CLUSTER, faults=[spec.Crash(node=f"partition_leader:{name}", at="1s")])


@pytest.mark.parametrize(
    ("faults", "too_few", "lagging"),
    [
        ([], False, False),
        ([spec.Crash(node="follower:any", at="1s")], True, False),
        ([spec.Pause(node="follower:any", at="1s", for_="15s")], True, True),
        ([spec.Partition(isolate="follower:any", at="1s")], True, True),
        ([spec.Partition(isolate="active_controller", at="1s")], True, True),
        ([OBSERVER_CRASH], False, False),
        ([spec.Crash(node="active_controller", at="1s", restart_after="1s")], False, False),
    ],
    ids=str,
)
def test_alerts_on_the_voters(faults, too_few, lagging):
    controllers = spec.Controllers(observers=int(faults == [OBSERVER_CRASH]))
    scenario = kraftsim.Scenario(duration="20s", cluster=spec.Cluster(controllers=controllers), faults=faults)
    rules = (
        spec.Alert(metric="AvailableVoterCount", below=3, for_="5s"),
        spec.Alert(metric="VoterLag", above=5, for_="5s"),
    )
    for seed in range(3):
        verdicts = [
            kraftsim.run(scenario.with_(expect=[spec.Expectation(no_alert=rule)]), seed).verdict for rule in rules
        ]
        assert verdicts == ["failed" if fires else "passed" for fires in (too_few, lagging)]


@pytest.mark.parametrize(("interval", "is_noted"), [("1s", False), ("2s", False), ("20s", True)])
def test_a_silent_rule_notes_samples_that_are_too_far_apart(interval, is_noted):
    rule = spec.Expectation(no_alert=spec.Alert(metric="VoterLag", above=10, for_="2s"))
    [result] = kraftsim.run(kraftsim.Scenario(duration="30s", jmx=interval, expect=[rule])).to_dict()["runs"]
    assert ("sampled only every 20" in str(result["expect"])) == is_noted
