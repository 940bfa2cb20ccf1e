#!/usr/bin/env python3
"""Migrates a real Kafka cluster on this machine from ZooKeeper to KRaft, again and again, and says how long each part took.

    python3 tools/real_cluster/migration --partitions 1200 --trials 10 --out trials.json
    python3 tools/real_cluster/migration --partitions 1200 --roll-back-from brokers_kraft
    python3 tools/real_cluster/migration --partitions 40 --lose-answers

The cluster is Kafka 3.9.1 with three brokers and three ZooKeeper servers; three controllers join it. Each trial begins with
a new copy of it and goes through the procedure of Kafka's own documentation (3.9, "ZooKeeper to KRaft Migration") with
Kafka's own tools: controllers, a first roll of the brokers, the metadata, a second roll, the end. It needs what
tools/real_cluster/README.md lists, 6 GB of memory, and a machine that does nothing else; how much else it did stands in the result. A trial with
1,200 partitions takes some four minutes. Exit code 1: a trial failed, and its logs stay in the folder.

What it writes has the form of data/kafka_migration.json, and trials are added to those that are there.
"""
from __future__ import annotations

import argparse
import json
import re
import resource
import shutil
import signal
import subprocess
import sys
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Callable

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
import simulated  # noqa: E402  found only after the line above
from proxy import Proxy  # noqa: E402
from real_cluster import (BROKERS, CONTROLLERS, PARTITIONS_OF_A_TOPIC, SERVERS, ZOOKEEPER, Cluster, Load,  # noqa: E402
                          addresses, broker_settings, controller_settings, isolate, machine, one_line_each, port, server_settings)
from kafka_harness.node import uuid  # noqa: E402  real_cluster has put it on the path

CLUSTER = {
    "software": "Apache Kafka 3.9.1 (kafka_2.13), ZooKeeper 3.8.4",
    "cluster": "3 brokers, 3 ZooKeeper servers (tickTime 2000), 3 controllers with a dynamic quorum; topics of 4 partitions with 3 "
               "replicas, and one of 1 partition; all on the loopback, every time-out at its default",
    "units": "ms; others_used: the share of the CPUs that other processes took, beside what the cluster used. The metadata is copied "
             "at the end of the step brokers_migrating; where only one broker restarted in it, the others were ready before",
    "scenario": simulated.SCENARIO,  # of the same, which `kraftsim plan migration` runs beside the trials
}
# Where a roll-back may begin: the last step that was completed.
STEPS = ("controllers", "brokers_migrating", "brokers_kraft", "finalised")


def copied(lines: list[tuple[int, str]]) -> dict:
    """How long the driver of the migration was in each of its states, in ms, as the controller that copied the metadata
    logged it up to DUAL_WRITE; and what it said of the copy."""
    moves = [(at, *found.groups()) for at, line in lines
             if (found := re.search(r"(\d+) transitioning from (\w+) to (\w+) state", line))]
    active = [(at, to) for at, node, _, to in moves if node == moves[-1][1]]
    found = {"states": {name: after - at for (at, name), (after, _) in zip(active, active[1:])}}
    said = [line for _, line in lines if "Completed migration" in line][-1]
    numbers = re.search(r"(\d+) records were generated in (\d+) ms across (\d+) batches", said)
    return found | dict(zip(("records", "copied_in", "batches"), map(int, numbers.groups())))


# ---- The procedure ---------------------------------------------------------------------------------------------------

class Migration:
    """One trial. Everything it measures is in `result`."""

    def __init__(self, cluster: Cluster, partitions: int, proxy: Proxy | None = None):
        self.cluster = cluster
        self.proxy = proxy  # between the controllers and ZooKeeper
        self.zookeeper = f"zookeeper.connect=127.0.0.1:{proxy.port}\n" if proxy else ZOOKEEPER
        self.partitions = partitions
        self.result: dict = {"partitions": partitions, "steps": {}}
        self.spans: dict[str, tuple[float, float]] = {}  # of its steps, in ms

    def step(self, name: str, do: Callable[[], dict]) -> None:
        """`do` returns what else is worth keeping."""
        print(f"migration: {name}", file=sys.stderr)
        load, begin = Load(self.cluster.pids), time.time()
        self.cluster.killed.clear()
        more = do()
        end = time.time()
        self.spans[name] = (begin * 1000, end * 1000)
        written = [each.completed for each in self.cluster.client.succeeded("writer")]
        writes = [begin * 1000, *(at for at in written if begin * 1000 <= at <= end * 1000), end * 1000]
        gap = {"no_change_for": round(max(b - a for a, b in zip(writes, writes[1:])))} if written else {}
        killed = {"killed": self.cluster.killed[:]} if self.cluster.killed else {}
        self.result["steps"][name] = {"took": round(1000 * (end - begin)), **gap, **(more or {}), **killed, **load.shares(),
                                      "metrics": self.cluster.metrics()}

    def add_gaps(self) -> None:
        """In each step, for how long a partition took no records, if somebody wrote: the longest that began in it."""
        waits = list(self.cluster.client.waits("producer", 0, time.time() * 1000))
        for name, (begin, end) in self.spans.items():
            if gaps := [round(to - since) for _, since, to in waits if begin <= since < end and to - since >= 500]:
                self.result["steps"][name]["no_records_for"] = max(gaps)

    def begin(self, migrating: tuple[int, ...]) -> None:
        """A cluster with ZooKeeper, and its topics. Brokers in `migrating` have the migration's settings from the start.
        The first trial creates the topics; later ones begin with a copy of its folders."""
        cluster, kept, begin = self.cluster, self.cluster.folder / "kept", time.time() * 1000
        if kept.exists():
            shutil.copytree(kept, cluster.folder / "data", dirs_exist_ok=True)
        for node in SERVERS:
            cluster.start(node, server_settings(node))
        time.sleep(3)
        for node in BROKERS:
            cluster.start(node, broker_settings(node, "migrating" if node in migrating else "zookeeper"))
        for node in BROKERS:
            cluster.wait_for((node,), r"\[KafkaServer id=\d+\] started", begin)
        if kept.exists():
            return cluster.wait_until_in_sync(self.partitions)
        subprocess.run(cluster.java(HERE / "Operator.java", addresses(BROKERS), self.partitions // PARTITIONS_OF_A_TOPIC,
                                    PARTITIONS_OF_A_TOPIC, 3), check=True)
        cluster.wait_until_in_sync(self.partitions)
        for node in (*BROKERS, *SERVERS):
            cluster.stop(node)
        (cluster.folder / "data").rename(kept)
        self.begin(migrating)

    def roll(self, mode: str, brokers: tuple[int, ...] = BROKERS) -> dict:
        """Restarts these brokers one by one; the next when every replica is in sync again."""
        cluster, stops, restarts, catch_ups = self.cluster, [], [], []
        started = r"BrokerServer id=\d+\] Transition from STARTING to STARTED" if mode == "kraft" else \
                  r"\[KafkaServer id=\d+\] started"
        for node in brokers:
            print(f"migration: broker {node} restarts", file=sys.stderr)
            begin = time.time() * 1000
            cluster.stop(node)
            stopped = time.time() * 1000
            cluster.start(node, broker_settings(node, mode))
            up = cluster.wait_for((node,), started, stopped)
            cluster.wait_until_in_sync(self.partitions)
            stops.append(round(stopped - begin))
            restarts.append(round(up - stopped))
            catch_ups.append(round(time.time() * 1000 - up))
        return {"stop": stops, "start": restarts, "in_sync": catch_ups}

    def provision(self) -> dict:
        """The controllers, until their active one waits for brokers."""
        cluster = self.cluster
        meta = (cluster.nodes[BROKERS[0]].data / "meta.properties").read_text()
        cluster_id = re.search(r"cluster\.id=(\S+)", meta)[1]
        voters = ",".join(f"{c}@127.0.0.1:{port(c)}:{uuid()}" for c in CONTROLLERS)
        for node in CONTROLLERS:
            controller = cluster.configured(node, controller_settings(node, True, self.zookeeper))
            controller.format(cluster_id, "--initial-controllers", voters)
        begin = time.time() * 1000
        for node in CONTROLLERS:
            cluster.start(node, controller_settings(node, True, self.zookeeper))
        ready = cluster.wait_for(CONTROLLERS, "to WAIT_FOR_BROKERS state", begin)
        return {"ready_after": round(ready - begin)}

    def states(self) -> dict:
        since = self.cluster.wait_for(CONTROLLERS, "to DUAL_WRITE state", 0)
        return copied([line for line in self.cluster.lines(CONTROLLERS, "transitioning from|Completed migration of metadata")
                       if line[0] <= since])

    def finalise(self) -> dict:
        """The controllers without the migration, the active one last."""
        moves = self.cluster.lines(CONTROLLERS, "transitioning from .* to DUAL_WRITE state")
        active = int(re.search(r"(\d+) transitioning", moves[-1][1])[1])
        restarts = []
        for node in sorted(CONTROLLERS, key=lambda node: node == active):
            begin = time.time() * 1000
            self.cluster.stop(node)
            self.cluster.start(node, controller_settings(node, False))
            self.cluster.wait_for((node,), "Kafka Server started", begin)
            restarts.append(round(time.time() * 1000 - begin))
        done = self.cluster.wait_for(CONTROLLERS, "POST_MIGRATION", begin)
        return {"restart": restarts, "finalised_after": round(done - begin)}

    def deprovision(self, clear: bool) -> dict:
        """Stops the controllers and gives ZooKeeper's brokers their controller back: the time without one."""
        begin = time.time() * 1000
        for node in CONTROLLERS:
            self.cluster.nodes[node].send(signal.SIGTERM)
        for node in CONTROLLERS:
            self.cluster.stop(node)
        if not clear:
            return {}
        self.cluster.zookeeper_shell("delete", "/controller")
        deleted = time.time() * 1000
        migration = self.cluster.zookeeper_shell("get", "/migration")
        self.cluster.zookeeper_shell("delete", "/migration")
        elected = self.cluster.wait_for(BROKERS, "successfully elected as the controller", begin)
        return {"deleted_after": round(deleted - begin), "without_controller": round(elected - begin),
                "migration": migration.strip().splitlines()[-1]}

    def replace_active(self, seconds: float) -> dict:
        """Kills the active controller and starts it again. How long until the next one writes to both, if it does."""
        cluster = self.cluster
        active = int(re.search(r"id=(\d+)", cluster.lines(CONTROLLERS, "Becoming the active controller")[-1][1])[1])
        begin = time.time() * 1000
        cluster.nodes[active].stop(signal.SIGKILL)
        others = tuple(node for node in CONTROLLERS if node != active)
        try:
            found = {"dual_write_after": round(cluster.wait_for(others, "to DUAL_WRITE state", begin, seconds) - begin)}
        except TimeoutError:
            states = cluster.lines(others, r"transitioning from \w+ to \w+ state", begin)
            found = {"stuck_in": states[-1][1].split()[-2]}
        cluster.start(active, controller_settings(active, True, self.zookeeper))
        cluster.wait_for((active,), "Kafka Server started", begin)
        return found

    def forget_topics(self, names: tuple[str, ...]) -> None:
        """Deletes all that ZooKeeper has of them, so that the next controller writes them anew."""
        self.cluster.zookeeper_shell(script="".join(f"deleteall /brokers/topics/{name}\ndelete /config/topics/{name}\n"
                                                    for name in names) + "quit\n")

    def lose_answers(self) -> None:
        """What a broken connection to ZooKeeper does to the active controller, and what helps."""
        def write() -> dict:
            self.proxy.lose("change")
            self.proxy.lost.wait(10)
            offsets = [self.cluster.offset_there() for _ in range(2) if not time.sleep(4)]
            return {"offsets": offsets}

        def claim() -> dict:
            self.proxy.lose("claim")
            return self.replace_active(15)

        def topic() -> dict:
            self.cluster.topics("--create", "--topic", "late", "--partitions", "2", "--replication-factor", "3")
            time.sleep(1)
            self.cluster.zookeeper_shell("deleteall", "/brokers/topics/late/partitions/0")
            return self.replace_active(15)

        def settings() -> dict:
            self.cluster.zookeeper_shell("create", "/config/topics/early", '{"version":1,"config":{}}')
            self.cluster.topics("--create", "--topic", "early", "--partitions", "1", "--replication-factor", "3")
            return {"offsets": [self.cluster.offset_there() for _ in range(2) if not time.sleep(4)]}

        self.step("the answer to a write is lost", write)
        self.step("the active controller is replaced", lambda: self.replace_active(30))
        self.step("the answer to the claim of /controller is lost", claim)
        self.step("the active controller is replaced again", lambda: self.replace_active(30))
        self.step("a topic is incomplete in ZooKeeper", topic)
        self.forget_topics(("late",))
        self.step("what was there of it is deleted, and the active controller replaced", lambda: self.replace_active(30))
        def stop() -> dict:
            """One change gives every partition that the broker leads another leader. Of a few, ZooKeeper has no state."""
            names = ("part-1", "part-2", "part-3")
            for name in names:
                self.cluster.topics("--create", "--topic", name, "--partitions", "1", "--replication-factor", "3")
            time.sleep(1)
            self.cluster.zookeeper_shell(script="".join(f"deleteall /brokers/topics/{name}/partitions/0/state\n"
                                                        for name in names) + "quit\n")
            before = self.cluster.led_by(BROKERS[0], self.partitions // PARTITIONS_OF_A_TOPIC)
            self.cluster.stop(BROKERS[0])
            time.sleep(10)
            after = self.cluster.led_by(BROKERS[0], self.partitions // PARTITIONS_OF_A_TOPIC)
            silent = self.cluster.silent(8)
            self.forget_topics(names)
            return {"led_before": before, "led_after": after, "take_no_records": silent}

        def stopped() -> dict:
            replaced = self.replace_active(30)
            after = self.cluster.led_by(BROKERS[0], self.partitions // PARTITIONS_OF_A_TOPIC)
            return replaced | {"led_after": after, "take_no_records": self.cluster.silent(2)}

        self.step("a broker had begun to create a topic in ZooKeeper", settings)
        self.step("the active controller is replaced once more", lambda: self.replace_active(30))
        self.cluster.produce()
        time.sleep(2)
        self.step("topics are incomplete in ZooKeeper, and a broker stops", stop)
        self.step("what was there of them is deleted, and the active controller replaced", stopped)

    def run(self, back_from: str | None, copy_only: bool, produce: bool) -> dict:
        self.begin(BROKERS[:-1] if copy_only else ())
        if produce:
            self.cluster.produce()
        if not copy_only:
            self.cluster.write()
        self.step("controllers", self.provision)
        if back_from == "controllers":
            self.step("back: controllers stop", lambda: self.deprovision(False))
            return self.result
        to_restart = BROKERS[-1:] if copy_only else BROKERS  # the last one's return begins the copy
        self.step("brokers_migrating", lambda: self.roll("migrating", to_restart) | self.states())
        if self.proxy:
            self.lose_answers()
        if copy_only:
            return self.result
        if back_from == "brokers_migrating":
            self.step("back: controllers stop", lambda: self.deprovision(True))
            self.step("back: brokers", lambda: self.roll("zookeeper"))
            return self.result
        self.step("brokers_kraft", lambda: self.roll("kraft"))
        if back_from == "brokers_kraft":
            self.step("back: brokers, still migrating", lambda: self.roll("migrating"))
            self.step("back: controllers stop", lambda: self.deprovision(True))
            self.step("back: brokers", lambda: self.roll("zookeeper"))
            return self.result
        self.step("finalised", self.finalise)
        return self.result


def main() -> int:
    parser = argparse.ArgumentParser(prog="tools/real_cluster/migration", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--partitions", type=int, default=1200, help="a multiple of 4")
    parser.add_argument("--trials", type=int, default=1)
    parser.add_argument("--roll-back-from", choices=STEPS[:-1], help="go back after this step instead of going on")
    parser.add_argument("--copy-only", action="store_true", help="only restart the last broker, which begins the copy "
                        "of the metadata, and end when that is done")
    parser.add_argument("--lose-answers", action="store_true", help="as --copy-only; then ZooKeeper's answers to the active "
                        "controller are lost, and what follows is kept")
    parser.add_argument("--produce", action="store_true", help="write records all the while, and keep for how long some "
                        "partition took none in each step")
    parser.add_argument("--folder", type=Path, default=Path("/tmp/kraftsim-migration"), help="for data and logs")
    parser.add_argument("--out", type=Path, help="add the trials to this file; else they are printed")
    parser.add_argument("--compare", type=Path, metavar="FILE", help="run tools/validation/migration_times on these trials")
    args = parser.parse_args()
    if args.compare:
        return subprocess.call([sys.executable, simulated.ROOT / "tools/validation/migration_times", args.compare])
    for program in ("java", "mvn"):
        if not shutil.which(program):
            parser.error(f"there is no {program} on this machine")
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    jars = isolate()
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))  # a broker holds several files of each replica open
    proxy = Proxy(port(900), ("127.0.0.1", port(SERVERS[0]))) if args.lose_answers else None
    kept = json.loads(args.out.read_text()) if args.out and args.out.exists() else {**CLUSTER, "trials": []}
    shutil.rmtree(args.folder / "kept", ignore_errors=True)
    for number in range(args.trials):
        print(f"migration: trial {number + 1} of {args.trials}", file=sys.stderr)
        with Cluster(args.folder, jars, "request.timeout.ms=3000") as cluster:
            migration = Migration(cluster, args.partitions, proxy)
            try:
                result = migration.run(args.roll_back_from, args.copy_only or args.lose_answers, args.produce)
                migration.add_gaps()
            except (RuntimeError, TimeoutError) as failed:
                print(f"migration: {failed}; see {args.folder}", file=sys.stderr)
                return 1
        kept["trials"].append({"machine": machine(), "at": datetime.now(timezone.utc).strftime("%Y-%m-%d"), **result})
        text = one_line_each(kept)
        if args.out:
            args.out.write_text(text)
    shutil.rmtree(args.folder / "kept", ignore_errors=True)
    if not args.out:
        print(text)
    return 0


if __name__ == "__main__":
    sys.exit(main())
