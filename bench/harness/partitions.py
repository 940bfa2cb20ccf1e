"""Measures single runs of clusters with 2,000,000 partitions against limits on CPU time and memory."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from itertools import product

from .options import Options
from .output import Record, met, progress, show
from .process import GIB, BenchError, measure
from .programs import Program
from .workloads import INCONCLUSIVE, PASSED

SCENARIO = "bench/two_million_partitions.json"
TARGET_CPU_SECONDS, TARGET_GIB = 15, 3.5
ROWS = {
    "broker_crash": {"crash": {"node": "broker:1"}},
    "broker_restart": {"crash": {"node": "broker:1", "restart_after": "40s"}},
    "controlled_shutdown": {"stop": {"node": "broker:1"}},
    "controller_crash": {"crash": {"node": "active_controller"}},
}


def run_one(program: Program, brokers: int, mode: str, row: str) -> Record:
    progress(f"{brokers} brokers, {mode}, {row}")
    faults = json.dumps([{"at": "10s", **ROWS[row]}])
    command = [program.path, "run", SCENARIO, "--coordination", mode, "--format", "json"]
    command += ["--set", f"/cluster/brokers/count={brokers}", "--set", f"/faults={faults}"]
    usage = measure(command, (PASSED, INCONCLUSIVE))
    try:
        [result] = json.loads(usage.stdout)["runs"]
        outcome = f"{result['verdict']}: {result['summary']}"
    except ValueError, LookupError, TypeError:
        raise BenchError(f"expected the JSON result of a run from {program.path}, got {usage.stdout[:80]!r}") from None
    gib = usage.peak_bytes / GIB
    is_met = usage.cpu_seconds <= TARGET_CPU_SECONDS and gib <= TARGET_GIB
    cost = f"{usage.cpu_seconds:5.1f} CPU s, {gib:.2f} GiB"
    show(f"   {brokers:3} brokers, {mode:9}, {row:19} {cost}: {met(is_met)}; {outcome}")
    return {
        "row": row,
        "program": program.label,
        "mode": mode,
        "brokers": brokers,
        "cpu_seconds": usage.cpu_seconds,
        "peak_gib": gib,
        "met": is_met,
    }


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    for program in options.programs:
        show(f"== partitions: {program.label}; target: {TARGET_CPU_SECONDS} CPU s and {TARGET_GIB} GiB per run")
        for brokers, mode, row in product((10, 100), ("kraft", "zookeeper"), rows):
            yield run_one(program, brokers, mode, row)
