"""Builds the records that Kafka servers log when they start, run, fail and stop, in both metadata modes."""

import datetime
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from incident_logs import stock

START = datetime.datetime(2026, 3, 2, 10)
Record = tuple[datetime.datetime, str, str, str, list[str]]  # as in incident_logs.records


def time_at(seconds: float) -> datetime.datetime:
    return START + datetime.timedelta(seconds=seconds)


def at(seconds: float, level: str, message: str, logger: str = "kafka.server.KafkaApis", *more: str) -> Record:
    return (time_at(seconds), level, message, logger, list(more))


def text_of(records: Iterable[Record]) -> str:
    return "".join(line + "\n" for record in sorted(records, key=lambda each: each[0]) for line in stock(*record))


def write(path: Path, records: Iterable[Record]) -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text_of(records))
    return path


@dataclass(frozen=True)
class Server:
    """A broker in ZooKeeper mode, or a combined node. The only node of a cluster is its controller."""

    number: int
    kraft: bool
    cluster: str = "A" * 22

    def launch(self, seconds: float, *settings: str) -> list[Record]:
        """The lines of a start that precede its success or failure."""
        mbean = "Registered kafka:type=kafka.Log4jController MBean", "kafka.utils.Log4jControllerRegistration$"
        values = [f"\t{each}" for each in (f"broker.id = {self.number}", *settings)]
        if self.kraft:
            first = f"[ControllerServer id={self.number}] Starting controller", "kafka.server.ControllerServer"
            cluster = f"[QuorumController id={self.number}] Creating new QuorumController with clusterId {self.cluster}"
            second = cluster, "org.apache.kafka.controller.QuorumController"
        else:
            first = "Connecting to zookeeper on zookeeper:2181", "kafka.server.KafkaServer"
            second = f"Cluster ID = {self.cluster}", "kafka.server.KafkaServer"
        return [
            at(seconds, "INFO", *mbean),
            at(seconds + 0.1, "INFO", *first),
            at(seconds + 0.3, "INFO", *second),
            at(seconds + 0.4, "INFO", "KafkaConfig values: ", "kafka.server.KafkaConfig", *values),
        ]

    def start(self, seconds: float, *settings: str, epoch: int | None = 1) -> list[Record]:
        """It takes one second. Without an epoch, another node is the controller."""
        if self.kraft:
            active = f"[QuorumController id={self.number}] Becoming the active controller at epoch {epoch}"
            elected = active, "org.apache.kafka.controller.QuorumController"
            ready = f"[KafkaRaftServer nodeId={self.number}] Kafka Server started", "kafka.server.KafkaRaftServer"
        else:
            active = f"[Controller id={self.number}] Ready to serve as the new controller with epoch {epoch}"
            elected = active, "kafka.controller.KafkaController"
            ready = f"[KafkaServer id={self.number}] started", "kafka.server.KafkaServer"
        return [
            *self.launch(seconds, *settings),
            *([at(seconds + 0.6, "INFO", *elected)] if epoch else []),
            at(seconds + 0.8, "INFO", "Awaiting socket connections on 0.0.0.0:9092.", "kafka.network.Acceptor"),
            at(seconds + 0.9, "INFO", "Kafka version: 3.8.1", "org.apache.kafka.common.utils.AppInfoParser"),
            at(seconds + 1, "INFO", *ready),
        ]

    def failed_start(self, seconds: float, exception: str) -> list[Record]:
        return [
            *self.launch(seconds),
            at(
                seconds + 0.7,
                "ERROR",
                "Exiting Kafka due to fatal exception during startup.",
                "kafka.Kafka$",
                exception,
            ),
        ]

    def stop(self, seconds: float) -> list[Record]:
        server = "BrokerServer" if self.kraft else "KafkaServer"
        signal = "Terminating process due to signal SIGTERM", "org.apache.kafka.common.utils.LoggingSignalHandler"
        return [
            at(seconds, "INFO", *signal),
            at(seconds + 1, "INFO", f"[{server} id={self.number}] shut down completed", f"kafka.server.{server}"),
        ]

    def routine(self, *times: float) -> list[Record]:
        message = f"[GroupCoordinator {self.number}]: Stabilized group shop"
        return [at(seconds, "INFO", message, "kafka.coordinator.group.GroupCoordinator") for seconds in times]
