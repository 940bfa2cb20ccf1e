"""Combines the parts of a sweep or of a swarm."""

from __future__ import annotations

from collections.abc import Iterable
from typing import overload

from .swarms import Swarm, merge_swarms
from .sweeps import Sweep, merge_sweeps


@overload
def merge(sweeps: Iterable[Sweep]) -> Sweep: ...
@overload
def merge(sweeps: Iterable[Swarm]) -> Swarm: ...
def merge(sweeps: Iterable[Sweep] | Iterable[Swarm]) -> Sweep | Swarm:
    """Combines parts of one sweep or one swarm: shards, or an interrupted result and its remaining runs.

    The result's `missing` lists any runs that are still absent. Raises ValueError if the parts belong to different
    sweeps or swarms, or overlap. Only a part of a swarm that adds no run at all is ignored.
    """
    parts = list(sweeps)
    if not parts:
        raise ValueError("sweeps: expected at least one sweep or swarm to merge, got none")
    if len(of_sweep := [part for part in parts if isinstance(part, Sweep)]) == len(parts):
        return merge_sweeps(of_sweep)
    if len(of_swarm := [part for part in parts if isinstance(part, Swarm)]) == len(parts):
        return merge_swarms(of_swarm)
    kinds = dict.fromkeys(type(part).__name__ for part in parts)
    raise ValueError(f"sweeps: expected only sweeps or only swarms, got {' and '.join(kinds)}")
