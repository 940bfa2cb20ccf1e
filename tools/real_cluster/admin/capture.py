"""Reads the Kafka and ZooKeeper requests of a cluster from a packet capture of its client ports."""

from __future__ import annotations

import re
import struct
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from pathlib import Path

import dpkt  # type: ignore[import-not-found, import-untyped, unused-ignore]

KAFKA_APIS = {
    4: "LeaderAndIsr",
    5: "StopReplica",
    6: "UpdateMetadata",
    19: "CreateTopics",
    20: "DeleteTopics",
    30: "CreateAcls",
    44: "IncrementalAlterConfigs",
}
ZOOKEEPER_OPERATIONS = {
    1: "create",
    2: "delete",
    3: "exists",
    4: "getData",
    5: "setData",
    8: "getChildren",
    9: "sync",
    12: "getChildren",
    14: "multi",
    15: "create",
}


@dataclass(frozen=True)
class Exchange:
    """A request and its response. Times are in microseconds."""

    name: str
    client_port: int
    server_port: int
    sent: int
    answered: int


@dataclass
class Stream:
    """One direction of a TCP connection that carries length-prefixed frames."""

    next_sequence: int
    buffer: bytearray = field(default_factory=bytearray)

    def frames(self, sequence: int, data: bytes) -> Iterator[bytes]:
        if sequence != self.next_sequence:  # a retransmission
            return
        self.next_sequence = (sequence + len(data)) % 2**32
        self.buffer += data
        while len(self.buffer) >= 4 and len(self.buffer) >= (end := 4 + int.from_bytes(self.buffer[:4], "big")):
            yield bytes(self.buffer[4:end])
            del self.buffer[:end]


def frames_in(capture: Path) -> Iterator[tuple[int, int, int, bytes]]:
    """The time, source port, destination port and content of each frame."""
    streams: dict[tuple[int, int], Stream] = {}
    with capture.open("rb") as file:
        for seconds, packet in dpkt.pcap.Reader(file):
            tcp = dpkt.ethernet.Ethernet(packet).data.data
            if tcp.flags & dpkt.tcp.TH_SYN:
                streams[tcp.sport, tcp.dport] = Stream((tcp.seq + 1) % 2**32)
            elif tcp.data and (stream := streams.get((tcp.sport, tcp.dport))):
                for frame in stream.frames(tcp.seq, tcp.data):
                    yield round(seconds * 1e6), tcp.sport, tcp.dport, frame


def kafka_request(frame: bytes) -> tuple[int, str | None]:
    api, _version, correlation_id = struct.unpack_from(">hhi", frame)
    return correlation_id, KAFKA_APIS.get(api)


def zookeeper_request(frame: bytes) -> tuple[int, str | None]:
    """The name has the last path of the request, with N in place of each number."""
    xid, operation = struct.unpack_from(">ii", frame)
    paths = re.findall(rb"\x00[^\x00]?(/[a-z][\w/.-]*)", frame)
    if operation not in ZOOKEEPER_OPERATIONS or not paths:
        return xid, None
    return xid, f"{ZOOKEEPER_OPERATIONS[operation]} {re.sub(r'[0-9]+', 'N', paths[-1].decode())}"


def exchanges_in(capture: Path, broker_ports: Collection[int], zookeeper_ports: Collection[int]) -> list[Exchange]:
    """In the order of the requests. The capture must include the start of every connection."""
    waiting: dict[tuple[int, int], tuple[str, int]] = {}
    exchanges = []
    for at, source, destination, frame in frames_in(capture):
        if destination in broker_ports or destination in zookeeper_ports:
            number, name = kafka_request(frame) if destination in broker_ports else zookeeper_request(frame)
            if name:
                waiting[source, number] = (name, at)
        elif request := waiting.pop((destination, struct.unpack_from(">i", frame)[0]), None):
            exchanges.append(Exchange(request[0], destination, source, request[1], at))
    return sorted(exchanges, key=lambda exchange: exchange.sent)
