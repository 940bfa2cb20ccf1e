"""The result of `assess`: the verdict, the ranked failures and the suggested changes."""

from __future__ import annotations

import dataclasses
import json
import os
from typing import TYPE_CHECKING, Any, Literal

from . import _core
from .arguments import FilePath
from .commands import Report
from .tables import Field, Timeline, table_from

if TYPE_CHECKING:
    import pandas

Verdict = Literal["pass", "inconclusive", "fail", "unhealthy"]


@dataclasses.dataclass(frozen=True)
class FailureImpact:
    """The impact of a failure, as the worst or the median value of each figure over the seeds."""

    lost_records: int  #: acknowledged acks=all records of the sampling clients
    partitions_with_loss: int  #: partitions that lost acknowledged acks=all data
    metadata_lost: int  #: committed metadata records or ZooKeeper transactions
    quorum_lasting: bool  #: no active controller until the failure ended
    partitions_lasting: int  #: partitions that were offline or below min ISR until the failure ended
    offline_lasting: int  #: those of them without a working leader
    partitions_affected: int  #: the most partitions that were unavailable at one time
    controller_outage_ns: int  #: the longest time without an active controller
    partition_outage_ns: int  #: the longest time that one partition was unavailable
    client_outage_ns: int  #: the longest time that a sampling client could not write or read
    recovery_ns: int | None  #: from the end of the failure to full ISRs and voters; None if not within the run
    lost_acks_1_records: int = 0  #: acknowledged records of the scenario's acks=1 producers
    java_outage_ns: int = 0  #: client_outage_ns for the Java client; 0 if no client uses it
    librdkafka_outage_ns: int = 0  #: the same for librdkafka
    failed_records: int = 0  #: records that producers gave up on, without an acknowledgement
    java_lasting: bool = False  #: a Java client stalled until the failure ended, so its outage is a lower bound
    librdkafka_lasting: bool = False  #: the same for librdkafka


@dataclasses.dataclass(frozen=True)
class AssessedFailure:
    """One row of an assessment: a failure, or a pair of failures, and the cases that are equivalent to it."""

    coordination: str  #: the metadata mode
    id: str  #: unique within the mode
    title: str
    kinds: tuple[str, ...]  #: the failure type, such as "power_loss"; two for a pair
    stands_for: tuple[str, ...]  #: the nodes or racks that the row covers
    severity: str  #: "none", "transient", "not_recovered", "inconclusive", "lasting_outage" or "data_loss"
    gates: bool  #: whether the row counts towards the verdict
    breaches: tuple[str, ...]  #: why the row fails the verdict; empty if it does not
    causes: tuple[str, ...]  #: the main cause first
    worst: FailureImpact
    median: FailureImpact
    seed: int  #: of the worst run
    reproduce: str  #: a shell command that shows the worst run


@dataclasses.dataclass(frozen=True)
class Suggestion:
    """A change that a rerun with the same seeds has shown to help."""

    coordination: str  #: the metadata mode
    title: str
    settings: dict[str, Any]  #: values by JSON pointer, for the `settings` argument of `assess`
    passes: bool  #: the assessment passes with the changes
    trade_off: str | None
    improved: dict[str, tuple[FailureImpact, FailureImpact]]  #: the impact before and after, by row id
    worsened: dict[str, tuple[FailureImpact, FailureImpact]]  #: the same for rows that get worse
    verdict: Verdict = "pass"  #: with the changes
    changes: tuple[str, ...] = ()  #: each edit, in the terms of the input files


class Assessment(Report):
    """The result of `assess`. `str()` gives the text report, and a notebook shows the HTML report."""

    verdict: Verdict  #: the worst over the metadata modes
    summary: str  #: the main reason for the verdict
    interrupted: bool  #: if true, only the completed failures are listed
    rows: list[AssessedFailure]  #: by metadata mode, the most severe first
    suggestions: list[Suggestion]  #: by metadata mode, then by verdict, durability and cost

    def __init__(self, text: str, full_text: str, result: str, junit: str, page: str) -> None:
        super().__init__(text, result)
        self._full_text, self._junit, self._page = full_text, junit, page
        found = json.loads(result)
        self.verdict, self.summary, self.interrupted = found["verdict"], found["summary"], found["interrupted"]
        modes = found["modes"]
        self.rows = [_row(mode["coordination"], row) for mode in modes for row in mode["rows"]]
        self.suggestions = [_suggestion(mode["coordination"], one) for mode in modes for one in mode["suggestions"]]

    @property
    def passed(self) -> bool:
        """Whether the command would exit with 0."""
        return self.verdict == "pass" and not self.interrupted

    @property
    def tables(self) -> Timeline:
        """The tables "failures", with the worst value of each figure, and "suggestions"."""
        texts = ("coordination", "id", "title", "severity", "breaches", "causes")
        figures = [field.name for field in dataclasses.fields(FailureImpact)]
        failures = [
            *(Field(name, "text", f"see AssessedFailure.{name}") for name in texts),
            *(Field(name, "ns" if name.endswith("_ns") else "count", f"see FailureImpact.{name}") for name in figures),
        ]
        names = ("coordination", "title", "changes", "verdict", "trade_off")
        suggestions = [Field(name, "text", f"see Suggestion.{name}") for name in names]
        return Timeline(
            [
                table_from(
                    "failures", "the assessed failures", failures, (vars(row) | vars(row.worst) for row in self.rows)
                ),
                table_from("suggestions", "the changes that help", suggestions, map(vars, self.suggestions)),
            ]
        )

    def to_pandas(self) -> pandas.DataFrame:
        """Returns one row per failure, with the worst value of each figure. Raises ImportError without pandas."""
        import pandas

        own = [field.name for field in dataclasses.fields(AssessedFailure) if field.name not in ("worst", "median")]
        figures = [field.name for field in dataclasses.fields(FailureImpact)]
        values = [[*(getattr(row, name) for name in own), *dataclasses.astuple(row.worst)] for row in self.rows]
        return pandas.DataFrame(values, columns=own + figures).astype({"recovery_ns": "Int64"})

    def to_text(self, *, all: bool = False) -> str:
        """Returns the text report. `all` adds every failure, warning and note, as `--all` does."""
        return self._full_text if all else self._text

    def to_json(self) -> str:
        """Returns the text that `--format json` prints."""
        return self._result

    def to_junit(self) -> str:
        """Returns the JUnit XML that `--junit` writes, with one test case per failure."""
        return self._junit

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `--html` writes."""
        return self._page

    def save(
        self, *, html: FilePath | None = None, junit: FilePath | None = None, json: FilePath | None = None
    ) -> None:
        """Writes the named reports, each atomically.

        Raises OSError, before anything is written, if a path is one of the inputs, is read-only or is named twice.
        """
        named = [(html, self._page), (junit, self._junit), (json, self._result)]
        files = [(os.fspath(path), content) for path, content in named if path is not None]
        if not files:
            raise ValueError("expected at least one of html, junit and json")
        _core.write_files(files)

    def _repr_html_(self) -> str:
        return self.show()._repr_html_()


def _row(coordination: str, row: dict[str, Any]) -> AssessedFailure:
    return AssessedFailure(
        coordination=coordination,
        id=row["id"],
        title=row["title"],
        kinds=tuple(failure["kind"] for failure in row["failures"]),
        stands_for=tuple(row["stands_for"]),
        severity=row["severity"],
        gates=row["gates"],
        breaches=tuple(row["breaches"]),
        causes=tuple(cause["text"] for cause in row["causes"]),
        worst=FailureImpact(**row["worst"]),
        median=FailureImpact(**row["median"]),
        seed=int(row["seed"]),
        reproduce=row["reproduce"],
    )


def _effects(effects: list[dict[str, Any]]) -> dict[str, tuple[FailureImpact, FailureImpact]]:
    return {one["row"]: (FailureImpact(**one["before"]), FailureImpact(**one["after"])) for one in effects}


def _suggestion(coordination: str, found: dict[str, Any]) -> Suggestion:
    return Suggestion(
        coordination=coordination,
        title=found["title"],
        settings={change["pointer"]: change["value"] for change in found["overrides"]},
        passes=found["passes"],
        trade_off=found["trade_off"],
        improved=_effects(found["improved"]),
        worsened=_effects(found["worsened"]),
        verdict=found["verdict"],
        changes=tuple(change["text"] for change in found["changes"]),
    )
