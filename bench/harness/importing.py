"""Checks that the time and memory of `kraftsim import` grow linearly with the number of partitions and brokers."""

from __future__ import annotations

import json
import tempfile
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path

from .options import Options
from .output import Record, met, show
from .process import GIB, MIB, Usage, measure
from .programs import Program

SMALL, LARGE = 20_000, 200_000
BROKERS = 30
FEW_BROKERS, MANY_BROKERS = 1000, 9995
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


def write_strimzi_cluster(path: Path, brokers: int) -> None:
    def resource(kind: str, name: str, **spec: object) -> str:
        metadata = {"name": name, "labels": {"strimzi.io/cluster": "large"}}
        return json.dumps({"apiVersion": "kafka.strimzi.io/v1beta2", "kind": kind, "metadata": metadata, "spec": spec})

    listener = {"name": "plain", "port": 9092, "type": "internal", "tls": False}
    resources = [resource("Kafka", "large", kafka={"version": "4.1.0", "listeners": [listener]})]
    storage = {"type": "persistent-claim", "size": "100Gi"}
    for role, count in (("broker", brokers), ("controller", 3)):
        resources.append(resource("KafkaNodePool", role, replicas=count, roles=[role], storage=storage))
    path.write_text("".join(f"---\n{text}\n" for text in resources))


def fastest_import(program: Program, label: str, write: Callable[[Path], None]) -> Usage:
    with tempfile.TemporaryDirectory() as folder:
        description = Path(folder, "input")
        write(description)
        command = [program.path, "import", str(description), "--out"]
        usages = [measure([*command, f"{folder}/{repeat}.json"]) for repeat in range(REPEATS)]
    best = min(usages, key=lambda usage: usage.elapsed_seconds)
    cost = f"{best.elapsed_seconds:5.2f} s, {best.peak_bytes / MIB:4.0f} MiB"
    show(f"   {label}: {cost}")
    return best


def growth(program: Program, small: Usage, large: Usage) -> Record:
    slower, larger = large.elapsed_seconds / small.elapsed_seconds, large.peak_bytes / small.peak_bytes
    within_limits = large.elapsed_seconds <= TARGET_SECONDS and large.peak_bytes <= TARGET_GIB * GIB
    is_met = within_limits and max(slower, larger) <= TARGET_GROWTH
    show(f"   {slower:.1f} times the time, {larger:.1f} times the memory: {met(is_met)}")
    return {
        "program": program.label,
        "elapsed_seconds": large.elapsed_seconds,
        "peak_mib": large.peak_bytes / MIB,
        "time_ratio": slower,
        "memory_ratio": larger,
        "met": is_met,
    }


def run(options: Options, _rows: Sequence[str]) -> Iterator[Record]:
    for program in options.programs:
        show(
            f"== import: {program.label}, best of {REPEATS}; target: {LARGE:,} partitions in {TARGET_SECONDS} s and "
            f"{TARGET_GIB} GiB, and at most {TARGET_GROWTH} times the cost of {SMALL:,}"
        )
        for per_topic in (50, 1):
            write = partial(write_topics_description, per_topic=per_topic)
            small, large = (
                fastest_import(program, f"{total:7,} partitions, {per_topic:2} per topic", partial(write, total=total))
                for total in (SMALL, LARGE)
            )
            yield {"partitions_per_topic": per_topic, **growth(program, small, large)}
        small, large = (
            fastest_import(program, f"{brokers:7,} brokers", partial(write_strimzi_cluster, brokers=brokers))
            for brokers in (FEW_BROKERS, MANY_BROKERS)
        )
        yield {"brokers": MANY_BROKERS, **growth(program, small, large)}
