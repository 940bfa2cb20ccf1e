#!/usr/bin/env python3
"""Two of Kafka's controllers and one of core/node are a quorum: they elect, replicate, and survive a kill of any one.

Node 3 is ours (tests/interop/controller). Each node in turn is killed and started again; the others must go on, and the one
that returns must catch up. Logs are compared batch by batch, with their checksums: all must hold the same bytes.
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
CONTROLLER = os.environ.get("KRAFTSIM_CONTROLLER", str(ROOT / "build/release/interop_controller"))
NODES, OURS = (1, 2, 3), 3
CLUSTER_ID = "AAAAAAAAAAAAAAAAAAAAAQ"


class Quorum:
    def __init__(self, kafka: Kafka):
        self.kafka = kafka
        for node in NODES:
            if node != OURS:
                kafka.run("kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c",
                          kafka.settings(node, self.log_dir(node)))

    def log_dir(self, node: int) -> Path:
        return self.kafka.folder / f"disk-{node}"

    def start(self, node: int) -> None:
        if node != OURS:
            return self.kafka.start(node, self.kafka.folder / f"{node}.properties")
        ports = ",".join(str(port(each)) for each in NODES)
        with (self.kafka.folder / f"{node}.log").open("a") as log:
            self.kafka.nodes[node] = subprocess.Popen(
                [CONTROLLER, str(node), ports, self.log_dir(node), CLUSTER_ID], stdout=log, stderr=log)

    def batches(self, node: int) -> list[str]:
        """"<first offset>-<last offset>@<epoch> <checksum>" of what its log holds."""
        log = max(self.log_dir(node).glob("__cluster_metadata-0/*.log"), default=None)
        if log is None:
            return []
        dumped = subprocess.run([KRAFTSIM, "log", "dump", log], capture_output=True, text=True).stdout
        return [f"{first}-{last}@{epoch} {checksum}" for first, last, epoch, checksum in re.findall(
            r"^baseOffset: (\d+) lastOffset: (\d+) .*partitionLeaderEpoch: (\d+) .* crc: (\d+)", dumped, re.M)]

    def epoch(self, nodes: list[int]) -> int:
        """The newest in which all of them have records."""
        last = [self.batches(node)[-1:] for node in nodes]
        return min((int(re.search(r"@(\d+)", batch[0])[1]) if batch else 0) for batch in last)

    def agree(self, nodes: list[int]) -> bool:
        """They have the same log and it grows: a leader commits something every half second."""
        logs = [self.batches(node) for node in nodes]
        shortest = min(map(len, logs))
        return shortest > 0 and all(log[:shortest] == logs[0][:shortest] for log in logs) \
            and max(map(len, logs)) - shortest < 5


def main() -> int:
    with tempfile.TemporaryDirectory() as name, Kafka(Path(name), NODES) as kafka:
        quorum = Quorum(kafka)

        def go_on(nodes: list[int], what: str) -> bool:
            """More is committed, and they have the same log."""
            length = len(quorum.batches(nodes[0]))
            return eventually(what, lambda: len(quorum.batches(nodes[0])) > length + 3 and quorum.agree(nodes))

        for node in NODES:
            quorum.start(node)
        good = go_on(list(NODES), "the three elect a leader and have one log")
        for victim in NODES:
            kafka.kill(victim)
            good = good and go_on([node for node in NODES if node != victim], f"without node {victim} the others go on")
            quorum.start(victim)
            good = good and go_on(list(NODES), f"node {victim} catches up")
        # Node 1 misses something, then node 2 dies: nobody but ours can be elected (Raft §5.4.1).
        kafka.kill(1)
        good = good and go_on([2, OURS], "without node 1 the others go on")
        kafka.kill(2)
        quorum.start(1)
        good = good and go_on([1, OURS], f"node {OURS}, ours, leads one that was behind")
        led = re.findall(r"-> leader e(\d+)", (kafka.folder / f"{OURS}.log").read_text())
        good = good and int(led[-1] if led else 0) == quorum.epoch([1, OURS])
        print(f"{'ok' if good else 'NOT OK'}  it was elected in epochs {', '.join(led) or '(none)'}; the last is "
              f"{quorum.epoch([1, OURS])}")
        if not good:
            kafka.show_logs()
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
