"""Python's side of the search driver, which all kinds of search share.

The compiled module has the shards, the results file, the time budget and the target precision. This module adds what
only Python has: executors, earlier results in memory, and exceptions that carry a partial result.
"""

from __future__ import annotations

import dataclasses
import json
import os
import time
from collections.abc import Callable, Mapping
from contextlib import nullcontext
from typing import TYPE_CHECKING, Any, Protocol, TypeGuard

from . import _core, elsewhere, engine_choice
from .arguments import FilePath, budget_seconds
from .engine import EngineError
from .interface import Result
from .kafka_home import KafkaHome, selected
from .properties import Predicate, Property
from .request import Input
from .results import Interrupted
from .seeds import Gap
from .status import warn

if TYPE_CHECKING:
    from concurrent.futures import Executor

Progress = Callable[[int, int], object]
Tell = Callable[[int], object]


class Unfinished(RuntimeError):  # noqa: N818
    """Raised if the executor of a search fails. `result` has the completed runs."""

    def __init__(self, text: str, result: Any) -> None:
        super().__init__(text, result)
        self.result = result

    def __str__(self) -> str:
        return str(self.args[0])


def is_path(value: object) -> TypeGuard[FilePath]:
    return isinstance(value, str | os.PathLike)


def checked_jobs(jobs: int | None) -> int:
    """How many threads that means. Raises ValueError for less than one."""
    if jobs is None:
        return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    if jobs < 1:
        raise ValueError(f"jobs: expected at least 1, got {jobs}")
    return jobs


def budget_flag(seconds: float | None) -> dict[str, Any]:
    """`--for`, as a request takes it."""
    return {"for": None if seconds is None else f"{seconds:g}s"}


def checked_tolerance(max_inconclusive: float) -> float:
    if not 0 <= max_inconclusive <= 1:
        raise ValueError(f"max_inconclusive: expected a fraction from 0 to 1, such as 0.1, got {max_inconclusive!r}")
    return max_inconclusive


@dataclasses.dataclass(frozen=True)
class Course:
    """The arguments that decide how a search proceeds. None of them changes the result of a run."""

    jobs: int | None
    progress: Progress | None
    executor: Executor | None
    shard: tuple[int, int] | None
    resume: Any  # a results file, an earlier result or None
    save: FilePath | None
    max_inconclusive: float
    seconds: float | None
    began_ns: int

    def __post_init__(self) -> None:
        checked_jobs(self.jobs)
        checked_tolerance(self.max_inconclusive)
        if self.shard is not None and not 1 <= self.shard[0] <= self.shard[1]:
            raise ValueError(f"shard: expected (i, n) with i from 1 to n, got ({self.shard[0]}, {self.shard[1]})")

    @staticmethod
    def of(arguments: Mapping[str, Any]) -> Course:
        """From the arguments of a function that has these keywords."""
        given = (arguments[name] for name in ("jobs", "progress", "executor", "shard", "resume", "save"))
        jobs, progress, executor, shard, resume, save = given
        tolerance, seconds = arguments.get("max_inconclusive", 0), budget_seconds(arguments.get("time_limit"))
        return Course(jobs, progress, executor, shard, resume, save, tolerance, seconds, time.monotonic_ns())

    @property
    def seconds_left(self) -> float | None:
        return None if self.seconds is None else self.seconds - (time.monotonic_ns() - self.began_ns) / 1e9

    @property
    def time_limit(self) -> str | None:
        text: str | None = budget_flag(self.seconds)["for"]
        return text


class Searched(Result):
    """The result of a search. It keeps the content of its results file, and so can be resumed and merged."""

    _header: str
    _property: Property | None = None
    _home: KafkaHome | None = None
    _was_stopped = False

    def _keep(self, core: _core.Search, rendered: _core.Rendered, given: Input | None) -> None:
        Result.__init__(self, rendered, given)
        self._header, self._saved = core.header, core.lines()

    def _lines(self) -> list[str]:
        return self._saved

    def _add_to(self, core: _core.Search, *, resumes: bool = False) -> None:
        """Raises ValueError unless it is a part of that search. A sweep can be resumed with more seeds."""
        ours, theirs = json.loads(self._header), json.loads(core.header)
        if ours["simulator"] != theirs["simulator"]:
            raise ValueError("cannot combine runs from different versions of the simulator")
        error = ValueError(
            f"{'resume: ' * resumes}expected parts of one {theirs['kind']}, with the same seeds, scenario and options, "
            f"got the result of: {self.command.splitlines()[0]}"
        )
        free = dict.fromkeys(
            ("seeds", "until", "stops_early") if resumes and isinstance(core, _core.SweepSearch) else ()
        )
        if ours["kind"] != theirs["kind"] or ours["plan"] | free != theirs["plan"] | free:
            raise error
        try:
            core.add_lines(self._lines())
        except RuntimeError as cause:  # it has other seeds
            raise error from cause

    def _scenario_path(self, name: str) -> str:
        """For a scenario that is in no file, but whose relative paths start from the folder of the given one."""
        return os.path.join(os.path.dirname(json.loads(self._header).get("path") or ""), name)

    def _missing_text(self) -> str:
        return ""


class Work(Protocol):
    """All that a process needs to take part in a search. It can be pickled."""

    def open(self) -> Any:
        """The search in the compiled module, without runs."""

    def run(self, core: _core.Search, gaps: list[Gap], jobs: int, tell: Tell | None, checked: Property | None) -> None:
        """Makes the runs in this process, and tells how many are new. Raises what stops it."""

    def part(self, unit: Gap) -> tuple[Work, Gap, int | None]:
        """For a worker: its work, the unit's place in that, and the point that its results belong to."""


@dataclasses.dataclass(frozen=True)
class WholeWork:
    """The Work of a swarm, an exploration or a forecast, of which every worker has the whole plan."""

    search: Callable[..., _core.Search]
    arguments: tuple[Any, ...]
    releases: tuple[str, ...] = ()
    home: KafkaHome | None = None

    def open(self) -> _core.Search:
        with selected(self.home) if self.releases else nullcontext():
            return self.search(*self.arguments)

    def run(self, core: _core.Search, gaps: list[Gap], jobs: int, tell: Tell | None, checked: Property | None) -> None:
        with engine_choice.ready(self.releases, self.home):
            run_here(core, gaps, jobs, tell, checked.for_core(self.home) if checked else None)

    def part(self, unit: Gap) -> tuple[Work, Gap, None]:
        return self, unit, None


def drive[Found: Searched](
    work: Work, course: Course, summarise: Callable[[Any, int], Found], checked: Property | None = None
) -> Found:
    """Makes the missing runs. An exception that stops them has the partial result.

    `summarise` makes the result from the search and the nanoseconds that it took.
    """
    core: _core.Search = work.open()
    core.start(*(course.shard or (1, 1)), course.seconds_left, course.max_inconclusive)
    if course.progress is None:
        core.show_answers()

    def counts() -> tuple[int, int]:
        planned = core.count(core.planned())
        return planned - core.count(core.missing()), planned

    def result() -> Found:
        found = summarise(core, time.monotonic_ns() - course.began_ns)
        found._property, found._home = checked, work.home if isinstance(work, WholeWork) else None
        return found

    def stopped() -> tuple[str, Found]:
        core.stop(False)
        done, planned = counts()
        found = result()
        found._was_stopped = True
        return f"{done:,}{f' of {planned:,}' * (not core.is_open_ended)} {core.unit} completed", found

    try:
        _restore(core, course)
        _complete(core, work, course, checked, *counts())
        while core.extend():
            _complete(core, work, course, checked, *counts())
    except KeyboardInterrupt as error:
        raise Interrupted(*stopped()) from error
    except EngineError as error:
        raise engine_choice.with_result(error, *stopped()) from None
    except elsewhere.ExecutorError as error:
        completed, found = stopped()
        missing = found._missing_text()
        raise Unfinished(f"{error}; {completed}{'; missing ' * bool(missing)}{missing}", found) from error
    finally:
        core.close()
    return result()


def _restore(core: _core.Search, course: Course) -> None:
    if course.save is not None:
        core.save_to(os.fspath(course.save))
    if is_path(course.resume):
        core.add_files([os.fspath(course.resume)])
    elif isinstance(course.resume, Searched):
        course.resume._add_to(core, resumes=True)
    elif course.resume is not None:
        raise TypeError(f"resume: expected an earlier result of this function or a file, got {course.resume!r}")
    warn(*core.warnings)


def _complete(
    core: _core.Search, work: Work, course: Course, checked: Property | None, done: int, planned: int
) -> None:
    def tell(new: int) -> None:
        nonlocal done
        done += new
        if course.progress:
            course.progress(done, planned)

    def task(unit: Gap) -> tuple[Callable[..., Any], tuple[Any, ...]]:
        return _run_unit, (*work.part(unit), core.seconds_left, checked.arguments if checked else {})

    def collect(unit: Gap, lines: list[str]) -> None:
        core.add_lines(lines)
        tell(core.count([unit]))

    if course.executor is None:
        work.run(core, [Gap(*gap) for gap in core.missing()], checked_jobs(course.jobs), tell, checked)
        return
    gaps = [Gap(*gap) for gap in core.by_pace(core.missing())]
    elsewhere.fill(course.executor, gaps, task, collect, lambda: 0 if core.seconds_left == 0 else core.end)
    core.stop(True)


def run_here(
    core: _core.Search,
    gaps: list[Gap],
    jobs: int,
    tell: Tell | None = None,
    checked: _core.Property | None = None,
) -> None:
    """Runs the gaps on threads of this process, whose engine must be ready. Raises what stops them."""
    told = 0

    def progress(done: int, _: int) -> None:
        nonlocal told
        told, new = done, done - told
        if tell:
            tell(new)

    if stopped := core.run(gaps, jobs, progress, checked):
        raise stopped


def _run_unit(
    work: Work, unit: Gap, point: int | None, seconds: float | None, predicate: Mapping[str, Predicate]
) -> list[str]:
    """In a worker. Returns the lines that a results file has for these runs."""
    core: _core.Search = work.open()
    core.start(1, 1, seconds, None)
    work.run(core, [unit], 1, None, Property.of(predicate.get("holds"), predicate.get("fails")))
    return core.lines(point)
