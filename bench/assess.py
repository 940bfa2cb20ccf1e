#!/usr/bin/env python3
"""Times `kraftsim assess` with two jobs on a large and a small cluster, and compares the results with their targets.

The large cluster has 3 controllers, 12 brokers and 20,000 partitions in three zones, and runs without suggestions. The
small one has a weakness, so that its suggestions need complete reruns. Use an optimised build and two idle cores.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

ZONES = ["a", "b", "c"]
MEMORY_TARGET_GIB = 2


@dataclass(frozen=True)
class Benchmark:
    name: str
    brokers: int
    topics: dict[str, int]
    options: tuple[str, ...]
    verdict: str
    target_seconds: int

    def scenario(self) -> str:
        cluster = {
            "controllers": {"count": 3, "racks": ZONES},
            "brokers": {"count": self.brokers, "racks": ZONES},
            "topics": [self.topics | {"min_insync_replicas": 2}],
        }
        return json.dumps({"version": 1, "description": self.name, "duration": "1m", "cluster": cluster})


BENCHMARKS = (
    Benchmark("large", 12, {"count": 2000, "partitions": 10, "replication": 3}, ("--no-suggestions",), "passed", 60),
    Benchmark("small", 3, {"count": 10, "partitions": 6, "replication": 2}, (), "failed", 15),
)


def meets_target(program: Path, benchmark: Benchmark, folder: Path) -> bool:
    scenario, report = folder / "scenario.json", folder / "report.json"
    scenario.write_text(benchmark.scenario())
    command = [str(program), "assess", str(scenario), "--jobs", "2", "--format", "json", "--quiet", *benchmark.options]
    with report.open("w") as output:
        start = time.monotonic()
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output)
        _, status, used = os.wait4(child.pid, 0)
        seconds = time.monotonic() - start
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode not in (0, 1):
        raise SystemExit(f"exit code {child.returncode} from {' '.join(command)}")
    [mode] = json.loads(report.read_text())["configurations"]
    gib = used.ru_maxrss / 2**20
    met = seconds < benchmark.target_seconds and gib < MEMORY_TARGET_GIB and mode["verdict"] == benchmark.verdict
    print(
        f"{benchmark.name}: {seconds:.1f} s ({used.ru_utime + used.ru_stime:.1f} CPU s), {gib:.2f} GiB, "
        f"{mode['runs']} runs, verdict {mode['verdict']}; target {benchmark.target_seconds} s, "
        f"{MEMORY_TARGET_GIB} GiB, {benchmark.verdict}: {'met' if met else 'MISSED'}",
        flush=True,
    )
    return met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, help="the kraftsim program, such as build/release/sim/cli/kraftsim")
    program = parser.parse_args().program.resolve()
    with tempfile.TemporaryDirectory() as folder:
        results = [meets_target(program, benchmark, Path(folder)) for benchmark in BENCHMARKS]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
