"""A sample of tools/validation/named_settings: a setting that an outage names changes it."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.long
def test_the_named_settings_change_generated_outages():
    command = [sys.executable, ROOT / "tools/validation/named_settings", "--stalls", "60"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert re.search(r"changed by every named setting: \d+ of 60$", done.stdout, re.MULTILINE), done.stdout
    assert re.search(r"changed by the control: \d of \d{3}$", done.stdout, re.MULTILINE), done.stdout
