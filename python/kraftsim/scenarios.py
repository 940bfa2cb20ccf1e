"""Scenarios: reading, checking and changing them."""
from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple, Union

from . import _core
from .arguments import plain


class Diagnostic(NamedTuple):
    """One mistake in a scenario, and its place."""

    path: str        #: the file; "<dict>" or "<text>" if there is none
    line: int        #: from 1; 0 if the mistake is in no line
    column: int      #: from 1, in characters
    pointer: str     #: JSON pointer (RFC 6901); "" is the whole document
    message: str     #: what is wrong
    suggestion: str  #: the nearest valid name, or ""


class ScenarioError(ValueError):
    """The scenario has mistakes: `errors` lists them, and `str()` gives a line for each."""

    def __init__(self, text: str, errors: Iterable[tuple[str, int, int, str, str, str]]) -> None:
        self.errors = [Diagnostic(*error) for error in errors]
        super().__init__(text, self.errors)  # both, so that the exception can be pickled

    def __str__(self) -> str:
        return str(self.args[0])


class Scenario:
    """A checked scenario, made by `load`. It cannot be changed; `with_` makes a changed copy."""

    def __init__(self, text: str | bytes, path: str, settings: tuple[tuple[str, str], ...] = ()) -> None:
        self._text, self._path, self._settings = text, path, settings
        self._checked = _core.read(text, path, settings)

    def __reduce__(self) -> tuple[Any, ...]:
        return Scenario, (self._text, self._path, self._settings)

    @property
    def name(self) -> str:
        """Its name, or that of its file."""
        return self._checked.name

    @property
    def description(self) -> str:
        """What it is about."""
        return self._checked.description

    @property
    def path(self) -> str:
        """The file that it was read from, or "<dict>" or "<text>"."""
        return self._path

    @property
    def hash(self) -> str:
        """16 hex digits computed from its text."""
        return self._checked.hash

    @property
    def duration_ns(self) -> int:
        """How long a run lasts, in simulated time."""
        return self._checked.duration_ns

    @property
    def coordination(self) -> tuple[str, ...]:
        """The coordinations that it names: "kraft", "zookeeper" or both."""
        return self._checked.coordination

    @property
    def warnings(self) -> list[str]:
        """Settings that do not fit each other or the network: a text for each."""
        return self._checked.warnings

    @property
    def text(self) -> str:
        """The scenario as JSON text, to be written to a file."""
        return _core.document(self._text, self._settings)

    def to_dict(self) -> dict[str, Any]:
        """The scenario as `json.load` gives it."""
        return json.loads(self.text)

    def with_(self, values: Mapping[str, Any]) -> Scenario:
        """Returns a copy with other values in some places.

        values: the new values, by JSON pointer: `{"/cluster/controllers/count": 5}`. Missing objects on the way are
        created; "-" or an index one past the end of a list appends to it. Raises ScenarioError if the result has mistakes.
        """
        settings = self._settings
        try:
            for pointer, value in values.items():
                settings += (_appended(self._text, settings, pointer, json.dumps(plain(value))),)
            return Scenario(self._text, self._path, settings)
        except ScenarioError as error:  # the reader names a setting as the command line writes it
            errors = [one._replace(path=one.path.replace("--set /", "with_ /", 1)) for one in error.errors]
            raise ScenarioError(str(error).replace("--set /", "with_ /"), errors) from None

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Scenario) and self.to_dict() == other.to_dict()

    def __hash__(self) -> int:
        return hash(self.hash)

    def __repr__(self) -> str:
        return f"<scenario {self.name} {self.duration_ns / 1e9:g}s for {', '.join(self.coordination)}>"


def _appended(text: str | bytes, settings: tuple[tuple[str, str], ...], pointer: str, value: str) -> tuple[str, str]:
    """The setting, with an index in place of a final "-" (RFC 6901)."""
    if not pointer.endswith("/-"):
        return pointer, value
    length = _core.list_length(text, settings, pointer[:-2])
    if length is None:
        return pointer, value
    return (f"{pointer[:-1]}{length}", value) if length else (pointer[:-2], f"[{value}]")


Source = Union[Scenario, Mapping[str, Any], str, "os.PathLike[str]"]


def load(source: Source) -> Scenario:
    """Reads and checks a scenario.

    source: the path of a file; or the name of a built-in scenario, "demo" (`kraftsim list scenarios` lists them); or a
    dict, as `json.load` returns it; or JSON text that starts with "{"; or a Scenario, which is returned unchanged.

    Raises ScenarioError with every mistake, also if the file cannot be read; lines in messages about a dict are those of
    `json.dumps(source, indent=2)`. Raises TypeError or ValueError for a dict that cannot be written as JSON.
    """
    if isinstance(source, Scenario):
        return source
    if isinstance(source, Mapping):
        return Scenario(json.dumps(plain(source), indent=2, allow_nan=False), "<dict>")
    if isinstance(source, str) and source.lstrip().startswith("{"):
        return Scenario(source, "<text>")
    path = os.fspath(source)
    return Scenario(_core.text_of(path), path)


def load_for(source: Source, coordination: str | None) -> Scenario:
    """`load`, with this coordination added if the scenario does not name it, as `--coordination` allows."""
    scenario = load(source)
    if not isinstance(coordination, str | None):
        raise TypeError(f'coordination: expected "kraft", "zookeeper" or "migration", got {coordination!r}')
    if coordination in ("kraft", "zookeeper", "migration") and coordination not in scenario.coordination:
        return scenario.with_({"/coordination": [coordination, *scenario.coordination]})
    return scenario
