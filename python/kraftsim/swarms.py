"""Swarm testing: generating a random scenario from each seed to search for invariant violations."""
from __future__ import annotations

import json
import shlex
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

from . import _core, engine_choice
from .arguments import Duration, FilePath
from .failures import is_failed_check, requested_replay
from .kafka_home import Directory, KafkaHome, argument, locate
from .properties import Predicate, Property
from .records import Record
from .request import Input, input_of, option_texts, request
from .scenarios import Scenario, Source
from .searching import Course, Searched, WholeWork, drive
from .seeds import stretches
from .spec import Mode

if TYPE_CHECKING:
    from concurrent.futures import Executor


class _Engine(NamedTuple):
    """The engine of a swarm."""

    name: str
    release: str
    home: KafkaHome | None
    other_releases: tuple[str, ...]  # that generated scenarios upgrade from, or that the given scenario also runs


class Swarm(Searched):
    """The result of `swarm`. Runs that passed are only counted.

    Only a swarm with a given scenario has `caveats` about data loss and behaviour that is not modelled.
    """

    engine: str  #: "native", "kafka", "kafka-raft", "kafka-full" or "mixed"
    engine_release: str | None  #: the release of the Kafka jars, or None for the native engine
    digest: str  #: a hash of all runs, as 16 hex digits

    def __init__(self, core: _core.SwarmSearch, wall_ns: int, given: Input | None) -> None:
        rendered, self._scenarios, self._fatal_seeds, self._missing = core.report(wall_ns)
        self._keep(core, rendered, given)

    def _scenario(self, seed: int) -> partial[Scenario]:
        text = json.dumps(json.loads(self._scenarios[seed]), indent=2)
        return partial(Scenario, text, self._scenario_path(f"<swarm seed {seed}>"), home=self._home)

    @property
    def failures(self) -> list[Record]:
        """The runs that violated an invariant, an expectation of the given scenario or the given property, by seed.

        Each has `seed`, `coordination`, `invariant`, `detail`, `known_bug`, `digest`, and the generated `scenario` as a
        Scenario, which can be passed to `shrink`.
        """
        return [Record(row | {"scenario": self._scenario(int(row["seed"]))}) for row in self._facts["failures"]]

    @property
    def _fatal_failures(self) -> list[Record]:
        """Those that fail the swarm: all but the known bugs that it allows."""
        fatal = set(self._fatal_seeds)
        return [failure for failure in self.failures if failure.seed in fatal]

    @property
    def unvaried_inputs(self) -> list[str]:
        """The requests, fields and topic settings of Kafka's schemas that no seed varied. Only the engines "kafka" and
        "kafka-full" generate such inputs."""
        return [name for name, runs in self._facts["runs_varying_input"].items() if runs == 0]

    @property
    def missing(self) -> list[range]:
        """The seeds that an interrupted swarm or a shard lacks."""
        return [range(first, last + 1) for first, last in self._missing]

    @property
    def known_bugs(self) -> dict[str, int]:
        """The number of runs that triggered each known Kafka bug, including runs that passed."""
        return {row["name"]: row["runs"] for row in self._facts["known_bugs"]}

    def __len__(self) -> int:
        return self._facts["runs"]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Swarm) and {**self._facts, "wall_ns": 0} == {**other._facts, "wall_ns": 0}


def swarm(scenario: Source | None = None, seeds: Iterable[int] | str | None = None, *,
          time_limit: Duration | None = None, jobs: int | None = None, fail_fast: bool = False,
          coordination: Mode | None = None, progress: Callable[[int, int], object] | None = None,
          engine: str | None = None, kafka: str | None = None, kafka_home: Directory | None = None,
          overlap: int = 1, faults: Sequence[str] = (), settle: Duration = 60, keep_faults: bool = False,
          holds: Predicate | None = None, fails: Predicate | None = None, allow_known_bugs: bool = False,
          executor: Executor | None = None, shard: tuple[int, int] | None = None,
          resume: Swarm | FilePath | None = None, upgrade_from: str | Sequence[str] = (), save: FilePath | None = None,
          max_inconclusive: float = 0) -> Swarm:
    """Generates and runs a random scenario for each seed to find invariant violations, as `kraftsim swarm` does.

        kraftsim.swarm(seeds="1-1000")
        kraftsim.swarm("cluster.json", "1-200", faults=["crash"])

    - scenario: any source that `load` accepts. Only its faults are then generated, its expectations are checked too,
      and the default seeds are "1-200". `overlap`, `faults`, `settle` and `keep_faults` require it.
    - seeds: as for `sweep`. Default: "1-10000", or as many seeds as fit in `time_limit`.
    - time_limit: the time budget.
    - fail_fast: stop at the first violation.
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
    - overlap: how many nodes, machines or racks may fail at the same time.
    - faults: the fault types to generate, such as ["crash", "rolling_restart"]. Default: all that apply.
    - settle: the simulated time to recover after each episode of faults.
    - keep_faults: inject the scenario's own faults as well. By default they are replaced.

    `kraftsim.check(swarm)` reports the first failure, and `kraftsim.shrink(swarm.failures[0].scenario)`, with the same
    property, reduces it. Raises ValueError for an invalid argument, and whatever the property raises other than
    AssertionError. Ctrl-C raises Interrupted, an executor failure Unfinished, and a failure of the Kafka engine
    EngineError. The `result` of each holds the completed runs and can be passed as `resume`.
    """
    arguments = dict(locals())
    course = Course.of(arguments)
    is_open_ended = seeds is None and time_limit is not None
    if is_open_ended and (shard or save is not None):
        raise ValueError(f"{'shard' if shard else 'save'}: expected seeds as well as time_limit, because only a fixed "
                         "range can be divided or resumed")
    some = None if seeds is None else stretches(seeds)
    if some == []:
        raise ValueError(f'seeds: expected a range such as "1-10000", got {seeds!r}')
    checked = Property.of(holds, fails)
    __tracebackhide__ = is_failed_check
    requested_replay.check(checked)
    older = (upgrade_from,) if isinstance(upgrade_from, str) else tuple(upgrade_from)
    options, fault_options = option_texts("swarm", arguments), option_texts("faults", arguments)
    ask = partial(request, "swarm", tables={"swarm": options, "faults": fault_options}, coordination=coordination,
                  max_inconclusive=max_inconclusive)
    if scenario is None:
        if fault_options != option_texts("faults", swarm.__kwdefaults__ or {}):
            raise ValueError("overlap, faults, settle and keep_faults require a scenario")
        chosen = _choose_engine(coordination or "kraft", engine, kafka, kafka_home, older)
        given, given_arguments, text = None, "", None
        asked = ask(engine=chosen.name if chosen.release else None, upgrade_from=",".join(older) or None,
                    kafka=None if chosen.home else chosen.release or None, kafka_home=chosen.home and chosen.home.path)
    elif older:
        raise ValueError('upgrade_from: expected no scenario; give its restarts a "kafka" and pass keep_faults instead')
    else:
        planned = engine_choice.given_scenario(scenario, coordination, engine, kafka, kafka_home)
        loaded = planned.scenario
        release, *others = planned.releases or ("",)
        chosen = _Engine(loaded.engine, release, loaded._home if release else None, tuple(others))
        given, asked, text = (loaded.text, loaded.path, coordination), ask(loaded), input_of(loaded.path, loaded._text)
        given_arguments = f" {shlex.quote(loaded.path)}{loaded._checked.arguments}"
    generator = coordination or "kraft", chosen.name, chosen.release, chosen.other_releases
    search = (some, is_open_ended, generator, given, options | fault_options,
              (asked, given_arguments, argument(chosen.home)), checked.name if checked else "")
    releases = (chosen.release, *chosen.other_releases) if chosen.release else ()
    work = WholeWork(_core.SwarmSearch, search, releases, chosen.home)
    found = drive(work, course, lambda core, wall_ns: Swarm(core, wall_ns, text), checked)
    found._is_requested_part = course.seconds is not None
    return found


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
        return _Engine(name, release, None, older)
    if not release:
        raise ValueError(engine_choice.UNUSED_KAFKA_HOME)
    home = locate(kafka_home)
    in_home = _core.known_release(home.release)
    if kafka and not f"{in_home}.".startswith(f"{kafka}."):
        raise ValueError(f'kafka: expected "{in_home}", the release in kafka_home, got "{kafka}"')
    return _Engine(name, in_home + _core.LOCAL_SUFFIX if older else in_home, home, older)
