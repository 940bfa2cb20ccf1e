"""Behaviour of Kafka that differs from the native engine's, and that the invariants must not report as a violation."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from cli_process import kraftsim

pytestmark = pytest.mark.nightly


def run_on_kafka(directory: Path, scenario: dict[str, Any]) -> str:
    """Returns the report of a run that must pass."""
    path = directory / "scenario.json"
    path.write_text(json.dumps({"version": 1, "description": "Test.", "kafka": "4.4.0", "warm_up": "1s", **scenario}))
    done = kraftsim("run", str(path), "--engine", "kafka-raft", "--coordination", "kraft", "--verbose")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "(invariants only: PASS)" in done.stdout
    return " ".join(done.stdout.split())


def test_an_observer_that_is_its_only_bootstrap_server_need_not_converge(kafka_engine: Any, tmp_path: Path) -> None:
    kafka_engine("4.4.0")
    scenario = {
        "duration": "22s",
        "cluster": {"controllers": {"count": 1, "observers": 2}, "brokers": {"count": 0}},
        "network": {"latency": {"p50": "20ms", "p99": "30ms"}},
        "workload": [
            {"finalize": {"at": "3s", "kraft_version": 1}},
            {"add_voter": {"at": "5s", "controller": 2}},
            {"add_voter": {"at": "6s", "controller": 3}},
            {"remove_voter": {"at": "8s", "controller": 1}},
        ],
        "liveness": {"core": "all", "bound": "10s"},
    }
    assert "is removed from the voter set" in run_on_kafka(tmp_path, scenario)


def test_a_single_voter_does_not_commit_records_that_its_disk_refuses(kafka_engine: Any, tmp_path: Path) -> None:
    kafka_engine("4.4.0")
    scenario = {
        "duration": "5s",
        "cluster": {"controllers": {"count": 1}, "brokers": {"count": 0}},
        "faults": [{"at": "1s", "fail_disk": {"node": "controller:1", "error": "eio_write", "for": "1s"}}],
    }
    assert "KAFKA_STORAGE_ERROR" in run_on_kafka(tmp_path, scenario)
