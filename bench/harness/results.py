"""Measures what the results of a sweep cost: their size in a saved file, and the time of `Sweep.to_dict()`."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import asdict
from pathlib import Path

from .options import Options
from .output import Record, met, progress, show
from .pairs import Spread
from .process import BenchError, measure
from .programs import Program, python_of

SCENARIO = "demo"
SEEDS, MODES = 20, 2
TARGET_BYTES = 52_600  # for each run
TARGET_RATIO = 0.2
SCRIPT = """
import sys, time, kraftsim
start = time.process_time()
sweep = kraftsim.sweep(sys.argv[1], seeds=sys.argv[2], jobs=1)
swept = time.process_time()
sweep.to_dict()
print(swept - start, time.process_time() - swept)
"""


def saved_run(program: Program, _options: Options) -> Record:
    """The size does not depend on the machine, so it is measured once and is not scaled."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "demo.runs")
        measure([program.path, "sweep", SCENARIO, "--seeds", f"1-{SEEDS}", "--save", str(file), "--quiet"])
        size = file.stat().st_size
    per_run = size / (SEEDS * MODES)
    is_met = per_run <= TARGET_BYTES
    show(f"   saved_run: {size:,} bytes, {per_run:,.0f} per run, target {TARGET_BYTES:,}: {met(is_met)}")
    return {"bytes": size, "bytes_per_run": per_run, "met": is_met}


def to_dict(program: Program, options: Options) -> Record:
    command = [python_of(program), "-I", "-c", SCRIPT, SCENARIO, f"1-{options.scaled(SEEDS)}"]
    ratios = []
    for pair in range(options.pairs):
        progress(f"to_dict: pair {pair + 1} of {options.pairs}")
        output = measure(command).stdout
        try:
            sweep_seconds, dict_seconds = map(float, output.split())
        except ValueError:
            raise BenchError(f"expected two times from {command[0]}, got {output[:80]!r}") from None
        ratios.append(dict_seconds / sweep_seconds)
    ratio = Spread.of(ratios)
    is_met = ratio.median <= TARGET_RATIO
    show(f"   to_dict: {ratio} of the sweep's CPU time, target {TARGET_RATIO}: {met(is_met)}")
    return {"ratio": asdict(ratio), "met": is_met}


ROWS = {"saved_run": saved_run, "to_dict": to_dict}


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    for program in options.programs:
        show(f"== results: {program.label}, a sweep of {SCENARIO} in both metadata modes")
        for row in rows:
            yield {"row": row, "program": program.label, **ROWS[row](program, options)}
