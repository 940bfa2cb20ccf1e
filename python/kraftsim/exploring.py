"""Placing a fault at every instant of a scenario."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING

from . import _core, engine_choice
from .arguments import Duration, FilePath
from .explorations import Exploration
from .failures import is_failed_check, requested_replay
from .kafka_home import Directory, argument
from .properties import Predicate, Property
from .request import input_of, option_texts, request
from .scenarios import Source
from .searching import Course, WholeWork, checked_jobs, drive
from .seeds import seed_ranges
from .spec import Mode

if TYPE_CHECKING:
    from concurrent.futures import Executor


def explore(  # noqa: PLR0913
    scenario: Source,
    seeds: Iterable[int] | str = "1",
    *,
    faults: Sequence[str] = (),
    start: Duration = 0,
    end: Duration | None = None,
    depth: int = 1,
    time_limit: Duration | None = None,
    length: Duration | None = None,
    step: Duration | None = None,
    settle: Duration = 60,
    metrics: Sequence[str] = (),
    holds: Predicate | None = None,
    fails: Predicate | None = None,
    fail_fast: bool = False,
    allow_known_bugs: bool = False,
    coordination: Mode | None = None,
    engine: str | None = None,
    kafka: str | None = None,
    kafka_home: Directory | None = None,
    jobs: int | None = None,
    progress: Callable[[int, int], object] | None = None,
    executor: Executor | None = None,
    shard: tuple[int, int] | None = None,
    resume: Exploration | FilePath | None = None,
    save: FilePath | None = None,
    max_inconclusive: float = 0,
    keep_equivalent: bool = False,
) -> Exploration:
    """Places each fault on each node, link or disk after every event that concerns it, as `kraftsim explore` does.

    - scenario: any source that `load` accepts. Its own faults are injected as well.
    - seeds: as for `sweep`.
    - faults: the fault types to place, such as ["crash", "late_message"]. Default: those of the command.
    - start, end: the window for the first fault, as `--from` and `--to`. Default: the whole duration.
    - depth: with 2, a second fault is also placed during the recovery from the first.
    - time_limit: the time budget. Default: none, or 60 at depth 2.
    - length: how long a fault lasts. Default: longer than the cluster needs to detect a failure.
    - step: how often faults are placed between events. Default: 10 ms. A longer step is faster, and can miss the
      worst outage.
    - settle: the simulated time to recover, beyond the faults and the scenario's duration.
    - metrics: those for which to find the worst instant. Default: each loss, outage and recovery that occurs.
    - keep_equivalent: also run the placements that find a node or link in the same state.
    - holds, fails: your own property, as for `check`. It is evaluated on each run that passed, from several threads.
    - fail_fast, allow_known_bugs, engine, kafka, kafka_home: as for `swarm`.
    - coordination: one metadata mode. Default: each mode of the scenario.
    - jobs, progress, executor, shard, save, max_inconclusive: as for `sweep`. An executor must be able to send the
      property to its workers.
    - resume: an earlier exploration with the same scenario and options, or its results file. Only the missing
      placements are run. A property is identified by its name, so do not resume after changing its code.

    A bare number is a duration in seconds. `kraftsim.check(exploration)` reports the first failure. Raises ValueError
    for an invalid argument, and whatever the property raises other than AssertionError. Ctrl-C raises Interrupted, an
    executor failure Unfinished, and a failure of the Kafka engine EngineError. The `result` of each holds the
    completed runs and can be passed as `resume`.
    """
    arguments = dict(locals())
    course = Course.of(arguments)
    checked = Property.of(holds, fails)
    __tracebackhide__ = is_failed_check
    requested_replay.check(checked)
    chosen = engine_choice.given_scenario(scenario, coordination, engine, kafka, kafka_home)
    loaded = chosen.scenario
    home = loaded._home if chosen.releases else None
    given, options = (loaded.text, loaded.path, coordination), option_texts("explore", arguments)
    ranges = seed_ranges(seeds)
    asked = request(
        "explore",
        loaded,
        seeds=ranges,
        tables={"explore": options},
        max_inconclusive=max_inconclusive,
        coordination=coordination,
        for_=course.time_limit,
    )
    invocation = asked, "", argument(home)
    with engine_choice.ready(chosen.releases, home):
        predicate = checked.for_core(home) if checked else None
        header = _core.plan_exploration(
            given, options, ranges, invocation, checked_jobs(jobs), predicate, course.seconds_left
        )
    work = WholeWork(_core.ExplorationSearch, (header, given, options), chosen.releases, home)
    text = input_of(loaded.path, loaded._text)
    return drive(work, course, lambda core, wall_ns: Exploration(core, wall_ns, text), checked)
