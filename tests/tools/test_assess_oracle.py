"""A sample of tools/validation/assess_oracle, and a check that it notices a wrong assessment."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from cli_process import BIN, ROOT


def oracle(first: int, clusters: int, program: str | Path = BIN) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, ROOT / "tools/validation/assess_oracle", f"--first={first}", f"--clusters={clusters}"]
    environment = os.environ | {"KRAFTSIM_BIN": str(program)}
    return subprocess.run([*command, "--jobs=1"], env=environment, capture_output=True, text=True, timeout=3600)


@pytest.mark.parametrize(
    ("first", "clusters"),
    [
        pytest.param(1, 4, marks=pytest.mark.long),
        *(pytest.param(first, 50, marks=pytest.mark.nightly) for first in range(1, 201, 50)),
    ],
)
def test_assess_agrees_with_the_calculation(first: int, clusters: int) -> None:
    done = oracle(first, clusters)
    assert done.returncode == 0, done.stdout + done.stderr
    assert f"{clusters} of {clusters} clusters agree" in done.stdout
    assert "losses with a lasting outage" in done.stdout and "losses without a lasting outage" in done.stdout


def test_a_hidden_outage_is_a_disagreement(tmp_path: Path) -> None:
    liar = tmp_path / "kraftsim"
    hide = r'/"until_failure_ends": \{/,/\}/s/("(partitions|controller)": )[^,]*/\10/'
    liar.write_text(f"""#!/bin/sh\n'{BIN}' "$@" | sed -E '{hide}'\n""")
    liar.chmod(0o755)
    done = oracle(1, 1, liar)
    assert done.returncode == 1 and "simulated as" in done.stdout, done.stdout + done.stderr
