"""`check` fails a test with a report unless a run or sweep passed.

It does not require pytest. The plugin (pytest_plugin.py) also shrinks the scenario and saves reports.
"""
from __future__ import annotations

from typing import TypeVar, Union

from .results import Run
from .sides import Expectation, sides_of
from .simulate import run as run_once
from .sweeps import Sweep

Result = TypeVar("Result", bound=Union[Run, Sweep])


class NotHeld(AssertionError):
    """Raised by `check` for an invariant violation, a failed expectation or an inconclusive run.

    `run` is the failing run. `str()` gives the failure, the event narrative and a command that reproduces the run.
    `CheckFailed` is an alias of this class.
    """

    __module__ = "kraftsim"

    def __init__(self, run: Run, others: str = "") -> None:
        super().__init__(run, others)
        self.run = run
        self.others = others       #: for a sweep, text that gives the number of failed runs
        self.shrunk = ""           #: the result of shrinking, as text
        self.commands: list[str] = [run.reproduce]

    def __str__(self) -> str:
        run = self.run
        mode = ", ".join(filter(None, [run.coordination, run._engine_text]))
        lines = [_what_broke(run), f"in {run.scenario.name}, {mode}, seed {run.seed}{self.others}"]
        lines += run._known_bug_texts
        lines += run.scenario.warnings
        lines += ["", f"Impact and timeline: {run._brief}"]
        if self.shrunk:
            lines += ["", self.shrunk]
        return "\n".join([*lines, "", "To reproduce:", *(f"  {command}" for command in self.commands)])


CheckFailed = NotHeld


class _SweepNotHeld(NotHeld):
    """An expectation over a sweep failed or is inconclusive. `run` is the run with the largest sample."""

    def __init__(self, run: Run, expectation: Expectation) -> None:
        super().__init__(run)
        self.args = run, expectation
        self.expectation = expectation

    def __str__(self) -> str:
        verdict = "Inconclusive" if self.expectation.held is None else "Expectation failed"
        return "\n".join([f"{verdict}: {self.expectation.text}", f"in {self.run.scenario.name}",
                          *filter(None, [self.run._engine_text]), *self.run._known_bug_texts, "",
                          f"Impact and timeline of seed {self.run.seed}: {self.run._brief}", "",
                          "To reproduce:", *(f"  {command}" for command in self.commands)])


def check(result: Result) -> Result:
    """Raises NotHeld, an AssertionError, unless the run or sweep satisfies all invariants and expectations.

    For a sweep, the error reports the first failing run. Expectations with `"over": "sweep"` must also pass, which is
    not possible for a single shard. Returns its argument, so that calls can be chained:
    `check(kraftsim.run(scenario)).failovers`.

    An inconclusive run also fails. To skip such runs in a property test, use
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
        return f"Inconclusive: {run.detail}"
    if run.invariant == "Expectation":
        return f"Expectation failed: {run.detail}"
    return f"Invariant violated: {run.invariant}: {run.detail}"
