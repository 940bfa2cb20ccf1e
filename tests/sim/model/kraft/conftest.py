"""Fixtures that run a scenario with the kraftsim binary and read its result."""

from __future__ import annotations

import json
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

BIN = os.environ.get("KRAFTSIM_BIN", str(Path(__file__).resolve().parents[4] / "build/release/sim/cli/kraftsim"))


@dataclass
class Outcome:
    status: int
    warnings: str
    result: dict

    def entries(self, kind: str) -> list[str]:
        return [entry["text"] for entry in self.result["timeline"] if entry["kind"] == kind]

    def printed_remedy(self, name: str) -> str:
        text = "\n".join([self.warnings, *(entry["text"] for entry in self.result["timeline"])])
        found = re.search(rf"\[{name}\], only if \w.*", text)
        assert found, f"expected {name}, got: {text}"
        return found[0]

    @property
    def has_controller(self) -> bool:
        """Whether an active controller can commit at the end."""
        tables, end = self.result["tables"], self.result["ended_ns"]
        over = all(span["to_ns"] is not None and span["to_ns"] < end for span in tables["unavailable"])
        return over and bool(tables["controllers"]) and tables["controllers"][-1]["to_ns"] is None


@pytest.fixture
def scenario_command(tmp_path):
    def call(command: str, *options: str, **scenario: object) -> subprocess.CompletedProcess[str]:
        (tmp_path / "s.json").write_text(json.dumps({"version": 1, "description": "d", "duration": "40s"} | scenario))
        arguments = [BIN, command, "s.json", *options]
        return subprocess.run(arguments, cwd=tmp_path, capture_output=True, text=True, check=False, timeout=120)

    return call


@pytest.fixture
def simulate(scenario_command):
    def call(*options: str, **scenario: object) -> Outcome:
        done = scenario_command("run", "--format", "json", *options, **scenario)
        assert done.stdout, done.stderr
        return Outcome(done.returncode, done.stderr, json.loads(done.stdout)["runs"][0])

    return call
