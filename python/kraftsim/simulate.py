"""Running scenarios: once, or with many seeds."""
from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, NamedTuple

from . import _core, deprecated, elsewhere, precision
from .plan import Gap, Grid, Plan, checked
from .results import Interrupted, Run
from .scenarios import Source, load_for
from .sweeps import Part, Sweep, Unfinished

if TYPE_CHECKING:
    from concurrent.futures import Executor


class Metric(NamedTuple):
    """Something that is measured. `Run.samples` and `Sweep.samples` give its values, by its name."""

    name: str
    unit: str   #: "ns" (of simulated time), "partition ns" or "count"
    per: str    #: what has one value: each "failover", "broker", "fencing", "batch", "operation" or "run"
    what: str   #: its meaning in one sentence
    kafka: str  #: the name of Kafka's own metric for it, or ""


def metrics() -> list[Metric]:
    """Every metric, as `kraftsim list metrics` shows them."""
    return [Metric(*metric) for metric in _core.metrics()]


def run(scenario: Source, seed: int = 1, *, coordination: str | None = None, trace: bool = False) -> Run:
    """Runs a scenario once.

    scenario: what `load` accepts. seed: 0 to 2**64 - 1. coordination: "kraft" or "zookeeper"; None: the first that the
    scenario names. trace: keep every event, in `Run.trace`; there are many.

    A broken promise is no exception: see `Run.verdict`. Raises ScenarioError; ValueError for a seed out of range or an
    unknown coordination.
    """
    scenario = load_for(scenario, coordination)
    return Run(scenario, *_core.run(scenario._checked, checked(seed), coordination, trace))


def sweep(scenario: Source, seeds: Iterable[int] | str | None = None, *, grid: Grid | None = None,
          jobs: int | None = None, coordination: str | None = None, progress: Callable[[int, int], object] | None = None,
          until: Mapping[str, float] | None = None, executor: Executor | None = None,
          shard: tuple[int, int] | None = None, resume: Sweep | None = None) -> Sweep:
    """Runs a scenario with many seeds, and with each combination of some settings.

        kraftsim.sweep("demo", "1-200", grid={"/cluster/controllers/count": [3, 5]})

    What is run:

    - scenario: what `load` accepts.
    - seeds: "1-100", both included; or any iterable of seeds, `range(1, 101)`. None: "1-100". A tuple of two is two
      seeds, not a range, and gives a warning.
    - grid: values to try, by JSON pointer. Every combination runs with the same seeds. The tables get a column for each
      pointer, named by its last part, or by the whole pointer if that name is taken.
    - coordination: "kraft" or "zookeeper"; None: each that the scenario names.
    - until: stop as soon as some quantiles are known well enough. `{"controller_failover": 0.05}` wants the median within
      5 %, `{"commit_latency p99": 0.1}` the 99th percentile within 10 %; for each coordination and each combination.
      `seeds` are then the most that may run; None: "1-100000". The interval holds with 95 % confidence, although the sweep
      looks at the results several times before it stops. `reached` of the result says whether it got there.

    Where it runs; the result and its `digest` are the same in each case:

    - jobs: threads on this machine; None: one for each CPU that this process may use.
    - executor: any `concurrent.futures.Executor`, for example Dask's `client.get_executor()`. Its workers need the same
      version of kraftsim. If a worker dies, its seeds run again.
    - shard: `(3, 16)` runs the third of sixteen parts, for machines that do not know each other. `merge` joins the parts.
    - resume: an earlier, interrupted sweep of the same scenario: only what it lacks is run. `seeds` may be more than it had,
      if they begin with the same ones.

    progress: a function that is called as progress(done, planned), a few times a second and at the end. If it raises an
    exception, the sweep ends.

    A broken promise is no exception: see `sweep.runs["verdict"]`. Raises ScenarioError; ValueError for no seeds, a seed out
    of range, jobs < 1, or an unknown coordination. Ctrl-C raises Interrupted, and a broken executor
    Unfinished; their `result` is a sweep with the runs that were done, which `resume` takes.
    """
    scenario = load_for(scenario, coordination)
    if coordination is not None and coordination not in scenario.coordination:
        raise ValueError(f"coordination '{coordination}': this scenario is for {', '.join(scenario.coordination)}")
    deprecated.warn_of_seed_pair(seeds)
    if until and shard:
        raise ValueError("until needs all seeds, and a shard has only some: give one of them")
    plan = Plan(scenario, grid, seeds if seeds is not None else "1-100000" if until else "1-100", coordination)
    if resume:
        plan.expect_same_simulator(resume.plan)
    if resume and not plan.goes_on_from(resume.plan):
        raise ValueError(f"{resume!r} cannot be resumed as this sweep: scenario, grid and coordination must be the same, "
                         "and the seeds begin with the same ones")
    threads = checked_jobs(jobs)

    def complete(plan: Plan, parts: list[Part]) -> Sweep:
        """With what is missing."""
        sweep = Sweep(plan, parts)
        gaps = sweep.gaps() if shard is None else sweep.gaps(plan.shard(*shard))
        planned = sum(map(plan.runs, gaps)) + len(sweep)
        done = len(sweep)

        def tell(runs: int) -> None:
            nonlocal done
            done += runs
            if progress:
                progress(done, planned)

        parts = sweep.parts.copy()
        try:
            if executor:
                elsewhere.fill(plan, gaps, executor, parts, tell)
            else:
                _fill(plan, gaps, threads, parts, tell)
        except KeyboardInterrupt as stopped:
            sweep = Sweep(plan, parts)
            raise Interrupted(f"{len(sweep):,} of {planned:,} runs are done", sweep) from stopped
        except elsewhere.ExecutorError as error:
            sweep = Sweep(plan, parts)
            raise Unfinished(f"{error}; {len(sweep):,} of {planned:,} runs are done, not {sweep.missing_text()}",
                             sweep) from error
        return Sweep(plan, parts)

    earlier = resume.parts if resume else []
    return precision.reach(plan, earlier, until, complete) if until else complete(plan, earlier)


def _fill(plan: Plan, gaps: list[Gap], jobs: int, parts: list[Part], tell: Callable[[int], object]) -> None:
    """Makes these runs here and adds them to `parts`. Raises what interrupts it, and what `tell` does."""
    for gap in gaps:
        told = 0

        def progress(done: int, planned: int) -> None:
            nonlocal told
            told, new = done, done - told
            tell(new)

        frames, stopped = _core.sweep(plan.points[gap.point].scenario._checked, plan.some(gap), jobs, plan.coordination,
                                      progress)
        tables = plan.labelled(gap.point, frames)
        [runs] = [table.rows for table in tables if table.name == "runs"]
        seeds = runs // plan.runs(Gap(gap.point, 0, 1))
        if seeds:
            parts.append(Part(gap._replace(last=gap.first + seeds), tables))
        if stopped:
            raise stopped


def checked_jobs(jobs: int | None) -> int:
    """How many threads that means. Raises ValueError for less than one."""
    if jobs is None:
        return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    if jobs < 1:
        raise ValueError(f"jobs must be at least 1, not {jobs}")
    return jobs
