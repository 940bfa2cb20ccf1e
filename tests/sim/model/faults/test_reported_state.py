"""The measures follow the state of the world, however several faults have combined to produce it."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from cli_process import kraftsim
from scenario_cli import NO_DATA

Json = dict[str, Any]


def write(folder: Path, faults: list[Json], **members: Any) -> Path:
    path = folder / "scenario.json"
    cluster = {"controllers": {"count": 1}, "brokers": {"count": 1}}
    scenario = {"version": 1, "description": "d", "duration": "30s", "cluster": cluster, "faults": faults}
    path.write_text(json.dumps(scenario | NO_DATA | members))
    return path


def test_a_stall_ends_when_the_liveness_phase_repairs_the_disk(tmp_path: Path) -> None:
    stall = {"at": "20s", "stall_disk": {"node": "controller:1", "for": "1h"}}
    report = kraftsim("run", write(tmp_path, [stall], liveness={})).stdout
    assert "no active controller for 10" in report
    assert "no controller is active" not in report


def test_only_the_latest_slowdown_of_a_disk_counts(tmp_path: Path) -> None:
    """The quorum needs the disk of controller 2 only after a mild slowdown has replaced the severe one."""
    severe = {"at": "1s", "slow_disk": {"node": "controller:2", "fsync": "1200ms", "for": "25s"}}
    mild = {"at": "2s", "slow_disk": {"node": "controller:2", "fsync": "1ms", "for": "25s"}}
    crash = {"at": "10s", "crash": {"node": "controller:3"}}

    def has_gap(faults: list[Json]) -> bool:
        controllers = {"count": 3, "config": {"metadata.max.idle.interval.ms": 0}}
        path = write(tmp_path, faults, cluster={"controllers": controllers, "brokers": {"count": 1}})
        return "slow_commits" in kraftsim("run", path, "--format", "json").stdout

    assert has_gap([severe, crash])
    assert not has_gap([severe, mild, crash])
