"""`tools/demo` prints the figures of its sweeps, and fails with them."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest
from cli_process import BIN, ROOT, kraftsim

METRICS = ("unavailable_controller", "unavailable_changes", "unavailable_partitions_longest")


def demo(program: str | Path) -> subprocess.CompletedProcess[str]:
    command, environment = [ROOT / "tools/demo", "--seeds", "1-3"], os.environ | {"KRAFTSIM_BIN": str(program)}
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


def test_the_table_has_the_quantiles_of_three_sweeps():
    done = demo(BIN)
    assert done.returncode == 0 and "3 of 3" in done.stderr and len(done.stdout.splitlines()) <= 24
    sweep = ("sweep", "demo_like_for_like", "--seeds", "1-3", "--format", "json")
    sides = json.loads(kraftsim(*sweep).stdout)["configurations"]
    same_timeout = kraftsim(*sweep, "--coordination", "zookeeper", "--set", "zookeeper.session.timeout.ms=9000")
    sides += json.loads(same_timeout.stdout)["configurations"]
    shown = [float(value) for pair in re.findall(r"([\d.]+) s \(([\d.]+) s\)", done.stdout) for value in pair]
    expected = [side["metrics"][metric][key] / 1e9 for metric in METRICS for side in sides for key in ("p50", "p99")]
    assert shown == pytest.approx(expected, rel=0.05)
    assert f" {expected[2] / expected[0]:.0f} times" in done.stdout and " 9 runs" in done.stdout
    assert "export PATH=" in done.stdout


def test_a_failed_run_gives_its_exit_code_and_no_table(tmp_path):
    failing = tmp_path / "kraftsim"
    limit = '/expect=[{"metric": "unavailable_controller", "max": {"below": "1ms"}}]'
    failing.write_text(f'#!/bin/sh\n[ "$1" = sweep ] && set -- "$@" --set \'{limit}\'\nexec "{BIN}" "$@"\n')
    failing.chmod(0o755)
    done = demo(failing)
    assert (done.returncode, done.stdout) == (1, "") and "run: kraftsim sweep" in done.stderr
