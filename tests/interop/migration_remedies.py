#!/usr/bin/env python3
"""Migrates a Kafka 3.9.1 cluster by the files and commands of `plan migration`, and applies the plan's remedies.

One ZooKeeper server with a dataLogDir, one broker and one controller. The controller has its own JVM, because it can
hang during shutdown.
"""

from __future__ import annotations

import json
import re
import shutil
import tempfile
from pathlib import Path

from kafka import Kafka, port
from kafka_host import KafkaHost, kraftsim, wait_for, write_properties

ZOOKEEPER, BROKER, CONTROLLER = 1, 2, 3
ENSEMBLE = f"127.0.0.1:{port(ZOOKEEPER)}"
TOPICS = f"kafka-topics.sh --bootstrap-server 127.0.0.1:{port(BROKER)}"
ENABLE = "zookeeper.metadata.migration.enable"
# Only the plan is given this key: the controller must start with it, and without the brokers' storage plugin.
TIERED = {"remote.log.storage.system.enable": "true"}


class Migration:
    def __init__(self, kafka: Kafka):
        self.kafka, self.folder, self.host = kafka, kafka.folder, KafkaHost(kafka)
        self.data = {"dataDir": self.folder / "snapshots", "dataLogDir": self.folder / "transactions"}
        server = {"clientPortAddress": "127.0.0.1", "clientPort": port(ZOOKEEPER), "admin.enableServer": "false"}
        config = write_properties(self.folder / "zoo.cfg", self.data | server)
        kafka.start(ZOOKEEPER, config, "org.apache.zookeeper.server.ZooKeeperServerMain")
        wait_for("ZooKeeper runs", lambda: self.shell("create /cluster"))
        self.shell('create /cluster/id {"version":"1","id":"-MCL8kv1SWm87L_Md-I2hg"}')
        provided = write_properties(self.folder / "provided", {"partitions": 2})
        self.broker = {
            "zookeeper.connect": ENSEMBLE,
            "listeners": f"PLAINTEXT://127.0.0.1:{port(BROKER)}",
            "log.dirs": self.folder / "broker",
            "log.cleaner.dedupe.buffer.size": 2 << 20,
            "config.providers": "file",
            "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
            "num.partitions": f"${{file:{provided}:partitions}}",
        }
        self.start_broker()
        self.creates_topic("first")

    def shell(self, command: str) -> str:
        return self.kafka.run("org.apache.zookeeper.ZooKeeperMain", "-server", ENSEMBLE, *command.split())

    def znode(self, path: str) -> str:
        return re.findall(r"(?m)^(?:\d+|{.*})$", self.shell(f"get {path}"))[-1]

    def plan(self) -> dict:
        settings = write_properties(self.folder / "given.properties", self.broker | TIERED)
        options = ("--controllers", 1, "--static-quorum", "--no-runs", "--format", "json")
        return json.loads(kraftsim("plan", "migration", *self.data.values(), settings, *options).stdout)

    def step(self, name: str) -> dict:
        return next(step for step in self.plan()["steps"] if step["id"] == name)

    def planned_file(self, step: str) -> dict[str, object]:
        text = "".join(self.step(step)["files"].values())
        text = re.sub("(controller-1)?:9093", f"127.0.0.1:{port(CONTROLLER)}", text)
        return dict(line.split("=", 1) for line in text.splitlines() if not line.startswith("#"))

    def printed_remedy(self, name: str) -> str:
        plan = self.plan()
        texts = [check["how"] for check in plan["checks"] if check["state"] == "problem"]
        texts += [text for step in plan["steps"] for text in step["if_not"]]
        print(f"applying {name}", flush=True)
        return next(text.partition(f"[{name}], only if")[2] for text in texts if f"[{name}], only if" in text)

    def run_deletions(self, remedy: str) -> None:
        commands = re.findall(rf"zookeeper-shell.sh {ENSEMBLE} (delete\w* [/\w]+)", remedy)
        assert commands
        for command in commands:
            self.shell(command)

    def start_broker(self, changes: dict[str, object] | None = None, status: str = "started") -> None:
        self.host.send(
            "start", BROKER, write_properties(self.folder / "server.properties", self.broker | (changes or {}))
        )
        self.host.wait_for_status(BROKER, status)

    def restart_broker(self, changes: dict[str, object] | None = None, status: str = "started") -> None:
        self.host.send("stop", BROKER)
        self.start_broker(changes, status)

    def start_controller(self, expected: str, formatted: bool = False, enable: str = "true") -> None:
        if CONTROLLER in self.kafka.nodes:
            self.kafka.kill(CONTROLLER)
        disk = self.folder / "controller"
        changes = {"log.dirs": disk, ENABLE: enable}
        config = write_properties(self.folder / "controller.properties", self.planned_file("controllers") | changes)
        if formatted:
            shutil.rmtree(disk, ignore_errors=True)
            self.host.tool(self.step("controllers")["commands"][0].replace(config.name, str(config)))
        (self.folder / f"{CONTROLLER}.log").write_text("")
        self.kafka.start(CONTROLLER, config)
        self.controller_logs(expected)

    def controller_logs(self, pattern: str) -> None:
        log = self.folder / f"{CONTROLLER}.log"
        wait_for(f"the controller logs '{pattern}'", lambda: re.search(pattern, log.read_text()))

    def has_leaders(self, topic: str, partitions: int = 2) -> None:
        describe = f"{TOPICS} --describe --topic {topic}"
        wait_for(f"topic {topic} has leaders", lambda: self.host.tool(describe).count("Leader: 1001") == partitions)

    def creates_topic(self, topic: str) -> None:
        self.host.tool(f"{TOPICS} --create --topic {topic}")
        self.has_leaders(topic)


def java_reads_the_same_principals(migration: Migration) -> None:
    given, planned = migration.folder / "users.properties", migration.folder / "planned.properties"
    given.write_text(
        "broker.id=1\nzookeeper.connect=zk:2181\nauthorizer.class.name=kafka.security.authorizer.AclAuthorizer\n"
        "super.users=User:O=Acme\\\\, Inc.;User:M\\u00fcller;User:Zoë;User:\\ud83d\\ude00\\tx\n",
        encoding="utf-8",
    )
    plan = json.loads(kraftsim("plan", "migration", given, "--format", "json").stdout)
    planned.write_text(plan["steps"][1]["files"]["controller.properties"])
    assert migration.host.send("property", planned, "super.users") == migration.host.send(
        "property", given, "super.users"
    )


def generated_broker_id(migration: Migration) -> None:
    migration.restart_broker(migration.planned_file("brokers_migrating"), status="failed.*broker.id")
    migration.printed_remedy("pin-broker-id")
    stored = re.search(r"broker.id=(\d+)", (migration.folder / "broker/meta.properties").read_text())[1]
    migration.broker |= {"broker.id": stored, "broker.id.generation.enable": "false"}
    migration.restart_broker()
    migration.has_leaders("first")


def controller_started_without_migration(migration: Migration) -> None:
    # The active controller replays a record before it writes it. The registration is reported after its commit.
    migration.start_controller("Our registration has been persisted", formatted=True, enable="false")
    migration.start_controller("Should not have ZK migrations enabled")
    migration.printed_remedy("reformat-migration-controllers")
    migration.start_controller("to WAIT_FOR_BROKERS state", formatted=True)


def missing_broker(migration: Migration) -> None:
    migration.host.send("stop", BROKER)
    migration.printed_remedy("start-missing-broker")
    migration.start_broker(migration.planned_file("brokers_migrating"))
    migration.controller_logs("to DUAL_WRITE state")
    migration.creates_topic("second")


def stall_writes(migration: Migration) -> None:
    """A write whose response is lost leaves /migration with a version that the controller does not know."""
    migration.shell(f"set /migration {migration.znode('/migration')}")
    migration.controller_logs("Conditional update on KRaft Migration ZNode failed|Encountered ZooKeeper error")


def dual_write_stalls(migration: Migration) -> None:
    stall_writes(migration)
    migration.host.tool(f"{TOPICS} --create --topic third")
    assert "third" not in migration.shell("ls /brokers/topics")
    migration.printed_remedy("restart-active-controller")
    migration.start_controller("to DUAL_WRITE state")
    assert "third" in migration.shell("ls /brokers/topics")
    migration.has_leaders("third")


def incomplete_topic(migration: Migration) -> None:
    """The next controller writes the assignment of an added partition, but does not create its znodes."""
    topic_id = json.loads(migration.znode("/brokers/topics/second"))["topic_id"]
    stall_writes(migration)
    migration.host.tool(f"{TOPICS} --alter --topic second --partitions 3")
    for _ in range(2):
        migration.start_controller("(?i)error.*SyncKRaftMetadataEvent")
    assert "[0, 1]" in migration.shell("ls /brokers/topics/second/partitions")
    migration.run_deletions(migration.printed_remedy("rewrite-incomplete-topic").replace("TOPIC", "second"))
    migration.start_controller("to DUAL_WRITE state")
    assert topic_id in migration.znode("/brokers/topics/second")
    migration.has_leaders("second", partitions=3)


def migration_znode_left_behind(migration: Migration) -> None:
    migration.kafka.kill(CONTROLLER)
    epoch = json.loads(migration.znode("/migration"))["kraft_controller_epoch"]
    if int(migration.znode("/controller_epoch")) < epoch:
        migration.shell(f"set /controller_epoch {epoch + 1}")
    migration.shell("delete /controller")
    migration.restart_broker()
    migration.creates_topic("fourth")
    migration.run_deletions(migration.printed_remedy("delete-migration-znode"))
    migration.start_controller("to WAIT_FOR_BROKERS state", formatted=True)
    migration.restart_broker(migration.planned_file("brokers_migrating"))
    migration.controller_logs("to DUAL_WRITE state")
    migration.controller_logs("TOPIC_RECORD=4")
    migration.has_leaders("fourth")


CASES = (
    java_reads_the_same_principals,
    generated_broker_id,
    controller_started_without_migration,
    missing_broker,
    dual_write_stalls,
    incomplete_topic,
    migration_znode_left_behind,
)


def main() -> None:
    with (
        tempfile.TemporaryDirectory() as folder,
        Kafka(Path(folder), (), "3.9.1") as kafka,
    ):
        try:
            migration = Migration(kafka)
            migration.host.check_key_table()
            for case in CASES:
                print(f"---- {case.__name__}", flush=True)
                case(migration)
        except AssertionError, RuntimeError:
            kafka.show_logs()
            raise


if __name__ == "__main__":
    main()
