"""In ZooKeeper mode, a leader waits for a replica that it has proposed for the ISR until the controller responds."""

import json
import random

import pytest
from scenario_cli import ROOT, entries, run


@pytest.mark.parametrize("seed", range(1, 5))
def test_writes_resume_when_the_controller_rejects_the_proposed_replica(seed):
    scenario = json.loads((ROOT / "tests/corpus/proposed_replica_expires.json").read_text())
    reachable_at = random.Random(seed).randint(28, 45)
    scenario["cluster"]["brokers"]["config"]["replica.lag.time.max.ms"] = 5000
    others = ["broker:4", "broker:5", "broker:6"]
    scenario["faults"] = [
        {"at": "0s", "stop": {"node": ["broker:2", "broker:3"]}},
        {"at": "1s", "pause": {"node": "broker:1", "for": "10s"}},  # so that it is not the controller
        {"at": "14s", "block_port": {"node": others, "from": "broker:1", "for": f"{reachable_at - 14}s"}},
        {"at": "15s", "start": {"node": "broker:2"}},
        {"at": "20s", "crash": {"node": "broker:2"}},
    ]
    last = entries(run(scenario, "--seed", str(seed)), "producers_stalled")[-1]
    assert reachable_at < (last["at_ns"] + last["duration_ns"]) / 1e9 < reachable_at + 5
