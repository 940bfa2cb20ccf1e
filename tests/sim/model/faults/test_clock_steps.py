"""A clock step moves Raft's timers, but no broker session, because KafkaEventQueue reads System.nanoTime()."""

import pytest
from degraded_cases import fault
from scenario_cli import samples


@pytest.mark.parametrize(
    ("node", "step"), [("active_controller", "forward"), ("broker:1", "back"), ("brokers", "back")]
)
def test_a_clock_step_fences_no_broker(node, step):
    scenario = {"cluster": {"controllers": {"count": 1}}, "faults": [fault(5, "clock", node, **{step: "40s"})]}
    [fencings] = samples(scenario, 3, "brokers_fenced")
    assert fencings == [[0]] * 3


def test_a_dead_broker_is_fenced_on_time_while_the_controllers_clock_is_behind():
    faults = [fault(5, "clock", "active_controller", back="40s"), fault(6, "crash", "broker:1")]
    controllers = {"count": 1, "config": {"controller.quorum.append.linger.ms": 0}}  # Raft's timers stand still
    [delays] = samples({"cluster": {"controllers": controllers}, "faults": faults}, 3, "fenced_after")
    assert all(7e9 <= delay <= 11e9 for [delay] in delays)
