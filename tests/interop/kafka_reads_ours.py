#!/usr/bin/env python3
"""Real Kafka goes on where a simulated cluster ended: its tools read every file, and its nodes start on them.

A scenario is run, and what its nodes' disks hold is written out as Kafka's log directories. Kafka 4.1.1's own
DumpLogSegments must print of each file what `kraftsim log dump` prints. Then three real controllers and a broker start
on the directories; they must elect a leader in a later epoch, know every topic, and make a new one.
"""
from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka import ROOT, Kafka, eventually, port

KRAFTSIM = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
CONTROLLERS, BROKER = (1, 2, 3), 101


def ours(*arguments: object) -> str:
    return subprocess.run([KRAFTSIM, *arguments], check=True, capture_output=True, text=True).stdout


def dumps_are_equal(kafka: Kafka, files: list[Path]) -> bool:
    names = ",".join(map(str, files))
    theirs = kafka.run("kafka.tools.DumpLogSegments", "--cluster-metadata-decoder", "--files", names).splitlines()
    own = ours("log", "dump", *files).splitlines()
    print(f"{'ok' if theirs == own else 'NOT OK'}  Kafka's dump of {len(files)} files has {len(theirs)} lines, "
          f"{'as ours' if theirs == own else 'and ours differs'}")
    for their_line, our_line in zip(theirs, own):
        if their_line != our_line:
            print(f"    theirs: {their_line}\n    ours:   {our_line}")
            break
    return theirs == own


def topics_in(dumped: str) -> list[str]:
    created = dict(re.findall(r'"TOPIC_RECORD",.*"name":"(.*?)","topicId":"(.*?)"', dumped))
    removed = set(re.findall(r'"REMOVE_TOPIC_RECORD",.*"topicId":"(.*?)"', dumped))
    return [name for name, topic_id in created.items() if topic_id not in removed]


def later_leader(kafka: Kafka, epoch: int) -> bool:
    status = kafka.run("org.apache.kafka.tools.MetadataQuorumCommand", "--bootstrap-controller",
                       f"127.0.0.1:{port(1)}", "describe", "--status")
    found = re.search(r"LeaderEpoch:\s+(\d+)", status)
    return found is not None and int(found[1]) > epoch


def topics(kafka: Kafka, new: str) -> list[str]:
    """All that the broker lists, once there is a new one."""
    broker = ("--bootstrap-server", f"127.0.0.1:{port(BROKER)}")
    kafka.run("org.apache.kafka.tools.TopicCommand", *broker, "--create", "--if-not-exists", "--topic", new)
    return sorted(kafka.run("org.apache.kafka.tools.TopicCommand", *broker, "--list").split())


def main() -> int:
    with tempfile.TemporaryDirectory() as name, Kafka(Path(name), CONTROLLERS) as kafka:
        disks = Path(name) / "disks"
        ours("run", ROOT / "tests/interop/cluster.json", "--log-dirs", disks, "--quiet")
        good = dumps_are_equal(kafka, sorted(file for file in disks.rglob("*") if file.suffix in (".log", ".checkpoint")))
        log = ours("log", "dump", max((disks / "controller-1").rglob("*.log")))
        epoch = int(re.findall(r"partitionLeaderEpoch: (\d+)", log)[-1])
        wanted = sorted([*topics_in(log), "made-by-kafka"])
        for node in CONTROLLERS:
            kafka.start(node, kafka.settings(node, disks / f"controller-{node}"))
        kafka.start(BROKER, kafka.settings(BROKER, disks / "broker-1", "broker"))
        good &= eventually(f"the controllers elect a leader after epoch {epoch}", lambda: later_leader(kafka, epoch))
        good &= eventually(f"a broker makes a topic and lists it with our {len(wanted) - 1}",
                           lambda: topics(kafka, "made-by-kafka") == wanted)
        if not good:
            kafka.show_logs()
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
