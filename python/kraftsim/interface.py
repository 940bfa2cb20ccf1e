"""The interface that the results of all functions share."""

from __future__ import annotations

import html
import json
import os
import re
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Literal

from . import _core
from .records import Record
from .request import Input, with_input
from .tables import Tables

Verdict = Literal["passed", "failed", "inconclusive"]
TITLES = {"kraft": "KRaft", "zookeeper": "ZooKeeper", "migration": "from ZooKeeper to KRaft"}


class Shown:
    """An HTML report that a notebook displays in a cell."""

    def __init__(self, page: str, height: int) -> None:
        self.page, self.height = page, height

    def _repr_html_(self) -> str:
        style = f"width: 100%; height: {self.height}px; border: 0"
        return f'<iframe srcdoc="{html.escape(self.page)}" style="{style}"></iframe>'


class Result:
    """What every result offers. It can be pickled. `print` and a notebook show the report that the command prints.

    Each key of `to_dict` is also an attribute, in which an object is a Record. `passed` is always a truth value; the
    number of runs that passed is in `to_dict`.
    """

    #: "passed", "failed" or "inconclusive", for which the command exits with 0, 1 or 4. A search that was stopped
    #: before its end does not pass.
    verdict: Verdict
    reasons: list[Record]  #: why it did not pass, each with code, subject, runs, text and advice
    summary: str  #: the result in one sentence
    caveats: list[str]  #: what the verdict does not cover, such as data loss in a run that passed
    command: str  #: a shell command that gives the same result; a scenario that is in no file is a here-document
    seeds: str | None  #: the seeds, as `--seeds` takes them; None if nothing was simulated
    interrupted: bool  #: whether work that was asked for is missing
    wall_ns: int  #: the wall-clock time that it took

    #: Runs are missing only because the caller asked for a time limit, which `check` accepts.
    _is_requested_part = False

    def __init__(self, rendered: _core.Rendered, given: Input | None = None) -> None:
        self._kind, self._json, self._pages = rendered
        self._input = given

    @cached_property
    def _facts(self) -> dict[str, Any]:
        return self.to_dict()

    def _member(self, name: str) -> Any:
        if hasattr(type(self), name):  # a property has raised AttributeError, whose message is the better one
            return object.__getattribute__(self, name)
        if name.startswith("_") or name not in self._facts:
            raise AttributeError(f"'{type(self).__name__}' object has no attribute '{name}'", name=name, obj=self)
        return Record(self._facts)[name]

    if not TYPE_CHECKING:  # so that a type checker rejects a misspelt name

        def __getattr__(self, name: str) -> Any:
            return self._member(name)

    def __dir__(self) -> list[str]:
        return list({*super().__dir__(), *self._facts})

    def __getstate__(self) -> dict[str, Any]:
        kind = type(self)
        return {
            key: value for key, value in vars(self).items() if not isinstance(getattr(kind, key, 0), cached_property)
        }

    @property
    def passed(self) -> bool:
        """True if the verdict is "passed"."""
        return self.verdict == "passed"

    @cached_property
    def tables(self) -> Tables:
        """The result's tables by name, as `--table` has them."""
        return Tables(self._kind, partial(str, self._json))

    def _runnable(self, command: str) -> str:
        needs_file = self._kind in ("assess", "forecast")  # they take a pipe for the files of a real cluster
        return with_input(command, self._input, needs_file=needs_file) if self._input else command

    def to_json(self) -> str:
        """Returns the text that the command prints with `--format json`."""
        if not self._input:
            return self._json

        def replaced(found: re.Match[str]) -> str:
            return json.dumps(self._runnable(json.loads(found[0])), ensure_ascii=False)

        return re.sub(r'(?<=\n  "command": )".*"', replaced, self._json, count=1)

    def to_dict(self) -> dict[str, Any]:
        """Returns the object that the command prints with `--format json`."""
        result: dict[str, Any] = json.loads(self.to_json())
        return result

    def to_text(self, verbose: bool = False) -> str:
        """Returns the report that the command prints, optionally as with `--verbose`."""
        return self._pages.form("verbose" if verbose else "text")

    def to_markdown(self) -> str:
        """Returns the whole report as Markdown, as `--format markdown` prints it."""
        return self._pages.form("markdown")

    def to_csv(self, table: str | None = None) -> str:
        """Returns one of `tables` as CSV, by default the main one. Raises KeyError for an unknown table."""
        return _core.csv(list(self.tables[table or _core.main_table(self._kind)].values()))

    def to_junit(self) -> str:
        """Returns the JUnit XML that `--junit` writes."""
        return self._pages.form("junit")

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `--html` writes."""
        return self._pages.html()

    def show(self, height: int = 700) -> Shown:
        """Displays the HTML report in a notebook cell, `height` pixels high."""
        return Shown(self.to_html(), height)

    def save_html(self, path: str | os.PathLike[str]) -> None:
        """Writes the HTML report atomically. Raises OSError if the path is one of the inputs or is read-only."""
        _core.write_files([(os.fspath(path), self.to_html())])

    def __repr__(self) -> str:
        return self.to_text()

    def __str__(self) -> str:
        return self.to_text()

    def _repr_html_(self) -> str:
        return self._pages.form("cell")
