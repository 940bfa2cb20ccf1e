"""Compares Python's `sweep` with the command of the same installation. Start-up and result tables are included."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from . import speed
from .options import Options
from .output import Record, show
from .pairs import Comparison, Side, alternate
from .process import BenchError, measure
from .programs import Program, python_of
from .workloads import Sample, seed_block

ROWS = {name: replace(row, seeds=2 * row.seeds) for name, row in speed.ROWS.items() if row.workload.scenario}
SCRIPT = """
import sys, kraftsim
scenario, mode, seeds = sys.argv[1:]
sweep = kraftsim.sweep(scenario, seeds=seeds, coordination=mode, jobs=1)
print(len(sweep), sum(sweep.runs["events"]))
"""


def python_side(program: Program, row: speed.Row, options: Options) -> Side:
    python = python_of(program)
    _, mode = row.workload.options

    def sample(pair: int) -> Sample:
        seeds = seed_block(pair, options.scaled(row.seeds))
        usage = measure([python, "-I", "-c", SCRIPT, str(row.workload.scenario), mode, f"{seeds[0]}-{seeds[-1]}"])
        runs, events = map(int, usage.stdout.split())
        return Sample(runs, events, usage.cpu_seconds, usage.peak_bytes)

    return sample


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    programs = options.programs
    show(f"== python: kraftsim.sweep against the command, {options.pairs} alternating pairs, one job")
    Comparison.show_heading("command")
    for program in programs:
        for name in rows:
            row = ROWS[name]
            sides = [python_side(program, row, options), row.side(program, options)]
            python, command = alternate(name, sides, options.pairs)
            if [sample.events for sample in python] != [sample.events for sample in command]:
                raise BenchError(f"{name}: Python and the command simulated different numbers of events")
            yield Comparison(name, program.label, row.metric, python, command).report()
