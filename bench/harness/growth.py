"""Measures how CPU time and peak memory grow with ten times the partitions, brokers or duration."""

from __future__ import annotations

import json
import statistics
from collections.abc import Iterator, Sequence
from dataclasses import asdict

from .options import Options
from .output import Record, number, show
from .pairs import Side, Spread, alternate, peak_mib
from .process import ROOT
from .programs import Program
from .workloads import Sample, Workload, seed_block, sweep

SCENARIO = "bench/growth.json"
FACTOR = 10
SEEDS = 2
ROWS = ("partitions", "brokers", "duration")
COLUMNS = "   {:10}{:11}{:16}{:>10}{:>10}  {:24}{:>8}{:>8}"


def enlargements() -> dict[str, dict[str, object]]:
    """The scenario overrides of each row."""
    scenario = json.loads((ROOT / SCENARIO).read_text())
    cluster = scenario["cluster"]
    return {
        "partitions": {"/cluster/topics/0/count": FACTOR * cluster["topics"][0]["count"]},
        "brokers": {"/cluster/brokers/count": FACTOR * cluster["brokers"]["count"]},
        "duration": {"/duration": f"{FACTOR * int(scenario['duration'].removesuffix('s'))}s"},
    }


def side(workload: Workload, program: Program, options: Options) -> Side:
    return lambda pair: workload.run(program, seed_block(pair, options.scaled(SEEDS)))


def report(program: Program, mode: str, row: str, samples: Sequence[Sample], baseline: Sequence[Sample]) -> Record:
    seconds = statistics.median(sample.cpu_seconds / sample.runs for sample in samples)
    cpu = Spread.of(large.cpu_seconds / small.cpu_seconds for large, small in zip(samples, baseline, strict=True))
    memory = peak_mib(samples) / peak_mib(baseline)
    events = sum(sample.events for sample in samples) / sum(sample.events for sample in baseline)
    cells = [program.label, mode, row, number(seconds), f"{peak_mib(samples):.0f}"]
    ratios = ["", "", ""] if samples is baseline else [str(cpu), number(memory), number(events)]
    show(COLUMNS.format(*cells, *ratios).rstrip())
    return {
        "row": row,
        "program": program.label,
        "mode": mode,
        "cpu_seconds_per_run": seconds,
        "peak_mib": peak_mib(samples),
        "cpu_ratio": asdict(cpu),
        "memory_ratio": memory,
        "events_ratio": events,
    }


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    programs = options.programs
    overrides = [None, *(enlargements()[row] for row in rows)]
    show(f"== growth: {SCENARIO} with {FACTOR} times the size, as ratios; {options.pairs} alternating pairs")
    show(COLUMNS.format("program", "mode", "row", "CPU s/run", "peak MiB", "CPU (range)", "memory", "events"))
    for program in programs:
        for mode in ("kraft", "zookeeper"):
            sides = [side(sweep(SCENARIO, mode, each), program, options) for each in overrides]
            results = alternate(f"growth, {mode}", sides, options.pairs)
            for row, samples in zip(["baseline", *rows], results, strict=True):
                yield report(program, mode, row, samples, results[0])
