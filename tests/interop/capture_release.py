#!/usr/bin/env python3
"""Runs a small cluster of Kafka 4.3 or later on loopback and saves its directories for newer_releases.tar.xz.

Usage: capture_release.py RELEASE FOLDER. README.md describes the cluster.
"""

from __future__ import annotations

import shutil
import sys
import tempfile
import time
from pathlib import Path

from kafka import Kafka, port
from kafka_host import KafkaHost, wait_for, write_properties

COMBINED, OBSERVER, BROKER = 1, 2, 3
ROLES = {COMBINED: "broker,controller", OBSERVER: "controller", BROKER: "broker"}
FORMAT_OPTIONS = {COMBINED: "--standalone", OBSERVER: "--no-initial-controllers", BROKER: ""}
TOOLS = "org.apache.kafka.tools"
SERVER = f"--bootstrap-server 127.0.0.1:{port(10 + COMBINED)}"


def configure(folder: Path, node: int) -> Path:
    listeners = {
        "controller": f"CONTROLLER://127.0.0.1:{port(node)}",
        "broker": f"PLAINTEXT://127.0.0.1:{port(10 + node)}",
    }
    settings: dict[str, object] = {
        "process.roles": ROLES[node],
        "node.id": node,
        "listeners": ",".join(listeners[role] for role in ROLES[node].split(",")),
        "controller.listener.names": "CONTROLLER",
        "controller.quorum.bootstrap.servers": f"127.0.0.1:{port(COMBINED)}",
        "log.dirs": f"{folder}/node-{node}" + (f",{folder}/cordoned" if node == BROKER else ""),
        "log.cleaner.dedupe.buffer.size": 2 << 20,
        "metadata.max.idle.interval.ms": 5000,
        # The combined node keeps only its zero checkpoint and its log; the broker also has snapshots.
        "metadata.log.max.snapshot.interval.ms": 5000 if node == BROKER else None,
    }
    return write_properties(folder / f"{node}.properties", settings)


def save(kafka: Kafka, host: KafkaHost, node: int, target: Path) -> None:
    """Copies the metadata of a node, with the output of kafka-dump-log for each file of records."""
    unneeded = shutil.ignore_patterns("orders-*", "payments-*", ".lock", "*index", "*.snapshot")
    shutil.copytree(kafka.folder / f"node-{node}", target, ignore=unneeded)
    for file in [*target.rglob("*.log"), *target.rglob("*.checkpoint")]:
        dump = host.send("tool", f"{TOOLS}.DumpLogSegments", "--cluster-metadata-decoder", "--files", file)
        Path(f"{file}.dump.txt").write_text(dump.replace(f"{target}/", "") + "\n")


def capture(kafka: Kafka, release: str, target: Path) -> None:
    host = KafkaHost(kafka)
    for node in ROLES:
        settings = configure(kafka.folder, node)
        host.tool(f"kafka-storage.sh format -c {settings} -t 5L6g3nShT-eMCtK--X86sw {FORMAT_OPTIONS[node]}")
        save(kafka, host, node, target / f"node-{node}-as-formatted")
        host.send("start", node, settings)
    for node in ROLES:
        host.wait_for_status(node, "started")
    topics = f"kafka-topics.sh {SERVER} --create --replication-factor 2"
    wait_for("two brokers", lambda: host.tool(f"{topics} --topic orders --partitions 3 --config min.insync.replicas=2"))
    host.tool(f"{topics} --topic payments --partitions 2")
    is_4_3 = release.startswith("4.3.")
    cordon = (
        f"--bootstrap-server 127.0.0.1:{port(10 + BROKER)} --alter --entity-type brokers --entity-name {BROKER} "
        f"--add-config cordoned.log.dirs={kafka.folder}/cordoned"
    )
    host.send("tool", "kafka.admin.ConfigCommand" if is_4_3 else f"{TOOLS}.ConfigCommand", *cordon.split())
    host.send("stop", OBSERVER)
    if not is_4_3:
        host.send("tool", f"{TOOLS}.ClusterTool", "unregister-controller", *SERVER.split(), "--id", OBSERVER)
    time.sleep(15)  # for a heartbeat with the cordoned directory, and a snapshot after it
    kafka.kill(0)  # a clean shutdown would fence the brokers
    host = KafkaHost(kafka)
    for node in (COMBINED, BROKER):
        save(kafka, host, node, target / f"node-{node}")


def main(release: str, target: str) -> None:
    with tempfile.TemporaryDirectory(prefix="kafka-") as folder, Kafka(Path(folder), (), release) as kafka:
        try:
            capture(kafka, release, Path(target).resolve() / f"kafka-{release}")
        except AssertionError, RuntimeError:
            kafka.show_logs()
            raise


if __name__ == "__main__":
    main(*sys.argv[1:])
