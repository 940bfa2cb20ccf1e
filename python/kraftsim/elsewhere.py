"""Runs on somebody else's processes: any `concurrent.futures.Executor`, on this machine or on many.

What travels is a scenario as text and some seeds, and plain tables come back. A unit of work is as many seeds as take
about a second, so that handing it over costs next to nothing; the first ones are single seeds, which tell how many
that is.
"""
from __future__ import annotations

import queue
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import _core
from .engine import EngineError
from .engine_choice import all_modes, engine_for
from .plan import Gap, Part, Plan, Stretch
from .scenarios import Scenario

if TYPE_CHECKING:
    from concurrent.futures import Executor

_BUILD = f"{_core.VERSION} (simulator {_core.SIMULATOR})"
_UNIT_NS = 1_000_000_000
_FIRST_UNITS = 16      # under way at once, to begin with; each that ends makes room for two
_MOST_UNITS = 10_000
_ATTEMPTS = 3          # a worker may be killed


class ExecutorError(RuntimeError):
    """The executor failed, and goes on failing."""


def work(version: str, scenario: Scenario, seeds: list[Stretch], coordination: str | None) -> list[Any]:
    """One unit, in a worker."""
    if version != _BUILD:
        raise RuntimeError(f"expected kraftsim {version} on the worker, got {_BUILD}; install the same build there")
    with engine_for(all_modes(scenario, coordination)):
        frames, stopped = _core.sweep(scenario._checked, seeds, 1, coordination, None)
    if stopped:
        raise stopped
    return frames


def fill(plan: Plan, gaps: list[Gap], executor: Executor, parts: list[Part], tell: Callable[[int], object]) -> None:
    """Makes these runs and adds them to `parts`, in any order. Raises ExecutorError, EngineError, and whatever `tell`
    does."""
    ended: queue.SimpleQueue[Any] = queue.SimpleQueue()
    under_way: dict[Any, tuple[Gap, int]] = {}
    pace: dict[int, int] = {}  # ns for one seed, by point
    room = _FIRST_UNITS
    waiting = gaps[::-1]

    def submit(unit: Gap, attempt: int) -> None:
        try:
            future = executor.submit(work, _BUILD, plan.points[unit.point].scenario, plan.some(unit),
                                     plan.coordination)
        except Exception as error:
            raise ExecutorError(f"the executor rejected a task: {error!r}") from error
        under_way[future] = unit, attempt
        future.add_done_callback(ended.put)

    try:
        while waiting or under_way:
            while waiting and len(under_way) < room:
                point, first, last = waiting.pop()
                end = min(last, first + max(1, _UNIT_NS // pace.get(point, _UNIT_NS)))
                if end < last:
                    waiting.append(Gap(point, end, last))
                submit(Gap(point, first, end), 1)
            try:
                future = ended.get(timeout=0.1)  # so that Ctrl-C is heard
            except queue.Empty:
                continue
            unit, attempt = under_way.pop(future)
            try:
                frames = future.result()
            except Exception as error:
                if isinstance(error, EngineError) and (error.kind != "failed" or attempt == _ATTEMPTS):
                    raise
                if attempt == _ATTEMPTS:
                    raise ExecutorError(f"a worker failed {attempt} times: {error!r}") from error
                submit(unit, attempt + 1)
                continue
            parts.append(Part(unit, plan.labelled(unit.point, frames)))
            [runs] = [table for table in parts[-1].tables if table.name == "runs"]
            pace[unit.point] = max(1, sum(runs["wall_ns"]) // (unit.last - unit.first))
            room = min(room + 1, _MOST_UNITS)
            tell(runs.rows)
    finally:
        for future in under_way:  # none, unless something went wrong
            future.cancel()
