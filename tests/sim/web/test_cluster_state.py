"""Node states and status figures of the playground's dashboard."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest


@pytest.mark.skipif(not shutil.which("node"), reason="Node is not installed")
def test_node_states_and_status_figures() -> None:
    script = Path(__file__).with_name("cluster_state.mjs")
    test = subprocess.run(["node", script], capture_output=True, text=True, timeout=60, check=False)
    assert test.returncode == 0, test.stderr
