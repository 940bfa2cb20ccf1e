"""Why something happened in a run."""
from __future__ import annotations

import json
from typing import Any

from . import _core
from .arguments import SECOND_NS, Duration, nanoseconds
from .plan import checked
from .results import Interrupted
from .scenarios import Source, load_for
from .simulate import checked_jobs


class Explanation:
    """Which faults, settings or bad luck something needed. `str()` of it, or `print`, has it in words."""

    def __init__(self, text: str, result: str) -> None:
        self._text, self._result = text, result

    @property
    def answer(self) -> str:
        """The causes in one sentence; empty if none was found."""
        return self.to_dict()["answer"]

    def to_dict(self) -> dict[str, Any]:
        """What `kraftsim explain --format json` prints: the effect, the steps to it, and what was tried."""
        return json.loads(self._result)

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        return f"<explanation: {self.answer or 'no cause found'}>"


def explain(scenario: Source, seed: int | None = None, *, what: str | None = None, at: Duration | None = None,
            metric: str | None = None, coordination: str | None = None, lucks: int = 20,
            jobs: int | None = None) -> Explanation:
    """Tells why something happened in a run, and shows it by running the scenario again without each fault.

        print(kraftsim.explain("demo", seed=7, coordination="kraft"))

    scenario: what `load` accepts. seed: of the run; None: the run in the scenario's "replay", or seed 1.
    coordination: "kraft" or "zookeeper"; None: the first that the
    scenario names. What is explained: the broken promise, or what was missing for longest; with `at` what was going on
    then ("11s", a timedelta or seconds), with `what` an entry of the story of that kind ("controller_lost"), with
    `metric` its worst value. lucks: with so many other seeds everything is tried. jobs: threads; None: one for each CPU.

    Raises ValueError if the run has nothing of that kind, and ScenarioError. Ctrl-C raises Interrupted; its `result` is
    the explanation as far as it got.
    """
    scenario = load_for(scenario, coordination)
    at_ns = None if at is None else nanoseconds("at", at, SECOND_NS)
    seed = None if seed is None else checked(seed)
    text, result, stopped = _core.explain(
        scenario.text, scenario.path, seed, coordination, what, at_ns, metric, lucks, checked_jobs(jobs))
    found = Explanation(text, result)
    if stopped:
        raise Interrupted("explained as far as it got", found) from stopped
    return found
