"""Prints results on stdout and progress on stderr."""

from __future__ import annotations

import shutil
import sys

ERASE_LINE = "\r\x1b[K"

Record = dict[str, object]
"""One result in the JSON report."""


def progress(text: str) -> None:
    """On a terminal, the next output replaces the text."""
    if sys.stderr.isatty():
        width = shutil.get_terminal_size().columns - 1
        print(ERASE_LINE + f"bench: {text}"[:width], end="", file=sys.stderr, flush=True)
    else:
        print(f"bench: {text}", file=sys.stderr, flush=True)


def erase_progress() -> None:
    if sys.stderr.isatty():
        print(ERASE_LINE, end="", file=sys.stderr, flush=True)


def notice(text: str) -> None:
    erase_progress()
    print(f"bench: {text}", file=sys.stderr, flush=True)


def show(line: str) -> None:
    erase_progress()
    print(line, flush=True)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 99.95 else f"{value:#.3g}"


def met(condition: bool) -> str:
    return "met" if condition else "MISSED"
