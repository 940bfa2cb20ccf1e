#!/usr/bin/env python3
"""The files of `kraftsim plan migration` take a secured cluster of Kafka 3.9.1 to KRaft, and its way back returns.

The cluster has one broker, with SCRAM over TLS between brokers and access rules, and a ZooKeeper server that only speaks TLS
and protects what Kafka writes. Of the plan's files only hosts, folders and secrets are filled in, as a reader would.
"""
from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka import ROOT, Kafka, eventually, port

KRAFTSIM = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
ZOOKEEPER, BROKER, CONTROLLERS = 1, 11, (3001, 3002, 3003)
SECRET = "password"
LOGIN = 'org.apache.kafka.common.security.{} required username="kafka" password="password"{};'


def place(node: int) -> str:
    return f"127.0.0.1:{port(node % 1000 + (20 if node in CONTROLLERS else 0))}"


def tls(folder: Path, key: str = "ssl.keystore", trust: str = "ssl.truststore") -> dict[str, object]:
    """Everybody has the same certificate, and trusts it."""
    return {f"{store}.{what}": value for store, file in ((key, "keys.p12"), (trust, "trusted.p12"))
            for what, value in (("location", folder / file), ("password", SECRET), ("type", "PKCS12"))}


def make_certificate(folder: Path) -> None:
    for store, *arguments in (("keys.p12", "-genkeypair", "-keyalg", "RSA", "-dname", "CN=kafka", "-ext", "san=ip:127.0.0.1"),
                              ("keys.p12", "-exportcert", "-file", folder / "certificate"),
                              ("trusted.p12", "-importcert", "-noprompt", "-file", folder / "certificate")):
        subprocess.run(["keytool", *arguments, "-alias", "all", "-keystore", folder / store, "-storetype", "PKCS12",
                        "-storepass", SECRET], check=True, capture_output=True)


class Migration:
    def __init__(self, kafka: Kafka):
        self.kafka, self.folder = kafka, kafka.folder
        make_certificate(self.folder)
        self.broker = {
            "broker.id": BROKER, "listeners": f"INTERNAL://{place(BROKER)}", "inter.broker.listener.name": "INTERNAL",
            "listener.security.protocol.map": "INTERNAL:SASL_SSL", "sasl.enabled.mechanisms": "SCRAM-SHA-512",
            "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512", **tls(self.folder),
            "listener.name.internal.scram-sha-512.sasl.jaas.config": LOGIN.format("scram.ScramLoginModule", ""),
            "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "zookeeper.connect": place(ZOOKEEPER),
            "zookeeper.ssl.client.enable": "true", "zookeeper.set.acl": "true",
            "zookeeper.clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty",
            **tls(self.folder, "zookeeper.ssl.keystore", "zookeeper.ssl.truststore"),
            "inter.broker.protocol.version": "3.9", "super.users": "User:kafka", "log.dirs": self.folder / "broker"}

    def write(self, name: str, settings: dict[str, object]) -> Path:
        (self.folder / name).write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        return self.folder / name

    def filled_in(self, step: str) -> dict[str, object]:
        """The plan's file for a step."""
        text = "".join(self.steps[step]["files"].values())
        for number, node in enumerate(CONTROLLERS, 1):
            text = text.replace(f"controller-{number}:9093", place(node))
        settings = dict(line.split("=", 1) for line in text.splitlines() if not line.startswith("#"))
        known = {"node.id": BROKER, **self.broker, "listener.name.controller.plain.sasl.jaas.config":
                 LOGIN.format("plain.PlainLoginModule", ' user_kafka="password"')}
        return {key: known[key] if value == "..." else value for key, value in settings.items()}

    def logs(self, nodes: tuple[int, ...], pattern: str) -> list[str]:
        return [found for node in nodes if (self.folder / f"{node}.log").exists()
                for found in re.findall(pattern, (self.folder / f"{node}.log").read_text(errors="replace"))]

    def restart(self, settings: Path, started: str) -> bool:
        """The broker."""
        if BROKER in self.kafka.nodes:
            self.kafka.end(BROKER)
        before = len(self.logs((BROKER,), started))
        self.kafka.start(BROKER, settings)
        return eventually(f"the broker starts with {settings.name}", lambda: len(self.logs((BROKER,), started)) > before)

    def shell(self, *command: str) -> str:
        """bin/zookeeper-shell.sh, with the plan's arguments."""
        way_back = "\n".join(self.steps["brokers_kraft"]["back"])
        server, option, file = re.search(r"zookeeper-shell.sh (\S+) (\S+) (\S+) delete /controller", way_back).groups()
        return self.kafka.run("org.apache.zookeeper.ZooKeeperMainWithTlsSupportForKafka", "-server", server, option,
                              self.folder / file, *command)

    def value(self, znode: str) -> int | dict:
        """The shell tells of its connection, too, before or after."""
        return json.loads(re.findall(r"^(?:\d+|{.*})$", self.shell("get", znode), re.M)[-1])

    def begin(self) -> bool:
        """A cluster with ZooKeeper, and its plan."""
        self.kafka.start(ZOOKEEPER, self.write("zoo.cfg", {
            "dataDir": self.folder / "zookeeper", "secureClientPort": place(ZOOKEEPER).split(":")[1],
            "admin.enableServer": "false", **tls(self.folder, "ssl.keyStore", "ssl.trustStore"),
            "serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
            "authProvider.x509": "org.apache.zookeeper.server.auth.X509AuthenticationProvider"}),
            "org.apache.zookeeper.server.quorum.QuorumPeerMain")
        settings = self.write("server.properties", self.broker)
        if not eventually("ZooKeeper knows the broker's password", lambda: self.kafka.run(
                "kafka.admin.ConfigCommand", "--zookeeper", place(ZOOKEEPER), "--zk-tls-config-file", settings, "--alter",
                "--add-config", "SCRAM-SHA-512=[password=password]", "--entity-type", "users", "--entity-name", "kafka")):
            return False
        plan = subprocess.run([KRAFTSIM, "plan", "migration", settings, "--no-runs", "--format", "json"],
                              capture_output=True, text=True, check=True).stdout
        self.steps = {step["id"]: step for step in json.loads(plan)["steps"]}
        return self.restart(settings, r"\[KafkaServer id=\d+\] started")

    def controllers(self) -> bool:
        cluster = re.search(r"cluster\.id=(\S+)", (self.folder / "broker/meta.properties").read_text())[1]
        voters = ",".join(f"{node}@{place(node)}:{self.kafka.run('kafka.tools.StorageTool', 'random-uuid').strip()}"
                          for node in CONTROLLERS)
        for node in CONTROLLERS:
            settings = self.write(f"{node}.properties", self.filled_in("controllers") | {
                "advertised.listeners": f"CONTROLLER://{place(node)}",
                "node.id": node, "listeners": f"CONTROLLER://{place(node)}", "log.dirs": self.folder / f"disk-{node}"})
            self.kafka.run("kafka.tools.StorageTool", "format", f"--cluster-id={cluster}", "-c", settings, "--initial-controllers", voters)
            self.kafka.start(node, settings)
        return eventually("the controllers elect, and wait for the broker",
                          lambda: self.logs(CONTROLLERS, "to WAIT_FOR_BROKERS state"))

    def move(self) -> bool:
        self.migrating = self.write("server.properties", self.broker | self.filled_in("brokers_migrating"))
        with_kraft = self.write("kraft.properties", {
            key: value for key, value in (self.broker | self.filled_in("brokers_kraft")).items()
            if not key.startswith("zookeeper.") and key not in ("broker.id", "inter.broker.protocol.version")})
        return (self.restart(self.migrating, r"\[KafkaServer id=\d+\] started")
                and eventually("the metadata is in both", lambda: self.logs(CONTROLLERS, "to DUAL_WRITE state"))
                and self.restart(with_kraft, "Transition from STARTING to STARTED"))

    def go_back(self) -> bool:
        if not self.restart(self.migrating, r"\[KafkaServer id=\d+\] started"):
            return False
        for node in CONTROLLERS:
            self.kafka.kill(node)
        kraft = self.value("/migration")["kraft_controller_epoch"]
        if self.value("/controller_epoch") < kraft:
            self.shell("set", "/controller_epoch", str(kraft + 1))
        self.shell("delete", "/controller")
        elected = r"successfully elected as the controller. Epoch incremented to (\d+)"
        return eventually("the broker controls again, with a higher epoch than KRaft's",
                          lambda: max(map(int, self.logs((BROKER,), elected)), default=0) > kraft)


def main() -> int:
    with tempfile.TemporaryDirectory() as folder, Kafka(Path(folder), (), "3.9.1") as kafka:
        migration = Migration(kafka)
        if migration.begin() and migration.controllers() and migration.move() and migration.go_back():
            return 0
        kafka.show_logs()
        return 1


if __name__ == "__main__":
    sys.exit(main())
