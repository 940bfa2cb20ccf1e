"""A leader removes all lagging followers in one request, as Partition.maybeShrinkIsr does."""

import pytest
from degraded_cases import action, fault
from scenario_cli import run


@pytest.mark.parametrize("seed", ["1", "2", "3"])
def test_writes_to_a_stalled_leader_are_not_acknowledged_by_an_intermediate_isr(seed: str) -> None:
    scenario = {
        "coordination": "zookeeper",
        "duration": "140s",
        "cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 2}]},
        "workload": [{"clients": {"producers": 1}}, action(120, "unclean_election")],
        "faults": [
            fault(10, "stall_disk", "broker:2", **{"for": "60s"}),
            fault(70.2, "fail_disk", "broker:2", error="eio_write"),
        ],
    }
    metrics = run(scenario, "--seed", seed)["metrics"]
    assert (metrics["partitions_with_loss"], metrics["records_lost"]) == (0, 0)
