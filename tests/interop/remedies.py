#!/usr/bin/env python3
"""Breaks a Kafka 4.1.1 cluster, applies the remedy that `quorum describe` prints for its files, and sees it recover.

These remedies edit files or listeners, which a simulation cannot express.
"""

from __future__ import annotations

import re
import tempfile
from pathlib import Path

from kafka import Kafka, port
from kafka_host import KafkaHost, kraftsim, wait_for, write_properties

CLUSTER_ID = "-MCL8kv1SWm87L_Md-I2hg"  # begins with a dash, like one in 64 ids of migrated clusters
VOTERS, BROKER = (1, 2, 3), 4
VOTERS_KEY, SERVERS_KEY = "controller.quorum.voters", "controller.quorum.bootstrap.servers"
CLIENT = f"--bootstrap-server 127.0.0.1:{port(BROKER)}"


class Cluster:
    def __init__(self, host: KafkaHost, folder: Path, dynamic: bool):
        self.host, self.folder, self.dynamic = host, folder, dynamic
        initial = ",".join(f"{node}@127.0.0.1:{port(node)}:{str(node) * 21}A" for node in VOTERS)
        for node in VOTERS:
            self.format(node, f"--initial-controllers {initial}" if dynamic else "")
            self.start(node)
        self.recovers(*VOTERS)

    def disk(self, node: int) -> Path:
        return self.folder / f"node-{node}/data"

    def configure(self, node: int, changes: dict[str, object] | None = None) -> Path:
        self.disk(node).mkdir(parents=True, exist_ok=True)
        settings = {
            "process.roles": "broker" if node == BROKER else "controller",
            "node.id": node,
            "log.dirs": self.disk(node),
            "listeners": f"{'PLAINTEXT' if node == BROKER else 'CONTROLLER'}://127.0.0.1:{port(node)}",
            "controller.listener.names": "CONTROLLER",
            "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
            "log.cleaner.dedupe.buffer.size": 2 << 20,
            SERVERS_KEY: ",".join(f"127.0.0.1:{port(voter)}" for voter in VOTERS) if self.dynamic else None,
            VOTERS_KEY: None if self.dynamic else ",".join(f"{voter}@127.0.0.1:{port(voter)}" for voter in VOTERS),
        }
        return write_properties(self.disk(node).with_name("server.properties"), settings | (changes or {}))

    def format(self, node: int, options: str = "", cluster_id: str = CLUSTER_ID) -> None:
        self.host.tool(f"kafka-storage.sh format --cluster-id={cluster_id} --config {self.configure(node)} {options}")

    def start(self, node: int, changes: dict[str, object] | None = None) -> None:
        self.host.send("start", node, self.configure(node, changes))

    def stop(self, *nodes: int) -> None:
        for node in nodes:
            self.host.send("stop", node)

    def restart(self, node: int, changes: dict[str, object] | None = None) -> None:
        self.stop(node)
        self.start(node, changes)

    def move_aside(self, path: Path) -> Path:
        return path.rename(Path(tempfile.mkdtemp(dir=self.folder)) / path.name)

    def log_size(self, node: int) -> int:
        return sum(path.stat().st_size for path in self.disk(node).glob("__cluster_metadata-0/*.log"))

    def describe(self) -> str:
        return kraftsim("quorum", "describe", *self.folder.glob("node-*/*")).stderr

    def printed_remedy(self, name: str) -> str:
        output = self.describe()
        found = re.search(rf"only if: .+\n +fix: (.+) \[{name}\]", output)
        assert found, f"expected {name}, got:\n{output}"
        print(f"applying {name}", flush=True)
        return found[1]

    def replicates(self, node: int, batches: int = 2) -> None:
        """An active controller appends a NoOpRecord twice a second."""
        sizes = set()
        wait_for(f"node {node} replicates", lambda: sizes.add(self.log_size(node)) or len(sizes) > batches)

    def is_excluded(self, node: int) -> None:
        before = self.log_size(node)
        self.replicates(1, batches=8)
        assert self.log_size(node) == before

    def recovers(self, *nodes: int) -> None:
        for node in nodes:
            self.host.wait_for_status(node, "started")
            self.replicates(node)
        assert "problem:" not in self.describe(), self.describe()

    def commits_without(self, node: int) -> None:
        """Shows that both other controllers vote."""
        self.stop(node)
        watermarks = set()

        def advances() -> bool:
            watermarks.add(re.search(r"HighWatermark:\s+(\S+)", self.quorum_tool("describe --status"))[1])
            return len(watermarks) > 2

        wait_for(f"the quorum commits without node {node}", advances)
        self.start(node)
        self.recovers(node)

    def quorum_tool(self, command: str) -> str:
        return self.host.tool(f"kafka-metadata-quorum.sh --bootstrap-controller 127.0.0.1:{port(1)} {command}")


def refused_configurations(cluster: Cluster) -> None:
    for key, wrong, right in (("auto.leader.rebalance.enable", 1, "true"), ("replica.fetch.wait.max.ms", 40000, 30000)):
        cluster.restart(3, {key: wrong})
        cluster.host.wait_for_status(3, f"failed.*{key}")
        cluster.printed_remedy("correct-config")
        cluster.restart(3, {key: right, "metadata.max.retention.bytes": -1})
        cluster.recovers(3)
    for line in ("log.retention.hours=0", "queued.max.request.bytes=1", "connections.max.idle.ms=100"):
        path = cluster.configure(3, dict([line.split("=")]))
        try:
            cluster.host.send("validate", path)
        except RuntimeError:
            cluster.printed_remedy("correct-config")
        else:
            raise AssertionError(f"Kafka accepts {line}")


def wrong_node_id(cluster: Cluster) -> None:
    cluster.restart(3, {"node.id": 2})
    cluster.host.wait_for_status(3, "failed.*node id")
    cluster.restart(3, {"node.id": re.search(r"node.id=(\d+)", cluster.printed_remedy("restore-node-id"))[1]})
    cluster.recovers(3)


def no_controller_addresses(cluster: Cluster) -> None:
    cluster.restart(3, {VOTERS_KEY: None, SERVERS_KEY: None})
    cluster.host.wait_for_status(3, "failed.*controller.quorum")
    if cluster.dynamic:
        cluster.printed_remedy("set-bootstrap-servers")
    else:
        cluster.printed_remedy("restore-voters")
    cluster.restart(3)
    cluster.recovers(3)


def voters_share_an_address(cluster: Cluster) -> None:
    cluster.stop(*VOTERS)
    for node in VOTERS:
        cluster.start(node, {VOTERS_KEY: ",".join(f"{voter}@127.0.0.1:{port(node)}" for voter in VOTERS)})
    log = cluster.folder.with_name("host.log")
    before = log.read_text().count("transition to Prospective")
    sizes = [cluster.log_size(node) for node in VOTERS]
    wait_for("elections fail", lambda: log.read_text().count("transition to Prospective") > before + 5)
    assert sizes == [cluster.log_size(node) for node in VOTERS]
    assert "stop all controllers before starting any" in cluster.printed_remedy("correct-voter-addresses")
    cluster.stop(*VOTERS)
    for node in VOTERS:
        cluster.start(node)
    cluster.recovers(*VOTERS)


def wrong_listener_protocol(cluster: Cluster) -> None:
    cluster.restart(3, {"listener.security.protocol.map": "CONTROLLER:SSL"})
    cluster.is_excluded(3)
    cluster.printed_remedy("align-controller-listener")
    cluster.restart(3)
    cluster.recovers(3)


def edited_cluster_id(cluster: Cluster) -> None:
    cluster.stop(3)
    meta = cluster.disk(3) / "meta.properties"
    meta.write_text(meta.read_text().replace(CLUSTER_ID, "another"))
    cluster.start(3)
    cluster.is_excluded(3)
    right = re.search(r"cluster.id=(\S+)", cluster.printed_remedy("restore-cluster-id"))[1]
    cluster.stop(3)
    meta.write_text(meta.read_text().replace("another", right))
    cluster.start(3)
    cluster.recovers(3)


def format_as_printed(cluster: Cluster) -> None:
    command = re.search(r"run (.* --config) ", cluster.printed_remedy("format-empty-node"))[1]
    cluster.stop(3)
    cluster.move_aside(cluster.disk(3))
    cluster.host.tool(f"{command} {cluster.configure(3)} {'--no-initial-controllers' if cluster.dynamic else ''}")
    cluster.start(3)
    cluster.replicates(3)


def formatted_for_another_cluster(cluster: Cluster) -> None:
    cluster.stop(3)
    cluster.move_aside(cluster.disk(3))
    cluster.format(3, cluster_id="another")
    cluster.start(3)
    cluster.is_excluded(3)
    format_as_printed(cluster)
    cluster.commits_without(2)


def replaced_disk(cluster: Cluster) -> None:
    cluster.stop(3)
    cluster.move_aside(cluster.disk(3))
    cluster.start(3)
    cluster.host.wait_for_status(3, "failed.*meta.properties")
    format_as_printed(cluster)
    cluster.quorum_tool(re.search(r"remove-controller [^;]+", cluster.printed_remedy("replace-voter"))[0])
    wait_for("node 3 is added", lambda: cluster.quorum_tool(f"--command-config {cluster.configure(3)} add-controller"))
    cluster.commits_without(2)


def majority_of_disks_replaced(cluster: Cluster) -> None:
    cluster.stop(2, 3)
    previous = {node: cluster.move_aside(cluster.disk(node)) for node in (2, 3)}
    for node in previous:
        cluster.format(node, "--no-initial-controllers")
    assert "previous disk" in cluster.printed_remedy("restore-majority")
    assert "[replace-voter]" not in cluster.describe()
    for node, disk in previous.items():
        cluster.move_aside(cluster.disk(node))
        disk.rename(cluster.disk(node))
        cluster.start(node)
        cluster.replicates(node)
    cluster.recovers(*VOTERS)


def corrupt_and_refetch(cluster: Cluster, node: int) -> None:
    cluster.stop(node)
    segment = min(cluster.disk(node).glob("__cluster_metadata-0/*.log"))
    content = bytearray(segment.read_bytes())
    content[70] ^= 1  # in the first record
    segment.write_bytes(content)
    cluster.move_aside(Path(re.search(r"move only (\S+)", cluster.printed_remedy("refetch-metadata"))[1]))
    cluster.start(node)
    cluster.recovers(node)


def corrupt_voter(cluster: Cluster) -> None:
    corrupt_and_refetch(cluster, 3)
    cluster.commits_without(2)


def overridden_min_isr_and_corrupt_broker(cluster: Cluster) -> None:
    def topic_has(text: str) -> None:
        wait_for(f"the topic has {text}", lambda: text in cluster.host.tool(f"kafka-topics.sh {CLIENT} --describe"))

    cluster.format(BROKER)
    cluster.start(BROKER, {"min.insync.replicas": 2})
    cluster.recovers(BROKER)
    cluster.host.tool(f"kafka-topics.sh {CLIENT} --create --topic orders")
    topic_has("min.insync.replicas=1")
    cluster.host.tool(cluster.printed_remedy("set-cluster-min-isr").removeprefix("run ") + " " + CLIENT)
    topic_has("min.insync.replicas=2")
    assert "warning:" not in cluster.describe()

    client = f"bootstrap.servers=127.0.0.1:{port(BROKER)}"
    produce = f"--topic orders --num-records 7 --record-size 9 --throughput -1 --producer-props {client}"
    cluster.host.send("tool", "org.apache.kafka.tools.ProducerPerformance", *produce.split())
    corrupt_and_refetch(cluster, BROKER)
    offsets = ("tool", "org.apache.kafka.tools.GetOffsetShell", *CLIENT.split())
    wait_for("the broker still has its records", lambda: "orders:0:7" in cluster.host.send(*offsets))
    cluster.stop(BROKER)


STATIC = (
    refused_configurations,
    wrong_node_id,
    no_controller_addresses,
    voters_share_an_address,
    wrong_listener_protocol,
    formatted_for_another_cluster,
    corrupt_voter,
    overridden_min_isr_and_corrupt_broker,
)
DYNAMIC = (no_controller_addresses, edited_cluster_id, corrupt_voter, replaced_disk, majority_of_disks_replaced)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, Kafka(Path(folder), VOTERS) as kafka:
        host = KafkaHost(kafka)
        try:
            host.check_key_table()
            for name, cases in (("static", STATIC), ("dynamic", DYNAMIC)):
                cluster = Cluster(host, kafka.folder / name, dynamic=cases is DYNAMIC)
                for case in cases:
                    print(f"---- {name} quorum: {case.__name__}", flush=True)
                    case(cluster)
                cluster.stop(*VOTERS)
        except AssertionError, RuntimeError:
            kafka.show_logs()
            raise


if __name__ == "__main__":
    main()
