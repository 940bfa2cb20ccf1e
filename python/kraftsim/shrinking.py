"""Scenarios made from runs: the smallest that still fails, and one without random choices."""
from __future__ import annotations

import os
from dataclasses import dataclass
from typing import NamedTuple

from . import _core
from .arguments import Duration, in_seconds
from .results import Interrupted, Run
from .scenarios import Scenario, Source, load_for


class Size(NamedTuple):
    """How large a scenario is."""

    faults: int
    nodes: int  #: controllers, or ZooKeeper servers, and brokers
    load: int   #: entries of the workload and of the initial topics

    def __str__(self) -> str:
        return f"{self.faults} fault{'s' * (self.faults != 1)}, {self.nodes} node{'s' * (self.nodes != 1)}"


@dataclass(frozen=True, repr=False)
class Shrunk:
    """A smaller scenario that still fails. Write `scenario.text` to a file to keep it."""

    scenario: Scenario  #: its "replay" holds the seed, so `kraftsim replay FILE` runs it again
    run: Run            #: its run, which fails in the same way
    before: Size
    after: Size
    minimal: bool       #: True: take away any fault, node or setting, and it no longer fails; False: not known
    runs: int           #: how many runs the search took

    def __repr__(self) -> str:
        least = "" if self.minimal else ", perhaps not the smallest"
        return f"<shrunk {self.before} -> {self.after}{least}: {self.run.invariant}: {self.run.detail}>"


def shrink(scenario: Source, seed: int | None = None, *, coordination: str | None = None,
           seconds: Duration | None = 60) -> Shrunk:
    """Takes away from a failing scenario whatever it does not need to fail in the same way.

    scenario: what `load` accepts. seed: a seed with which it fails; None: the one under "replay" in the scenario, or 1.
    coordination: "kraft" or "zookeeper"; None: the first that the scenario names. seconds: the longest time to search;
    None: until nothing more can be taken away.

    "In the same way" means: it breaks the same promise. Or it misses the same expectation for the same cause, which is
    the reason for the longest time without a controller (the column "why" of `run.timeline.unavailable`). If there was
    no such time, missing the same expectation is enough.

    Raises ValueError if the run does not fail; TimeoutError if `seconds` was too short for the first run; ScenarioError.
    Ctrl-C raises Interrupted; its `result` is the smallest scenario found so far.
    """
    scenario = load_for(scenario, coordination)
    path, seconds = _beside(scenario, "<shrunk>"), in_seconds("seconds", seconds)
    text, run, before, after, minimal, runs, decided, stopped = _core.shrink(
        scenario.text, path, seed, coordination, seconds)
    small = Scenario(text, path)
    again = Run(small, *run, shuffle_ties=small._checked.replay_shuffles_ties)
    found = Shrunk(small, again, Size(*before), Size(*after), minimal, runs)
    if found.run.verdict == "violated":
        if stopped:
            raise Interrupted(f"shrunk so far: {found.before} -> {found.after}", found) from stopped
        return found
    if stopped:
        raise stopped
    if not decided:
        raise TimeoutError(f"{scenario.name}, seed {found.run.seed}: not decided within {seconds} s")
    raise ValueError(f"{scenario.name}, seed {found.run.seed}: the run does not fail ({found.run.verdict}), so there is "
                     "nothing to shrink")


def materialise(scenario: Source, seed: int | None = None, *, coordination: str | None = None) -> Scenario:
    """Writes out what was random in one run: each fault gets the time, the nodes and the length that it had.

    The new scenario gives the same run with the same seed, and can be edited. The arguments are those of `shrink`.
    Raises ScenarioError.
    """
    scenario = load_for(scenario, coordination)
    path = _beside(scenario, "<materialised>")
    return Scenario(_core.materialise(scenario.text, path, seed, coordination), path)


def _beside(scenario: Scenario, name: str) -> str:
    """A name for what is not in a file; profiles are looked for in the same folder as before."""
    return os.path.join(os.path.dirname(scenario.path), name)
