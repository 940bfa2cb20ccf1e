"""Deriving scenarios from runs: a minimal failing scenario, or one with its random choices fixed."""
from __future__ import annotations

import os
import shlex
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from . import _core, saving
from .arguments import Duration, budget_seconds
from .commands import replay_loaded
from .engine import EngineError
from .engine_choice import engine_for, load_to_run, one_mode, with_result
from .failures import is_failed_check, replay_command, requested_replay
from .kafka_home import Directory, argument
from .properties import Predicate, Property
from .results import Interrupted, Run
from .scenarios import Scenario, Source
from .spec import Mode
from .status import Status


class Size(NamedTuple):
    """The size of a scenario."""

    faults: int
    nodes: int  #: controllers, or ZooKeeper servers, and brokers
    load: int   #: entries of the workload and of the initial topics

    def __str__(self) -> str:
        return f"{self.faults} fault{'s' * (self.faults != 1)}, {self.nodes} node{'s' * (self.nodes != 1)}"


@dataclass(frozen=True, repr=False)
class Shrunk:
    """The result of `shrink`: a smaller scenario with the same failure."""

    scenario: Scenario  #: the shrunk scenario; it stores the seed for `replay`
    run: Run            #: the failing run of the shrunk scenario
    before: Size        #: the size of the original scenario
    after: Size         #: the size of the shrunk scenario
    minimal: bool       #: True if removing any fault, node or setting removes the failure; False if that is unknown
    runs: int           #: the number of runs in the search
    failure: str = ""   #: a description of the failure

    def save(self, path: str | os.PathLike[str]) -> str:
        """Writes the scenario to a file, and returns the command that reproduces the failure. Raises OSError."""
        saving.write(saving.files_of(self.scenario, Path(path)))
        if name := self.scenario._checked.replay_property:
            return replay_command(os.fspath(path), name)
        return f"kraftsim replay {shlex.quote(os.fspath(path))}{argument(self.scenario._home)}"

    def __repr__(self) -> str:
        least = "" if self.minimal else ", possibly not minimal"
        return f"<shrunk {self.before} -> {self.after}{least}: {self.failure or self.run.detail}>"


def shrink(scenario: Source, seed: int | None = None, *, coordination: Mode | None = None,
           time_limit: Duration | None = 60, engine: str | None = None, kafka_home: Directory | None = None,
           fails: Predicate | None = None, holds: Predicate | None = None,
           progress: Callable[[Size], object] | None = None) -> Shrunk:
    """Reduces a failing scenario to the faults, nodes and settings that its failure requires.

    - scenario: any source that `load` accepts.
    - seed: a failing seed. Default: the seed in the scenario's "replay" section, or 1.
    - coordination: the metadata mode, "kraft" or "zookeeper". Default: the scenario's first mode.
    - time_limit: for the search. None continues until nothing more can be removed.
    - engine, kafka_home: as for `run`.
    - fails: a function of a Run that defines the failure, by returning a true value or raising AssertionError. Only
      faults and load are then reduced; the cluster, the duration and the run's own verdict stay the same. A smaller
      scenario on which it raises another exception is not kept.
    - holds: the same with the opposite result, as `check` takes it.
    - progress: called a few times per second with the smallest size so far. Default: a line on stderr every 5 s.

    Otherwise a smaller scenario has the same failure if it violates the same invariant, or fails the same expectation
    with the same cause. The cause is the reason for the longest controller outage (the column "reason" of
    `run.tables.unavailable`). If there was no such outage, failing the same expectation is sufficient.

    Raises ValueError if the run does not fail, TimeoutError if the first run exceeds `time_limit`, and ScenarioError
    for an invalid scenario. Ctrl-C raises Interrupted, and a failure of the Kafka engine EngineError, with the smallest
    scenario found so far.
    """
    scenario = load_to_run(scenario, coordination, engine, kafka_home)
    path, seconds = _beside(scenario, "<shrunk>"), budget_seconds(time_limit)
    planned = one_mode(scenario, coordination)
    home = scenario._home if planned.releases else None
    checked = Property.of(holds, fails)
    __tracebackhide__ = is_failed_check
    requested_replay.check(checked)
    tell = progress or Status().shrinking
    with engine_for(planned):
        text, run, before, after, minimal, runs, decided, stopped = _core.shrink(
            scenario.text, path, seed, coordination, seconds, checked.for_shrinking(home) if checked else None,
            lambda size: tell(Size(*size)))
    small = Scenario(text, path, home=home)
    judged = Run(small, run, small._checked.replay_shuffles_ties)  # its verdict is the property's
    if judged.verdict == "failed":
        found = Shrunk(small, replay_loaded(small).run if checked and not stopped else judged, Size(*before),
                       Size(*after), minimal, runs, f"{judged.invariant}: {judged.detail}")
        if isinstance(stopped, EngineError):
            raise with_result(stopped, f"shrunk so far: {found.before} -> {found.after}", found)
        if isinstance(stopped, KeyboardInterrupt):
            raise Interrupted(f"shrunk so far: {found.before} -> {found.after}", found) from stopped
        if stopped:
            raise stopped
        return found
    if stopped:
        raise stopped
    if not decided:
        raise TimeoutError(f"{scenario.name}, seed {judged.seed}: the first run did not finish within {seconds} s")
    outcome = f"has the property {checked.name}" if checked else "passed" if judged.passed else "is inconclusive"
    raise ValueError(f"{scenario.name}, seed {judged.seed}: nothing to shrink; expected a run with a violation, "
                     f"got one that {outcome}")


def materialise(scenario: Source, seed: int | None = None, *, coordination: Mode | None = None,
                engine: str | None = None, kafka_home: Directory | None = None) -> Scenario:
    """Returns a scenario in which each fault has the time, nodes and duration that it had in one run.

    With the same seed, the new scenario reproduces that run, and it can be edited. The arguments are the same as for
    `shrink`. Raises ScenarioError for an invalid scenario.
    """
    scenario = load_to_run(scenario, coordination, engine, kafka_home)
    path, planned = _beside(scenario, "<materialised>"), one_mode(scenario, coordination)
    with engine_for(planned):
        text = _core.materialise(scenario.text, path, seed, coordination)
    return Scenario(text, path, home=scenario._home if planned.releases else None)


def _beside(scenario: Scenario, name: str) -> str:
    """A name for what is not in a file; profiles are looked for in the same folder as before."""
    return os.path.join(os.path.dirname(scenario.path), name)
