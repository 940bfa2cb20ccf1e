"""The simulator agrees with the recovery trials on a real cluster (data/kafka_recovery.json)."""

from __future__ import annotations

import json
from pathlib import Path
from statistics import median

import pytest

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture
def tool(monkeypatch):
    monkeypatch.syspath_prepend(ROOT / "tools/validation")
    return __import__("compare_recovery")


@pytest.fixture
def data():
    return json.loads((ROOT / "data/kafka_recovery.json").read_text())


def test_calibration_reads_only_the_smaller_size(tool, data):
    small = [{name: step for name, step in trial.items() if name.endswith("_small")} for trial in data["trials"]]
    assert tool.calibrate(data | {"trials": small}) == tool.calibrate(data)


def test_recovery_catch_up_and_rolling_restarts(tool, data):
    figures = list(tool.compare(data, seeds=3))
    durations = [figure for figure in figures if figure.name in ("Log recovery", "Catch-up", "Duration")]
    assert len(durations) == 6
    assert [figure for figure in durations if not figure.check().passed] == []
    with_gate, without_gate = (figure for figure in figures if figure.name == "Under min ISR")
    assert max(with_gate.measured_ms) == max(with_gate.simulated_ms) == 0
    assert min(without_gate.measured_ms) <= median(without_gate.simulated_ms) <= max(without_gate.measured_ms)
