"""The Kafka engine: installing releases of Apache Kafka, and the types that describe runs on them.

    kraftsim.engine.install("4.4.0")
    run = kraftsim.run("election_leader_killed", engine="kafka")

The engine requires a JDK, and `install` also requires Maven. No other function downloads anything.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any, Literal, NamedTuple

from . import _core

__all__ = ["EngineError", "Installation", "KnownBug", "LogLine", "install", "installed", "remove"]

ErrorKind = Literal["unavailable", "unsupported", "failed"]


class EngineError(RuntimeError):
    """Raised if the Kafka engine cannot be used. It is not a verdict about the simulated cluster.

    `kind` is "unavailable" (no JDK, or the release is not installed), "unsupported" or "failed" (the JVM died or hung).
    `result` is the partial result of `sweep`, `swarm`, `shrink` or `tune`, or None. A partial sweep can be passed as
    `resume`.
    """

    def __init__(self, text: str, kind: ErrorKind = "failed", result: Any = None) -> None:
        super().__init__(text, kind, result)  # all of them, so that the exception can be pickled
        self.kind = kind
        self.result = result

    def __str__(self) -> str:
        return str(self.args[0])


class Installation(NamedTuple):
    """A Kafka release in the engine cache."""

    release: str
    directory: Path


class KnownBug(NamedTuple):
    """A known bug of Apache Kafka that a run triggered."""

    name: str  #: such as "stale_voter_set" or "KAFKA-19605"
    summary: str
    invariant: str  #: the invariant that detected it
    detail: str  #: a description of the first occurrence
    first_at_ns: int
    occurrences: int
    affects_safety: bool  #: True if it is the run's violation, False if the run continued


class LogLine(NamedTuple):
    """A line that Kafka logged, with its simulated time."""

    at_ns: int
    node: str  #: such as "controller 2"
    level: str  #: "ERROR", "WARN", "INFO", "DEBUG" or "TRACE"
    logger: str
    text: str

    def __str__(self) -> str:
        return f"{self.at_ns / 1e9:.6f} {self.node} {self.level} {self.logger}: {self.text}"


def install(release: str, *, progress: Callable[[str], object] | None = None) -> Installation:
    """Installs a Kafka release such as "4.4.0" in the cache, as `kraftsim engine install` does.

    Nothing is downloaded if the cache has the release. `progress` is called with a description of each step. Raises
    EngineError if the release is unsupported or cannot be fetched or built.
    """
    name, directory = _core.install_engine(release, progress)
    return Installation(name, Path(directory))


def installed() -> list[Installation]:
    """Returns the releases in the cache, oldest first."""
    return [Installation(name, Path(directory)) for name, directory in _core.installed_engines()]


def remove(release: str) -> bool:
    """Deletes a release from the cache. Returns False if it was not installed."""
    return _core.remove_engine(release)
