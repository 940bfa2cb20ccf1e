"""`kraftsim.check`: what a test gets to hear."""
from __future__ import annotations

import pickle

import pytest

import kraftsim


@pytest.fixture
def missed(leader_killed):
    """One expectation is missed with every seed."""
    return leader_killed | {"coordination": "kraft",
                            "expect": [{"metric": "unavailable_controller", "max": {"below": "1ms"}}]}


def test_what_held_is_handed_back(leader_killed):
    run = kraftsim.run(leader_killed)
    assert kraftsim.check(run) is run
    sweep = kraftsim.sweep(leader_killed, seeds="1-2")
    assert kraftsim.check(sweep) is sweep


def test_what_did_not_hold_tells_its_story(missed):
    run = kraftsim.run(missed, seed=5)
    with pytest.raises(AssertionError) as caught:
        kraftsim.check(run)
    told = str(caught.value)
    parts = ["Expectation failed: expected unavailable_controller p100 below 1ms, observed ",
             "in leader_killed, kraft, seed 5", "Impact: ", "the active controller, is killed",
             run.command]
    assert sorted(parts, key=told.index) == parts
    assert str(pickle.loads(pickle.dumps(caught.value))) == told


def test_a_sweep_fails_with_its_first_run_that_broke_something(missed):
    with pytest.raises(kraftsim.CheckFailed, match="seed 3; 2 of 2 runs failed") as caught:
        kraftsim.check(kraftsim.sweep(missed, seeds="3-4"))
    assert caught.value.run.seed == 3


def test_an_inconclusive_run_has_not_held(leader_killed):
    undecided = leader_killed | {"faults": [], "expect": [{"metric": "controller_failover", "max": {"below": "5s"}}]}
    with pytest.raises(kraftsim.CheckFailed, match="^Inconclusive: no sample"):
        kraftsim.check(kraftsim.run(undecided))
