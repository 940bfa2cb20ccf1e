"""Compares the cost of replication without clients with that in a base commit, from three brokers to sixty."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from typing import Any

from .options import Options
from .output import Record, show
from .pairs import Comparison, Side, alternate
from .partitions import SCENARIO
from .process import measure
from .programs import Program
from .speed import RUN_COST
from .workloads import INCONCLUSIVE, PASSED, VIOLATED, Sample

PAUSE = {"at": "10s", "pause": {"node": "broker:1", "for": "12s"}}
RESTART = {"at": "10s", "crash": {"node": "broker:1", "restart_after": "40s"}}
RACKS = ["a", "b", "c"]


def scenario(brokers: int, topics: int, partitions: int, fault: dict[str, Any], duration: str) -> list[str]:
    settings = {
        "/cluster/brokers/count": brokers,
        "/cluster/topics/0/count": topics,
        "/cluster/topics/0/partitions": partitions,
        "/faults": [fault],
        "/duration": duration,
    }
    return [SCENARIO, *(f"--set={pointer}={json.dumps(value)}" for pointer, value in settings.items())]


SMALL = scenario(3, 1, 12, PAUSE, "40s")
IN_RACKS = [f"--set=/cluster/{role}/racks={json.dumps(RACKS)}" for role in ("controllers", "brokers")]
KRAFT, ZOOKEEPER, ONE_JOB = "--coordination=kraft", "--coordination=zookeeper", "--jobs=1"
# The arguments of each row's command.
ROWS = {
    "pause_kraft": ["sweep", *SMALL, KRAFT, "--seeds=1-300", ONE_JOB],
    "pause_zookeeper": ["sweep", *SMALL, ZOOKEEPER, "--seeds=1-1000", ONE_JOB],
    "demo_kraft": ["sweep", "scenarios/demo_like_for_like.json", KRAFT, "--seeds=1-30", ONE_JOB],
    "demo_zookeeper": ["sweep", "scenarios/demo_like_for_like.json", ZOOKEEPER, "--seeds=1-20", ONE_JOB],
    "swarm": ["swarm", "--seeds=1-200", "--no-shrink", ONE_JOB],
    "swarm_file_kraft": ["swarm", *SMALL, KRAFT, "--seeds=1-100", "--no-shrink", ONE_JOB],
    "swarm_file_zookeeper": ["swarm", *SMALL, ZOOKEEPER, "--seeds=1-400", "--no-shrink", ONE_JOB],
    "assess": [
        "assess",
        *scenario(12, 60, 100, PAUSE, "1m"),
        *IN_RACKS,
        KRAFT,
        "--seeds=1",
        "--no-suggestions",
        ONE_JOB,
    ],
    "large": ["run", *scenario(12, 2_000, 100, RESTART, "120s"), KRAFT],
    "wide": ["run", *scenario(60, 600, 100, RESTART, "120s"), KRAFT],
    "two_million": ["run", *scenario(12, 20_000, 100, RESTART, "120s"), KRAFT],
}


def side(program: Program, arguments: Sequence[str]) -> Side:
    def sample(_pair: int) -> Sample:
        usage = measure([program.path, *arguments, "--quiet"], (PASSED, VIOLATED, INCONCLUSIVE))
        return Sample(runs=1, events=0, cpu_seconds=usage.cpu_seconds, peak_bytes=usage.peak_bytes)

    return sample


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    programs = [*options.programs, options.base]
    show(f"== data_path: against {options.base.label}, {options.pairs} alternating pairs, one thread")
    Comparison.show_heading(options.base.label)
    for name in rows:
        samples = alternate(name, [side(program, ROWS[name]) for program in programs], options.pairs)
        for program, own in zip(options.programs, samples, strict=False):
            yield Comparison(name, program.label, RUN_COST, own, samples[-1]).report()
