"""Guards against slowdowns: compares the instruction counts of short runs with a committed budget.

Unlike CPU time, the count does not depend on the machine's load. It does depend on the compiler and the architecture,
so the budget file has one entry for each toolchain.
"""

from __future__ import annotations

import json
import os
import platform
import re
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TypedDict

from .options import Options
from .output import Record, progress, show
from .process import ROOT, BenchError, measure, require
from .programs import Program
from .workloads import Workload, seed_block, swarm, sweep

BUDGET_FILE = "bench/instruction_budget.json"
UPDATE_COMMAND = "tools/bench instructions --update"
MAX_INCREASE = 0.03
NOTABLE_DECREASE = 0.05
COLUMNS = "   {:18}{:>15}{:>15}{:>9}  {}"

# Each row has a workload and a number of seeds.
ROWS: dict[str, tuple[Workload, int]] = {
    "kraft_idle": (sweep("scenarios/quiet_day_3_15.json", overrides={"/duration": "100s"}), 1),
    "kraft_failover": (sweep("scenarios/crash_leader_60s_r3.json"), 6),
    "kraft_writes": (sweep("scenarios/write_load_3_5.json", overrides={"/duration": "15s"}), 1),
    "zookeeper": (sweep("scenarios/demo.json", "zookeeper"), 1),
    "clients": (sweep("scenarios/clients_broker_killed.json"), 1),
    "swarm_kraft": (swarm("kraft"), 8),
    "swarm_zookeeper": (swarm("zookeeper"), 2),
    "many_partitions": (sweep("bench/growth.json", overrides={"/cluster/topics/0/count": 50, "/duration": "60s"}), 1),
}

# glibc selects its string and maths routines by CPU feature. Without these, every x86-64 CPU gets the SSE2 versions.
CPU_FEATURES = "AVX AVX2 AVX512F AVX512VL AVX_Fast_Unaligned_Load BMI2 ERMS FMA FMA4 FSRM RTM SSE4_1 SSE4_2 SSSE3"
# The complete environment of a counted run.
ENVIRONMENT = {
    "LC_ALL": "C",
    "GLIBC_TUNABLES": "glibc.cpu.hwcaps=" + ",".join(f"-{feature}" for feature in CPU_FEATURES.split()),
    "MIMALLOC_ALLOW_DECOMMIT": "0",  # mimalloc returns memory to the system after a delay in real time
    "MIMALLOC_USE_NUMA_NODES": "1",
}


class Count(TypedDict):
    instructions: int
    events: int  # distinguishes slower code from a workload that has changed


Budgets = dict[str, dict[str, Count]]
"""The counts by toolchain and row."""


def toolchain_of(program: Program) -> str:
    output = measure([program.path, "version", "--format", "json"]).stdout
    try:
        return f"{json.loads(output)['compiler']} {platform.machine()}"
    except ValueError, LookupError, TypeError:
        raise BenchError(f"expected a JSON version with a compiler from {program.path}, got {output[:80]!r}") from None


def read_budgets() -> Budgets:
    try:
        budgets: Budgets = json.loads((ROOT / BUDGET_FILE).read_text())
    except FileNotFoundError:
        return {}
    except ValueError as error:
        raise BenchError(f"{BUDGET_FILE} is not valid JSON: {error}") from None
    return budgets


def count(program: Program, row: str) -> Count:
    valgrind = require("valgrind", "valgrind")
    progress(f"counting the instructions of {row}")
    workload, seeds = ROWS[row]
    with tempfile.TemporaryDirectory() as folder:
        profile = Path(folder, "callgrind.out")
        wrapper = [valgrind, "--quiet", "--tool=callgrind", f"--callgrind-out-file={profile}"]
        sample = workload.run(program, seed_block(0, seeds), wrapper, ENVIRONMENT)
        total = re.search(r"^totals: (\d+)", profile.read_text(errors="replace"), re.MULTILINE)
    if total is None:
        raise BenchError(f"callgrind reported no instruction total for {row}")
    if sample.violations:
        raise BenchError(f"{row} violated an invariant, so its instruction count is not comparable")
    return {"instructions": int(total[1]), "events": sample.events}


def report(row: str, measured: Count, budget: Count | None) -> str:
    """Prints the row and returns its status."""
    instructions = f"{measured['instructions']:,}"
    if budget is None:
        show(COLUMNS.format(row, instructions, "", "", "no budget"))
        return "no budget"
    change = (measured["instructions"] - budget["instructions"]) / budget["instructions"]
    status = "over budget" if change > MAX_INCREASE else "far below budget" if change < -NOTABLE_DECREASE else "ok"
    remark = status
    if measured["events"] != budget["events"]:
        remark += f"; the workload has changed from {budget['events']:,} to {measured['events']:,} events"
    show(COLUMNS.format(row, instructions, f"{budget['instructions']:,}", f"{change:+.2%}", remark))
    return status


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    if len(options.program_names) > 1:
        raise BenchError(f"expected one program, got {len(options.program_names)}")
    budgets = read_budgets()
    [program] = options.programs
    toolchain = toolchain_of(program)
    show(f"== instructions: {toolchain}; the limit is {MAX_INCREASE:.0%} above {BUDGET_FILE}")
    if toolchain not in budgets and not options.update:
        reason = f"{BUDGET_FILE} has no budget for {toolchain}; record one with `{UPDATE_COMMAND}`"
        if os.environ.get("CI"):
            raise BenchError(reason)
        show(f"   skipped: {reason}")
        return

    show(COLUMNS.format("row", "instructions", "budget", "change", "status"))
    budget = budgets.get(toolchain, {})
    counts, statuses = {}, {}
    for row in rows:
        counts[row] = count(program, row)
        statuses[row] = report(row, counts[row], budget.get(row))
        yield {"row": row, "toolchain": toolchain, **counts[row], "budget": budget.get(row), "status": statuses[row]}

    if options.update:
        budgets[toolchain] = {row: each for row, each in (budget | counts).items() if row in ROWS}
        (ROOT / BUDGET_FILE).write_text(json.dumps(budgets, indent=2, sort_keys=True) + "\n")
        show(f"   updated {BUDGET_FILE}")
    elif failed := [f"{row}: {status}" for row, status in statuses.items() if status in ("over budget", "no budget")]:
        raise BenchError(f"{', '.join(failed)}. If the cost is intended, run `{UPDATE_COMMAND}` and commit the result")
    elif "far below budget" in statuses.values():
        show(f"   lower the budget with `{UPDATE_COMMAND}`, so that it protects the improvement")
