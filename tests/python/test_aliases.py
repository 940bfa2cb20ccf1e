"""Standard aliases of public names behave exactly as the original names do."""

from __future__ import annotations

import kraftsim
import pytest
from kraftsim.sides import Expectation

SCENARIO = {
    "version": 1,
    "description": "The active controller is killed.",
    "duration": "6s",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 1}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller"}}],
}


@pytest.mark.parametrize(
    ("options", "expected"),
    [({}, None), ({"reruns": 3}, 3), ({"lucks": 3}, 3), ({"reruns": 0}, 0), ({"lucks": 0}, 0)],
)
def test_number_of_reruns(monkeypatch: pytest.MonkeyPatch, options: dict[str, int], expected: int | None) -> None:
    requested = []

    def record(*arguments: object) -> tuple[str, str, str, None]:
        *_, reruns, _forks, _jobs, _options, _progress = arguments
        requested.append(reruns)
        return "", "{}", "", None

    monkeypatch.setattr(kraftsim._core, "explain", record)
    kraftsim.explain(SCENARIO, 1, **options)
    assert requested == [expected]


def test_reruns_and_lucks_give_the_same_explanation() -> None:
    assert kraftsim.explain(SCENARIO, 1, reruns=2).to_dict() == kraftsim.explain(SCENARIO, 1, lucks=2).to_dict()


def test_reruns_and_lucks_exclude_each_other() -> None:
    with pytest.raises(TypeError, match="reruns.*lucks"):
        kraftsim.explain(SCENARIO, 1, reruns=2, lucks=2)


@pytest.mark.parametrize(
    ("metric", "limit", "verdict"),
    [
        ("controller_failover", "5s", "held"),
        ("controller_failover", "1ms", "violated"),
        ("operation_latency", "5s", "inconclusive"),  # no workload, so no samples
    ],
)
def test_passed(metric: str, limit: str, verdict: str) -> None:
    run = kraftsim.run({**SCENARIO, "expect": [{"metric": metric, "max": {"below": limit}}]})
    assert (run.verdict, run.passed) == (verdict, verdict == "held")


@pytest.mark.parametrize("held", [True, False, None])
def test_expectation_passed(held: bool | None) -> None:
    assert Expectation("kraft", {}, held, None, False, "").passed is held


def test_narrative() -> None:
    run = kraftsim.run(SCENARIO)
    assert run.story
    assert run.narrative == run.story


def test_check_failed() -> None:
    assert kraftsim.CheckFailed is kraftsim.NotHeld


def test_violation(monkeypatch: pytest.MonkeyPatch) -> None:
    simulation = kraftsim.Simulation(SCENARIO)
    assert simulation.violation is None
    monkeypatch.setattr(kraftsim.Simulation, "broken", "Invariant: detail")
    assert simulation.violation == "Invariant: detail"
