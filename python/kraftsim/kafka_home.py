"""Kafka home directories: unpacked distributions or local builds that replace the engine cache.

The compiled module has one current directory per process. Calls that need the same one run concurrently, and a call
that needs another waits for them.
"""

from __future__ import annotations

import os
import shlex
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import NamedTuple

from . import _core
from .engine import EngineError

Directory = str | os.PathLike[str]


class KafkaHome(NamedTuple):
    """A directory with Kafka's jars."""

    path: str
    release: str  #: as the jars state it, such as "4.5.0-SNAPSHOT"


class _Selection:
    """The directory that the compiled module uses, and the threads that depend on it."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._changed = threading.Condition()
        self._users: list[int] = []
        self._path: str | None = None
        self._release: str | None = None

    @contextmanager
    def hold(self, path: str | None) -> Iterator[str | None]:
        """Selects a directory, or the cache for None, and yields the release of its jars."""
        thread = threading.get_ident()
        with self._changed:
            if thread in self._users and path != self._path:
                raise EngineError(
                    f"expected one Kafka installation within a call, got {self._path or 'the engine cache'} and "
                    f"{path or 'the engine cache'}",
                    "unsupported",
                )
            self._changed.wait_for(lambda: not self._users or path == self._path)
            if not self._users:
                self._path, self._release = path, _core.select_kafka_home(path)
            self._users.append(thread)
        try:
            yield self._release
        finally:
            with self._changed:
                if thread in self._users:  # not after a fork
                    self._users.remove(thread)
                self._changed.notify_all()


_SELECTION = _Selection()
os.register_at_fork(after_in_child=_SELECTION.reset)


def locate(directory: Directory) -> KafkaHome:
    """Reads the release of a directory. Raises EngineError if it has no usable jars."""
    path = os.path.abspath(directory)
    with _SELECTION.hold(path) as release:
        assert release is not None
        return KafkaHome(path, release)


@contextmanager
def selected(home: KafkaHome | None) -> Iterator[None]:
    """Makes the runs that start within this block use a directory, or the cache for None."""
    with _SELECTION.hold(home.path if home else None) as release:
        if home and release != home.release:
            raise EngineError(f"expected Kafka {home.release} in {home.path}, found {release}", "unavailable")
        yield


def argument(home: KafkaHome | None) -> str:
    """The command-line option for a directory, with a leading space."""
    return f" --kafka-home {shlex.quote(home.path)}" if home else ""
