"""Whatever Hypothesis draws: it is a scenario, it keeps every promise, and what fails shrinks to something small."""
from __future__ import annotations

import json

import hypothesis.strategies as st
import pytest
from hypothesis import Phase, find, given, settings
from hypothesis.errors import NoSuchExample

import kraftsim
from kraftsim import _core
from kraftsim import strategies as sim

SCHEMA = json.loads(_core.schema())
TWO_BROKERS = {"version": 1, "description": "", "duration": "10s", "cluster": {"brokers": {"count": 2}}}
FEW = settings(max_examples=50)
FIRST = settings(database=None, phases=[Phase.generate])


@pytest.mark.long
@given(scenario=sim.scenarios(), seed=sim.seeds())
def test_random_faults_break_no_promise_and_the_cluster_comes_back(scenario, seed):
    kraftsim.check(kraftsim.run(scenario, seed))


@pytest.mark.long
@pytest.mark.parametrize("coordination", ["kraft", "zookeeper", ["kraft", "zookeeper"]])
@FEW
@given(data=st.data())
def test_whatever_is_drawn_is_a_scenario(coordination, data):
    scenario = data.draw(sim.scenarios({"coordination": coordination}, lost_writes=True, most=20))
    assert json.loads(json.dumps(scenario)) == scenario


@pytest.mark.parametrize("act", [choice["required"][0] for choice in SCHEMA["$defs"]["fault"]["allOf"][1]["oneOf"]])
def test_every_fault_is_drawn(act):
    assert find(sim.faults(TWO_BROKERS, acts=[act], lost_writes=True), bool, settings=FIRST)[0].keys() == {"at", act}


def test_what_fails_shrinks_to_few_nodes_and_few_faults():
    def loses_its_controller(scenario):
        return any(entry["kind"] == "controller_lost" for entry in kraftsim.run(scenario).timeline)

    found = find(sim.scenarios(acts=["crash", "pause", "cut"]), loses_its_controller, settings=settings(database=None))
    assert found["cluster"] == {"controllers": {"count": 1}, "brokers": {"count": 0}}
    assert len(found["faults"]) == 1 and found["workload"] == []


def test_disks_keep_their_word_unless_asked():
    with pytest.raises(NoSuchExample):
        find(sim.faults(TWO_BROKERS, acts=["lying_fsync", "bit_rot"]), bool, settings=FEW)


def test_a_fault_that_there_is_not_is_named():
    with pytest.raises(ValueError, match="unknown fault type crush; expected one of pause, crash"):
        find(sim.faults(TWO_BROKERS, acts=["crush"]), bool, settings=FEW)


def test_strategies_say_what_they_are():
    assert repr(sim.scenarios({"duration": "1m"}, most=3)) == "scenarios(given={'duration': '1m'}, most=3)"
