"""Fault-tolerance tests for our Kafka cluster. pytest also collects cluster.kraftsim.json as a test."""
from pathlib import Path

from hypothesis import given, settings
from kraftsim import strategies as sim

CLUSTER = Path(__file__).with_name("cluster.kraftsim.json")


def test_controller_fails_over_within_five_seconds(kraftsim):
    sweep = kraftsim.check(kraftsim.sweep(CLUSTER))
    assert max(sweep.samples("controller_failover")) < 5e9  # nanoseconds


@settings(deadline=None)
@given(faults=sim.faults(CLUSTER), seed=sim.seeds())
def test_cluster_recovers_after_any_faults(kraftsim, faults, seed):
    scenario = kraftsim.load(CLUSTER).with_({"/faults": faults, "/expect": [], "/liveness": {}})
    kraftsim.check(kraftsim.run(scenario, seed))
