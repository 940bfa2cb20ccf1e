"""The interface that the results of all functions share."""

from __future__ import annotations

import html
import os
from collections.abc import Mapping
from typing import Any, Literal, NamedTuple

from . import _core
from .tables import Table

Verdict = Literal["held", "violated", "inconclusive"]


class Shown:
    """An HTML report that a notebook displays in a cell."""

    def __init__(self, page: str, height: int) -> None:
        self.page, self.height = page, height

    def _repr_html_(self) -> str:
        style = f"width: 100%; height: {self.height}px; border: 0"
        return f'<iframe srcdoc="{html.escape(self.page)}" style="{style}"></iframe>'


class Reason(NamedTuple):
    """Why a result is inconclusive."""

    code: str  #: a stable name, such as "lower_bound" or "runs_missing"
    subject: str  #: the expectation, property or marker that it concerns; may be empty
    runs: int  #: the number of inconclusive runs with this reason; 0 if it concerns a search as a whole
    text: str

    def __str__(self) -> str:
        return self.text + (f" ({self.runs:,} run{'s' * (self.runs != 1)})" if self.runs else "")


class Result:
    """What every result offers: its data as a dict and as tables, and an HTML report."""

    def to_dict(self) -> dict[str, Any]:
        """Returns the object that the command prints with `--format json`."""
        raise NotImplementedError

    @property
    def tables(self) -> Mapping[str, Table]:
        """The result's tables, by name."""
        return {}

    def to_html(self) -> str:
        """Returns a self-contained HTML report. For a command without `--html`, it has the text report."""
        title = f"kraftsim: {type(self).__name__}"
        return (
            f'<!doctype html>\n<meta charset="utf-8">\n<title>{title}</title>\n<pre>{html.escape(self._report)}</pre>\n'
        )

    @property
    def _report(self) -> str:
        return str(self)

    def show(self, height: int = 700) -> Shown:
        """Displays the HTML report in a notebook cell, `height` pixels high."""
        return Shown(self.to_html(), height)

    def save_html(self, path: str | os.PathLike[str]) -> None:
        """Writes the HTML report atomically. Raises OSError if the path is one of the inputs or is read-only."""
        _core.write_files([(os.fspath(path), self.to_html())])


class Concluded(Result):
    """The result of a run or a search, whose verdict follows the one rule for a pass."""

    #: Runs are missing only because the caller asked for a shard or a time limit, which `check` accepts.
    _is_requested_part = False

    @property
    def _conclusion(self) -> Mapping[str, Any]:
        """The keys "verdict" and "reasons" of `to_dict`."""
        return self.to_dict()

    @property
    def verdict(self) -> Verdict:
        """The verdict: "held" (it passed), "violated" or "inconclusive", for which the command exits with 0, 1 or 4.

        A search that lacks runs, such as a single shard, does not pass.
        """
        verdict: Verdict = self._conclusion["verdict"]
        return verdict

    @property
    def passed(self) -> bool:
        """True if the verdict is "held"."""
        return self.verdict == "held"

    @property
    def reasons(self) -> list[Reason]:
        """Why runs, or the search as a whole, are inconclusive. Empty if it passed."""
        return [Reason(**reason) for reason in self._conclusion.get("reasons", ())]
