"""`kraftsim.swarm(scenario)` generates faults for a given scenario."""

from __future__ import annotations

import pickle

import kraftsim
import pytest

SCENARIO = {
    "version": 1,
    "description": "The only controller must never be away for long.",
    "duration": "10s",
    "cluster": {"controllers": {"count": 1}, "brokers": {"count": 0}},
    "expect": [{"metric": "unavailable_controller_longest", "max": {"below": "500ms"}}],
}


def test_a_failure_has_the_scenario_that_reproduces_it():
    found = kraftsim.swarm(SCENARIO, "1-2", faults=["crash"], settle="5s", jobs=1)
    failure = pickle.loads(pickle.dumps(found)).failures[0]
    assert (len(found), failure.invariant) == (2, "Expectation")
    assert failure.scenario.to_dict()["cluster"] == SCENARIO["cluster"]
    assert kraftsim.run(failure.scenario, failure.seed).digest == failure.digest


def test_invalid_settings_are_refused():
    with pytest.raises(ValueError, match="require a scenario"):
        kraftsim.swarm(seeds="1-2", overlap=2)
    with pytest.raises(ValueError, match="got 'flood'"):
        kraftsim.swarm(SCENARIO, "1-2", faults=["flood"])
