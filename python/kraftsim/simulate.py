"""Running a scenario with one seed or many."""
from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from . import _core
from .arguments import Duration, FilePath
from .engine_choice import all_modes, choose, engine_for, load_to_run, one_mode, warn_of
from .kafka_home import Directory
from .plan import Grid, Plan, expect_grid_replaces_nothing, grid_points
from .request import percent, request
from .results import Run
from .scenarios import Scenario, Source, load, load_for
from .searching import Course, drive
from .seeds import checked, seed_ranges
from .spec import Mode
from .status import warn
from .sweeps import Sweep
from .tables import known_metric

if TYPE_CHECKING:
    from concurrent.futures import Executor


@dataclass(frozen=True)
class Metric:
    """The description of a metric. Pass its name to `Run.samples` or `Sweep.samples` to get its values."""

    name: str
    unit: str          #: "ns" (of simulated time), "partition ns", "count", "bytes" or "ppm"
    per: str           #: one value per "failover", "broker", "fencing", "batch", "operation" or "run"
    description: str   #: one sentence
    kafka: str         #: the name of the corresponding Kafka metric, or ""
    title: str         #: what reports and plots call it
    role: str          #: "loss", "outage", "recovery", "latency" or "diagnostic", which reports omit by default
    subject: str       #: the part of the cluster that it measures, which decides the gaps that make it a lower bound
    event: str | None  #: the kind of timeline entry that it measures, if there is one


def metrics() -> list[Metric]:
    """Returns all metrics, as `kraftsim list metrics` does."""
    return [Metric(*metric, *_core.metric_meaning(metric[0])) for metric in _core.metrics()]


def run(scenario: Source, seed: int = 1, *, coordination: Mode | None = None, trace: bool = False,
        engine: str | None = None, kafka_home: Directory | None = None, engine_log: str | None = None,
        shuffle_ties: bool = False) -> Run:
    """Runs a scenario once.

    - scenario: any source that `load` accepts.
    - seed: an integer from 0 to 2**64 - 1.
    - coordination: the metadata mode: "kraft", "zookeeper" or "migration". Default: the scenario's first mode, with a
      warning if it has several. `kraftsim run` runs all of them.
    - trace: record every event in `Run.trace`, which can be large.
    - engine: the code that the KRaft controllers run: "native", "kafka" (Apache Kafka's Raft client and controller),
      "kafka-raft" (only its Raft client) or "kafka-full" (brokers also replicate with Kafka's code).
      Default: the scenario's "engine". See `kraftsim.engine`.
    - kafka_home: an unpacked Kafka distribution or a built source tree to use instead of an installed release.
    - engine_log: keep Kafka's log lines up to this level, such as "INFO", in `Run.engine_log`.
    - shuffle_ties: randomise the order of simultaneous events, based on the seed.

    An invariant violation does not raise an exception; check `Run.passed` or `Run.verdict`. Raises ScenarioError for an
    invalid scenario, ValueError for a seed out of range or an unknown metadata mode, and EngineError if the Kafka engine
    is unavailable or fails.
    """
    scenario = load_to_run(scenario, coordination, engine, kafka_home)
    if coordination is None and len(modes := scenario.coordination) > 1:
        warn(f"run() simulates only the first of the metadata modes of {scenario.name}: {modes[0]}, not "
             f"{' or '.join(modes[1:])}. Choose one with coordination=, or use sweep() or compare() for all")
    return run_loaded(scenario, seed, coordination, shuffle_ties, trace, engine_log)


def run_loaded(scenario: Scenario, seed: int, coordination: str | None, shuffle_ties: bool, trace: bool = False,
               engine_log: str | None = None) -> Run:
    """`run` for a scenario whose engine has been chosen. It issues no warnings."""
    with engine_for(one_mode(scenario, coordination)):
        data = _core.run(scenario._checked, checked(seed), coordination, trace, engine_log, shuffle_ties)
    return Run(scenario, data, shuffle_ties)


def sweep(scenario: Source | Callable[..., Source], seeds: Iterable[int] | str | None = None, *,
          grid: Grid | None = None, jobs: int | None = None, coordination: Mode | None = None,
          progress: Callable[[int, int], object] | None = None,
          until: Mapping[str, float] | None = None, executor: Executor | None = None,
          shard: tuple[int, int] | None = None, resume: Sweep | FilePath | None = None, engine: str | None = None,
          kafka_home: Directory | None = None, save: FilePath | None = None, max_inconclusive: float = 0,
          shuffle_ties: bool = False, time_limit: Duration | None = None) -> Sweep:
    """Runs a scenario with many seeds, optionally for every combination of values in a parameter grid.

        kraftsim.sweep("demo_like_for_like", "1-200", grid={"/cluster/controllers/count": [3, 5]})

    These arguments select the runs:

    - scenario: any source that `load` accepts, or a function that returns one for each point of the grid.
    - seeds: an inclusive range such as "1-100" (the default), a list such as "1,5,9-12", or any iterable of seeds.
      Their order and repetitions do not matter.
    - grid: lists of values by Kafka configuration key or JSON pointer, or by the function's keyword argument. Every
      combination runs with the same seeds. The tables get a column `param_NAME` for each parameter. NAME is the
      function's argument, the pointer's last segment, or the whole pointer if two share that. A parameter that `with_`
      or another argument has set is an error. No `command` can repeat the sweep of a function.
    - coordination: the metadata mode, "kraft" or "zookeeper". Default: all modes of the scenario.
    - engine, kafka_home: as for `run`. Each job runs its own JVM. The workers of an executor need the same installation.
    - shuffle_ties: as for `run`.
    - max_inconclusive: the fraction of runs that may be inconclusive in a sweep that passes, such as 0.1.
    - until: stop when quantiles reach a target precision in every mode and at every grid point.
      `{"controller_failover": 0.05}` requires the median within 5 %, and `{"commit_latency p99": 0.1}` the 99th
      percentile within 10 %. `seeds` is then an upper limit, by default "1-100000". The 95 % confidence level accounts
      for the interim analyses. `Sweep.precision_reached` reports whether the target was met.

    These arguments distribute the work, and do not affect the results or the digest:

    - jobs: the number of local threads. Default: one per CPU available to this process.
    - executor: any `concurrent.futures.Executor`, such as Dask's `client.get_executor()`. Its workers need the same
      version of kraftsim. The seeds of a failed worker are retried.
    - shard: `(3, 16)` runs the third of 16 shards, for independent machines. `merge` combines the shards.
    - time_limit: the time budget. When it ends, the result so far is returned.
    - save: a results file, as for `--save`. Each run is appended to it, and those that it has are not run again.
    - resume: an earlier sweep of the same scenario, or a results file that is only read. Only the missing runs are
      executed. `seeds` may add to those of an earlier sweep, but must include them.

    `progress(done, planned)` is called a few times per second and at the end. If it raises an exception, the sweep
    stops.

    An invariant violation does not raise an exception; check `sweep.runs["verdict"]`. Raises ScenarioError for an
    invalid scenario, and ValueError for empty seeds, a seed out of range, `jobs` below 1 or an unknown metadata mode.
    Ctrl-C raises Interrupted, an executor failure Unfinished, and a failure of the Kafka engine EngineError. The
    `result` of each holds the completed runs and can be passed as `resume`.
    """
    course = Course.of(locals())

    def prepared(source: Source) -> Scenario:
        loaded = load_for(source, coordination)
        if coordination is not None and coordination not in loaded.coordination:
            raise ValueError(f"coordination: expected {' or '.join(loaded.coordination)}, got '{coordination}'")
        return choose([all_modes(loaded, coordination)], engine, kafka_home,
                      engine_varies=any(pointer.endswith("/engine") for pointer in grid or ()))[0]

    def built(**values: Any) -> Scenario:
        assert callable(scenario)
        return prepared(scenario(**values))

    if not callable(scenario):
        scenario = load(scenario)
        arguments = [pointer for pointer, value in (("/engine", engine), ("/coordination", coordination)) if value]
        expect_grid_replaces_nothing(grid or {}, [*(pointer for pointer, _ in scenario._settings), *arguments])
    base = built if callable(scenario) else prepared(scenario)
    if until and shard:
        raise ValueError("expected either until or shard, got both; until needs the results of all seeds")
    if seeds is None:
        seeds = f"1-{_core.MOST_SEEDS_UNTIL_PRECISE}" if until else "1-100"
    ranges, (points, axes) = seed_ranges(seeds), grid_points(base, grid or {})
    first = points[0] if callable(base) else base
    options = {"until": [_goal(subject, within) for subject, within in (until or {}).items()]}
    names = axes if callable(base) else [(name, values) for name, (_, values) in zip(grid or {}, axes)]
    asked = request("sweep", first, seeds=ranges, tables={"sweep": options}, max_inconclusive=max_inconclusive,
                    coordination=coordination, shuffle_ties=bool(shuffle_ties),
                    grid=[f"{name}={','.join(values)}" for name, values in names])
    warn_of(*points)
    plan = Plan(first, points, ranges, coordination, shuffle_ties, axes, options, asked)
    found = drive(plan, course, lambda core, wall_ns: Sweep(core, wall_ns, [first, *points]))
    if (precision := found._search.precision) and not precision[0]:
        warn(precision[1])
    return found


def _goal(subject: str, within: float) -> str:
    if subject.isidentifier():
        known_metric(subject)
    if not 0 < within < 1:
        raise ValueError(f"until['{subject}']: expected a fraction between 0 and 1, such as 0.05, got {within}")
    return f"{subject}={percent(within)}"
