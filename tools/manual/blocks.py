"""Runs the code blocks of a Markdown page, and replaces the output that the page shows."""

from __future__ import annotations

import contextlib
import io
import os
import re
import subprocess
import sys
import traceback
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(
    r"(?:<!-- (?P<marker>output of|file|excerpt|not run): (?P<argument>.+?) -->\n+)?"
    r"^```(?P<language>\w+)\n(?P<body>.*?)^```$"
    r"(?P<between>\n+```text\n)?(?(between)(?P<output>.*?)^```$)",
    re.S | re.M,
)


class Failed(Exception):
    """A block or a picture did not do what its page specifies."""


@dataclass
class Workspace:
    """The directory and the Python variables that the blocks of one page share."""

    directory: Path
    variables: dict[str, Any] = field(default_factory=lambda: {"__name__": "__main__"})

    @contextlib.contextmanager
    def entered(self, code: str) -> Iterator[None]:
        """Runs the body as a script in the directory would run, and reports an exception as a failure of `code`."""
        sys.path.insert(0, str(self.directory))
        try:
            with contextlib.chdir(self.directory):
                yield
        except Exception:
            raise Failed(f"{traceback.format_exc()}from\n{code}") from None
        finally:
            sys.path.remove(str(self.directory))

    def python(self, code: str) -> str:
        with self.entered(code), contextlib.redirect_stdout(io.StringIO()) as printed:
            exec(compile(code, "<page>", "exec"), self.variables)
        return printed.getvalue()

    def shell(self, command: str, expected: int = 0, directory: Path | None = None) -> str:
        done = subprocess.run(
            ["bash", "-c", command],
            cwd=directory or self.directory,
            env=os.environ | {"PAGE_DIR": str(self.directory)},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
        )
        if done.returncode != expected:
            raise Failed(f"exit code {done.returncode}, not {expected}, from\n{command}\n{done.stdout}{done.stderr}")
        return done.stdout or done.stderr


def excerpt(lines: list[str], limits: str) -> list[str]:
    start, _, end = (limit.strip() for limit in limits.partition("..."))

    def find(pattern: str, after: int) -> int:
        found = next((number for number in range(after, len(lines)) if re.search(pattern, lines[number])), None)
        if found is None:
            raise Failed(f"no line matches {pattern} in\n" + "\n".join(lines))
        return found

    first = find(start, 0)
    last = first + int(end) if end.isdigit() else find(end, first + 1) if end else len(lines)
    return "\n".join(lines[first:last]).rstrip().splitlines()


def renewed(page: str, workspace: Workspace) -> str:
    """The page with the current output of its blocks."""

    def run(block: re.Match[str]) -> str:
        marker, argument, language, body, output = block.group("marker", "argument", "language", "body", "output")
        if marker == "output of":
            return block[0].replace(f"```text\n{body}```", f"```text\n{workspace.shell(argument, directory=ROOT)}```")
        if marker == "file":
            (workspace.directory / argument).write_text(body)
            return block[0]
        if marker == "not run" or language not in ("sh", "python"):
            return block[0]
        if language == "sh":
            code = re.search(r"# exit code (\d+)", body)
            printed = workspace.shell(body, int(code[1]) if code else 0)
        else:
            printed = workspace.python(body)
        if output is None:
            return block[0]
        shown = excerpt(printed.splitlines(), argument) if marker else printed.splitlines()
        lines = "".join(line.rstrip() + "\n" for line in shown)
        return block[0][: block.start("output") - block.start()] + lines + "```"

    return BLOCK.sub(run, page)
