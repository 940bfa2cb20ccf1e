"""Runs a scenario and searches its trace, which does not depend on the wording of reports."""

from __future__ import annotations

import json
import os
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
UNITS = {"ns": 1e-9, "us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "min": 60}


class Trace:
    """Times are in seconds from time 0. Events of the warm-up are left out."""

    def __init__(self, text: str) -> None:
        self.text = text  # with the warm-up
        found = re.findall(r"^([\d.]+)([a-z]+) #\S+ (.*)$", text, re.MULTILINE)
        self.lines = [(float(number) * UNITS[unit], rest) for number, unit, rest in found]
        assert self.lines

    def times(self, pattern: str) -> list[float]:
        return [time for time, text in self.lines if re.search(pattern, text)]

    def first(self, pattern: str) -> float:
        times = self.times(pattern)
        assert times, f"no line matches {pattern}"
        return times[0]

    def total(self, pattern: str) -> int:
        """The sum of the numbers that the pattern's group matches."""
        return sum(int(found[1]) for _, text in self.lines if (found := re.search(pattern, text)))


def fault(at: float, kind: str, node: str | list[str], **options: object) -> dict:
    return {"at": f"{at}s", kind: {"node": node, **options}}


def trace(folder: Path, seconds: int, faults: Sequence[dict], seed: int, codes: Sequence[int], **rest: object) -> Trace:
    """`codes`: the acceptable exit codes. `rest`: further keys of the scenario."""
    path = folder / "scenario.json"
    path.write_text(
        json.dumps({"version": 1, "description": "test", "duration": f"{seconds}s", "faults": faults} | rest)
    )
    command = [BIN, "run", path, "--seed", str(seed), "--trace", "-"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode in codes, done.stderr + done.stdout[-2000:]
    return Trace(done.stdout)
