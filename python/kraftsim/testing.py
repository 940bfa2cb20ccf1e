"""`check` fails a test with a report unless a result passed.

It does not require pytest. The plugin (pytest_plugin.py) also shrinks the scenario and saves reports.
"""
from __future__ import annotations

from collections.abc import Iterable
from typing import TypeVar

from . import _core
from .commands import Replay, replay_loaded
from .explorations import Exploration
from .failures import CheckFailed, NotPassed, PropertyFailed, PropertyUndecided, SweepFailed, requested_replay
from .interface import Result
from .properties import Predicate, Property
from .results import Run
from .seeds import stretches
from .simulate import run_loaded
from .swarms import Swarm
from .sweeps import ManyRuns

Checked = TypeVar("Checked", bound=Result)


def check(result: Checked, holds: Predicate | None = None, *, fails: Predicate | None = None) -> Checked:
    """Raises CheckFailed, an AssertionError, unless a result passed.

    - holds: your own property, as a function of a Run. The check fails if it returns a false value or raises
      AssertionError. A function without a return value, like a test, fails only by raising.
    - fails: the same with the opposite result, as `shrink` takes it.

    If a run has lower bounds, the property is evaluated again with very large values in their place. Unless it passes
    then too, the run is inconclusive.

    For a sweep or a comparison, the error reports the first failing run, and each run is repeated to evaluate a
    property. A swarm or exploration gets its property from `swarm` or `explore`. Returns its argument, so that calls
    can be chained: `check(kraftsim.run(scenario)).failovers`.

    An inconclusive result also fails. The exception is a sweep or swarm that lacks only the runs beyond its
    `time_limit`. To skip inconclusive runs in a property test, use
    `hypothesis.assume(run.verdict != "inconclusive")`; a search takes `max_inconclusive`.
    """
    __tracebackhide__ = True  # pytest shows the line that called this
    checked = Property.of(holds, fails)
    requested_replay.check(checked)
    subject: Result = result.run if isinstance(result, Replay) else result
    if not isinstance(subject, Result):
        raise TypeError(f"expected a result that has a verdict, such as a Run or a Sweep, got {type(subject).__name__}")
    if checked and isinstance(subject, Swarm):
        raise TypeError("a swarm keeps no runs; pass the property to kraftsim.swarm")
    if checked and isinstance(subject, Exploration):
        raise TypeError("an exploration keeps no runs; pass the property to kraftsim.explore")
    if isinstance(subject, Run):
        if not subject.passed:
            raise CheckFailed(subject)
        _check_property(checked, [subject])
    elif isinstance(subject, ManyRuns):
        _check_sweep(subject)
        runs = (_run_at(subject, row) for row in range(len(subject)))
        _check_property(checked, runs, len(subject), subject.max_inconclusive)
    elif isinstance(subject, Swarm):
        _check_swarm(subject)
    elif isinstance(subject, Exploration):
        _check_exploration(subject)
    elif checked:
        raise TypeError(f"expected a result that has runs to evaluate the property on, got {type(subject).__name__}")
    if not _is_accepted(subject):
        raise NotPassed(subject, str(subject))
    return result


def _is_accepted(result: Result) -> bool:
    if result._is_requested_part and result.verdict == "inconclusive":
        return {reason.code for reason in result.reasons} == {"runs_missing"}
    return result.passed


def _check_property(checked: Property | None, runs: Iterable[Run], count: int = 0, tolerated: float = 0) -> None:
    """`count`: of the runs of a sweep. A failure takes precedence over an inconclusive run."""
    __tracebackhide__ = True
    if checked is None:
        return
    first_doubt, undecided = None, 0
    for row, run in enumerate(runs):
        if run.passed and (detail := checked.failure(run)):
            place = f"; run {row + 1} of {count} is the first that fails" if count else ""
            raise PropertyFailed(run, checked, detail, place)
        doubt = checked.doubt(run) if run.passed else None
        undecided += bool(doubt) or not run.passed
        first_doubt = first_doubt or (doubt and (run, doubt))
    if first_doubt and (undecided > round(tolerated * count, 6) or undecided == count):
        raise PropertyUndecided(*first_doubt, f"; {undecided} of {count} runs are inconclusive" * bool(count))


def _run_at(sweep: ManyRuns, row: int) -> Run:
    return run_loaded(sweep.scenario_at(row), sweep.runs["seed"][row], sweep.runs["coordination"][row],
                      sweep._shuffle_ties)


def _check_swarm(swarm: Swarm) -> None:
    __tracebackhide__ = True
    if not (failures := swarm._fatal_failures):
        if not swarm._facts["passed"]:
            raise NotPassed(swarm, f"No run passed.\n{swarm}")
        return
    first = failures[0]
    run, others = replay_loaded(first.scenario).run, f"; {len(failures)} of {len(swarm)} runs failed"
    if swarm._property and first.invariant == _core.PROPERTY_FAILURE:
        raise PropertyFailed(run, swarm._property, first.detail, others)
    raise CheckFailed(run, others)


def _check_exploration(exploration: Exploration) -> None:
    __tracebackhide__ = True
    if exploration.verdict == "inconclusive":
        raise NotPassed(exploration, str(exploration))
    for first in (group for group in exploration.failures if not group.allowed):
        run = replay_loaded(first.scenario).run
        placed = "; then ".join(first.faults) or "without a placed fault"
        others = f", {placed}; {first.placements:,} of {exploration.placements:,} placements failed for this cause"
        if exploration._property and first.invariant == _core.PROPERTY_FAILURE:
            raise PropertyFailed(run, exploration._property, first.detail, others)
        raise CheckFailed(run, others)


def _check_sweep(result: ManyRuns) -> None:
    __tracebackhide__ = True
    verdicts = list(result.runs["verdict"])
    accepted = ("passed",) if any(reason.runs for reason in result.reasons) else ("passed", "inconclusive")
    failed = [row for row, verdict in enumerate(verdicts) if verdict not in accepted]
    missed = [found for found in result._expectations() if not found[1].passed]
    violated = [found for found in missed if found[1].passed is False]
    if "failed" not in verdicts and (violated or missed and not failed):
        one, expectation, seed = (violated or missed)[0]
        seed = stretches(result._facts["seeds"])[0][0] if seed is None else seed
        run = run_loaded(result._scenario_of(one), seed, one.coordination, result._shuffle_ties)
        raise SweepFailed(run, expectation)
    if failed:
        first = min(failed, key=lambda row: (verdicts[row] != "failed", row))
        others = f"; {len(failed)} of {len(verdicts)} runs failed" if len(verdicts) > 1 else ""
        raise CheckFailed(_run_at(result, first), others)
