"""One Kafka controller, three brokers with rate-limited links, and the client process that loads and observes them.

Each broker has its own network namespace, connected by a veth pair to the namespace of the caller, which routes between
them and holds the controller and the clients. The caller must already be in a private network namespace.
"""

from __future__ import annotations

import json
import os
import queue
import shutil
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
BROKERS = (1, 2, 3)
CONTROLLER = 0
PARTITIONS = 12
PRODUCE_RATE = 5_000_000  # bytes per second
LINK_RATE = 80_000_000  # bytes per second, for each broker and direction
SETTINGS = {
    "min.insync.replicas": 2,
    "num.recovery.threads.per.data.dir": 1,
    "num.replica.fetchers": 1,
    "log.segment.bytes": 1 << 30,
    "auto.leader.rebalance.enable": "false",
}
JVM_OPTIONS = ["-Xmx1g", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
PORT = 9092
TIMEOUT_S = 120

Event = dict[str, Any]


def now() -> int:
    """Milliseconds on the clock that Kafka uses for log lines and metadata records."""
    return time.time_ns() // 1_000_000


def wait_until(condition: Callable[[], object], description: str) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {TIMEOUT_S} s for {description}")
        time.sleep(0.02)


def address(node: int) -> str:
    return "10.9.1.1" if node == CONTROLLER else f"10.9.{node}.2"


class Links:
    """The brokers' namespaces. Each lasts as long as a process that holds it open."""

    def __init__(self) -> None:
        self._holders = {
            broker: subprocess.Popen(
                ["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
            )
            for broker in BROKERS
        }
        self._run(CONTROLLER, "ip link set lo up")
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        for broker, holder in self._holders.items():
            assert holder.stdout
            holder.stdout.readline()
            self._run(CONTROLLER, f"ip link add name to{broker} type veth peer name eth0 netns {holder.pid}")
            self._run(CONTROLLER, f"ip address add 10.9.{broker}.1/24 dev to{broker}")
            self._run(CONTROLLER, f"ip link set to{broker} up mtu 9000")
            self._run(broker, f"ip address add {address(broker)}/24 dev eth0")
            self._run(broker, "ip link set eth0 up mtu 9000")
            self._run(broker, "ip link set lo up")
            self._run(broker, f"ip route add default via 10.9.{broker}.1")

    def enter(self, node: int) -> list[str]:
        """The prefix that runs a command in the node's namespace."""
        return [] if node == CONTROLLER else ["nsenter", "--net", "--target", str(self._holders[node].pid)]

    def limit(self, rate: int) -> None:
        bucket = f"root tbf rate {rate * 8}bit burst 1mb latency 50ms"
        for broker in BROKERS:
            self._run(CONTROLLER, f"tc qdisc replace dev to{broker} {bucket}")
            self._run(broker, f"tc qdisc replace dev eth0 {bucket}")

    def _run(self, node: int, command: str) -> None:
        subprocess.check_call([*self.enter(node), *command.split()])


class Cluster:
    """The processes of one trial. `events` holds the registrations, fencings and partition changes in log order."""

    def __init__(self, links: Links, classpath: str, directory: Path) -> None:
        self.links = links
        self.events: list[Event] = []
        self.isr: dict[int, list[int]] = {}
        self._classpath = classpath
        self._directory = directory
        self._processes: dict[int, subprocess.Popen[bytes]] = {}
        self._results: queue.Queue[Event] = queue.Queue()
        servers = ",".join(f"{address(broker)}:{PORT}" for broker in BROKERS)
        metadata = self._data(CONTROLLER) / "__cluster_metadata-0" / f"{0:020}.log"
        self._client = subprocess.Popen(
            [*self._java("client"), "Load", servers, str(metadata), str(PARTITIONS), str(PRODUCE_RATE)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        threading.Thread(target=self._read_client, daemon=True).start()

    def close(self) -> None:
        processes: list[subprocess.Popen[Any]] = [self._client, *self._processes.values()]
        for process in processes:
            process.kill()
            process.wait()

    def command(self, line: str) -> Event:
        """Runs a command of Load.java and returns its result."""
        print(line, file=self._client.stdin, flush=True)
        return self._results.get(timeout=TIMEOUT_S)

    def format(self, node: int) -> None:
        """Gives the node an empty, formatted log directory."""
        shutil.rmtree(self._data(node), ignore_errors=True)
        role, listener = ("controller", "CONTROLLER") if node == CONTROLLER else ("broker", "PLAINTEXT")
        properties = {
            "process.roles": role,
            "node.id": node,
            "listeners": f"{listener}://{address(node)}:{PORT}",
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": f"{CONTROLLER}@{address(CONTROLLER)}:{PORT}",
            "log.dirs": self._data(node),
            **SETTINGS,
        }
        self._properties(node).write_text("".join(f"{key}={value}\n" for key, value in properties.items()))
        tool = ["kafka.tools.StorageTool", "format", "-t", "recoveryTrialsAAAAAAAA", "-c", str(self._properties(node))]
        subprocess.check_call([*self._java("format"), *tool], stdout=subprocess.DEVNULL)

    def start(self, node: int) -> int:
        """Starts the node with an empty server log and returns the time."""
        (self._directory / f"{node}.log").unlink(missing_ok=True)
        started = now()
        self._processes[node] = subprocess.Popen(
            [*self.links.enter(node), *self._java(str(node)), "kafka.Kafka", self._properties(node)]
        )
        return started

    def stop(self, node: int, signal: int) -> None:
        self._processes[node].send_signal(signal)
        self._processes[node].wait(TIMEOUT_S)

    def server_log(self, node: int) -> list[tuple[int, str]]:
        lines = (line.partition(" ") for line in (self._directory / f"{node}.log").read_text().splitlines())
        return [(int(at), text) for at, _, text in lines if at.isdigit()]

    def segments(self, node: int) -> dict[tuple[int, int], int]:
        """The size of each segment of the topic, by partition and base offset."""
        return {
            (int(file.parent.name.removeprefix("load-")), int(file.stem)): os.path.getsize(file)
            for file in self._data(node).glob("load-*/*.log")
        }

    def time_of(self, kind: str, broker: int, since: int) -> int | None:
        matches = (e["at"] for e in self.events if e["event"] == kind and e["broker"] == broker and e["at"] >= since)
        return next(matches, None)

    def in_sync(self) -> bool:
        return len(self.isr) == PARTITIONS and all(len(isr) == len(BROKERS) for isr in self.isr.values())

    def port_is_open(self, node: int) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((address(node), PORT)) == 0

    def _data(self, node: int) -> Path:
        return self._directory / f"data{node}"

    def _properties(self, node: int) -> Path:
        return self._directory / f"{node}.properties"

    def _java(self, log: str) -> list[str]:
        logging = [f"-Dlog={self._directory}/{log}.log", f"-Dlog4j2.configurationFile={HERE.parent}/measure/log4j2.xml"]
        return ["java", *JVM_OPTIONS, *logging, "-cp", self._classpath]

    def _read_client(self) -> None:
        assert self._client.stdout
        for event in map(json.loads, self._client.stdout):
            if event["event"] == "done":
                self._results.put(event["result"])
                continue
            self.events.append(event)
            if event.get("isr") is not None:
                self.isr[event["index"]] = event["isr"]
