"""Swarm testing: generating a random scenario from each seed to search for invariant violations."""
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
    """A seed whose run violated an invariant."""

    seed: int
    invariant: str  #: the name of the violated invariant
    detail: str
    digest: str
    coordination: str = "kraft"

    @property
    def scenario(self) -> Scenario:
        """The scenario generated from this seed, which can be passed to `shrink`."""
        return Scenario(_core.draw(self.seed, self.coordination), f"<swarm seed {self.seed}>")


class Swarm:
    """The result of `swarm`. Runs that passed are only counted."""

    def __init__(self, result: str, coordination: str = "kraft") -> None:
        self._result = json.loads(result)
        self._coordination = coordination

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim swarm --format json`."""
        return self._result

    @property
    def failures(self) -> list[Failure]:
        """The seeds that violated an invariant, in order."""
        return [Failure(int(one["seed"]), one["invariant"], one["detail"], one["digest"], self._coordination)
                for one in self._result["failures"]]

    @property
    def digest(self) -> str:
        """A hash of all runs, as 16 hex digits."""
        return self._result["digest"]

    def __len__(self) -> int:
        return self._result["runs"]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Swarm) and {**self._result, "wall_ns": 0} == {**other._result, "wall_ns": 0}

    def __repr__(self) -> str:
        first = f", first seed {self.failures[0].seed}: {self.failures[0].invariant}" if self.failures else ""
        return (f"<swarm of {len(self):,} runs: {self._result['held']:,} passed, {self._result['violated']:,} violated"
                f"{first}>")


def swarm(seeds: range | str | None = None, *, seconds: Duration | None = None, jobs: int | None = None,
          stop_at_first: bool = False, coordination: str = "kraft",
          progress: Callable[[int, int], object] | None = None) -> Swarm:
    """Generates and runs a random scenario for each seed to find invariant violations, as `kraftsim swarm` does.

    - seeds: a range, or a string such as "1-10000". Default: "1-10000", or as many seeds as fit in `seconds`.
    - seconds: the time limit.
    - stop_at_first: stop at the first violation.
    - coordination: the metadata mode, "kraft" or "zookeeper".
    - jobs, progress: as for `sweep`.

    `kraftsim.shrink(swarm.failures[0].scenario)` reduces a failure to a small scenario. Raises ValueError for an
    invalid argument. Ctrl-C raises Interrupted with the partial result.
    """
    seconds = in_seconds("seconds", seconds)
    if seeds is None:
        seeds = "1-10000" if seconds is None else "1-100000000"
    some = list(stretches(seeds))
    if len(some) != 1:
        raise ValueError(f'seeds: expected one range such as "1-10000", got {seeds!r}')
    result, stopped = _core.swarm(*some[0], checked_jobs(jobs), seconds, stop_at_first, coordination, progress)
    if isinstance(stopped, KeyboardInterrupt):
        swarm = Swarm(result, coordination)
        raise Interrupted(f"{len(swarm):,} runs completed", swarm) from stopped
    if stopped:
        raise stopped
    return Swarm(result, coordination)
