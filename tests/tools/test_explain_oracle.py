"""A sample of tools/validation/explain_oracle: `compare` confirms the statements of `explain`."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.nightly
def test_no_statement_of_a_sample_is_contradicted(tmp_path):
    options = ["--scenarios", "6", "--key", "sample", "--out", tmp_path]
    command = [sys.executable, ROOT / "tools/validation/explain_oracle", *options]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.search(r"^contradicted: 0 of [1-9]\d ", done.stdout, re.MULTILINE), done.stdout
