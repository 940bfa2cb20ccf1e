"""`check` fails a test with a report unless a run, sweep or swarm passed.

It does not require pytest. The plugin (pytest_plugin.py) also shrinks the scenario and saves reports.
"""
from __future__ import annotations

from typing import TypeVar, Union

from . import _core
from .commands import replay
from .explorations import Exploration
from .failures import CheckFailed, NotHeld, PropertyFailed, SweepNotHeld, requested_replay  # noqa: F401
from .properties import Predicate, Property
from .results import Run
from .simulate import run as run_once
from .swarms import Swarm
from .sweeps import Sweep

Result = TypeVar("Result", bound=Union[Run, Sweep, Swarm, Exploration])


def check(result: Result, holds: Predicate | None = None, *, fails: Predicate | None = None) -> Result:
    """Raises CheckFailed, an AssertionError, unless a run, sweep, swarm or exploration satisfies all invariants and
    expectations.

    - holds: your own property, as a function of a Run. The check fails if it returns a false value or raises
      AssertionError. A function without a return value, like a test, fails only by raising.
    - fails: the same with the opposite result, as `shrink` takes it.

    For a sweep, the error reports the first failing run, and each run is repeated to evaluate a property. Expectations
    with `"over": "sweep"` must also pass, which is not possible for a single shard. A swarm or exploration gets its
    property from `swarm` or `explore`. Returns its argument, so that calls can be chained: `check(kraftsim.run(scenario)).failovers`.

    An inconclusive run also fails, except in a swarm with a run that passed. To skip such runs in a property test, use
    `hypothesis.assume(run.verdict != "inconclusive")`.
    """
    __tracebackhide__ = True  # pytest shows the line that called this
    checked = Property.of(holds, fails)
    requested_replay.check(checked)
    if isinstance(result, Swarm):
        if checked:
            raise TypeError("a swarm keeps no runs; pass the property to kraftsim.swarm")
        _check_swarm(result)
    elif isinstance(result, Exploration):
        if checked:
            raise TypeError("an exploration keeps no runs; pass the property to kraftsim.explore")
        _check_exploration(result)
    elif isinstance(result, Run):
        if result.verdict != "held":
            raise NotHeld(result)
        if checked and (detail := checked.failure(result)):
            raise PropertyFailed(result, checked, detail)
    else:
        _check_sweep(result)
        for row in range(len(result)) if checked else ():
            if detail := checked.failure(run := _run_at(result, row)):
                raise PropertyFailed(run, checked, detail, f"; run {row + 1} of {len(result)} is the first that fails")
    return result


def _run_at(sweep: Sweep, row: int) -> Run:
    return run_once(sweep.scenario_at(row), sweep.runs["seed"][row], coordination=sweep.runs["coordination"][row])


def _check_swarm(swarm: Swarm) -> None:
    __tracebackhide__ = True
    if not (failures := swarm._fatal_failures):
        if not swarm.to_dict()["held"]:
            raise AssertionError(f"Inconclusive: no run passed in {swarm!r}")
        return
    first = failures[0]
    run, others = replay(first.scenario).run, f"; {len(failures)} of {len(swarm)} runs failed"
    if swarm._property and first.invariant == _core.PROPERTY_FAILURE:
        raise PropertyFailed(run, swarm._property, first.detail, others)
    raise NotHeld(run, others)


def _check_exploration(exploration: Exploration) -> None:
    __tracebackhide__ = True
    if exploration.verdict == "inconclusive":
        raise AssertionError("\n".join(["Inconclusive:", *exploration.doubts]))
    for first in (group for group in exploration.failures if not group.allowed):
        run = replay(first.scenario).run
        placed = "; then ".join(first.faults) or "without a placed fault"
        others = f", {placed}; {first.placements:,} of {exploration.placements:,} placements failed for this cause"
        if exploration._property and first.invariant == _core.PROPERTY_FAILURE:
            raise PropertyFailed(run, exploration._property, first.detail, others)
        raise NotHeld(run, others)


def _check_sweep(result: Sweep) -> None:
    __tracebackhide__ = True
    verdicts = list(result.runs["verdict"])
    failed = [row for row, verdict in enumerate(verdicts) if verdict != "held"]
    missed = [(side, number, expectation) for place, side in enumerate(result._sides)
              for number, expectation in enumerate(result._expectations_of(place)) if not expectation.held]
    violated = [miss for miss in missed if miss[2].held is False]
    if "violated" not in verdicts and (violated or missed and not failed):
        side, number, expectation = (violated or missed)[0]
        seed = side.worst_seed(number)
        seed = result.plan.stretches[0][0] if seed is None else seed
        raise SweepNotHeld(run_once(side.scenario, seed, coordination=side.coordination), expectation)
    if failed:
        first = min(failed, key=lambda row: (verdicts[row] != "violated", row))
        others = f"; {len(failed)} of {len(verdicts)} runs failed" if len(verdicts) > 1 else ""
        raise NotHeld(_run_at(result, first), others)
