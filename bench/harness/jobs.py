"""Measures the speed-up of a sweep on two cores."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from dataclasses import asdict

from .options import Options
from .output import Record, met, show
from .pairs import Spread
from .process import measure
from .programs import Program

SCENARIO = "scenarios/crash_leader_60s_r3.json"
SEEDS = 1000
TARGET = 1.8


def elapsed_seconds(program: Program, seeds: int, jobs: int) -> float:
    command = [program.path, "sweep", SCENARIO, "--seeds", f"1-{seeds}", "--jobs", str(jobs), "--format", "json"]
    return measure(command).elapsed_seconds


def run(options: Options, _rows: Sequence[str]) -> Iterator[Record]:
    seeds = options.scaled(SEEDS)
    for program in options.programs:
        show(f"== jobs: {program.label}, {seeds} seeds of {SCENARIO}, {os.cpu_count()} cores")
        ratios = []
        for _ in range(options.pairs):
            one, two = elapsed_seconds(program, seeds, 1), elapsed_seconds(program, seeds, 2)
            ratios.append(one / two)
            show(f"   --jobs 1: {one:5.2f} s   --jobs 2: {two:5.2f} s   ratio {ratios[-1]:.2f}")
        ratio = Spread.of(ratios)
        show(f"   median ratio {ratio}, target {TARGET}: {met(ratio.median >= TARGET)}")
        yield {"program": program.label, "ratio": asdict(ratio), "met": ratio.median >= TARGET}
