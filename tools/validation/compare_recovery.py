"""Compares the simulator with the trials in data/kafka_recovery.json, and prints the medians in milliseconds.

The model's constants come from the baseline restarts and the smaller size only; the link and disk bandwidths are those
of the trials. Exits with 1 if a figure misses its tolerance, unless that is a known miss.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any

from evidence.checks import Check, conclude

ROOT = Path(__file__).resolve().parents[2]
TOLERANCE = 0.25
FAULT_AT_MS = 5000
FENCED_WITHIN_MS = 10_500  # of a kill, with the default broker.session.timeout.ms

Json = dict[str, Any]


@dataclass(frozen=True)
class Figure:
    case: str
    name: str
    measured_ms: list[float]
    simulated_ms: list[float]
    has_tolerance: bool

    def difference(self) -> float:
        """Relative to the measured median. A measured 0 agrees only with a simulated 0."""
        measured, simulated = median(self.measured_ms), median(self.simulated_ms)
        return simulated / measured - 1 if measured else float(simulated > 0)

    def check(self) -> Check:
        measured = self.measured_ms
        return Check(
            self.case,
            self.name,
            result=f"{median(self.simulated_ms):,.0f}",
            reference=f"{median(measured):,.0f} ({min(measured):,.0f} to {max(measured):,.0f})",
            deviation=f"{round(100 * self.difference()):+d}%",
            criterion=f"{TOLERANCE:.0%}" if self.has_tolerance else "",
            passed=not self.has_tolerance or abs(self.difference()) <= TOLERANCE,
            error=round(100 * abs(self.difference()), 1),
        )


def calibrate(data: Json) -> Json:
    """The scenario's `recovery` object."""
    clean, unclean = (
        median(each[kind]["log_loading_ms"] for each in data["baseline"])
        for kind in ("clean_restart", "unclean_restart")
    )
    killed, wiped = ([trial[f"{kind}_small"] for trial in data["trials"]] for kind in ("unclean_restart", "empty_disk"))
    rate = median(1000 * step["bytes_recovered"] / (step["log_loading_ms"] - unclean) for step in killed)
    return {
        "process_start": f"{median(step['log_loading_began_ms'] for step in killed + wiped):.0f}ms",
        "log_load": f"{1000 * clean / data['partitions']:.0f}us",
        "log_recovery": f"{1000 * unclean / data['partitions']:.0f}us",
        "recovery_rate": f"{rate / 1e6:.0f}MB/s",
        "network_bandwidth": f"{data['link_bytes_per_s'] / 1e6:.0f}MB/s",
        "disk_bandwidth": f"{data['hardware']['disk_read_bytes_per_s'] / 1e6:.0f}MB/s",
    }


def output_of(command: list[str]) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SystemExit(f"compare_recovery: exit code {done.returncode} from kraftsim\n{done.stderr}")
    return done.stdout


def simulate(data: Json, size: float, faults: list[Json], seeds: int) -> list[Json]:
    """Runs the measured cluster with `size` bytes on each broker, and returns the result of each seed."""
    config = {key: value for key, value in data["settings"].items() if key.startswith(("num.", "log."))}
    topic = {"count": 1, "partitions": data["partitions"], "replication": 3, "size": f"{size / 1e6:.0f}MB"}
    scenario = {
        "version": 1,
        "name": "recovery_trial",
        "description": "A step of the trials on a real cluster.",
        "duration": "55s",
        "kafka": data["software"].split()[-1],
        "profile": "lan",  # the latencies of the loopback profiles include JVM time, so they are not TCP round trips
        "availability": True,
        "recovery": calibrate(data),
        "cluster": {
            "uptime": "0s",
            "controllers": {"count": 1},
            "brokers": {"count": 3, "config": config},
            "topics": [topic | {"min_insync_replicas": data["settings"]["min.insync.replicas"]}],
        },
        # The real producer sends a batch every 40 ms (linger.ms).
        "workload": [{"clients": {"producers": 1, "every": "40ms", "rate": f"{data['produce_bytes_per_s']}B/s"}}],
        "faults": faults,
    }
    program = os.environ.get("KRAFTSIM_BIN", f"{ROOT}/build/release/sim/cli/kraftsim")
    with tempfile.TemporaryDirectory() as directory:
        file = Path(directory) / "recovery_trial.json"
        file.write_text(json.dumps(scenario))
        commands = ([program, "run", str(file), "--seed", str(seed + 1), "--format", "json"] for seed in range(seeds))
        return [json.loads(output_of(command))["runs"][0] for command in commands]


def longest_ms(run: Json, kind: str) -> float:
    return max((entry["duration_ns"] / 1e6 for entry in run["timeline"] if entry["kind"] == kind), default=0.0)


def under_min_isr_ms(run: Json) -> float:
    """The time during which at least one partition is under min ISR."""
    total = covered = 0
    for outage in run["availability"]["outages"]:
        if outage["condition"] == "under_min_isr":
            total += max(0, outage["to_ns"] - max(covered, outage["from_ns"]))
            covered = max(covered, outage["to_ns"])
    return total / 1e6


def stall(case: str, steps: list[Json], runs: list[Json]) -> Figure:
    measured = [step["longest_stall_ms"] for step in steps]
    simulated = [longest_ms(run, "producers_stalled") for run in runs]
    return Figure(case, "Longest producer stall", measured, simulated, has_tolerance=False)


def unclean_restart(data: Json, steps: list[Json], seeds: int) -> Iterator[Figure]:
    """As in the trials, the broker starts after it has been fenced."""
    size = median(step["bytes_recovered"] for step in steps)
    case = f"Unclean restart, {size / 1e9:.2f} GB"
    crash = {"node": "broker:3", "restart_after": f"{FENCED_WITHIN_MS}ms"}
    runs = simulate(data, size, [{"at": f"{FAULT_AT_MS}ms", "crash": crash}], seeds)
    loading = [longest_ms(run, "log_loading") for run in runs]
    yield Figure(case, "Log recovery", [step["log_loading_ms"] for step in steps], loading, has_tolerance=True)
    fenced = [run["tables"]["fencings"][0]["to_ns"] / 1e6 - FAULT_AT_MS - FENCED_WITHIN_MS for run in runs]
    yield Figure(case, "Start to unfencing", [step["unfenced_ms"] for step in steps], fenced, has_tolerance=True)
    yield stall(case, steps, runs)


def empty_disk(data: Json, steps: list[Json], seeds: int) -> Iterator[Figure]:
    """Only `crash` erases a disk, so the stopped broker is started, and killed before its JVM is up."""
    early = [step["unfenced_ms"] - step["log_loading_began_ms"] - step["log_loading_ms"] for step in steps]
    written = data["produce_bytes_per_s"] * median(early) / 1000  # between the first fetch and the unfencing
    size = median(step["bytes_behind_when_unfenced"] for step in steps) - written
    case = f"Empty disk, {size / 1e9:.2f} GB"
    down = round(median(step["down_ms"] for step in steps))
    faults = [
        {"at": f"{FAULT_AT_MS}ms", "stop": {"node": "broker:3", "restart_after": f"{down - 2}ms"}},
        {"at": f"{FAULT_AT_MS + down - 1}ms", "crash": {"node": "broker:3", "wipe": True, "restart_after": "1ms"}},
    ]
    runs = simulate(data, size, faults, seeds)
    measured = [before + step["catch_up_ms"] for before, step in zip(early, steps, strict=True)]
    yield Figure(case, "Catch-up", measured, [longest_ms(run, "catch_up") for run in runs], has_tolerance=True)
    yield stall(case, steps, runs)


def rolling_restart(data: Json, steps: list[Json], seeds: int, gate: str) -> Iterator[Figure]:
    case = f"Rolling restart, gate `{gate}`"
    size = median(step["restarts"][0]["bytes_on_disk"] for step in steps)
    roll = {"node": "brokers", "order": "id", "gate": gate}
    runs = simulate(data, size, [{"at": f"{FAULT_AT_MS}ms", "rolling_restart": roll}], seeds)
    durations = [(roll["to_ns"] - roll["from_ns"]) / 1e6 for run in runs for roll in run["rolling_restarts"]]
    yield Figure(case, "Duration", [step["duration_ms"] for step in steps], durations, has_tolerance=True)
    exposed = [under_min_isr_ms(run) for run in runs]
    yield Figure(case, "Under min ISR", [step["under_min_isr_ms"] for step in steps], exposed, has_tolerance=True)
    yield stall(case, steps, runs)


def compare(data: Json, seeds: int) -> Iterator[Figure]:
    def steps(name: str) -> list[Json]:
        return [trial[name] for trial in data["trials"]]

    for size in ("small", "large"):
        yield from unclean_restart(data, steps(f"unclean_restart_{size}"), seeds)
        yield from empty_disk(data, steps(f"empty_disk_{size}"), seeds)
    yield from rolling_restart(data, steps("roll_with_gate"), seeds, "in_sync")
    yield from rolling_restart(data, steps("roll_without_gate"), seeds, "port")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=25, help="runs of each case (default: %(default)s)")
    arguments = parser.parse_args()
    if arguments.seeds < 1:
        parser.error(f"--seeds: expected at least 1, got {arguments.seeds}")
    data = json.loads((ROOT / "data/kafka_recovery.json").read_text())
    print(f"Calibrated: {json.dumps(calibrate(data))}\n")
    checks = [figure.check() for figure in compare(data, arguments.seeds)]
    for check in checks:
        print(f"{check.key}: measured {check.reference}, simulated {check.result} ({check.deviation})")
    return conclude(checks)


if __name__ == "__main__":
    sys.exit(main())
