"""Checks that the time and memory of `kraftsim import` grow linearly with the number of partitions."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path

from .options import Options
from .output import Record, met, show
from .process import GIB, MIB, Usage, measure
from .programs import Program

SMALL, LARGE = 20_000, 200_000
BROKERS = 30
REPEATS = 3
TARGET_SECONDS, TARGET_GIB = 5, 1
TARGET_GROWTH = 15  # linear growth is at most 10 times; the rest allows for noise


def write_topics_description(path: Path, total: int, per_topic: int) -> None:
    """Writes the output of `kafka-topics --describe`."""
    with path.open("w") as out:
        for topic in range(total // per_topic):
            out.write(
                f"Topic: topic-{topic}\tTopicId: {topic:022}\tPartitionCount: {per_topic}\tReplicationFactor: 3"
                "\tConfigs: min.insync.replicas=2,cleanup.policy=compact,delete\n"
            )
            for partition in range(per_topic):
                ids = [str((topic + partition + step) % BROKERS + 1) for step in range(3)]
                out.write(
                    f"\tTopic: topic-{topic}\tPartition: {partition}\tLeader: {ids[0]}\tReplicas: {','.join(ids)}"
                    f"\tIsr: {','.join(ids)}\tElr: \tLastKnownElr: \n"
                )


def fastest_import(program: Program, total: int, per_topic: int) -> Usage:
    with tempfile.TemporaryDirectory() as folder:
        description = Path(folder, "topics.txt")
        write_topics_description(description, total, per_topic)
        command = [program.path, "import", str(description), "--out"]
        usages = [measure([*command, f"{folder}/{repeat}.json"]) for repeat in range(REPEATS)]
    best = min(usages, key=lambda usage: usage.elapsed_seconds)
    cost = f"{best.elapsed_seconds:5.2f} s, {best.peak_bytes / MIB:4.0f} MiB"
    show(f"   {total:7,} partitions, {per_topic:2} per topic: {cost}")
    return best


def run(options: Options, _rows: Sequence[str]) -> Iterator[Record]:
    for program in options.programs:
        show(
            f"== import: {program.label}, best of {REPEATS}; target: {LARGE:,} partitions in {TARGET_SECONDS} s and "
            f"{TARGET_GIB} GiB, and at most {TARGET_GROWTH} times the cost of {SMALL:,}"
        )
        for per_topic in (50, 1):
            small, large = (fastest_import(program, total, per_topic) for total in (SMALL, LARGE))
            slower, larger = large.elapsed_seconds / small.elapsed_seconds, large.peak_bytes / small.peak_bytes
            within_limits = large.elapsed_seconds <= TARGET_SECONDS and large.peak_bytes <= TARGET_GIB * GIB
            is_met = within_limits and max(slower, larger) <= TARGET_GROWTH
            show(f"   {slower:.1f} times the time, {larger:.1f} times the memory: {met(is_met)}")
            yield {
                "program": program.label,
                "partitions_per_topic": per_topic,
                "elapsed_seconds": large.elapsed_seconds,
                "peak_mib": large.peak_bytes / MIB,
                "time_ratio": slower,
                "memory_ratio": larger,
                "met": is_met,
            }
