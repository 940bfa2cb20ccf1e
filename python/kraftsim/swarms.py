"""Swarm testing: generating a random scenario from each seed to search for invariant violations."""
from __future__ import annotations

import json
import os
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from . import _core, elsewhere, engine_choice
from .arguments import SECOND_NS, Duration, in_seconds, nanoseconds
from .engine import EngineError
from .failures import requested_replay
from .kafka_home import Directory, KafkaHome, argument, locate
from .plan import Gap, Stretch, shard_gaps, stretches
from .properties import Predicate, Property
from .results import Interrupted
from .scenarios import Scenario, Source
from .simulate import checked_jobs
from .spec import Mode
from .sweeps import Unfinished

if TYPE_CHECKING:
    from concurrent.futures import Executor

_ENDLESS = 100_000_000  # seeds of a swarm that only a time limit ends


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
    other_releases: tuple[str, ...] = ()  # that generated scenarios upgrade from, or that the given scenario also runs

    @property
    def releases(self) -> tuple[str, ...]:
        return (self.release, *self.other_releases) if self.release else ()


class _Search(NamedTuple):
    """A given scenario, and the settings for generating its faults."""

    text: str
    path: str
    coordination: str | None
    overlap: int
    settle_ns: int
    faults: list[str]
    keep_faults: bool


class _Plan(NamedTuple):
    """Everything that determines the runs of a swarm. Parts of a swarm are combined only if their plans are equal."""

    seeds: list[Stretch]  # ascending
    coordination: str
    engine: _Engine
    stop_at_first: bool
    allow_known_bugs: bool
    settings: str  # the options of the command that repeat `with_`
    property_name: str | None
    simulator: str = _core.SIMULATOR

    @property
    def size(self) -> int:
        return sum(last - first + 1 for first, last in self.seeds)

    def start(self) -> _core.PartialSwarm:
        """The swarm without runs."""
        return _core.PartialSwarm((self.seeds, self.coordination, self.engine.name, self.engine.release,
                                   self.engine.search, self.stop_at_first, self.allow_known_bugs,
                                   self.engine.other_releases))

    def parts_of(self, swarm: Swarm) -> list[str]:
        """Raises ValueError unless the swarm has this plan."""
        if swarm._plan is None or swarm._plan.simulator != self.simulator:
            raise ValueError("cannot combine runs from different versions of the simulator")
        if swarm._plan != self:
            raise ValueError(f"expected parts of one swarm, with the same seeds, scenario and options, got {swarm!r}")
        return swarm._parts


class _EngineFailure(Failure):
    """A subclass, so that the tuple keeps its fields."""

    _engine: _Engine

    @property
    def scenario(self) -> Scenario:
        if search := self._engine.search:
            path = os.path.join(os.path.dirname(search.path), f"<swarm seed {self.seed}>")  # for relative paths
            return Scenario(_core.draw_faults(self.seed, search), path, home=self._engine.home)
        text = _core.draw(self.seed, self.coordination, self._engine.name, self._engine.release,
                          self._engine.other_releases)
        return Scenario(text, f"<swarm seed {self.seed}>", home=self._engine.home)

    @property
    def known_bug(self) -> str | None:
        return self._engine.bug_by_seed.get(self.seed)


class Swarm:
    """The result of `swarm`. Runs that passed are only counted."""

    _engine = _Engine()  # in a swarm that an earlier release pickled
    _property: Property | None = None
    _plan: _Plan | None = None
    _parts: list[str] = []  # as sim/swarm/saved_part.hpp writes them
    _missing: list[Stretch] = []
    _verdict: Literal["held", "violated", "inconclusive"] = "inconclusive"
    _fatal_seeds: list[int] | None = None

    def __init__(self, result: str, coordination: str = "kraft", engine: _Engine = _engine) -> None:
        self._result = json.loads(result)
        self._coordination = coordination
        self._engine = engine

    @staticmethod
    def _of(plan: _Plan, partial: _core.PartialSwarm, checked: Property | None, wall_ns: int, *,
            interrupted: bool, is_timed: bool = False) -> Swarm:
        home = plan.engine.home if plan.engine.release else None
        result, verdict, runs_by_bug, fatal_seeds = partial.report(
            wall_ns, interrupted, is_timed, plan.settings, argument(home), home.release if home else None)
        swarm = Swarm(result, plan.coordination)
        bug_by_seed = {int(one["seed"]): one["known_bug"] for one in swarm._result["failures"] if one.get("known_bug")}
        swarm._engine = plan.engine._replace(runs_by_bug=runs_by_bug, bug_by_seed=bug_by_seed)
        swarm._property, swarm._plan, swarm._parts = checked, plan, partial.parts
        swarm._verdict, swarm._fatal_seeds = verdict, fatal_seeds
        if not (is_timed and plan.size == _ENDLESS):
            swarm._missing = [some for gap in partial.missing(0, plan.size) for some in _core.seeds_of((0, *gap), plan.seeds)]
        return swarm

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
        if not self._engine.release and not self._engine.search and not self._engine.bug_by_seed:
            return Failure(*fields)
        failure = _EngineFailure(*fields)
        failure._engine = self._engine
        return failure

    @property
    def _fatal_failures(self) -> list[Failure]:
        """Those that fail the swarm: all but the known bugs that it allows."""
        fatal = None if self._fatal_seeds is None else set(self._fatal_seeds)
        return [failure for failure in self.failures if fatal is None or failure.seed in fatal]

    @property
    def verdict(self) -> Literal["held", "violated", "inconclusive"]:
        """The verdict over all runs, for which `kraftsim swarm` exits with 0, 1 or 4. A swarm that lacks runs does not
        pass.
        """
        return "violated" if self._fatal_failures else "inconclusive" if self._missing else self._verdict

    @property
    def caveats(self) -> list[str]:
        """Warnings about runs that passed but lost data, and about behaviour that is not modelled. Only a swarm with a
        given scenario measures these.
        """
        return self._result.get("caveats", [])

    @property
    def missing(self) -> list[range]:
        """The seeds that an interrupted swarm or a shard lacks."""
        return [range(first, last + 1) for first, last in self._missing]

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
        of = f" of {len(self) + sum(map(len, self.missing)):,}" if self._missing else ""
        return "\n".join([*self.caveats, f"<swarm of {len(self):,}{of} runs: {self._result['held']:,} passed, "
                                         f"{self._result['violated']:,} violated{first}>"])


def swarm(seeds: Iterable[int] | str | None = None, *, seconds: Duration | None = None, jobs: int | None = None,
          stop_at_first: bool = False, coordination: Mode | None = None,
          progress: Callable[[int, int], object] | None = None, engine: str | None = None,
          kafka: str | None = None, kafka_home: Directory | None = None, scenario: Source | None = None,
          overlap: int = 1, faults: Sequence[str] = (), settle: Duration = 60, keep_faults: bool = False,
          holds: Predicate | None = None, fails: Predicate | None = None, allow_known_bugs: bool = False,
          executor: Executor | None = None, shard: tuple[int, int] | None = None, resume: Swarm | None = None,
          upgrade_from: str | Sequence[str] = ()) -> Swarm:
    """Generates and runs a random scenario for each seed to find invariant violations, as `kraftsim swarm` does.

    - seeds: as for `sweep`. Default: "1-10000", or as many seeds as fit in `seconds`.
    - seconds: the time limit.
    - stop_at_first: stop at the first violation.
    - coordination: "kraft", "zookeeper" or "migration". Default: "kraft", or the modes of `scenario` in turn.
    - allow_known_bugs: a violation that a known Kafka bug explains neither fails nor stops the swarm. This always holds
      for generated scenarios on the native engine.
    - jobs, progress, executor, shard: as for `sweep`. An executor must be able to send `holds` or `fails` to its workers.
    - resume: an earlier swarm with the same seeds and options. Only the missing runs are executed.
    - engine: as for `run`, or "mixed" to choose an engine for each controller. Default: "native".
    - kafka: the Kafka release of that engine. Default: the newest, or the one in `kafka_home`.
    - kafka_home: as for `run`.
    - upgrade_from: start each cluster on one of these releases, and upgrade it to `kafka` or `kafka_home`.
    - holds, fails: your own property, as for `check`. It is evaluated on each run that passed, from several threads.
    - scenario: any source that `load` accepts. Only its faults are then generated, its expectations are checked too,
      and the default seeds are "1-200". The remaining arguments require it.
    - overlap: how many nodes, machines or racks may fail at the same time.
    - faults: the fault types to generate, such as ["crash", "rolling_restart"]. Default: all that apply.
    - settle: the simulated time to recover after each episode of faults.
    - keep_faults: inject the scenario's own faults as well. By default they are replaced.

    `kraftsim.check(swarm)` reports the first failure, and `kraftsim.shrink(swarm.failures[0].scenario)`, with the same
    property, reduces it. Raises ValueError for an invalid argument, and whatever the property raises other than
    AssertionError. Ctrl-C raises Interrupted, an executor failure Unfinished, and a failure of the Kafka engine
    EngineError. The `result` of each holds the completed runs and can be passed as `resume`.
    """
    seconds = in_seconds("seconds", seconds)
    if seeds is None and seconds is not None and shard:
        raise ValueError("shard: expected seeds as well as seconds, because only a fixed range can be divided")
    if seeds is None:
        seeds = f"1-{_ENDLESS}" if seconds is not None else "1-10000" if scenario is None else "1-200"
    some = _ascending(stretches(seeds))
    if not some:
        raise ValueError(f'seeds: expected a range such as "1-10000", got {seeds!r}')
    checked = Property.of(holds, fails)
    requested_replay.check(checked)
    older = (upgrade_from,) if isinstance(upgrade_from, str) else tuple(upgrade_from)
    if scenario is None:
        if (overlap, tuple(faults), settle, keep_faults) != (1, (), 60, False):
            raise ValueError("overlap, faults, settle and keep_faults require a scenario")
        coordination = coordination or "kraft"
        chosen = _choose_engine(coordination, engine, kafka, kafka_home, older)
        settings = ""
    elif older:
        raise ValueError('upgrade_from: expected no scenario; give its restarts a "kafka" and pass keep_faults instead')
    else:
        planned = engine_choice.given_scenario(scenario, coordination, engine, kafka, kafka_home)
        given = planned.scenario
        search = _Search(given.text, given.path, coordination, overlap, nanoseconds("settle", settle, SECOND_NS),
                         [faults] if isinstance(faults, str) else list(faults), keep_faults)
        release, *others = planned.releases or ("",)
        chosen = _Engine(given.engine, release, given._home, search=search, other_releases=tuple(others))
        coordination, settings = "kraft", given._checked.arguments  # the scenario decides the modes
    plan = _Plan(some, coordination, chosen, stop_at_first, allow_known_bugs, settings, checked.name if checked else None)
    partial, threads = plan.start(), checked_jobs(jobs)
    partial.add(plan.parts_of(resume) if resume is not None else [])
    [wanted] = shard_gaps(1, plan.size, *(shard or (1, 1))) or [Gap(0, 0, 0)]
    gaps = [Gap(0, *gap) for gap in partial.missing(wanted.first, wanted.last)]
    earlier = len(resume) if resume is not None else 0
    total = earlier + sum(gap.last - gap.first for gap in gaps)
    began = time.monotonic_ns()

    def tell(done: int, _: int = 0) -> None:
        if progress:
            progress(earlier + done, total)

    def result(interrupted: bool) -> Swarm:
        return Swarm._of(plan, partial, checked, time.monotonic_ns() - began, interrupted=interrupted,
                         is_timed=seconds is not None)

    try:
        if executor:
            _run_elsewhere(plan, partial, gaps, executor, seconds, checked, tell)
        else:
            _run(plan, partial, wanted, threads, seconds, checked, tell)
    except KeyboardInterrupt as stopped:
        raise Interrupted(f"{len(found := result(True)):,} runs completed", found) from stopped
    except EngineError as error:
        raise engine_choice.with_result(error, f"{len(found := result(True)):,} runs completed", found) from None
    except elsewhere.ExecutorError as error:
        raise Unfinished(f"{error}; {len(found := result(True)):,} of {total:,} runs completed", found) from error
    return result(False)


def merge_swarms(swarms: list[Swarm]) -> Swarm:
    """See `kraftsim.merge`."""
    if (plan := swarms[0]._plan) is None or plan.simulator != _core.SIMULATOR:
        raise ValueError("cannot combine runs from another version of the simulator")
    partial = plan.start()
    for one in swarms:
        partial.add(plan.parts_of(one))
    return Swarm._of(plan, partial, swarms[0]._property, sum(one._result["wall_ns"] for one in swarms),
                     interrupted=bool(partial.missing(0, plan.size)))


def _run(plan: _Plan, partial: _core.PartialSwarm, wanted: Gap, jobs: int, seconds: float | None,
         checked: Property | None, tell: Callable[[int, int], object] | None) -> None:
    """Adds the missing runs to `partial`. Raises what interrupts it."""
    with engine_choice.ready(plan.engine.releases, plan.engine.home):
        stopped = partial.run(wanted.first, wanted.last, jobs, seconds, tell,
                              checked.for_core(plan.engine.home) if checked else None)
    if stopped:
        raise stopped


def _run_elsewhere(plan: _Plan, partial: _core.PartialSwarm, gaps: list[Gap], executor: Executor, seconds: float | None,
                   checked: Property | None, tell: Callable[[int], object]) -> None:
    """The same on an executor."""
    began, done = time.monotonic(), 0

    def collect(unit: Gap, parts: list[str]) -> None:
        nonlocal done
        partial.add(parts)
        done += unit.last - unit.first
        tell(done)

    elsewhere.fill(executor, gaps, _run_unit, lambda unit: (plan, unit, checked.arguments if checked else {}), collect,
                   end=lambda: partial.end if seconds is None or time.monotonic() - began < seconds else 0)


def _run_unit(plan: _Plan, unit: Gap, predicate: Mapping[str, Predicate]) -> list[str]:
    """In a worker."""
    partial = plan.start()
    _run(plan, partial, unit, 1, None, Property.of(predicate.get("holds"), predicate.get("fails")), None)
    return partial.parts


def _ascending(ranges: Iterable[Stretch]) -> list[Stretch]:
    """The same seeds, each once and in ascending order."""
    joined: list[Stretch] = []
    for first, last in sorted(ranges):
        if joined and first <= joined[-1][1] + 1:
            first, last = joined[-1][0], max(joined.pop()[1], last)
        joined.append((first, last))
    return joined


def _choose_engine(coordination: str, engine: str | None, kafka: str | None, kafka_home: Directory | None,
                   upgrade_from: tuple[str, ...]) -> _Engine:
    """Applies the defaults and checks the arguments. Raises ValueError."""
    defaults = engine_choice.defaults if coordination == "kraft" else engine_choice.Defaults()
    name = engine if engine is not None else defaults.engine or "native"
    if name != "native" and kafka is None and kafka_home is None:
        kafka, kafka_home = defaults.kafka, defaults.kafka_home
    release = _core.swarm_release(coordination, name, kafka or "", upgrade_from)
    older = tuple(_core.swarm_release(coordination, name, each, ()) for each in upgrade_from)
    if kafka_home is None:
        return _Engine(name, release, other_releases=older)
    if not release:
        raise ValueError(engine_choice.UNUSED_KAFKA_HOME)
    home = locate(kafka_home)
    in_home = _core.known_release(home.release)
    if kafka and not f"{in_home}.".startswith(f"{kafka}."):
        raise ValueError(f'kafka: expected "{in_home}", the release in kafka_home, got "{kafka}"')
    return _Engine(name, in_home + _core.LOCAL_SUFFIX if older else in_home, home, other_releases=older)
