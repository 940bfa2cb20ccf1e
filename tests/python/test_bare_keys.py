"""A configuration key without a pointer sets every role that must agree on it."""

from __future__ import annotations

import kraftsim

SESSION = "broker.session.timeout.ms"


def test_the_session_timeout_is_set_on_controllers_and_brokers() -> None:
    scenario = kraftsim.Scenario(duration="2s", kafka="3.9")
    cluster = scenario.with_({SESSION: 6000}).to_dict()["cluster"]
    assert cluster["controllers"]["config"] == cluster["brokers"]["config"] == {SESSION: 6000}


def test_a_grid_sets_it_on_both() -> None:
    crash = {"at": "1s", "crash": {"node": "active_controller", "machine": True}}
    scenario = kraftsim.Scenario(duration="15s", kafka="3.9").with_({"/faults": [crash]})
    runs = kraftsim.sweep(scenario, grid={SESSION: [6000]}, seeds="1-3").runs
    both = scenario.with_({f"/cluster/{role}/config/{SESSION}": 6000 for role in ("controllers", "brokers")})
    assert list(runs["digest"]) == list(kraftsim.sweep(both, seeds="1-3").runs["digest"])
