"""A sweep in the search driver. Its runs become tables as they complete, here or in a worker."""

from __future__ import annotations

import json
import warnings
import weakref
from collections.abc import Callable, Mapping
from itertools import groupby
from typing import Any

from . import _core
from .bounds import Observed
from .engine_choice import all_modes, engine_for
from .plan import Gap, Part, Plan
from .searching import Course, drive, is_path, run_here
from .sweeps import Sweep
from .tables import known_metric


class SweepWork:
    """The `searching.Work` of a sweep. `core` knows of every part that this object has."""

    def __init__(self, plan: Plan, core: _core.SweepSearch, *, saves: bool = False) -> None:
        self.core, self._plan, self._saves = core, plan, saves
        self._parts: list[Part] = []
        samples = weakref.WeakMethod(self._samples)  # the garbage collector does not see a cycle through `core`
        core.lookup = lambda metric, seeds: (samples() or _no_samples)(metric, seeds)

    def adopt(self, earlier: Sweep) -> None:
        if not isinstance(earlier, Sweep):
            raise TypeError(f"resume: expected a Sweep or a file, got {earlier!r}")
        self._plan.expect_same_simulator(earlier.plan)
        if not self._plan.goes_on_from(earlier.plan):
            raise ValueError(
                "resume: expected a sweep with the same scenario, grid and coordination, whose seeds are a prefix of "
                f"the new seeds, got {earlier!r}"
            )
        if self._saves:  # a Sweep has only tables, so the runs that the file lacks are repeated
            return
        for part in earlier.parts:
            self._add(part)

    def run(self, gaps: list[Gap], jobs: int, tell: Callable[[int], object]) -> None:
        planned = [all_modes(point.scenario, self._plan.coordination) for point in self._plan.points]
        for point in dict.fromkeys(gap.point for gap in gaps):
            with engine_for(planned[point]):
                pass  # an unavailable release fails before the first run
        for _, same_home in groupby(gaps, lambda gap: planned[gap.point].scenario._home):  # one is selected at a time
            some = list(same_home)
            with engine_for(*(planned[point] for point in dict.fromkeys(gap.point for gap in some))):
                run_here(self.core, some, jobs, tell)

    def task(self, unit: Gap) -> tuple[Callable[..., Any], tuple[Any, ...]]:
        return _run_unit, (self._plan.only(unit), self._saves)

    def collect(self, unit: Gap, returned: tuple[list[_core.Frame], list[str]]) -> None:
        frames, lines = returned
        self.core.append([f"{unit.point}{line.removeprefix('0')}" for line in lines])
        self._add(Part(unit, self._plan.labelled(unit.point, frames)))

    def result(self) -> Sweep:
        self._parts += [Part(Gap(*gap), self._plan.labelled(gap[0], frames)) for gap, frames in self.core.take_tables()]
        seeds = max([self.core.seed_count, *(part.gap.last for part in self._parts)])
        reached = self.core.precision[0] if self.core.precision else None
        sweep = Sweep(self._plan.upto(seeds), self._parts, reached, self.core.max_inconclusive)
        self._parts = sweep.parts.copy()  # they are joined
        return sweep

    def _add(self, part: Part) -> None:
        self._parts.append(part)
        self.core.mark_complete(part.gap)

    def _samples(self, metric: str, seeds: int) -> list[list[list[Observed]]]:
        return self.result()._observed_by_side(metric, self._plan.some(Gap(0, 0, seeds)))


def _no_samples(metric: str, seeds: int) -> list[list[list[Observed]]]:
    return []


def run_sweep(plan: Plan, until: Mapping[str, float] | None, course: Course) -> Sweep:
    """Makes the missing runs of the plan, or as many as the target precision needs."""
    if course.save is not None or is_path(course.resume):
        plan.expect_ascending_seeds()
    core = plan.search({"until": [_goal(subject, within) for subject, within in (until or {}).items()]})
    sweep = drive(SweepWork(plan, core, saves=course.save is not None), course)
    if core.precision and not sweep.reached:
        warnings.warn(core.precision[1], stacklevel=3)
    return sweep


def read_sweep(paths: list[str], max_inconclusive: float | None) -> Sweep:
    """The runs in some results files."""
    core = _core.SweepSearch(paths[0])
    plan = Plan.saved(core, json.loads(_core.read_header(paths[0])))
    work = SweepWork(plan, core)
    core.start(1, 1, None, max_inconclusive)
    core.add_files(paths)
    return work.result()


def _goal(subject: str, within: float) -> str:
    if subject.isidentifier():
        known_metric(subject)
    if not 0 < within < 1:
        raise ValueError(f"until['{subject}']: expected a fraction between 0 and 1, such as 0.05, got {within}")
    return f"{subject}={100 * within:g}%"


def _run_unit(plan: Plan, saves: bool) -> tuple[list[_core.Frame], list[str]]:
    """In a worker. The plan has one point."""
    core = plan.search({})
    core.start(1, 1, None, None)
    with engine_for(all_modes(plan.scenario, plan.coordination)):
        run_here(core, plan.gaps(), 1, keeps_unsaved=saves)
    [(_, frames)] = core.take_tables()
    return frames, core.take_unsaved()
