#!/usr/bin/python3
"""Measures a real Kafka cluster on this machine: a fault strikes its leader again and again, and the logs tell the rest.

    sudo /usr/bin/python3 tools/real_cluster/measure pause_leader_10s --trials 10 --out trials.json

The cluster is the one that `tools/validation/figures kafka_loopback` compares with: Kafka 4.1.1, or 3.9.1 where the case says so, two
brokers, every time-out at its default, all on the loopback, and a client that changes a topic every 50 ms. Cases of brokers have three of these, which
all hold a topic, and producers and a consumer instead. It needs Java 17, Maven for Kafka's jars, iptables for the cuts,
and a machine that does nothing else. A trial takes some 20 to 40 s. Exit code 1: nothing was measured.
What it prints has the form of a case in data/kafka_loopback_more.json, or in kafka_data.json.
"""
from __future__ import annotations

import argparse
import base64
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import time
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path

HERE = Path(__file__).resolve().parent
JAVA = ["java", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
BROKERS = (11, 12, 13)
SETTLE_S = 10  # between the end of a fault and the next one
JARS = {"4.1.1": HERE / "pom.xml", "3.9.1": HERE.parent / "migration/pom.xml"}  # of Kafka, by version


@dataclass(frozen=True)
class Case:
    what: str
    controllers: int
    seconds: float
    cut_from: str | None = None  # "all" or "controllers"; else the leader is paused, or killed if `killed`
    killed: bool = False
    stopped: bool = False  # SIGTERM; started again after `seconds`
    broker: bool = False   # a broker is struck, under producers and a consumer
    kafka: str = "4.1.1"


CASES = {
    "pause_leader_10s": Case("the leader is paused for 10 s", 3, 10),
    "kill_leader_of_5": Case("the leader of five controllers is killed, and started again after 6 s", 5, 6, killed=True),
    "kill_leader_3_9": Case("the leader is killed, of Kafka 3.9.1, and started again after 6 s", 3, 6, killed=True,
                            kafka="3.9.1"),
    "isolate_leader_10s": Case("the leader is cut off from everybody for 10 s", 3, 10, cut_from="all"),
    "cut_leader_from_controllers_10s": Case("the leader is cut off from the other controllers for 10 s", 3, 10,
                                            cut_from="controllers"),
    "data_kill_broker": Case("a broker is killed, and started again after 15 s", 3, 15, killed=True, broker=True),
    "data_stop_broker": Case("a broker is stopped, and started again after 15 s", 3, 15, stopped=True, broker=True),
    "data_pause_broker_5s": Case("a broker is paused for 5 s", 3, 5, broker=True),
    "data_pause_broker_12s": Case("a broker is paused for 12 s", 3, 12, broker=True),
}


def port(node: int) -> int:
    return 19100 + node


def user(node: int) -> int:
    """Each node runs as a user of its own, by which iptables knows its packets."""
    return 2000 + node


class Cluster:
    def __init__(self, folder: Path, case: Case):
        self.folder = folder
        self.controllers = range(1, 1 + case.controllers)
        self.brokers = BROKERS if case.broker else BROKERS[:2]
        self.client = "Data.java" if case.broker else "Writer.java"
        self.pom = JARS[case.kafka]
        self.jars = folder / f"jars-{case.kafka}"
        self.processes: dict[int, subprocess.Popen] = {}
        self.rules: list[str] = []  # ours in iptables; whatever else is there is not touched

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_) -> None:
        for process in self.processes.values():
            process.kill()
        self.heal()

    def begin(self) -> None:
        """Starts everything, and a client that writes; takes half a minute."""
        if not self.jars.exists():  # every node's user must be able to read them
            jars = subprocess.run([HERE.parent / "kafka_jars", self.pom], check=True, stdout=subprocess.PIPE, text=True)
            shutil.copytree(jars.stdout.strip(), self.jars)
            self.jars.chmod(0o755)
        self.folder.chmod(0o755)
        self._format()
        for node in self.controllers:
            self.start(node)
        time.sleep(4)
        for node in self.brokers:
            self.start(node)
        time.sleep(10)
        with (self.folder / "acknowledged.txt").open("w") as acknowledged:
            self.processes[0] = subprocess.Popen(self.client_command(), stdout=acknowledged, stderr=subprocess.DEVNULL)
        time.sleep(10)

    def client_command(self, *args: str) -> list:
        return [*JAVA, "-Xmx256m", "-cp", f"{self.jars}/*", HERE / self.client, *args,
                *(f"127.0.0.1:{port(broker)}" for broker in self.brokers)]

    def _format(self) -> None:
        def uuid() -> str:
            return base64.b64encode(os.urandom(16), b"ab").decode().rstrip("=")
        cluster, servers = uuid(), ",".join(f"127.0.0.1:{port(c)}" for c in self.controllers)
        voters = ",".join(f"{c}@127.0.0.1:{port(c)}:{uuid()}" for c in self.controllers)
        for node in (*self.controllers, *self.brokers):
            role, listener = ("broker", "PLAINTEXT") if node in BROKERS else ("controller", "CONTROLLER")
            data = self.folder / f"data/{node}"
            data.mkdir(parents=True)
            (self.folder / f"{node}.properties").write_text(
                f"process.roles={role}\nnode.id={node}\nlisteners={listener}://127.0.0.1:{port(node)}\n"
                f"advertised.listeners={listener}://127.0.0.1:{port(node)}\ncontroller.listener.names=CONTROLLER\n"
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT\n"
                f"controller.quorum.bootstrap.servers={servers}\nlog.dirs={data}\n")
            subprocess.run([*self._java(node, "format"), "kafka.tools.StorageTool", "format", "-t", cluster, "-c",
                            self.folder / f"{node}.properties",
                            *(["--no-initial-controllers"] if node in BROKERS else ["--initial-controllers", voters])],
                           check=True, stdout=subprocess.DEVNULL)
            for path in (data, *data.rglob("*")):
                os.chown(path, user(node), user(node))
            log = self.folder / f"{node}.log"
            log.touch()
            os.chown(log, user(node), user(node))

    def _java(self, node: int, log: object) -> list:
        heap = "512m" if node in BROKERS else "256m"
        return [*JAVA, f"-Xms{heap}", f"-Xmx{heap}", "-cp", f"{self.jars}/*", f"-Dlog={self.folder}/{log}.log",
                f"-Dlog4j2.configurationFile={HERE}/log4j2.xml",
                f"-Dlog4j.configuration=file:{HERE.parent}/migration/log4j.properties"]  # Kafka 3's

    def start(self, node: int) -> None:
        self.processes[node] = subprocess.Popen(
            [*self._java(node, node), "kafka.Kafka", self.folder / f"{node}.properties"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, user=user(node))

    def leader(self) -> int:
        """Who was elected in the largest epoch."""
        elected = [(int(found[1]), node) for node in self.controllers
                   for found in re.finditer(r"Completed transition to Leader\(.*?epoch=(\d+)",
                                            (self.folder / f"{node}.log").read_text(errors="replace"))]
        return max(elected)[1]

    def cut(self, leader: int, cut_from: str) -> None:
        """Drops packets where they arrive: a sender that saw them dropped at once would not back off."""
        others = [c for c in self.controllers if c != leader]
        if cut_from == "all":
            packets = [f"-m owner --uid-owner {user(leader)}", f"--dport {port(leader)}"]
        else:
            packets = [f"-m owner --uid-owner {user(a)} --dport {port(b)}"
                       for other in others for a, b in ((leader, other), (other, leader))]
        for which in packets:
            self._rule("mangle", f"OUTPUT -p tcp {which} -j MARK --set-mark 7")
        self._rule("filter", "INPUT -m mark --mark 7 -j DROP")

    def _rule(self, table: str, rule: str) -> None:
        subprocess.run(["iptables", "-t", table, "-I", *rule.split()], check=True)
        self.rules.append(f"-t {table} -D {rule}")

    def heal(self) -> None:
        while self.rules:
            subprocess.run(["iptables", *self.rules.pop().split()], check=True)


def strike(cluster: Cluster, case: Case) -> dict:
    """One trial: the fault, from its beginning to its end. `at` in ms since 1970."""
    leader = random.choice(cluster.brokers) if case.broker else cluster.leader()
    time.sleep(2 * random.random())  # at any phase between heartbeats
    at = time.time() * 1000
    process = cluster.processes[leader]
    if case.killed:
        process.kill()
        process.wait()
    elif case.stopped:
        process.terminate()
        process.wait()
    elif case.cut_from:
        cluster.cut(leader, case.cut_from)
    else:
        process.send_signal(signal.SIGSTOP)
    time.sleep(case.seconds)
    if case.killed or case.stopped:
        cluster.start(leader)
    elif case.cut_from:
        cluster.heal()
    else:
        process.send_signal(signal.SIGCONT)
    time.sleep(SETTLE_S)
    return {"at": at, "leader": leader, "end": time.time() * 1000}


def data_numbers(cluster: Cluster, trials: list[dict]) -> dict[str, list]:
    """What clients saw of each trial. For acks=1 and acks=all: how long the slowest record took until it was acknowledged,
    in ms, and how many that were acknowledged are gone; and the longest time that the consumer got nothing of a
    partition."""
    cluster.processes.pop(0).kill()
    time.sleep(SETTLE_S)
    held = set(subprocess.run(cluster.client_command("list"), check=True, capture_output=True, text=True).stdout.splitlines())
    lines = [line.split() for line in (cluster.folder / "acknowledged.txt").read_text().splitlines()]
    found: dict[str, list] = {name: [] for name in ("writing_1", "writing_all", "reading", "lost_1", "lost_all")}
    for trial in trials:
        for acks in ("1", "all"):
            written = [line for line in lines if line[0] == acks and len(line) == 5
                       and trial["at"] - 1000 <= int(line[3]) < trial["end"]]
            found[f"writing_{acks}"].append(max(int(line[4]) - int(line[3]) for line in written))
            found[f"lost_{acks}"].append(sum(" ".join(line[:3]) not in held for line in written))
        gaps = []
        for partition in {line[1] for line in lines if line[0] == "read"}:
            reads = [int(line[2]) for line in lines if line[:2] == ["read", partition]
                     and trial["at"] - 1000 <= int(line[2]) < trial["end"]]
            gaps += [b - a for a, b in zip(reads, reads[1:])]
        found["reading"].append(max(gaps))
    return found


def moment(line: str) -> float | None:
    """In ms since 1970, as each version of Kafka has it logged; None for the rest of a message."""
    if line[:13].isdigit():
        return int(line[:13])
    if re.match(r"\d{4}-\d\d-\d\d ", line):
        return datetime.fromisoformat(line[:23]).replace(tzinfo=timezone.utc).timestamp() * 1000
    return None


def numbers(folder: Path, controllers: range, trials: list[dict]) -> dict[str, list]:
    """What the logs say of each trial, ms after the fault, in the form of data/kafka_loopback.json."""
    logs = {node: [(at, line) for line in (folder / f"{node}.log").read_text(errors="replace").splitlines()
                   if (at := moment(line)) is not None] for node in (*controllers, *BROKERS[:2])}
    acknowledged = [int(line) for line in (folder / "acknowledged.txt").read_text().split()]
    found: dict[str, list] = {name: [] for name in ("elected", "active", "write_gap", "heartbeats_found", "split")}
    for trial in trials:
        def when(nodes, pattern: str) -> list[float]:
            return sorted(round(at - trial["at"], 1) for node in nodes for at, line in logs[node]
                          if trial["at"] <= at < trial["end"] and re.search(pattern, line))
        elected = when(controllers, "Completed transition to Leader")
        candidacies = when(controllers, "Completed transition to CandidateState")
        writes = [at for at in acknowledged if trial["at"] - 1000 <= at < trial["end"]]
        found["elected"].append(elected[0] if elected else None)
        found["active"].append(next(iter(when(controllers, "Becoming the active controller")), None))
        found["write_gap"].append(max((b - a for a, b in zip(writes, writes[1:])), default=None))
        found["split"].append(bool(elected) and sum(at < elected[0] for at in candidacies) > 1)
        for broker in BROKERS[:2]:
            turned = when([broker], rf"heartbeat-channel.*Recorded new KRaft controller.*id: (?!{trial['leader']} )")
            found["heartbeats_found"].append(turned[0] if turned else None)
    return found


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/real_cluster/measure", description=__doc__.splitlines()[0],
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="\n".join(f"{name}: {case.what}" for name, case in CASES.items()))
    parser.add_argument("case", choices=CASES, metavar="CASE", help="one of those below")
    parser.add_argument("--trials", type=int, default=10)
    parser.add_argument("--folder", type=Path, default=Path("/tmp/kraftsim-measure"), help="for jars, data and logs")
    parser.add_argument("--out", type=Path, help="the numbers as JSON; else they are printed")
    args = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("it must run as root: every node is a user of its own")
    case = CASES[args.case]
    for program in ("java", "mvn", *(["iptables"] if case.cut_from else [])):
        if not shutil.which(program):
            parser.error(f"there is no {program} on this machine")
    args.folder.mkdir(parents=True, exist_ok=True)
    for old in ("data", *(f"{node}.log" for node in (*range(1, 10), *BROKERS))):
        subprocess.run(["rm", "-rf", args.folder / old], check=True)
    trials: list[dict] = []
    with Cluster(args.folder, case) as cluster:
        cluster.begin()
        try:
            for number in range(args.trials):
                trials.append(strike(cluster, case))
                print(f"{args.case}: trial {number + 1} of {args.trials}", file=sys.stderr)
        except KeyboardInterrupt:
            print("measure: interrupted; what has ended is kept", file=sys.stderr)
        if case.broker:
            text = json.dumps({args.case: data_numbers(cluster, trials)})
        else:
            text = json.dumps({args.case: numbers(args.folder, cluster.controllers, trials)})
    if args.out:
        args.out.write_text(text + "\n")
    else:
        print(text)
    return 0 if trials else 1


if __name__ == "__main__":
    sys.exit(main())
