"""Comparing designs: what is concluded from numbers, against SciPy, and from runs."""
from __future__ import annotations

import random

import pytest

import kraftsim
from kraftsim import _core

stats = pytest.importorskip("scipy.stats")
COUNT = "/cluster/controllers/count"


def test_intervals_and_findings_are_scipys():
    luck = random.Random(1)
    for size in (5, 50, 500):
        first = [luck.lognormvariate(0, 1) for _ in range(size)]
        other = [one * luck.uniform(0.9, 1.4) for one in first]
        differences = [b - a for a, b in zip(first, other)]
        [(finding, pairs, mean, low, high, _, _)], _, _ = _core.judge([("controller_failover", first, other, 0, 0)], [], size, 0.1, True)
        test = stats.ttest_1samp(differences, 0)
        assert pairs == size and (low, high) == pytest.approx(tuple(test.confidence_interval(0.95)), rel=1e-6)
        assert (finding == "worse") == (test.pvalue < 0.05 and mean > 0)


def test_looks_err_together_as_often_as_one_may():
    """The chance that a sum of normal differences leaves none of the bounds, by SciPy's integral."""
    looks = [(50, 0.3), (100, 0.5), (200, 1.0)]
    bounds = [stats.norm.isf(_core.error_of_last(looks[:i + 1], 0.05) / 2) for i in range(len(looks))]
    together = [[(min(a, b) / max(a, b)) ** 0.5 for a, _ in looks] for b, _ in looks]
    inside = stats.multivariate_normal(cov=together).cdf(bounds, lower_limit=[-bound for bound in bounds])
    assert inside == pytest.approx(0.95, abs=0.001)


def test_designs_by_name():
    scenario = kraftsim.load("election_leader_killed")
    three = kraftsim.compare(scenario, {"five": scenario.with_({COUNT: 5}), "the same": scenario}, "1-6", coordination="kraft")
    assert [*three.configurations] == ["baseline", "five", "the same"]
    assert {*three.findings["configuration"]} == {"five", "the same"}
    same = three["controller_failover", "the same"]
    assert same.pairs == 6 and (same.mean, same.low, same.high) == (0, 0, 0)
    assert three["controller_failover"].mean != 0


def test_outcomes_and_limits():
    """With a time-out longer than the pause nobody takes over: that is an outcome, not a failover of 0 s."""
    paused = kraftsim.load("election_leader_killed").with_({
        "/faults": [{"at": "5s", "pause": {"node": "coordinator:leader", "for": "3s"}}]})
    patient = paused.with_({"/cluster/controllers/config/controller.quorum.fetch.timeout.ms": 6000})
    two = kraftsim.compare(paused, {"patient": patient}, "1-20", coordination="kraft")
    assert [*two.outcomes["configuration"]] == ["baseline", "patient"]
    assert [*two.outcomes["failovers"]] == [20, 0] and [*two.outcomes["none"]] == [0, 20]
    assert two.within("unavailable_controller", 5.0) is True
    assert two.within("unavailable_controller", 0.1) is False  # it waits for the whole pause
    few = kraftsim.compare(paused, {"patient": patient}, "1-8", coordination="kraft")
    assert few.within("unavailable_controller", 5.0) is None
    with pytest.raises(KeyError):
        two.within("no_such_metric", 0.1)


def test_failovers_without_a_fault_make_no_design_quick():
    """With this time-out followers now and then give up on a leader that lives."""
    killed = kraftsim.load("election_leader_killed")
    hasty = killed.with_({"/cluster/controllers/config/controller.quorum.fetch.timeout.ms": 300})
    two = kraftsim.compare(killed, {"hasty": hasty}, "1-5", coordination="kraft")
    rows = [(row["fault"], row["controller_failover"]) for row in two.failovers.to_dicts()
            if row["configuration"] == "hasty"]
    of_fault = [value for fault, value in rows if fault and not fault.startswith("end of: ")]
    assert len(rows) > len(of_fault) == 5
    first = two.samples("controller_failover", configuration="baseline")
    assert two["controller_failover"].mean == pytest.approx(sum(of_fault) / len(of_fault) - sum(first) / len(first))


def test_it_runs_until_enough_is_known():
    comparison = kraftsim.compare("election_leader_killed", effect_size=0.5)
    assert comparison.has_power and comparison.interim_analyses[-1].seeds in (50, 100, 200)
    assert {*comparison.findings["finding"]} <= {"better", "worse", "equivalent"}
