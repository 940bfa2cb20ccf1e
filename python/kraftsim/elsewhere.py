"""Runs on somebody else's processes: any `concurrent.futures.Executor`, on this machine or on many.

Sweeps and swarms both divide their seeds here, and say what a worker does with some. A unit of work is as many seeds as
take about a second, so that handing it over costs next to nothing; the first ones are single seeds, which tell how many
that is.
"""
from __future__ import annotations

import math
import queue
import time
import uuid
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import _core
from .engine import EngineError
from .seeds import Gap

if TYPE_CHECKING:
    from concurrent.futures import Executor

_BUILD = f"{_core.VERSION} (simulator {_core.SIMULATOR})"
_UNIT_NS = 1_000_000_000
_FIRST_UNITS = 16      # under way at once, to begin with; each that ends makes room for two
_MOST_UNITS = 10_000
_ATTEMPTS = 3          # a worker may be killed


class ExecutorError(RuntimeError):
    """The executor failed, and goes on failing."""


def work(version: str, function: Callable[..., Any], arguments: tuple[Any, ...], call_id: str = "") -> tuple[Any, int]:
    """One unit, in a worker. Returns its result and the nanoseconds that it took.

    `call_id` only makes each call unique. Dask takes equal calls for one task, so a retry would get the stored error,
    and cancelling a sweep would cancel the units of an equal one.
    """
    if version != _BUILD:
        raise RuntimeError(f"expected kraftsim {version} on the worker, got {_BUILD}; install the same build there")
    began = time.monotonic_ns()
    return function(*arguments), time.monotonic_ns() - began


def fill(executor: Executor, gaps: list[Gap], task: Callable[[Gap], tuple[Callable[..., Any], tuple[Any, ...]]],
         collect: Callable[[Gap, Any], object], end: Callable[[], float]) -> None:
    """Divides the gaps into units, runs `task(unit)` in a worker for each, and passes the results
    to `collect` in any order. Units that start at position `end()` or later are cancelled; it must not increase.

    Raises ExecutorError, EngineError, and whatever `collect` does.
    """
    ended: queue.SimpleQueue[Any] = queue.SimpleQueue()
    under_way: dict[Any, tuple[Gap, int]] = {}
    pace: dict[int, int] = {}  # ns for one seed, by point
    room = _FIRST_UNITS
    waiting = gaps[::-1]
    limit = math.inf

    def submit(unit: Gap, attempt: int) -> None:
        try:
            future = executor.submit(work, _BUILD, *task(unit), uuid.uuid4().hex)
        except Exception as error:
            raise ExecutorError(f"the executor rejected a task: {error!r}") from error
        under_way[future] = unit, attempt
        future.add_done_callback(ended.put)

    try:
        while waiting or under_way:
            if (now := end()) < limit:
                limit, waiting = now, [gap._replace(last=int(min(gap.last, now))) for gap in waiting if gap.first < now]
                for future in [future for future, (unit, _) in under_way.items() if unit.first >= now]:
                    future.cancel()
                    del under_way[future]
            while waiting and len(under_way) < room:
                point, first, last = waiting.pop()
                split = min(last, first + max(1, _UNIT_NS // pace.get(point, _UNIT_NS)))
                if split < last:
                    waiting.append(Gap(point, split, last))
                submit(Gap(point, first, split), 1)
            try:
                future = ended.get(timeout=0.1)  # so that Ctrl-C is heard
            except queue.Empty:
                continue
            if future not in under_way:  # it was cancelled
                continue
            unit, attempt = under_way.pop(future)
            try:
                result, took_ns = future.result()
            except Exception as error:
                if isinstance(error, EngineError) and (error.kind != "failed" or attempt == _ATTEMPTS):
                    raise
                if attempt == _ATTEMPTS:
                    raise ExecutorError(f"a worker failed {attempt} times: {error!r}") from error
                submit(unit, attempt + 1)
                continue
            pace[unit.point] = max(1, took_ns // (unit.last - unit.first))
            room = min(room + 1, _MOST_UNITS)
            collect(unit, result)
    finally:
        for future in under_way:  # none, unless something went wrong
            future.cancel()
