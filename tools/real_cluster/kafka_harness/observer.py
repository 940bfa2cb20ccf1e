"""Polls every node, and records each change of its state."""

import threading
import time
from collections import Counter, defaultdict
from collections.abc import Callable

from . import probes
from .node import Node, now
from .probes import Json


class Observer:
    def __init__(self, nodes: list[Node], partitions: list[str], groups: dict[str, str]) -> None:
        """Partitions are "TOPIC:INDEX". `groups` has the offsets partition of each `clients` entry with a group."""
        self.partitions, self.groups = partitions, groups
        self._topics = list(dict.fromkeys(partition.split(":")[0] for partition in partitions))
        self.changes: dict[str, list[Json]] = {}
        self.latest: dict[str, dict[Node, Json]] = defaultdict(dict)
        for node in nodes:
            self._watch("processes", "name", node, 0.05, lambda node: {"running": node.is_running()})
            if "clientPort" in node.settings:
                self._watch("ensemble", "server", node, 0.25, probes.server_state)
            elif "coordinators" in node.targets:
                self._watch("quorum_state_files", "node", node, 0.02, probes.quorum_state)
            if "brokers" in node.targets:
                self._watch("metadata_responses", "broker", node, 0.1, self._metadata)

    def _metadata(self, node: Node) -> Json:
        """Probes would fill the accept queue of a paused broker, and so change how it treats clients."""
        return {} if node.is_paused else probes.metadata(node, self._topics)

    def _watch(self, table: str, column: str, node: Node, every: float, probe: Callable[[Node], Json]) -> None:
        def poll() -> None:
            recorded: Json = {}
            while True:
                state = self.latest[table][node] = probe(node)
                if state and state != recorded:
                    self.changes[table].append(
                        {"at": now(), column: node.name if column == "name" else node.id} | state
                    )
                    recorded = state
                time.sleep(every)

        self.latest[table][node] = {}
        self.changes.setdefault(table, [])
        threading.Thread(target=poll, daemon=True).start()

    def leader(self) -> list[Node]:
        """The running controller or ZooKeeper server that leads the latest epoch, if there is one."""
        states = self.latest["ensemble"] | self.latest["quorum_state_files"]
        claims = [n for n, s in states.items() if s.get("mode") in ("leader", "standalone") or s.get("leader") == n.id]
        return sorted(filter(Node.is_running, claims), key=lambda node: states[node]["epoch"])[-1:]

    def active_controller(self) -> list[Node]:
        """In ZooKeeper mode, the broker that most brokers name."""
        if not self.latest["ensemble"]:
            return self.leader()
        states = self.latest["metadata_responses"]
        named = Counter(state["controller"] for state in states.values() if state).most_common(1)
        return [node for node in states if named and node.id == named[0][0] and node.is_running()]

    def partition_leader(self, partition: str) -> int:
        """The id of the leader in the latest epoch that a broker reports, or -1."""
        states = [
            s for s in self.latest["metadata_responses"].values() if len(s.get("leaders", ())) == len(self.partitions)
        ]
        if not states or partition not in self.partitions:
            return -1
        index = self.partitions.index(partition)
        return int(max((state["epochs"][index], state["leaders"][index]) for state in states)[1])

    def placement(self) -> Json:
        return {
            "at": now(),
            "leaders": [self.partition_leader(partition) for partition in self.partitions],
            "coordinators": {name: self.partition_leader(partition) for name, partition in self.groups.items()},
        }

    def tables(self, end: float) -> dict[str, list[Json]]:
        rows = {name: sorted(rows, key=lambda row: row["at"]) for name, rows in self.changes.items()}
        if "quorum_state_files" in rows:
            elected = {row["epoch"]: row for row in reversed(rows["quorum_state_files"]) if row["leader"] >= 0}
            rows["quorum_leaders"] = [{k: elected[e][k] for k in ("at", "epoch", "leader")} for e in sorted(elected)]
        return {name: [row for row in table if row["at"] < end] for name, table in rows.items()}
