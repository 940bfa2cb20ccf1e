#!/usr/bin/env python3
"""Measures the speed and the memory of one worker on the Kafka engine, with and without Kafka's controller.

A step is one request to the JVM and its response. CPU time and peak memory are the sums for this process and its JVM,
read from /proc, and the warm-up is not timed. It needs the kraftsim package and an installed release. JAVA_HOME selects
the JDK. With --swarm, it instead runs that many generated scenarios on the engine kafka-full, including the warm-up.
"""

from __future__ import annotations

import argparse
import os
import statistics
from dataclasses import dataclass
from pathlib import Path

import kraftsim

SCENARIO = Path(__file__).with_suffix(".json")
ENGINES = ("kafka-raft", "kafka")


@dataclass(frozen=True)
class Round:
    steps_per_cpu_second: float
    simulated_seconds_per_cpu_second: float


def processes() -> list[Path]:
    children = (pid for task in Path("/proc/self/task").iterdir() for pid in (task / "children").read_text().split())
    return [Path("/proc/self"), *(Path("/proc") / pid for pid in children)]


def cpu_seconds() -> float:
    fields = ((process / "stat").read_text().rpartition(")")[2].split() for process in processes())
    return sum(int(field[11]) + int(field[12]) for field in fields) / os.sysconf("SC_CLK_TCK")


def peak_mib() -> float:
    lines = (line for process in processes() for line in (process / "status").read_text().splitlines())
    return sum(int(line.split()[1]) for line in lines if line.startswith("VmHWM:")) / 1024


def measure(engine: str, seeds: range) -> Round:
    before = cpu_seconds()
    runs = [kraftsim.run(SCENARIO, seed, engine=engine).to_dict()["runs"][0] for seed in seeds]
    used = cpu_seconds() - before
    return Round(sum(run["engine_steps"] for run in runs) / used, sum(run["simulated_ns"] for run in runs) / 1e9 / used)


def measure_swarm(seeds: range) -> None:
    result = kraftsim.swarm(seeds=seeds, engine="kafka-full", jobs=1, allow_known_bugs=True)
    print(result)
    print("unexplained failures:", [failure.seed for failure in result.failures if not failure.known_bug])
    print(f"kafka-full: {cpu_seconds() / len(seeds):.2f} CPU s per seed, {peak_mib():.0f} MiB at most")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=10, help="runs per round")
    parser.add_argument("--rounds", type=int, default=5, help="timed rounds per engine; the engines alternate")
    parser.add_argument("--swarm", type=int, metavar="SEEDS")
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="of the swarm")
    arguments = parser.parse_args()
    if arguments.swarm:
        measure_swarm(range(arguments.first, arguments.first + arguments.swarm))
        return
    rounds: dict[str, list[Round]] = {engine: [] for engine in ENGINES}
    for number in range(1 + arguments.rounds):
        for engine in ENGINES:
            rounds[engine].append(measure(engine, range(number * arguments.seeds, (number + 1) * arguments.seeds)))
    for engine, (_warm_up, *timed) in rounds.items():
        steps = [each.steps_per_cpu_second for each in timed]
        simulated = statistics.median(each.simulated_seconds_per_cpu_second for each in timed)
        print(
            f"{engine:10} {statistics.median(steps):7,.0f} steps per CPU second"
            f" ({min(steps):,.0f} to {max(steps):,.0f}),"
            f" {simulated:.0f} simulated seconds per CPU second"
        )
    print(f"peak memory of both processes: {peak_mib():.0f} MiB")


if __name__ == "__main__":
    main()
