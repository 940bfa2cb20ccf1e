"""The built-in operations with the windows in which they take place, and one exploration of such a window."""

from __future__ import annotations

import json
import resource
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any, NamedTuple


class Window(NamedTuple):
    """The part of a built-in operation in which its messages are exchanged."""

    operation: str
    start: str
    end: str
    seeds: str = "1"

    @property
    def arguments(self) -> list[str]:
        return [f"operation_{self.operation}", "--from", self.start, "--to", self.end, "--seeds", self.seeds]

    def __str__(self) -> str:
        return f"{self.operation} {self.start}-{self.end}"


# The seed decides whether a removed voter is the leader, so removals have several.
QUORUM_CHANGES = [
    Window("remove_voter", "1s", "1040ms", "1-3"),
    Window("remove_voter", "5s", "5030ms", "1-8"),
    Window("add_voter", "1s", "1060ms", "1-2"),
]
KRAFT = [
    *QUORUM_CHANGES,
    Window("feature_upgrade", "4s", "4040ms"),
    Window("failover", "2500ms", "3500ms"),
    Window("first_election", "1s", "1500ms"),
    Window("snapshot_transfer", "63s", "63200ms"),
    Window("controlled_shutdown", "1s", "1200ms"),
    Window("recreate_topic", "2s", "2050ms"),
    Window("reassignment", "1s", "1100ms"),
]
NATIVE_ONLY = [
    Window("metadata_upgrade", "1s", "1060ms"),
    Window("migration_controllers", "2s", "4s"),
    Window("migration_dual_write", "8s", "9s"),
    Window("migration_dual_write", "11s", "20s"),
    Window("migration_kraft_brokers", "11s", "40s"),
    Window("migration_finalize", "20s", "28s"),
]


class Outcome(NamedTuple):
    """The JSON report of a command, and the CPU time of all its processes."""

    report: dict[str, Any]
    cpu_seconds: float

    @property
    def causes(self) -> set[str]:
        return {one["known_bug"] or one["invariant"] for one in self.report["failures"]}


def run_json(program: Path | str, arguments: Sequence[str]) -> Outcome:
    """Raises RuntimeError unless the command ends with a verdict."""

    def cpu_seconds() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    before = cpu_seconds()
    command = [str(program), *arguments, "--quiet", "--format", "json"]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1, 4):
        raise RuntimeError(f"exit {done.returncode} from {' '.join(command)}\n{done.stderr}")
    return Outcome(json.loads(done.stdout), cpu_seconds() - before)
