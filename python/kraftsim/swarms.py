"""Swarm testing: generating a random scenario from each seed to search for invariant violations."""
from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Sequence
from contextlib import nullcontext
from typing import Any, NamedTuple

from . import _core, engine_choice
from .arguments import SECOND_NS, Duration, in_seconds, nanoseconds
from .engine import EngineError
from .failures import requested_replay
from .kafka_home import Directory, KafkaHome, locate, selected
from .plan import stretches
from .properties import Predicate, Property
from .results import Interrupted
from .scenarios import Scenario, Source, load_for
from .simulate import checked_jobs
from .spec import Mode


class Failure(NamedTuple):
    """A seed whose run violated an invariant, an expectation of the given scenario, or the given property."""

    seed: int
    invariant: str  #: the name of the violated invariant, "Expectation" or "Property"
    detail: str
    digest: str
    coordination: str = "kraft"

    @property
    def scenario(self) -> Scenario:
        """The scenario generated from this seed, which can be passed to `shrink`."""
        return Scenario(_core.draw(self.seed, self.coordination), f"<swarm seed {self.seed}>")

    @property
    def known_bug(self) -> str | None:
        """The name of the known Kafka bug that caused the violation, or None if the violation is unexplained."""
        return None


class _Engine(NamedTuple):
    """The engine of a swarm, and the known bugs that it found."""

    name: str = "native"
    release: str = ""
    home: KafkaHome | None = None
    runs_by_bug: dict[str, int] = {}
    bug_by_seed: dict[int, str] = {}
    search: _Search | None = None


class _Search(NamedTuple):
    """A given scenario, and the settings for generating its faults."""

    text: str
    path: str
    coordination: str | None
    overlap: int
    settle_ns: int
    faults: list[str]
    keep_faults: bool


class _EngineFailure(Failure):
    """A subclass, so that the tuple keeps its fields."""

    _engine: _Engine

    @property
    def scenario(self) -> Scenario:
        if search := self._engine.search:
            return Scenario(_core.draw_faults(self.seed, search), search.path, home=self._engine.home)
        text = _core.draw(self.seed, self.coordination, self._engine.name, self._engine.release)
        return Scenario(text, f"<swarm seed {self.seed}>", home=self._engine.home)

    @property
    def known_bug(self) -> str | None:
        return self._engine.bug_by_seed.get(self.seed)


class Swarm:
    """The result of `swarm`. Runs that passed are only counted."""

    _engine = _Engine()  # in a swarm that an earlier release pickled
    _property: Property | None = None

    def __init__(self, result: str, coordination: str = "kraft", engine: _Engine = _engine) -> None:
        self._result = json.loads(result)
        self._coordination = coordination
        self._engine = engine

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim swarm --format json`."""
        return self._result

    @property
    def failures(self) -> list[Failure]:
        """The seeds that violated an invariant, in order."""
        return [self._failure(int(one["seed"]), one["invariant"], one["detail"], one["digest"],
                              one.get("coordination", self._coordination))
                for one in self._result["failures"]]

    def _failure(self, *fields: Any) -> Failure:
        if not self._engine.release and not self._engine.search:
            return Failure(*fields)
        failure = _EngineFailure(*fields)
        failure._engine = self._engine
        return failure

    @property
    def engine(self) -> str:
        """The engine: "native", "kafka", "kafka-raft" or "mixed"."""
        return self._engine.name

    @property
    def engine_release(self) -> str | None:
        """The release of the Kafka jars, or None for the native engine."""
        return self._engine.home.release if self._engine.home else self._engine.release or None

    @property
    def known_bugs(self) -> dict[str, int]:
        """The number of runs that triggered each known Kafka bug, including runs that passed."""
        return dict(self._engine.runs_by_bug)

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


def swarm(seeds: Iterable[int] | str | None = None, *, seconds: Duration | None = None, jobs: int | None = None,
          stop_at_first: bool = False, coordination: Mode | None = None,
          progress: Callable[[int, int], object] | None = None, engine: str | None = None,
          kafka: str | None = None, kafka_home: Directory | None = None, scenario: Source | None = None,
          overlap: int = 1, faults: Sequence[str] = (), settle: Duration = 60, keep_faults: bool = False,
          holds: Predicate | None = None, fails: Predicate | None = None) -> Swarm:
    """Generates and runs a random scenario for each seed to find invariant violations, as `kraftsim swarm` does.

    - seeds: as for `sweep`. Default: "1-10000", or as many seeds as fit in `seconds`.
    - seconds: the time limit.
    - stop_at_first: stop at the first violation.
    - coordination: the metadata mode, "kraft" or "zookeeper". Default: "kraft", or the modes of `scenario` in turn.
    - jobs, progress: as for `sweep`.
    - engine: as for `run`, or "mixed" to choose an engine for each controller. Default: "native".
    - kafka: the Kafka release of that engine. Default: the newest, or the one in `kafka_home`.
    - kafka_home: as for `run`.
    - holds, fails: your own property, as for `check`. It is evaluated on each run that passed, from several threads.
    - scenario: any source that `load` accepts. Only its faults are then generated, its expectations are checked too,
      and the default seeds are "1-200". The remaining arguments require it.
    - overlap: how many nodes, machines or racks may fail at the same time.
    - faults: the fault types to generate, such as ["crash", "rolling_restart"]. Default: all that apply.
    - settle: the simulated time to recover after each episode of faults.
    - keep_faults: inject the scenario's own faults as well. By default they are replaced.

    `kraftsim.check(swarm)` reports the first failure, and `kraftsim.shrink(swarm.failures[0].scenario)`, with the same
    property, reduces it. Raises ValueError for an invalid argument, and whatever the property raises other than
    AssertionError. Ctrl-C raises Interrupted, and a failure of the Kafka engine EngineError, with the partial result.
    """
    seconds = in_seconds("seconds", seconds)
    if seeds is None:
        seeds = "1-100000000" if seconds is not None else "1-10000" if scenario is None else "1-200"
    some = list(stretches(seeds))
    if not some:
        raise ValueError(f'seeds: expected a range such as "1-10000", got {seeds!r}')
    checked = Property.of(holds, fails)
    requested_replay.check(checked)
    if scenario is None:
        if (overlap, tuple(faults), settle, keep_faults) != (1, (), 60, False):
            raise ValueError("overlap, faults, settle and keep_faults require a scenario")
        coordination = coordination or "kraft"
        chosen = _choose_engine(coordination, engine, kafka, kafka_home)
        generator = (chosen.name, chosen.release)
    else:
        planned = _plan(scenario, coordination, engine, kafka, kafka_home)
        given = planned.scenario
        search = _Search(given.text, given.path, coordination, overlap, nanoseconds("settle", settle, SECOND_NS),
                         [faults] if isinstance(faults, str) else list(faults), keep_faults)
        chosen = _Engine(given.engine, planned.release or "", given._home, search=search)
        coordination, generator = "kraft", ("native", "")  # the scenario decides these
    with selected(chosen.home) if chosen.release else nullcontext():
        if chosen.release:
            _core.prepare_engine(chosen.release)
        result, runs_by_bug, bug_by_seed, stopped = _core.swarm(
            some, checked_jobs(jobs), seconds, stop_at_first, coordination, progress, *generator, chosen.search,
            checked.for_core(chosen.home) if checked else None)
    swarm = Swarm(result, coordination, chosen._replace(runs_by_bug=runs_by_bug, bug_by_seed=bug_by_seed))
    swarm._property = checked
    if isinstance(stopped, KeyboardInterrupt):
        raise Interrupted(f"{len(swarm):,} runs completed", swarm) from stopped
    if isinstance(stopped, EngineError):
        raise engine_choice.with_result(stopped, f"{len(swarm):,} runs completed", swarm)
    if stopped:
        raise stopped
    return swarm


def _plan(source: Source, coordination: str | None, engine: str | None, kafka: str | None,
          kafka_home: Directory | None) -> engine_choice.Planned:
    """The given scenario on the chosen engine, with the modes that it runs in."""
    scenario = load_for(source, coordination)
    if kafka is not None:
        scenario = scenario.with_({"/kafka": kafka})
    [scenario] = engine_choice.choose([engine_choice.all_modes(scenario, coordination)], engine, kafka_home)
    return engine_choice.all_modes(scenario, coordination)


def _choose_engine(coordination: str, engine: str | None, kafka: str | None, kafka_home: Directory | None) -> _Engine:
    """Applies the defaults and checks the arguments. Raises ValueError."""
    defaults = engine_choice.defaults if coordination == "kraft" else engine_choice.Defaults()
    name = engine if engine is not None else defaults.engine or "native"
    if name != "native" and kafka is None and kafka_home is None:
        kafka, kafka_home = defaults.kafka, defaults.kafka_home
    release = _core.swarm_release(coordination, name, kafka or "")
    if kafka_home is None:
        return _Engine(name, release)
    if not release:
        raise ValueError(engine_choice.UNUSED_KAFKA_HOME)
    home = locate(kafka_home)
    in_home = _core.known_release(home.release)
    if kafka and not f"{in_home}.".startswith(f"{kafka}."):
        raise ValueError(f'kafka: expected "{in_home}", the release in kafka_home, got "{kafka}"')
    return _Engine(name, in_home, home)
