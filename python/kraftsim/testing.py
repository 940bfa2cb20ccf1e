"""`check`: makes a test fail if a run broke something, and says what happened.

It does not need pytest. The plugin (pytest_plugin.py) adds a smaller scenario, and files.
"""
from __future__ import annotations

from typing import TypeVar, Union

from .results import Run
from .sides import Expectation, sides_of
from .simulate import run as run_once
from .sweeps import Sweep

Result = TypeVar("Result", bound=Union[Run, Sweep])


class NotHeld(AssertionError):
    """A promise was broken, an expectation was missed, or the run was inconclusive. `run` is that run; `str()` says what
    happened in it, and how to see it again."""

    __module__ = "kraftsim"

    def __init__(self, run: Run, others: str = "") -> None:
        super().__init__(run, others)
        self.run = run
        self.others = others       #: of a sweep: how many seeds failed beside this one
        self.shrunk = ""           #: what is known of a smaller scenario that fails as well
        self.commands: list[str] = [run.reproduce]

    def __str__(self) -> str:
        run = self.run
        lines = [_what_broke(run), f"in {run.scenario.name}, {run.coordination}, seed {run.seed}{self.others}"]
        lines += run.scenario.warnings
        lines += ["", f"What happened: {run}"]
        if self.shrunk:
            lines += ["", self.shrunk]
        return "\n".join([*lines, "", "See it again:", *(f"  {command}" for command in self.commands)])


class _SweepNotHeld(NotHeld):
    """An expectation over a sweep failed or is inconclusive. `run` is the run with the largest sample."""

    def __init__(self, run: Run, expectation: Expectation) -> None:
        super().__init__(run)
        self.args = run, expectation
        self.expectation = expectation

    def __str__(self) -> str:
        verdict = "Not decided" if self.expectation.held is None else "Expectation missed"
        return "\n".join([f"{verdict}: {self.expectation.text}", f"in {self.run.scenario.name}", "",
                          f"What happened with seed {self.run.seed}: {self.run}", "", "See it again:",
                          *(f"  {command}" for command in self.commands)])


def check(result: Result) -> Result:
    """Raises NotHeld unless every promise and every expectation held. NotHeld is an AssertionError that says what happened.

    result: a run or a sweep. Of a sweep, the first run that broke something is shown, and its expectations with
    `"over": "sweep"` must pass too; a shard cannot pass them. The result is returned, so that you can write
    `check(kraftsim.run(scenario)).failovers`.

    An inconclusive run fails as well. If a property test should ignore such runs, leave them out with
    `hypothesis.assume(run.verdict != "inconclusive")`.
    """
    __tracebackhide__ = True  # pytest shows the line that called this
    if isinstance(result, Run):
        if result.verdict != "held":
            raise NotHeld(result)
        return result
    verdicts = list(result.runs["verdict"])
    failed = [row for row, verdict in enumerate(verdicts) if verdict != "held"]
    missed = [(side, number, expectation) for side in sides_of(result)
              for number, expectation in enumerate(side.expectations()) if not expectation.held]
    violated = [miss for miss in missed if miss[2].held is False]
    if "violated" not in verdicts and (violated or missed and not failed):
        side, number, expectation = (violated or missed)[0]
        seed = side.worst_seed(number)
        seed = result.plan.stretches[0][0] if seed is None else seed
        raise _SweepNotHeld(run_once(side.scenario, seed, coordination=side.coordination), expectation)
    if failed:
        first = min(failed, key=lambda row: (verdicts[row] != "violated", row))
        others = f"; {len(failed)} of {len(verdicts)} runs failed" if len(verdicts) > 1 else ""
        raise NotHeld(run_once(result.scenario_at(first), result.runs["seed"][first],
                               coordination=result.runs["coordination"][first]), others)
    return result


def _what_broke(run: Run) -> str:
    if run.verdict == "inconclusive":
        return f"Not decided: {run.detail}"
    if run.invariant == "Expectation":
        return f"Expectation missed: {run.detail}"
    return f"Promise broken: {run.invariant}: {run.detail}"
