"""kraftsim.shrink and materialise: small, and still the same failure."""
from __future__ import annotations

import pickle
import threading
import _thread

import pytest
from interrupts import interrupt_until_partial_result
from seed_search import first_run

import kraftsim

SPLIT = {
    "version": 1, "name": "split", "description": "Votes are split with some seeds.", "duration": "60s",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3},
                "topics": [{"count": 5, "partitions": 2, "replication": 3}]},
    "faults": [{"at": "5s", "pause": {"node": "broker:1", "for": "100ms"}},
               {"at": "20s", "crash": {"node": "coordinator:leader", "restart_after": "10s"}}],
    "expect": [{"metric": "controller_failover", "max": {"below": "3s"}}],
}


@pytest.fixture(scope="module")
def shrunk() -> kraftsim.Shrunk:
    split = first_run(lambda seed: kraftsim.run(SPLIT, seed), lambda run: not run.passed, 400)
    return kraftsim.shrink(SPLIT, seed=split.seed)


def test_the_cause_of_a_missed_expectation_stays(shrunk):
    [failover] = shrunk.run.failovers
    assert failover["elections"] > 1
    assert list(shrunk.run.tables.unavailable["reason"]) == ["split vote"]
    assert shrunk.after.nodes == 6 and shrunk.after.faults == 1 and shrunk.minimal
    assert shrunk.before == (2, 6, 1)


def test_the_small_scenario_fails_again(shrunk):
    again = kraftsim.run(shrunk.scenario, shrunk.run.seed)
    assert again.digest == shrunk.run.digest and again.invariant == "Expectation"
    assert shrunk.scenario.to_dict()["replay"]["digest"] == again.digest
    assert "kraftsim run /dev/stdin" in shrunk.run.command
    assert pickle.loads(pickle.dumps(shrunk)).scenario == shrunk.scenario


def test_what_holds_cannot_be_shrunk():
    with pytest.raises(ValueError, match="seed 1: nothing to shrink.*passed"):
        kraftsim.shrink(SPLIT | {"expect": []}, seed=1)


def test_too_little_time_for_one_run(endless):
    with pytest.raises(TimeoutError, match="did not finish within 0.2 s"):
        kraftsim.shrink(endless, time_limit=0.2)


def test_ctrl_c_keeps_the_smallest_so_far(leader_killed, shrunk):
    slow = leader_killed | {"duration": "2000h", "coordination": "kraft", "liveness": {"bound": "1ms"}}
    threading.Timer(0.5, _thread.interrupt_main).start()
    with pytest.raises(KeyboardInterrupt):
        kraftsim.shrink(slow)
    stopped = interrupt_until_partial_result(lambda: kraftsim.shrink(SPLIT, seed=shrunk.run.seed))
    assert "shrunk so far" in str(stopped) and stopped.result.run.verdict == "failed"


def test_materialise(leader_killed):
    written = kraftsim.materialise(leader_killed, seed=3, coordination="kraft")
    [fault] = written.to_dict()["faults"]
    assert fault["crash"]["node"].startswith("controller:")
    assert kraftsim.run(written, 3).digest == kraftsim.run(leader_killed, 3, coordination="kraft").digest
