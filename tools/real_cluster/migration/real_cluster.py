"""A real Kafka 3.9.1 cluster on the loopback interface: ZooKeeper servers, brokers and KRaft controllers."""

from __future__ import annotations

import base64
import json
import os
import re
import resource
import shutil
import subprocess
import threading
import time
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path
from typing import Self

HERE = Path(__file__).resolve().parent
JAVA = ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
SERVERS = (1, 2, 3)  # of ZooKeeper
BROKERS = (101, 102, 103)
CONTROLLERS = (3001, 3002, 3003)
HEAP = {**dict.fromkeys(SERVERS, "256m"), **dict.fromkeys(BROKERS, "640m"), **dict.fromkeys(CONTROLLERS, "256m")}
PARTITIONS_OF_A_TOPIC = 4
PATIENCE_S = 30  # before a node that does not end is killed
METRICS = ("ActiveControllerCount", "MigratingZkBrokerCount", "ZkMigrationState", "ZkWriteBehindLag")


def port(node: int) -> int:
    return 20000 + node


def addresses(nodes: tuple[int, ...]) -> str:
    return ",".join(f"127.0.0.1:{port(node)}" for node in nodes)


def uuid() -> str:
    return base64.b64encode(os.urandom(16), b"ab").decode().rstrip("=")


# ---- Settings, as the documentation has them -------------------------------------------------------------------------

QUORUM = f"controller.quorum.bootstrap.servers={addresses(CONTROLLERS)}\ncontroller.listener.names=CONTROLLER\n"
PROTOCOLS = "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT\n"
ZOOKEEPER = f"zookeeper.connect={addresses(SERVERS)}\n"
MIGRATION = "zookeeper.metadata.migration.enable=true\n"
USERS = "super.users=User:ANONYMOUS\nauthorizer.class.name="
OF_ZOOKEEPER = USERS + "kafka.security.authorizer.AclAuthorizer\n"
OF_KRAFT = USERS + "org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"


def broker_settings(node: int, mode: str) -> str:
    """`mode`: zookeeper, migrating or kraft."""
    address = f"PLAINTEXT://127.0.0.1:{port(node)}"
    text = (
        f"listeners={address}\nadvertised.listeners={address}\noffsets.topic.replication.factor=3\n"
        "num.recovery.threads.per.data.dir=2\n"
    )
    if mode == "kraft":
        return text + f"process.roles=broker\nnode.id={node}\n" + PROTOCOLS + QUORUM + OF_KRAFT
    text += f"broker.id={node}\ninter.broker.protocol.version=3.9\n" + ZOOKEEPER + OF_ZOOKEEPER
    return text + (PROTOCOLS + QUORUM + MIGRATION if mode == "migrating" else "")


def controller_settings(node: int, migrating: bool, zookeeper: str = ZOOKEEPER) -> str:
    text = (
        f"process.roles=controller\nnode.id={node}\nlisteners=CONTROLLER://127.0.0.1:{port(node)}\n"
        + PROTOCOLS
        + QUORUM
        + OF_KRAFT
    )
    return text + (MIGRATION + zookeeper + "inter.broker.listener.name=PLAINTEXT\n" if migrating else "")


def server_settings(folder: Path) -> str:
    servers = "".join(f"server.{n}=127.0.0.1:{port(n) + 10}:{port(n) + 20}\n" for n in SERVERS)
    return f"tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir={folder}\nadmin.enableServer=false\n" + servers


# ---- The machine -----------------------------------------------------------------------------------------------------


class Load:
    """How much of the CPUs was used since it was made, by the cluster and by others."""

    def __init__(self, pids: Callable[[], list[int]]):
        self.pids = pids
        self.since = self._now()

    def _now(self) -> tuple[float, float, float]:
        ticks = [int(word) for word in Path("/proc/stat").read_text().split("\n")[0].split()[1:9]]
        ended = resource.getrusage(resource.RUSAGE_CHILDREN)
        ours = (ended.ru_utime + ended.ru_stime) * os.sysconf("SC_CLK_TCK")
        for pid in self.pids():
            try:
                words = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
                ours += int(words[11]) + int(words[12])
            except OSError:
                pass  # it has ended just now
        return sum(ticks), sum(ticks) - ticks[3] - ticks[4], ours

    def shares(self) -> dict[str, float]:
        total, busy, ours = (now - then for now, then in zip(self._now(), self.since))
        return {"cluster_used": round(ours / total, 2), "others_used": round(max(0.0, busy - ours) / total, 2)}


def machine() -> str:
    memory = int(re.search(r"MemTotal:\s+(\d+)", Path("/proc/meminfo").read_text())[1]) // 2**20
    java = subprocess.run(["java", "-version"], capture_output=True, text=True, check=True).stderr.splitlines()[1]
    return f"{os.cpu_count()} CPUs, {memory} GiB, Linux {os.uname().release}, {java}"


# ---- The cluster -----------------------------------------------------------------------------------------------------


class Cluster:
    def __init__(self, folder: Path):
        self.folder = folder
        self.processes: dict[int, subprocess.Popen] = {}
        self.operator: subprocess.Popen | None = None
        self.answers: list[str] = []
        self.written: list[int] = []  # when changes were acknowledged
        self.gaps: list[tuple[int, int]] = []  # from when until when some partition took no records
        self.killed: list[int] = []  # nodes that did not end when they were told to
        self.jars = subprocess.run(
            [HERE.parent / "kafka_jars", HERE / "pom.xml"], check=True, stdout=subprocess.PIPE, text=True
        ).stdout.strip()

    def __enter__(self) -> Self:
        for old in ("data", "logs"):
            shutil.rmtree(self.folder / old, ignore_errors=True)
            (self.folder / old).mkdir(parents=True)
        return self

    def __exit__(self, *_) -> None:
        for process in [*self.processes.values(), *([self.operator] if self.operator else [])]:
            process.kill()
            process.wait()

    def pids(self) -> list[int]:
        return [process.pid for process in (*self.processes.values(), self.operator) if process]

    def java(self, node: int | str, *args: object, heap: str = "128m") -> list:
        return [
            *JAVA,
            f"-Xmx{heap}",
            "-cp",
            f"{self.jars}/*",
            f"-Dlog={self.folder}/logs/{node}.log",
            f"-Dlog4j.configuration=file:{HERE}/log4j.properties",
            *args,
        ]

    def start(self, node: int, settings: str) -> None:
        data = self.folder / f"data/{node}"
        data.mkdir(exist_ok=True)
        file = self.folder / f"data/{node}.properties"
        if node in SERVERS:
            (data / "myid").write_text(str(node))
            file.write_text(settings + f"clientPort={port(node)}\nclientPortAddress=127.0.0.1\n")
            main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
        else:
            file.write_text(settings + f"log.dirs={data}\n")
            main = "kafka.Kafka"
        with (self.folder / f"logs/{node}.out").open("a") as out:
            jmx = (
                [
                    f"-Dcom.sun.management.jmxremote.{key}"
                    for key in (f"port={port(node) + 500}", "authenticate=false", "ssl=false")
                ]
                if node in CONTROLLERS
                else []
            )
            self.processes[node] = subprocess.Popen(
                self.java(node, *jmx, main, file, heap=HEAP[node]), stdout=out, stderr=out
            )

    def stop(self, node: int) -> None:
        """As a service manager does it. A controller that is writing to ZooKeeper may never end: it closes its connection
        before the thread that waits for it (3.9.1, ControllerMigrationSupport.shutdown)."""
        process = self.processes.pop(node)
        process.terminate()
        try:
            process.wait(PATIENCE_S)
        except subprocess.TimeoutExpired:
            self.killed.append(node)
            process.kill()
            process.wait()

    def lines(self, nodes: tuple[int, ...], pattern: str, since: float = 0) -> list[tuple[int, str]]:
        """What these nodes have logged, with its time in ms, by time."""
        found = []
        for node in nodes:
            log = self.folder / f"logs/{node}.log"
            for line in log.read_text(errors="replace").splitlines() if log.exists() else []:
                if re.search(pattern, line) and re.match(r"\d{4}-\d\d-\d\d ", line):
                    at = datetime.fromisoformat(line[:23]).replace(tzinfo=UTC).timestamp() * 1000
                    if at >= since:
                        found.append((round(at), line[24:]))
        return sorted(found)

    def wait_for(self, nodes: tuple[int, ...], pattern: str, since: float, seconds: float = 120) -> int:
        """When one of these nodes logged it first."""
        end = time.time() + seconds
        while time.time() < end:
            if found := self.lines(nodes, pattern, since):
                return found[0][0]
            for node in nodes:
                if node in self.processes and self.processes[node].poll() is not None:
                    raise RuntimeError(f"node {node} has ended while '{pattern}' was waited for")
            time.sleep(0.1)
        raise RuntimeError(f"no node of {nodes} logged '{pattern}' within {seconds:.0f} s")

    def ask(self, command: str, seconds: float = 180) -> str:
        """Lets Operator.java do this; what it answers."""
        if not self.operator:
            self.operator = subprocess.Popen(
                self.java("operator", HERE / "Operator.java", *addresses(BROKERS).split(",")),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
                stderr=subprocess.DEVNULL,
            )
            threading.Thread(target=self._listen, daemon=True).start()
        self.answers.clear()
        self.operator.stdin.write(command + "\n")
        self.operator.stdin.flush()
        end = time.time() + seconds
        while not self.answers:
            if time.time() > end or self.operator.poll() is not None:
                raise RuntimeError(f"no answer to: {command}")
            time.sleep(0.02)
        if not self.answers[0].startswith("done"):
            raise RuntimeError(self.answers[0])
        return self.answers[0].removeprefix("done ")

    def _listen(self) -> None:
        for line in self.operator.stdout:
            if line.startswith("written "):
                self.written.append(int(line.split()[1]))
            elif line.startswith("gap "):
                self.gaps.append(tuple(map(int, line.split()[2:])))
            else:
                self.answers.append(line.strip())

    def metrics(self) -> dict[str, int]:
        """What the active controller publishes, as bin/kafka-run-class.sh org.apache.kafka.tools.JmxTool prints it."""
        active = self.lines(CONTROLLERS, "Becoming the active controller")
        node = int(re.search(r"id=(\d+)", active[-1][1])[1]) if active else 0
        if node not in self.processes:
            return {}
        names = [
            word for name in METRICS for word in ("--object-name", f"kafka.controller:type=KafkaController,name={name}")
        ]
        url = f"service:jmx:rmi:///jndi/rmi://127.0.0.1:{port(node) + 500}/jmxrmi"
        said = subprocess.run(
            self.java(
                "jmx",
                "org.apache.kafka.tools.JmxTool",
                "--jmx-url",
                url,
                "--one-time",
                "--report-format",
                "properties",
                *names,
            ),
            capture_output=True,
            text=True,
            check=False,
        ).stdout
        return {name: int(value) for name, value in re.findall(r"name=(\w+):Value=(-?\d+)", said)}

    def zookeeper_shell(self, *command: str, script: str | None = None) -> str:
        """bin/zookeeper-shell.sh."""
        return subprocess.run(
            self.java(
                "shell",
                "org.apache.zookeeper.ZooKeeperMainWithTlsSupportForKafka",
                "-server",
                addresses(SERVERS),
                *command,
            ),
            check=True,
            capture_output=True,
            text=True,
            input=script,
        ).stdout

    def offset_there(self) -> int:
        """Up to which offset ZooKeeper has KRaft's metadata, as /migration says."""
        return json.loads(self.zookeeper_shell("get", "/migration").strip().splitlines()[-1])["kraft_metadata_offset"]

    def topics(self, *args: str) -> str:
        """bin/kafka-topics.sh."""
        return subprocess.run(
            self.java("topics", "org.apache.kafka.tools.TopicCommand", "--bootstrap-server", addresses(BROKERS), *args),
            check=True,
            capture_output=True,
            text=True,
        ).stdout

    def led_by(self, broker: int, topics: int) -> dict[str, int]:
        """How many partitions of the first topics this broker leads, as ZooKeeper has it, and as the brokers tell clients."""
        states = [
            f"get /brokers/topics/topic-{topic}/partitions/{partition}/state"
            for topic in range(topics)
            for partition in range(PARTITIONS_OF_A_TOPIC)
        ]
        there = self.zookeeper_shell(script="\n".join([*states, "quit", ""]))
        told = re.findall(r"Topic: topic-\d+\s+Partition: \d+\s+Leader: (\w+)", self.topics("--describe"))
        return {
            "zookeeper": len(re.findall(rf'"leader":{broker}\b', there)),
            "brokers": told.count(str(broker)),
            "partitions": len(states),
        }


def one_line_each(kept: dict) -> str:
    about = "".join(f" {json.dumps(key)}: {json.dumps(value)},\n" for key, value in kept.items() if key != "trials")
    return "{\n" + about + ' "trials": [\n  ' + ",\n  ".join(map(json.dumps, kept["trials"])) + "\n ]\n}\n"
