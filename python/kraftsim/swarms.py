"""Swarm testing: generating a random scenario from each seed to search for invariant violations."""
from __future__ import annotations

import functools
import inspect
import json
import re
import shlex
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import nullcontext
from typing import TYPE_CHECKING, Any, NamedTuple, ParamSpec

from . import _core, engine_choice
from .arguments import Duration, FilePath, in_seconds
from .deprecated import PickledRecord
from .failures import is_failed_check, requested_replay
from .kafka_home import Directory, KafkaHome, argument, locate, selected
from .plan import Stretch, stretches
from .properties import Predicate, Property
from .scenarios import Scenario, Source
from .searching import Course, PartWork, Summed, drive, is_path, option_texts
from .spec import Mode
from .tables import Field, Timeline, table_from

if TYPE_CHECKING:
    from concurrent.futures import Executor

Arguments = ParamSpec("Arguments")
_Plan = _Search = PickledRecord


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
    bug_by_seed: dict[int, str] = {}  # only in a swarm that an earlier release pickled
    search: object = None  # likewise
    other_releases: tuple[str, ...] = ()  # that generated scenarios upgrade from, or that the given scenario also runs


class _Request(NamedTuple):
    """The `searching.Request` of a swarm."""

    seeds: list[Stretch] | None  # None: the default
    is_open_ended: bool
    coordination: str
    engine: _Engine
    scenario: _core.GivenScenario | None
    scenario_arguments: str
    options: dict[str, list[str]]
    property_name: str

    @property
    def releases(self) -> tuple[str, ...]:
        return (self.engine.release, *self.engine.other_releases) if self.engine.release else ()

    @property
    def home(self) -> KafkaHome | None:
        return self.engine.home if self.engine.release else None

    def open(self) -> _core.SwarmSearch:
        generator = self.coordination, self.engine.name, self.engine.release, self.engine.other_releases
        with selected(self.home) if self.releases else nullcontext():
            return _core.SwarmSearch(self.seeds, self.is_open_ended, generator, self.scenario, self.options,
                                     (self.scenario_arguments, argument(self.home)), self.property_name)


class _SavedFailure(Failure):
    """A subclass, so that the tuple keeps its fields."""

    _source: tuple[str, str, tuple[()], KafkaHome | None]
    _known_bug: str | None

    @property
    def scenario(self) -> Scenario:
        return Scenario(*self._source)

    @property
    def known_bug(self) -> str | None:
        return self._known_bug


class Swarm(Summed):
    """The result of `swarm`. Runs that passed are only counted."""

    _engine = _Engine()  # these defaults are for a swarm that an earlier release pickled
    _missing: list[Stretch] = []
    _fatal_seeds: list[int] | None = None
    _verdict = "inconclusive"
    _text = ""

    def __init__(self, result: str, coordination: str = "kraft", engine: _Engine = _engine) -> None:
        self._result = json.loads(result)
        self._coordination = coordination
        self._engine = engine

    @staticmethod
    def _of(core: _core.SwarmSearch, wall_ns: int) -> Swarm:
        result, text, runs_by_bug, fatal_seeds, missing = core.report(wall_ns)
        plan = json.loads(core.header)["plan"]
        swarm = Swarm(result, plan["coordination"], _Engine(plan["engine"], plan["engine_release"], None, runs_by_bug))
        swarm._text, swarm._fatal_seeds, swarm._missing = text, fatal_seeds, missing
        return swarm

    @property
    def _conclusion(self) -> Mapping[str, Any]:
        earlier = "violated" if self._fatal_failures else "inconclusive" if self._missing else self._verdict
        return self._result if "verdict" in self._result else {"verdict": earlier}

    @property
    def _report(self) -> str:
        return self._text or repr(self)

    @property
    def failures(self) -> list[Failure]:
        """The seeds that violated an invariant, in order."""
        parts = (json.loads(part[part.index("{"):]) for part in self._parts)  # after the checksum
        texts = {int(one["seed"]): one["scenario"] for part in parts for one in part["failures"]}
        failures = []
        for one in self._result["failures"]:
            seed = int(one["seed"])
            fields = seed, one["invariant"], one["detail"], one["digest"], one.get("coordination", self._coordination)
            if seed not in texts:
                failures.append(Failure(*fields))
                continue
            failure = _SavedFailure(*fields)
            text = json.dumps(json.loads(texts[seed]), indent=2)
            failure._source = text, self._scenario_path(f"<swarm seed {seed}>"), (), self._home or self._engine.home
            failure._known_bug = one.get("known_bug")
            failures.append(failure)
        return failures

    @property
    def _fatal_failures(self) -> list[Failure]:
        """Those that fail the swarm: all but the known bugs that it allows."""
        fatal = None if self._fatal_seeds is None else set(self._fatal_seeds)
        return [failure for failure in self.failures if fatal is None or failure.seed in fatal]

    @property
    def tables(self) -> Timeline:
        """The tables "failures", "inconclusive" and "faults"."""
        failures = [Field("seed", "seed", "the seed of the run"), Field("coordination", "text", "the metadata mode"),
                    Field("invariant", "text", "the violated invariant"),
                    Field("known_bug", "text", "the known Kafka bug that explains it"),
                    Field("detail", "text", "a description of the violation")]

        def counted(name: str, what: str, column: str, key: str) -> Any:
            fields = [Field(column, "text", f"the {column}"), Field("runs", "count", "the number of runs")]
            rows = ({column: one, "runs": runs} for one, runs in self._result[key].items())
            return table_from(name, what, fields, rows)

        return Timeline([
            table_from("failures", "the runs with a violation", failures,
                       ({"coordination": self._coordination} | one for one in self._result["failures"])),
            counted("inconclusive", "the inconclusive runs, by reason", "reason", "inconclusive"),
            counted("faults", "the runs with each fault type", "type", "runs_with_fault")])

    @property
    def unvaried_inputs(self) -> list[str]:
        """The requests, fields and topic settings of Kafka's schemas that no seed varied. Only the engines "kafka" and
        "kafka-full" generate such inputs."""
        return [name for name, runs in self._result.get("runs_varying_input", {}).items() if runs == 0]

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
        """The engine: "native", "kafka", "kafka-raft", "kafka-full" or "mixed"."""
        return self._engine.name

    @property
    def engine_release(self) -> str | None:
        """The release of the Kafka jars, or None for the native engine."""
        return self._engine.release or None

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
        undecided = [f"Inconclusive: {reason}." for reason in self.reasons if reason.runs]
        counts = f"{self._result['held']:,} passed, {self._result['violated']:,} violated"
        return "\n".join([*self.caveats, *undecided, f"<swarm of {len(self):,}{of} runs: {counts}{first}>"])


def _scenario_may_come_first(function: Callable[Arguments, Swarm]) -> Callable[Arguments, Swarm]:
    """Accepts `swarm(scenario, seeds)`, as `sweep` and `explore` do, beside `swarm(seeds, scenario=...)`."""
    @functools.wraps(function)
    def reordered(*arguments: Any, **keywords: Any) -> Swarm:
        __tracebackhide__ = is_failed_check
        first = arguments[0] if arguments else None
        are_seeds = isinstance(first, str) and re.match(r"[\s,-]*(\d|$)[^./]*$", first)
        if "scenario" not in keywords and not are_seeds and (is_path(first) or isinstance(first, Scenario | Mapping)):
            arguments, keywords = arguments[1:], {"scenario": first, **keywords}
        return function(*arguments, **keywords)

    return reordered


@_scenario_may_come_first
def swarm(seeds: Iterable[int] | str | None = None, *, seconds: Duration | None = None, jobs: int | None = None,
          stop_at_first: bool = False, coordination: Mode | None = None,
          progress: Callable[[int, int], object] | None = None, engine: str | None = None,
          kafka: str | None = None, kafka_home: Directory | None = None, scenario: Source | None = None,
          overlap: int = 1, faults: Sequence[str] = (), settle: Duration = 60, keep_faults: bool = False,
          holds: Predicate | None = None, fails: Predicate | None = None, allow_known_bugs: bool = False,
          executor: Executor | None = None, shard: tuple[int, int] | None = None,
          resume: Swarm | FilePath | None = None, upgrade_from: str | Sequence[str] = (), save: FilePath | None = None,
          max_inconclusive: float = 0) -> Swarm:
    """Generates and runs a random scenario for each seed to find invariant violations, as `kraftsim swarm` does.

        kraftsim.swarm("1-1000")
        kraftsim.swarm("cluster.json", "1-200", faults=["crash"])

    - seeds: as for `sweep`. Default: "1-10000", or as many seeds as fit in `seconds`.
    - seconds: the time limit.
    - stop_at_first: stop at the first violation.
    - coordination: "kraft", "zookeeper" or "migration". Default: "kraft", or the modes of `scenario` in turn.
    - allow_known_bugs: a violation that a known Kafka bug explains neither fails nor stops the swarm. This always holds
      for generated scenarios on the native engine.
    - jobs, progress, executor, shard, save, max_inconclusive: as for `sweep`. An executor must be able to send
      `holds` or `fails` to its workers.
    - resume: an earlier swarm with the same seeds and options, or its results file. Only the missing runs are executed.
    - engine: as for `run`, or "mixed" to choose an engine for each controller. Default: "native".
    - kafka: the Kafka release of that engine. Default: the newest, or the one in `kafka_home`.
    - kafka_home: as for `run`.
    - upgrade_from: start each cluster on one of these releases, and upgrade it to `kafka` or `kafka_home`.
    - holds, fails: your own property, as for `check`. It is evaluated on each run that passed, from several threads.
    - scenario: any source that `load` accepts. Only its faults are then generated, its expectations are checked too,
      and the default seeds are "1-200". It can also be the first argument. The remaining arguments require it.
    - overlap: how many nodes, machines or racks may fail at the same time.
    - faults: the fault types to generate, such as ["crash", "rolling_restart"]. Default: all that apply.
    - settle: the simulated time to recover after each episode of faults.
    - keep_faults: inject the scenario's own faults as well. By default they are replaced.

    `kraftsim.check(swarm)` reports the first failure, and `kraftsim.shrink(swarm.failures[0].scenario)`, with the same
    property, reduces it. Raises ValueError for an invalid argument, and whatever the property raises other than
    AssertionError. Ctrl-C raises Interrupted, an executor failure Unfinished, and a failure of the Kafka engine
    EngineError. The `result` of each holds the completed runs and can be passed as `resume`.
    """
    arguments, began_ns = dict(locals()), time.monotonic_ns()
    course = Course.of(arguments, in_seconds("seconds", seconds))
    is_open_ended = seeds is None and seconds is not None
    if is_open_ended and (shard or save is not None):
        raise ValueError(f"{'shard' if shard else 'save'}: expected seeds as well as seconds, because only a fixed "
                         "range can be divided or resumed")
    some = None if seeds is None else list(stretches(seeds))
    if some == []:
        raise ValueError(f'seeds: expected a range such as "1-10000", got {seeds!r}')
    checked = Property.of(holds, fails)
    __tracebackhide__ = is_failed_check
    requested_replay.check(checked)
    older = (upgrade_from,) if isinstance(upgrade_from, str) else tuple(upgrade_from)
    fault_options = option_texts("faults", arguments)
    if scenario is None:
        if fault_options != option_texts("faults", inspect.unwrap(swarm).__kwdefaults__):
            raise ValueError("overlap, faults, settle and keep_faults require a scenario")
        chosen = _choose_engine(coordination or "kraft", engine, kafka, kafka_home, older)
        given, given_arguments = None, ""
    elif older:
        raise ValueError('upgrade_from: expected no scenario; give its restarts a "kafka" and pass keep_faults instead')
    else:
        planned = engine_choice.given_scenario(scenario, coordination, engine, kafka, kafka_home)
        loaded = planned.scenario
        release, *others = planned.releases or ("",)
        chosen = _Engine(loaded.engine, release, loaded._home, other_releases=tuple(others))
        given = loaded.text, loaded.path, coordination
        given_arguments = f" {shlex.quote(loaded.path)}{loaded._checked.arguments}"
    request = _Request(some, is_open_ended, coordination or "kraft", chosen, given, given_arguments,
                       option_texts("swarm", arguments) | fault_options, checked.name if checked else "")
    return drive(PartWork(request, checked, Swarm._of, began_ns), course)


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
