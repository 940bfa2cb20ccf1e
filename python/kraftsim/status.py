"""Warnings, and a line of progress every few seconds for long work whose caller has given no `progress` function."""

from __future__ import annotations

import inspect
import sys
import time
import warnings
from collections.abc import Callable

PERIOD_SECONDS = 5.0


class KraftsimWarning(UserWarning):
    """The category of all warnings of this package, such as those about a scenario or a damaged results file.

    A Hypothesis test gets no warnings about the scenarios that it runs; `Scenario.warnings` still has them.
    """


def warn(*texts: str) -> None:
    """Issues each distinct warning once, for the line outside this package that called it."""
    frame, level = inspect.currentframe(), 1
    while frame and frame.f_globals.get("__package__") == __package__:
        frame, level = frame.f_back, level + 1
    for text in dict.fromkeys(texts):
        warnings.warn(text, KraftsimWarning, stacklevel=level)


def _print_error(line: str) -> None:
    print(line, file=sys.stderr, flush=True)


class Status:
    """Writes nothing during the first period, so that short work is silent."""

    def __init__(self, write: Callable[[str], object] = _print_error) -> None:
        self._write = write
        self._began = self._written = time.monotonic()

    def update(self, text: str) -> None:
        """Writes the text if a period has passed since the last line."""
        now = time.monotonic()
        if now - self._written >= PERIOD_SECONDS:
            self._written = now
            self._write(f"kraftsim: {text} ({now - self._began:.0f} s)")

    def shrinking(self, smallest: object) -> None:
        """A `progress` function for `shrink`."""
        self.update(f"shrinking the scenario, so far to {smallest}")
