#!/usr/bin/env python3
"""Measures the CPU time and peak memory of `kraftsim incident`, and compares them with their limits.

`reading` has 1 GB of logs that repeat a real rolling restart, so they have far more events than most clusters'.
`growth` compares 3,000 and 30,000 events of each kind. `replays` tests the explanations of the recorded incidents.
"""

from __future__ import annotations

import argparse
import datetime
import gzip
import io
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

ARCHIVE = Path(__file__).resolve().parents[1] / "tests/sim/ops/incident/incidents.tar.xz"
INCIDENT = "4.1.1-combined-roll"
STAMP = re.compile(r"^\[2026-12-27 00:(?=1)", re.MULTILINE)
EPOCH = re.compile(r"(epoch[= ])(1[56])\b")
SLOWDOWN, MEMORY_MIB, GROWTH, REPLAY_SECONDS = 1.25, 128, 12, 5
PARTITION, CONTROLLER = "INFO [Partition orders-0 broker=1]", "INFO [QuorumController id=1]"
EVENTS = {
    "ISR shrinks": [
        (0, PARTITION + " Shrinking ISR from 1,2,3 to 1,3. Leader:"),
        (0, PARTITION + " ISR updated to 1,3 (under-min-isr) and version updated to {n}"),
        (5, PARTITION + " ISR updated to 1,3,2  and version updated to {n}"),
    ],
    "fencings": [
        (0, CONTROLLER + " Fencing broker 2 because its session has timed out."),
        (5, CONTROLLER + " The request from broker 2 to unfence has been granted."),
    ],
    "elections": [
        (0, "INFO [RaftManager id={node}] Become candidate due to fetch timeout"),
        (0, "INFO [RaftManager id={node}] Completed transition to CandidateState(localId={node}, epoch={n})"),
        (1, "INFO [RaftManager id={node}] Completed transition to Leader(localId={node}, epoch={n})"),
    ],
    "restarts": [
        (0, "INFO [BrokerServer id={node}] Transition from STARTED to SHUTTING_DOWN"),
        (5, "INFO [BrokerServer id={node}] Transition from SHUTDOWN to STARTING"),
        (9, "INFO [KafkaRaftServer nodeId={node}] Kafka Server started"),
    ],
    "session timeouts": [
        (0, "WARN Client session timed out, have not heard from server in 60000ms for session id 0x{n}"),
        (1, "INFO Session establishment complete on server z, session id = 0x{n}, negotiated timeout = 18000"),
        (2, "INFO Registered broker {node} at path /brokers/ids/{node}, czxid (broker epoch): {n}"),
    ],
    "refused connections": [
        (seconds, "WARN [ReplicaFetcher replicaId=1, leaderId=2] Connection to node 2 (k) could not be established")
        for seconds in (0, 20, 40)
    ],
    "errors": [(0, "ERROR [KafkaServer id=1] Request {n} failed"), (1, "INFO [KafkaServer id=1] started")],
}


def as_json(text: str) -> str:
    records = (record.partition("] ") for record in text[1:].split("\n["))
    return "".join(json.dumps({"@timestamp": time, "message": message}) + "\n" for time, _, message in records)


def write_logs(folder: Path, size: int, layout: Callable[[str], str], compress: bool) -> None:
    texts: dict[str, str] = {}
    with tarfile.open(ARCHIVE) as archive:
        for member in archive:
            file = archive.extractfile(member)
            if file and member.name.startswith(INCIDENT) and member.name.endswith(".log"):
                texts[member.name] = file.read().decode()
    copies = size // sum(len(layout(text)) for text in texts.values()) + 1
    for name, text in texts.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        output: io.TextIOBase = gzip.open(path, "wt", compresslevel=1) if compress else path.open("w")  # noqa: SIM115
        with output:
            for copy in range(copies):
                hour = datetime.datetime(2026, 1, 1) + datetime.timedelta(hours=copy)
                later = STAMP.sub(f"[{hour:%Y-%m-%d %H}:", text)
                output.write(layout(EPOCH.sub(rf"\g<1>{copy + 1}\2", later)))


def events(kind: str, count: int) -> Iterator[str]:
    """The lines of `count` events of one kind, five minutes apart."""
    for number in range(count):
        for seconds, text in EVENTS[kind]:
            at = datetime.datetime(2026, 1, 1) + datetime.timedelta(minutes=5 * number, seconds=seconds)
            yield f"[{at},000] {text.format(n=number + 1, node=number % 3 + 1)}\n"


def measure(program: str, *arguments: str | Path) -> tuple[float, float]:
    """CPU seconds and peak MiB."""
    child = subprocess.Popen([program, "incident", *arguments, "--quiet"], stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(child.pid, 0)
    if os.waitstatus_to_exitcode(status) not in (0, 4):
        raise SystemExit(f"{program} failed on {arguments[0]}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def check(label: str, value: float, limit: float) -> bool:
    print(f"{label}: {value:.2f} (limit {limit})", flush=True)
    return value <= limit


def reading(arguments: argparse.Namespace) -> Iterator[bool]:
    for name, layout, compress in (("stock layout", str, False), ("gzip", str, True), ("JSON", as_json, False)):
        with tempfile.TemporaryDirectory() as folder:
            write_logs(Path(folder), arguments.bytes, layout, compress)
            programs = [arguments.program, *([arguments.base] if arguments.base else [])]
            rounds = [[measure(each, folder) for each in programs] for _ in range(arguments.rounds)]
        seconds = [min(each[0] for each in runs) for runs in zip(*rounds, strict=True)]
        yield check(f"{name}, {seconds[0]:.1f} CPU seconds, MiB", rounds[0][0][1], MEMORY_MIB)
        if arguments.base:
            yield check(f"{name}, CPU time relative to the base", seconds[0] / seconds[1], SLOWDOWN)


def growth(arguments: argparse.Namespace) -> Iterator[bool]:
    for kind in EVENTS:
        with tempfile.TemporaryDirectory() as folder:
            paths = [Path(folder) / f"{name}.log" for name in ("few", "many")]
            for path, count in zip(paths, (3000, 30000), strict=True):
                path.write_text("".join(events(kind, count)))
            rounds = [[measure(arguments.program, path)[0] for path in paths] for _ in range(arguments.rounds)]
        few, many = (min(runs) for runs in zip(*rounds, strict=True))
        yield check(f"ten times the {kind}, {many:.1f} CPU seconds, relative CPU time", many / few, GROWTH)
        yield check(f"3,000 {kind} with their replays, CPU seconds", few, REPLAY_SECONDS)


def replays(arguments: argparse.Namespace) -> Iterator[bool]:
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["tar", "-xf", ARCHIVE, "-C", folder], check=True)
        seconds = {path.name: measure(arguments.program, path)[0] for path in Path(folder).iterdir()}
    slowest = max(seconds, key=lambda name: seconds[name])
    yield check(f"the slowest recording with its replays, {slowest}, CPU seconds", seconds[slowest], REPLAY_SECONDS)


def main() -> int:
    parts = {"reading": reading, "growth": growth, "replays": replays}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--base", help="another build, which reads the same logs in alternation")
    parser.add_argument("--only", choices=parts)
    parser.add_argument("--bytes", type=int, default=10**9)
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    results = [each for name, part in parts.items() if arguments.only in (None, name) for each in part(arguments)]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
