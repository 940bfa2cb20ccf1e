"""A Kafka cluster, independent of the files that describe it."""

from __future__ import annotations

from dataclasses import dataclass, field
from itertools import zip_longest
from typing import NamedTuple

OFFSETS, TRANSACTIONS = "__consumer_offsets", "__transaction_state"
CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qg"
# The features that each format can express. "config": complete Kafka configurations; "declared": topics as requests.
FEATURES = {
    "properties": "config placement racks hosts",
    "compose": "config placement racks image cluster_id storage grace",
    "statefulset": "config placement racks image cluster_id storage grace probes roll manifest",
    "strimzi": "declared racks zookeeper_racks storage grace",
    "confluent": "declared racks zookeeper_racks grace",
    "scenario": "racks zookeeper_racks hosts cluster_id storage grace probes acks",
}


def zone(index: int, racks: int) -> str:
    return f"zone-{'abcdefghi'[index % racks]}" if racks else ""


class Probe(NamedTuple):
    delay: int
    period: int
    failures: int
    port: int | None = None  # None: the broker's port, or else the node's own


class Node(NamedTuple):
    pool: str  # "zookeeper", "controller" (also for combined nodes) or "broker"
    ordinal: int
    id: int
    roles: str
    racks: int  # over which its pool is spread
    rack: str


@dataclass
class Topic:
    name: str
    partitions: int
    replication: int
    min_isr: int = 0  # 0: the brokers' value applies
    replicas: list[list[int]] = field(default_factory=list)


@dataclass
class Cluster:
    format: str
    release: tuple[int, ...]
    mode: str  # "zookeeper", "dedicated" or "combined"; in the last, the first brokers are also the voters
    voters: int
    brokers: int
    first_id: int = 0
    dynamic: bool = False
    broker_racks: int = 0
    voter_racks: int = 0
    shared_host: str = ""  # a pool of which a majority runs on one host
    topics: list[Topic] = field(default_factory=list)
    settings: dict[str, str] = field(default_factory=dict)  # of all Kafka nodes; an empty value removes the key
    overrides: dict[tuple[str, int], dict[str, str]] = field(default_factory=dict)  # by pool and ordinal
    ephemeral_voters: bool = False
    acks: str = "all"
    profile: str = "lan"
    supervisor: str = "kubernetes"
    grace: int = 30
    readiness: bool = True
    min_ready: int = 0
    ready_delay: int = 0  # initialDelaySeconds of the readiness probe
    liveness: Probe | None = None
    startup: Probe | None = None
    pod_management: str = "Parallel"
    max_unavailable: int = 1
    publish_not_ready: bool = True

    @property
    def kraft(self) -> bool:
        return self.mode != "zookeeper"

    def has(self, traits: str) -> bool:
        """Whether all these words apply: features of the format, the mode, or a property listed here."""
        features = FEATURES[self.format].split()
        properties = {
            "kraft": self.kraft,
            "static": self.kraft and not self.dynamic,
            "separate": self.mode != "combined",
            "voter_racks": ("racks" if self.kraft else "zookeeper_racks") in features,
            "racked": self.broker_racks > 0,
            "rackless": self.broker_racks == 0,
            "internal_topics": self.format != "scenario",
            "kubernetes": self.supervisor == "kubernetes",
            "three_voters": self.voters == 3,
            "binds_late": self.release >= (3, 5),  # earlier brokers open their port without a quorum (KAFKA-14658)
            "spare_brokers": self.brokers > 3,
        }
        return all(word in (*features, self.mode) or properties.get(word) for word in traits.split())

    def nodes(self) -> list[Node]:
        combined = self.mode == "combined"
        pool, first = ("controller", self.first_id) if self.kraft else ("zookeeper", 1)
        roles, racks = ("broker,controller", self.broker_racks) if combined else (pool, self.voter_racks)
        voters = [Node(pool, i, first + i, roles, racks, zone(i, racks)) for i in range(self.voters)]
        skip, first = self.voters if combined else 0, self.first_id + (100 if self.mode == "dedicated" else 0)
        rest = range(skip, self.brokers)
        racks = self.broker_racks
        return voters + [Node("broker", i - skip, first + i, "broker", racks, zone(i, racks)) for i in rest]

    def pools(self) -> dict[str, list[Node]]:
        return {node.pool: self.running(pool=node.pool) for node in self.nodes()}

    def running(self, role: str = "", pool: str = "") -> list[Node]:
        return [node for node in self.nodes() if role in node.roles and pool in node.pool]

    def ephemeral(self, node: Node) -> bool:
        return self.ephemeral_voters and node.pool != "broker"

    def shares_host(self, node: Node) -> bool:
        return node.pool == self.shared_host and node.ordinal <= len(self.running(pool=node.pool)) // 2

    def place(self, topic: Topic) -> None:
        """Spreads the replicas of each partition over as many racks as possible, and the leaders over the brokers."""
        brokers = self.running("broker")
        topic.replicas = []
        for partition in range(topic.partitions if topic.replication <= len(brokers) else 0):
            first = partition % len(brokers)
            racks: dict[str, list[int]] = {}
            for node in brokers[first:] + brokers[:first]:
                racks.setdefault(node.rack, []).append(node.id)
            alternating = [broker for row in zip_longest(*racks.values()) for broker in row if broker is not None]
            topic.replicas.append(alternating[: topic.replication])

    def place_all(self) -> None:
        for topic in self.topics:
            self.place(topic)
