"""Reads a node's state from outside its logs. Each probe returns an empty result if the node does not respond."""

import io
import json
import re
import socket
import struct
from collections.abc import Sequence
from typing import Any

from .node import Node

Json = dict[str, Any]
BROKER_PORT, CONTROLLER_PORT, ZOOKEEPER_PORT = 9092, 9093, 2181


def _exchange(node: Node, port: int, request: bytes, framed: bool) -> bytes:
    try:
        with socket.create_connection((node.address, port), timeout=2) as peer, peer.makefile("rb") as response:
            peer.sendall(request)
            if not framed:
                return response.read()
            size = int.from_bytes(response.read(4))
            return body if len(body := response.read(size)) == size else b""
    except OSError:
        return b""


def quorum_state(node: Node) -> Json:
    file = node.data / "__cluster_metadata-0/quorum-state"
    try:
        state, at = json.loads(file.read_text()), file.stat().st_mtime * 1000
    except OSError, ValueError:
        return {}
    return {"at": at, "epoch": state["leaderEpoch"], "leader": state["leaderId"], "voted": state["votedId"]}


def server_state(node: Node) -> Json:
    response = _exchange(node, ZOOKEEPER_PORT, b"srvr", framed=False).decode()
    if not (mode := re.search(r"Mode: (\w+)", response)):
        return {"mode": "not serving"} if response else {}
    try:
        return {"mode": mode[1], "epoch": int((node.data / "version-2/currentEpoch").read_text())}
    except OSError:  # a standalone server has no epochs
        return {"mode": mode[1], "epoch": 0}


def metadata(node: Node, topics: Sequence[str] | None, port: int = BROKER_PORT) -> Json:
    """A broker's response to Metadata version 7, for these topics or all. Lists are by topic and partition."""
    names = b"".join(struct.pack(">h", len(topic)) + topic.encode() for topic in topics or ())
    request = struct.pack(">hhihi", 3, 7, 0, -1, -1 if topics is None else len(topics)) + names + b"\0"
    response = io.BytesIO(_exchange(node, port, struct.pack(">i", len(request)) + request, framed=True))
    if not response.read(8):  # the correlation id and the throttle time
        return {}

    def integer(size: int = 4) -> int:
        return int.from_bytes(response.read(size), signed=True)

    def text() -> str:
        return response.read(max(0, integer(2))).decode()

    def integers() -> list[int]:
        return [integer() for _ in range(integer())]

    brokers = sorted((integer(), text(), integer(), text())[0] for _ in range(integer()))
    _cluster_id, controller, rows = text(), integer(), []
    for _ in range(integer()):
        _error, topic, _internal = integer(2), text(), integer(1)
        for _ in range(integer()):
            _error, index, leader, epoch = integer(2), integer(), integer(), integer()
            replicas, isr, _offline = integers(), sorted(integers()), integers()
            rows.append((topics.index(topic) if topics else 0, index, leader, epoch, replicas, isr))
    columns = {
        key: [row[i] for row in sorted(rows)] for i, key in enumerate(("leaders", "epochs", "replicas", "isrs"), 2)
    }
    # A KRaft broker names a random broker as the controller.
    return {"brokers": brokers} | ({} if "process.roles" in node.settings else {"controller": controller}) | columns


def is_in_sync(state: Json, brokers: set[int]) -> bool:
    """Whether these brokers are registered and in all their ISRs, and every partition has a leader."""
    if not state or not brokers <= set(state["brokers"]) or -1 in state["leaders"]:
        return False
    return all(
        brokers & set(replicas) <= set(isr) for replicas, isr in zip(state["replicas"], state["isrs"], strict=True)
    )
