"""Drives Client.java, or another program with the same commands and responses, and collects its operations."""

import math
import queue
import subprocess
import threading
from collections.abc import Callable, Iterator
from typing import IO, NamedTuple

from .node import HERE, Node


class Operation(NamedTuple):
    stream: str  # the producer, consumer or series of admin calls
    partition: int
    number: int
    sent: float
    completed: float
    succeeded: bool


class Client:
    def __init__(
        self, command: list[str], on_line: Callable[[str], None] | None = None, errors: IO[str] | None = None
    ) -> None:
        self.operations: list[Operation] = []
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True
        )
        self._responses: queue.Queue[str] = queue.Queue()
        self._asking = threading.Lock()
        threading.Thread(target=self._read, args=(on_line or self._record,), daemon=True).start()

    @classmethod
    def on(cls, host: Node, servers: str, *admin_settings: str) -> Client:
        return cls(
            host.java(
                "Client" if host.classes else HERE / "Client.java", f"bootstrap.servers={servers}", *admin_settings
            )
        )

    def ask(self, *words: object) -> str:
        with self._asking:
            print(*words, file=self.process.stdin, flush=True)
            outcome, _, result = self._responses.get().partition(" ")
        if outcome != "done":
            raise RuntimeError(f"the client cannot {words[0]}: {result}")
        return result.strip()

    def succeeded(self, prefix: str) -> list[Operation]:
        return [each for each in self.operations[:] if each.succeeded and each.stream.startswith(prefix)]

    def latencies(self, prefix: str, start: float, end: float) -> dict[str, list[float]]:
        """Of the operations that succeeded in the period, by stream."""
        found: dict[str, list[float]] = {}
        for each in self.succeeded(prefix):
            if start <= each.sent and each.completed < end:
                found.setdefault(each.stream, []).append(round(each.completed - each.sent, 1))
        return found

    def waits(self, stream: str, every: float, end: float) -> Iterator[tuple[int, float, float]]:
        """The partition, and the times from when an operation was due until the next success, or until `end`."""
        due: dict[int, float] = {}
        for each in self.succeeded(stream):
            if each.stream == stream and each.completed < end:
                yield each.partition, due.get(each.partition, each.sent), each.completed
                if every < math.inf:
                    due[each.partition] = max(each.completed, each.sent + every)
        yield from ((partition, since, end) for partition, since in due.items())

    def _record(self, line: str) -> None:
        stream, partition, number, sent, at, succeeded = line.split()
        self.operations.append(
            Operation(stream, int(partition), int(number), float(sent), float(at), succeeded == "true")
        )

    def _read(self, on_line: Callable[[str], None]) -> None:
        for line in self.process.stdout or ():
            (self._responses.put if line.startswith(("done ", "error ")) else on_line)(line)
        self._responses.put("error its process has exited")
