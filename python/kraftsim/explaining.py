"""Root-cause analysis of a run."""
from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from . import _core
from .arguments import SECOND_NS, Duration, nanoseconds
from .engine_choice import engine_for, load_to_run, one_mode
from .kafka_home import Directory
from .plan import checked
from .results import Interrupted
from .scenarios import Source
from .simulate import checked_jobs
from .spec import Mode

_DEFAULT_RERUNS = 20


class Explanation:
    """The result of `explain`: the faults, settings or timing that caused a symptom. `str()` gives the report."""

    def __init__(self, text: str, result: str) -> None:
        self._text, self._result = text, result

    @property
    def answer(self) -> str:
        """The causes in one sentence, or an empty string if none was found."""
        return self.to_dict()["answer"]

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim explain --format json`: the symptom, its causal chain and the reruns."""
        return json.loads(self._result)

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        return f"<explanation: {self.answer or 'no cause found'}>"


def explain(scenario: Source, seed: int | None = None, *, what: str | None = None, at: Duration | None = None,
            metric: str | None = None, coordination: Mode | None = None, reruns: int | None = None,
            lucks: int | None = None, jobs: int | None = None, engine: str | None = None,
            kafka_home: Directory | None = None, progress: Callable[[int, int], object] | None = None) -> Explanation:
    """Finds the root cause of a symptom in a run by rerunning the scenario without each fault.

        print(kraftsim.explain("demo", seed=7, coordination="kraft"))

    By default the symptom is the invariant violation, or else the longest outage. `at`, `what` and `metric` select a
    different one.

    - scenario: any source that `load` accepts.
    - seed: the seed of the run. Default: the run in the scenario's "replay" section, or seed 1.
    - at: explain the symptom at this time ("11s", a timedelta or seconds).
    - what: explain an entry of this kind in the event narrative, such as "controller_lost".
    - metric: explain the worst value of this metric.
    - coordination: the metadata mode, "kraft" or "zookeeper". Default: the scenario's first mode.
    - reruns: the number of additional seeds for each counterfactual. Default: 20.
    - lucks: an earlier name for `reruns`.
    - jobs: the number of threads. Default: one per CPU.
    - engine, kafka_home: as for `run`. On the Kafka engine, every rerun starts from the beginning.
    - progress: called with the completed and the planned reruns of the current batch.

    Raises ValueError if the run has no such symptom, TypeError if both `reruns` and `lucks` are given, and
    ScenarioError for an invalid scenario. Ctrl-C raises Interrupted with the partial explanation.
    """
    if reruns is not None and lucks is not None:
        raise TypeError("expected either reruns or its alias lucks, got both")
    if reruns is None:
        reruns = _DEFAULT_RERUNS if lucks is None else lucks
    scenario = load_to_run(scenario, coordination, engine, kafka_home)
    at_ns = None if at is None else nanoseconds("at", at, SECOND_NS)
    seed = None if seed is None else checked(seed)
    planned = one_mode(scenario, coordination)
    arguments = scenario._checked.arguments if planned.release else ""
    with engine_for(planned):
        text, result, stopped = _core.explain(scenario.text, scenario.path, seed, coordination, what, at_ns, metric,
                                              reruns, checked_jobs(jobs), arguments, progress)
    found = Explanation(text, result)
    if isinstance(stopped, KeyboardInterrupt):
        raise Interrupted("the explanation is incomplete", found) from stopped
    if stopped:
        raise stopped
    return found
