"""Combines the parts of a sweep, a swarm or an exploration."""

from __future__ import annotations

from collections.abc import Iterable
from typing import overload

from .explorations import Exploration
from .exploring import merge_explorations
from .swarms import Swarm, merge_swarms
from .sweeps import Sweep, merge_sweeps


@overload
def merge(sweeps: Iterable[Sweep]) -> Sweep: ...
@overload
def merge(sweeps: Iterable[Swarm]) -> Swarm: ...
@overload
def merge(sweeps: Iterable[Exploration]) -> Exploration: ...
def merge(sweeps: Iterable[Sweep] | Iterable[Swarm] | Iterable[Exploration]) -> Sweep | Swarm | Exploration:
    """Combines parts of one sweep, swarm or exploration: shards, or an interrupted result and its remaining runs.

    The `missing` of a sweep or swarm lists any runs that are still absent. Raises ValueError if the parts belong to
    different searches, or overlap. Only a part of a swarm or exploration that adds no run at all is ignored.
    """
    parts = list(sweeps)
    if not parts:
        raise ValueError("sweeps: expected at least one sweep or swarm to merge, got none")
    if len(of_sweep := [part for part in parts if isinstance(part, Sweep)]) == len(parts):
        return merge_sweeps(of_sweep)
    if len(of_swarm := [part for part in parts if isinstance(part, Swarm)]) == len(parts):
        return merge_swarms(of_swarm)
    if len(explored := [part for part in parts if isinstance(part, Exploration)]) == len(parts):
        return merge_explorations(explored)
    kinds = dict.fromkeys(type(part).__name__ for part in parts)
    raise ValueError(f"sweeps: expected only sweeps, only swarms or only explorations, got {' and '.join(kinds)}")
