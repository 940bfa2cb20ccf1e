"""The swarm: a random scenario for each of many seeds, in search of a broken promise."""
from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any, NamedTuple

from . import _core
from .arguments import Duration, in_seconds
from .plan import stretches
from .results import Interrupted
from .scenarios import Scenario
from .simulate import checked_jobs


class Failure(NamedTuple):
    """A seed whose run broke a promise."""

    seed: int
    invariant: str  #: the promise
    detail: str
    digest: str
    coordination: str = "kraft"

    @property
    def scenario(self) -> Scenario:
        """The scenario that this seed draws; `shrink` takes it."""
        return Scenario(_core.draw(self.seed, self.coordination), f"<swarm seed {self.seed}>")


class Swarm:
    """The result of a swarm. Of runs that held, only their number is kept."""

    def __init__(self, result: str, coordination: str = "kraft") -> None:
        self._result = json.loads(result)
        self._coordination = coordination

    def to_dict(self) -> dict[str, Any]:
        """The result object of `kraftsim swarm --format json`."""
        return self._result

    @property
    def failures(self) -> list[Failure]:
        """The seeds that broke a promise, in order."""
        return [Failure(int(one["seed"]), one["invariant"], one["detail"], one["digest"], self._coordination)
                for one in self._result["failures"]]

    @property
    def digest(self) -> str:
        """16 hex digits computed from all runs."""
        return self._result["digest"]

    def __len__(self) -> int:
        return self._result["runs"]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Swarm) and {**self._result, "wall_ns": 0} == {**other._result, "wall_ns": 0}

    def __repr__(self) -> str:
        first = f", first seed {self.failures[0].seed}: {self.failures[0].invariant}" if self.failures else ""
        return (f"<swarm of {len(self):,} runs: {self._result['held']:,} held, {self._result['violated']:,} violated"
                f"{first}>")


def swarm(seeds: range | str | None = None, *, seconds: Duration | None = None, jobs: int | None = None,
          stop_at_first: bool = False, coordination: str = "kraft",
          progress: Callable[[int, int], object] | None = None) -> Swarm:
    """Draws a scenario from each seed, runs it and looks for broken promises, as `kraftsim swarm` does.

    seeds: a range, or text such as "1-10000"; None: "1-10000", or with `seconds` as many as there is time for. seconds:
    how long to go on at most. stop_at_first: stop at the first seed that breaks a promise.
    coordination: "kraft" or "zookeeper". jobs, progress: as for `sweep`.

    `kraftsim.shrink(swarm.failures[0].scenario)` makes a small scenario of a failure. Raises ValueError; Ctrl-C raises
    Interrupted, whose `result` is the swarm so far.
    """
    seconds = in_seconds("seconds", seconds)
    if seeds is None:
        seeds = "1-10000" if seconds is None else "1-100000000"
    some = list(stretches(seeds))
    if len(some) != 1:
        raise ValueError("seeds: a swarm takes one range of them, 1-10000")
    result, stopped = _core.swarm(*some[0], checked_jobs(jobs), seconds, stop_at_first, coordination, progress)
    if isinstance(stopped, KeyboardInterrupt):
        swarm = Swarm(result, coordination)
        raise Interrupted(f"{len(swarm):,} runs are done", swarm) from stopped
    if stopped:
        raise stopped
    return Swarm(result, coordination)
