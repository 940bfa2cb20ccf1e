"""Compares the speed of programs with that of a base commit."""

from __future__ import annotations

import statistics
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from .options import Options
from .output import Record, number, show
from .pairs import EVENT_RATE, Comparison, Metric, Side, alternate
from .process import measure
from .programs import Program
from .workloads import Sample, Workload, seed_block, swarm, sweep

RUN_COST = Metric("CPU ms/run", lambda sample: sample.runs, is_cost=True)
SEED_RATE = Metric("seeds/CPU s", lambda sample: sample.runs)
NOTABLE_START_UP = 0.02  # as a fraction of a measurement


@dataclass(frozen=True)
class Row:
    workload: Workload
    seeds: int  # per measurement; one to two CPU seconds
    metric: Metric

    def side(self, program: Program, options: Options) -> Side:
        """Each pair has its own seeds, so that more pairs also sample more of a swarm's scenarios."""
        return lambda pair: self.workload.run(program, seed_block(pair, options.scaled(self.seeds)))


ROWS = {
    "crash_leader": Row(sweep("scenarios/crash_leader_60s_r3.json"), 500, RUN_COST),
    "write_load": Row(sweep("scenarios/write_load_3_5.json"), 8, EVENT_RATE),
    "demo_kraft": Row(sweep("scenarios/demo.json", "kraft"), 40, EVENT_RATE),
    "demo_zookeeper": Row(sweep("scenarios/demo.json", "zookeeper"), 20, EVENT_RATE),
    "swarm_kraft": Row(swarm("kraft"), 200, SEED_RATE),
    "swarm_zookeeper": Row(swarm("zookeeper"), 25, SEED_RATE),
}


def events_per_run(samples: Sequence[Sample]) -> float:
    return sum(sample.events for sample in samples) / sum(sample.runs for sample in samples)


def differences(comparison: Comparison) -> Iterator[str]:
    """Describes how the work of the two programs differs. Equal digests mean that they ran the same events."""
    ours, theirs = comparison.samples, comparison.reference
    if [sample.digest for sample in ours] != [sample.digest for sample in theirs]:
        yield (
            f"digests differ: {number(events_per_run(ours))} vs {number(events_per_run(theirs))} events per run; "
            f"{number(comparison.overall_ratio())} times as fast over all pairs"
        )
    violations = [sum(sample.violations for sample in side) for side in (ours, theirs)]
    if any(violations):
        yield f"runs that ended early with a violation: {violations[0]} vs {violations[1]}"


def start_up_seconds(program: Program) -> float:
    return min(measure([program.path, "version"]).cpu_seconds for _ in range(3))


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    programs = [*options.programs, options.base]
    start_up = [start_up_seconds(program) for program in programs]
    show(f"== speed: against {options.base.label}, {options.pairs} alternating pairs, one thread")
    Comparison.show_heading(options.base.label)
    for name in rows:
        row = ROWS[name]
        samples = alternate(name, [row.side(program, options) for program in programs], options.pairs)
        start_up_fractions = [
            seconds / statistics.median(sample.cpu_seconds for sample in side)
            for seconds, side in zip(start_up, samples, strict=True)
        ]
        for index, program in enumerate(options.programs):
            comparison = Comparison(name, program.label, row.metric, samples[index], samples[-1])
            notes = list(differences(comparison))
            if (fraction := max(start_up_fractions[-1], start_up_fractions[index])) > NOTABLE_START_UP:
                notes.append(f"process start-up is {fraction:.0%} of a measurement; increase --scale")
            yield comparison.report(notes)
