"""Placing a fault at every instant of a scenario."""

from __future__ import annotations

import shlex
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

from . import _core, elsewhere, engine_choice
from .arguments import SECOND_NS, Duration, in_seconds, nanoseconds
from .engine import EngineError
from .explorations import Exploration, Planned
from .failures import requested_replay
from .kafka_home import Directory, argument
from .plan import Gap, seed_ranges, shard_gaps
from .properties import Predicate, Property
from .results import Interrupted
from .scenarios import Source
from .simulate import checked_jobs
from .spec import Mode
from .sweeps import Unfinished

if TYPE_CHECKING:
    from concurrent.futures import Executor

_BUDGET_AT_DEPTH_2 = 60.0  # seconds
_ARGUMENT_BY_OPTION = {"from": "start", "to": "end", "metric": "metrics"}


def explore(  # noqa: PLR0913
    scenario: Source,
    seeds: Iterable[int] | str = "1",
    *,
    faults: Sequence[str] = (),
    start: Duration = 0,
    end: Duration | None = None,
    depth: int = 1,
    seconds: Duration | None = None,
    length: Duration | None = None,
    step: Duration | None = None,
    settle: Duration = 60,
    metrics: Sequence[str] = (),
    holds: Predicate | None = None,
    fails: Predicate | None = None,
    stop_at_first: bool = False,
    allow_known_bugs: bool = False,
    coordination: Mode | None = None,
    engine: str | None = None,
    kafka: str | None = None,
    kafka_home: Directory | None = None,
    jobs: int | None = None,
    progress: Callable[[int, int], object] | None = None,
    executor: Executor | None = None,
    shard: tuple[int, int] | None = None,
    resume: Exploration | None = None,
) -> Exploration:
    """Places each fault on each node, link or disk after every event that concerns it, as `kraftsim explore` does.

    - scenario: any source that `load` accepts. Its own faults are injected as well.
    - seeds: as for `sweep`.
    - faults: the fault types to place, such as ["crash", "late_message"]. Default: those of the command.
    - start, end: the window for the first fault, as `--from` and `--to`. Default: the whole duration.
    - depth: with 2, a second fault is also placed during the recovery from the first.
    - seconds: the time budget. Default: none, or 60 at depth 2.
    - length: how long a fault lasts. Default: longer than the cluster needs to detect a failure.
    - step: also place faults this often between events, which matters for the length of an outage.
      Default: 10 ms if the scenario has expectations. A property does not set it.
    - settle: the simulated time to recover, beyond the faults and the scenario's duration.
    - metrics: those for which to find the worst instant. Default: the longest outages.
    - holds, fails: your own property, as for `check`. It is evaluated on each run that passed, from several threads.
    - stop_at_first, allow_known_bugs, engine, kafka, kafka_home: as for `swarm`.
    - coordination: one metadata mode. Default: each mode of the scenario.
    - jobs, progress, executor, shard: as for `sweep`. An executor must be able to send the property to its workers.
    - resume: an earlier exploration with the same scenario and options. Only the missing placements are run. A property
      is identified by its name, so do not resume after changing its code.

    A bare number is a duration in seconds. `kraftsim.check(exploration)` reports the first failure. Raises ValueError
    for an invalid argument, and whatever the property raises other than AssertionError. Ctrl-C raises Interrupted, an
    executor failure Unfinished, and a failure of the Kafka engine EngineError. The `result` of each holds the
    completed runs and can be passed as `resume`.
    """
    checked, threads = Property.of(holds, fails), checked_jobs(jobs)
    requested_replay.check(checked)
    budget = _BUDGET_AT_DEPTH_2 if seconds is None and depth > 1 else in_seconds("seconds", seconds)
    chosen = engine_choice.given_scenario(scenario, coordination, engine, kafka, kafka_home)
    times = {"start": start, "end": end, "length": length, "step": step}
    arguments = (
        *(chosen.scenario.text, chosen.scenario.path, coordination, _names(faults)),
        *(_optional_ns(name, value) for name, value in times.items()),
        *(nanoseconds("settle", settle, SECOND_NS), depth, _names(metrics), allow_known_bugs, stop_at_first),
    )
    began = time.monotonic_ns()
    planned = _plan(chosen, arguments, seeds, threads, checked)
    partial = _core.PartialExploration(planned.plan)
    partial.add(_parts_of(resume, planned) if resume is not None else [])
    [wanted] = shard_gaps(1, partial.size, *(shard or (1, 1))) or [Gap(0, 0, 0)]
    total = sum(last - first for first, last in partial.missing(wanted.first, wanted.last))

    def tell(done: int, _: int = 0) -> None:
        if progress:
            progress(done, total)

    def result(*, interrupted: bool) -> Exploration:
        is_timed = budget is not None and bool(partial.missing(wanted.first, wanted.last))
        wall_ns = time.monotonic_ns() - began
        return Exploration(planned, partial, checked, wall_ns, interrupted=interrupted, is_timed=is_timed)

    try:
        if executor:
            _run_elsewhere(planned, partial, wanted, executor, budget, checked, tell)
        else:
            _run(planned, partial, wanted, threads, budget, checked, tell)
    except KeyboardInterrupt as stopped:
        found = result(interrupted=True)
        raise Interrupted(f"{found.placements:,} placements completed", found) from stopped
    except EngineError as error:
        found = result(interrupted=True)
        raise engine_choice.with_result(error, f"{found.placements:,} placements completed", found) from None
    except elsewhere.ExecutorError as error:
        found = result(interrupted=True)
        raise Unfinished(f"{error}; {found.placements:,} placements completed", found) from error
    return result(interrupted=False)


def merge_explorations(explorations: list[Exploration]) -> Exploration:
    """See `kraftsim.merge`."""
    first = explorations[0]
    partial = _core.PartialExploration(first._planned.plan)
    for one in explorations:
        partial.add(_parts_of(one, first._planned))
    return Exploration(first._planned, partial, first._property, sum(one.to_dict()["wall_ns"] for one in explorations))


def _names(names: Sequence[str]) -> list[str]:
    return names.split(",") if isinstance(names, str) else list(names)


def _optional_ns(name: str, value: Duration | None) -> int | None:
    return None if value is None else nanoseconds(name, value, SECOND_NS)


def _plan(
    chosen: engine_choice.Planned,
    arguments: tuple[object, ...],
    seeds: Iterable[int] | str,
    jobs: int,
    checked: Property | None,
) -> Planned:
    scenario = chosen.scenario
    home = scenario._home if chosen.releases else None
    predicate = checked.for_core(home) if checked else None
    try:
        with engine_choice.ready(chosen.releases, home):
            plan, options = _core.plan_exploration(arguments, seed_ranges(seeds), jobs, predicate)
    except ValueError as error:
        option, _, problem = str(error).partition(":")
        if option not in _ARGUMENT_BY_OPTION:
            raise
        raise ValueError(f"{_ARGUMENT_BY_OPTION[option]}:{problem}") from None
    command = f"kraftsim explore {shlex.quote(scenario.path)}{scenario._checked.arguments}{argument(home)}{options}"
    return Planned(arguments, plan, command, scenario.path, chosen.releases, home)


def _parts_of(exploration: Exploration, planned: Planned) -> list[str]:
    """Raises ValueError unless the exploration has this plan."""
    if exploration._planned.simulator != planned.simulator:
        raise ValueError("cannot combine runs from different versions of the simulator")
    if exploration._planned.plan != planned.plan:
        raise ValueError(
            f"expected parts of one exploration, with the same scenario, seeds and options, got {exploration!r}"
        )
    return exploration._parts


def _run(  # noqa: PLR0913
    planned: Planned,
    partial: _core.PartialExploration,
    wanted: Gap,
    jobs: int,
    seconds: float | None,
    checked: Property | None,
    tell: Callable[[int, int], object] | None,
) -> None:
    """Adds the missing runs to `partial`. Raises what interrupts it."""
    predicate = checked.for_core(planned.home) if checked else None
    with engine_choice.ready(planned.releases, planned.home):
        stopped = partial.run(planned.arguments, wanted.first, wanted.last, jobs, seconds, tell, predicate)
    if stopped:
        raise stopped


def _run_elsewhere(  # noqa: PLR0913
    planned: Planned,
    partial: _core.PartialExploration,
    wanted: Gap,
    executor: Executor,
    seconds: float | None,
    checked: Property | None,
    tell: Callable[[int], object],
) -> None:
    """The same on an executor. Positions of depth 2 take far longer, so they are divided as a point of their own."""
    began, done = time.monotonic(), 0
    depths = [
        (wanted.first, min(wanted.last, partial.first_recovery)),
        (max(wanted.first, partial.first_recovery), wanted.last),
    ]
    gaps = [Gap(point, *gap) for point, positions in enumerate(depths) for gap in partial.missing(*positions)]

    def collect(unit: Gap, parts: list[str]) -> None:
        nonlocal done
        partial.add(parts)
        done += unit.last - unit.first
        tell(done)

    def remaining() -> float | None:
        return None if seconds is None else max(0.0, seconds - (time.monotonic() - began))

    elsewhere.fill(
        executor,
        gaps,
        _run_unit,
        lambda unit: (planned, unit, remaining(), checked.arguments if checked else {}),
        collect,
        end=lambda: 0 if remaining() == 0 else partial.end,
    )


def _run_unit(planned: Planned, unit: Gap, seconds: float | None, predicate: Mapping[str, Predicate]) -> list[str]:
    """In a worker."""
    partial = _core.PartialExploration(planned.plan)
    _run(planned, partial, unit, 1, seconds, Property.of(predicate.get("holds"), predicate.get("fails")), None)
    return partial.parts
