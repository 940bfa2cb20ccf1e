"""The command `incident` as a function, and its result."""

from __future__ import annotations

import dataclasses
import datetime
import os
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from . import _core
from .arguments import FilePath
from .commands import Report
from .plan import seed_ranges
from .scenarios import Scenario, load
from .searching import checked_jobs
from .tables import Field, Timeline, table_from

if TYPE_CHECKING:
    import pandas


@dataclasses.dataclass(frozen=True)
class InferredFault:
    """A fault that a cluster's logs show. Times are in UTC."""

    type: str  #: "crash", "stop", "pause", "partition", "bad_link", "stall_disk", or "unknown" if several fit
    possible_types: tuple[str, ...]  #: the likeliest first
    node_id: int
    role: str  #: "controller", "broker", "combined", "zookeeper" or "unknown"
    at: datetime.datetime  #: the best estimate of its start
    earliest: datetime.datetime | None  #: None if the logs give no lower bound
    latest: datetime.datetime
    until: datetime.datetime | None  #: None if it does not end within the logs
    text: str
    evidence: tuple[str, ...]  #: each as "FILE:LINE: TEXT"


@dataclasses.dataclass(frozen=True)
class LeaderChange:
    """The election of a KRaft leader, a ZooKeeper-mode controller or a ZooKeeper leader."""

    at: datetime.datetime
    epoch: int
    node_id: int


@dataclasses.dataclass(frozen=True)
class Disruption:
    """A period in which the logs show that a part of the cluster did not work. Times are in UTC."""

    kind: str
    text: str
    at: datetime.datetime
    until: datetime.datetime | None  #: None if it does not end within the logs


@dataclasses.dataclass(frozen=True)
class LoggedError:
    """The ERROR and FATAL lines, or the exceptions, that have one template. Times are in UTC."""

    status: str  #: how the error is accounted for; "unexplained" prevents an all-clear
    message: str  #: of the first line, without secrets
    root_cause: str | None
    count: int
    first: datetime.datetime
    last: datetime.datetime


class Incident(Report):
    """The result of `incident`. `str()` gives the text report, and a notebook shows the HTML report."""

    summary: str
    verdict: str  #: "all_clear", "incident", "inconclusive" or "inconsistent"
    final_state: str  #: when the logs end: "working", "unknown", "stopped", "degraded" or "broken"
    disruptions: list[Disruption]
    errors: list[LoggedError]
    gaps: list[str]  #: what the logs lack for an all-clear
    consistent: bool  #: False if the logs contradict each other; no faults are then inferred
    faults: list[InferredFault]
    leaders: list[LeaderChange]  #: of the KRaft quorum, or the controllers in ZooKeeper mode
    ensemble_leaders: list[LeaderChange]
    reproduced: bool | None  #: whether the replay agrees with the logs; None if nothing was compared
    notes: list[str]

    def __init__(self, text: str, result: str, page: str, scenario: str) -> None:
        super().__init__(text, result)
        self._page, self._scenario = page, scenario
        found = self.to_dict()
        self.summary, self.consistent, self.notes = found["summary"], found["consistent"], found["notes"]
        self.verdict, self.final_state, self.gaps = found["verdict"], found["final_state"], found["gaps"]
        self.disruptions = [_disruption(each) for each in found["disruptions"]]
        self.errors = [_error(each) for each in found["errors"]]
        self.faults = [_fault(fault) for fault in found["faults"]]
        self.leaders = [_leader(leader) for leader in found["leaders"]]
        self.ensemble_leaders = [_leader(leader) for leader in found["ensemble_leaders"]]
        replay = found["replay"]
        self.reproduced = replay["verdict"] == "reproduced" if replay and replay["compared"] else None

    @property
    def passed(self) -> bool:
        """True if the verdict is "all_clear"."""
        return self.verdict == "all_clear"

    @property
    def tables(self) -> Timeline:
        """The tables "story" and "disruptions"."""
        kind, text = Field("kind", "text", "the type of the entry"), Field("text", "text", "a description")
        at, until = Field("at", "text", "the time in UTC"), Field("until", "text", "its end, if the logs have one")
        found = self.to_dict()
        story = [at, kind, text, Field("duration_ns", "ns", "its duration")]
        return Timeline(
            [
                table_from("story", "the timeline", story, found["story"]),
                table_from("disruptions", "what did not work", [at, until, kind, text], found["disruptions"]),
            ]
        )

    @property
    def scenario(self) -> Scenario:
        """The scenario with the incident's cluster and faults. Raises ValueError without `replay` or `out`."""
        if not self._scenario:
            raise ValueError("expected an incident that was read with replay=True or out")
        return load(self._scenario)

    def to_pandas(self) -> pandas.DataFrame:
        """Returns the timeline, with one row per entry. Raises ImportError without pandas."""
        import pandas

        rows = [entry | entry["source"] for entry in self.to_dict()["story"]]
        frame = pandas.DataFrame(rows, columns=["at", "kind", "nodes", "text", "duration_ns", "file", "line"])
        return frame.assign(at=pandas.to_datetime(frame["at"], utc=True)).astype({"duration_ns": "Int64"})

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `--html` writes."""
        return self._page

    def _repr_html_(self) -> str:
        return self.show()._repr_html_()


def incident(
    path: FilePath | Iterable[FilePath],
    *more: FilePath,
    since: datetime.datetime | str | None = None,
    until: datetime.datetime | str | None = None,
    time_zone: str = "UTC",
    replay: bool = False,
    out: FilePath | None = None,
    seeds: Iterable[int] | str = "1-100",
    jobs: int | None = None,
) -> Incident:
    """Reads the logs of a real cluster and infers its faults, as `kraftsim incident` does.

        found = kraftsim.incident("logs", replay=True)
        kraftsim.sweep(found.scenario, seeds=range(100))

    - path, more: log files, exports, archives, or directories of them. `path` can be a list.
    - since, until: other lines are ignored.
    - time_zone: of times without an offset, such as "Europe/Berlin" or "+02:00".
    - replay: also simulate the inferred faults, and compare the runs with the logs.
    - out: write the scenario to this file; implies `replay`.
    - seeds: the seeds of the replay.
    - jobs: the number of threads. Default: one per CPU.

    Raises OSError if a file cannot be read, no line is recognised or the incident cannot be a scenario, and ValueError
    for an invalid argument.
    """
    ranges = seed_ranges(seeds, _core.MOST_REPLAY_SEEDS)
    wanted = ranges if replay or out is not None else None
    given = [path] if isinstance(path, str | os.PathLike) else list(path)
    paths = [os.fspath(each) for each in (*given, *more)]
    text, result, page, scenario = _core.incident(
        paths, _time_text(since), _time_text(until), time_zone, wanted, checked_jobs(jobs)
    )
    if out is not None:
        _core.write_files([(os.fspath(out), scenario)])
    return Incident(text, result, page, scenario)


def _time_text(time: datetime.datetime | str | None) -> str:
    return time.isoformat() if isinstance(time, datetime.datetime) else time or ""


def _fault(fault: dict[str, Any]) -> InferredFault:
    times = {
        key: fault[key] and datetime.datetime.fromisoformat(fault[key]) for key in ("at", "earliest", "latest", "until")
    }
    evidence = tuple("{file}:{line}: {text}".format_map(each | each["source"]) for each in fault["evidence"])
    return InferredFault(
        fault["type"],
        tuple(fault["possible_types"]),
        fault["node_id"],
        fault["role"],
        text=fault["text"],
        evidence=evidence,
        **times,
    )


def _disruption(found: dict[str, Any]) -> Disruption:
    until = found["until"] and datetime.datetime.fromisoformat(found["until"])
    return Disruption(found["kind"], found["text"], datetime.datetime.fromisoformat(found["at"]), until)


def _error(found: dict[str, Any]) -> LoggedError:
    first, last = (datetime.datetime.fromisoformat(found[key]) for key in ("first", "last"))
    return LoggedError(found["status"], found["message"], found["root_cause"], found["count"], first, last)


def _leader(leader: dict[str, Any]) -> LeaderChange:
    return LeaderChange(datetime.datetime.fromisoformat(leader["at"]), leader["epoch"], leader["node_id"])
