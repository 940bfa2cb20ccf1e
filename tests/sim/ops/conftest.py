"""Fixtures for the tests of the commands that read a real cluster's files."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = Path(os.environ.get("KRAFTSIM_BIN", ROOT / "build/release/sim/cli/kraftsim")).resolve()


@pytest.fixture
def cli(tmp_path):
    """Runs kraftsim in the test's directory."""

    def run(*arguments: object) -> subprocess.CompletedProcess[str]:
        return subprocess.run([BIN, *map(str, arguments)], cwd=tmp_path, capture_output=True, text=True, check=False)

    return run


@pytest.fixture
def unpack(tmp_path):
    """Copies directories that real Kafka or ZooKeeper wrote into the test's directory."""

    def extract(archive: str, *names: str) -> list[Path]:
        members = [f"./{name}" for name in names]
        subprocess.run(
            ["cmake", "-E", "tar", "xf", ROOT / f"tests/interop/{archive}.tar.xz", *members], cwd=tmp_path, check=True
        )
        return [tmp_path / name for name in names]

    return extract
