"""Every declared fault type is found in each command that should have it, and in no other."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from cli_process import kraftsim

Json = dict[str, Any]
SCENARIO, FORECAST, ON_REQUEST, SWARM_DEFAULT, EXPLORE_DEFAULT = range(5)
LEVELS = {
    **dict.fromkeys(["start", "clock", "lying_fsync", "fail_log_dir"], SCENARIO),
    **dict.fromkeys(["bit_rot", "lost_write", "misdirected_write"], SCENARIO),
    **dict.fromkeys(["replace", "rolling_restart"], FORECAST),
    **dict.fromkeys(["block_port", "fail_disk", "restart"], ON_REQUEST),
    **dict.fromkeys(["stop", "flaky", "bad_link", "dns_failure", "slow_disk", "slow_cpu"], SWARM_DEFAULT),
    **dict.fromkeys(["crash", "pause", "partition", "cut", "stall_disk"], EXPLORE_DEFAULT),
}
USAGE_ERROR, INVALID_SCENARIO = 2, 3


@pytest.fixture(scope="module")
def examples() -> dict[str, Json]:
    listed = json.loads(kraftsim("list", "faults", "--format", "json").stdout)
    return {row["name"]: json.loads(row["example"])[row["name"]] for row in listed}


def write(folder: Path, **members: Any) -> Path:
    path = folder / "cluster.json"
    cluster = {"controllers": {"count": 3}, "brokers": {"count": 1}}
    path.write_text(json.dumps({"version": 1, "description": "d", "duration": "2s", "cluster": cluster} | members))
    return path


def test_the_table_has_every_type(examples: dict[str, Json]) -> None:
    assert examples.keys() == LEVELS.keys()


@pytest.mark.parametrize("name", LEVELS)
def test_run(tmp_path: Path, examples: dict[str, Json], name: str) -> None:
    done = kraftsim("run", write(tmp_path, faults=[{"at": "1s", name: examples[name]}]), "--format", "json")
    assert "fault" in [entry["kind"] for entry in json.loads(done.stdout)["runs"][0]["timeline"]]


@pytest.mark.parametrize("name", LEVELS)
def test_forecast(tmp_path: Path, examples: dict[str, Json], name: str) -> None:
    keys = examples[name] | ({"restart_after": "10s"} if name == "restart" else {})
    path = write(tmp_path, failure_rates=[{"rate": "1/year", name: keys}])
    done = kraftsim("forecast", path, "--episodes", "20", "--jobs", "1", "--out", tmp_path, "--verbose")
    if LEVELS[name] < FORECAST:
        assert done.returncode == INVALID_SCENARIO and name in done.stderr
    else:
        assert done.returncode == 0, done.stderr
        assert name.replace("_", " ") in done.stdout


@pytest.mark.parametrize("name", LEVELS)
def test_swarm_of_a_file(tmp_path: Path, name: str) -> None:
    arguments = ("swarm", write(tmp_path), "--faults", name, "--seeds", "1-2", "--jobs", "1", "--out", tmp_path)
    done = kraftsim(*arguments, "--print")
    if LEVELS[name] < ON_REQUEST and name != "rolling_restart":
        assert done.returncode == USAGE_ERROR and "--faults" in done.stderr
    else:
        assert {name in fault for fault in json.loads(done.stdout)["faults"]} == {True}
        assert kraftsim(*arguments).returncode == 0


@pytest.mark.parametrize("name", LEVELS)
def test_explore(tmp_path: Path, name: str) -> None:
    path = write(tmp_path, duration="100ms")
    done = kraftsim("explore", path, "--faults", name, "--jobs", "1", "--out", tmp_path)
    if LEVELS[name] < ON_REQUEST:
        assert done.returncode == USAGE_ERROR and "--faults" in done.stderr
    else:
        assert done.returncode == 0, done.stdout + done.stderr
        assert name in done.stdout


def test_the_defaults_of_a_swarm(tmp_path: Path) -> None:
    path = write(tmp_path)
    scenarios = [kraftsim("swarm", path, "--print", "--overlap", "3", "--seeds", str(seed)) for seed in range(1, 31)]
    found = {key for done in scenarios for fault in json.loads(done.stdout)["faults"] for key in fault.keys() & LEVELS}
    assert found == {name for name, level in LEVELS.items() if level >= SWARM_DEFAULT} | {"rolling_restart"}


def test_the_defaults_of_an_exploration() -> None:
    text = " ".join(kraftsim("explore", "--help").stdout.split())
    defaults = text.partition("late_message (default: ")[2].partition(")")[0].split(", ")
    assert LEVELS.keys() & defaults == {name for name, level in LEVELS.items() if level == EXPLORE_DEFAULT}


@pytest.mark.parametrize("name", ["crash", "stop", "restart", "replace"])
def test_tune_refuses_a_termination(tmp_path: Path, examples: dict[str, Json], name: str) -> None:
    done = kraftsim("tune", write(tmp_path, faults=[{"at": "1s", name: examples[name]}]))
    assert done.returncode == USAGE_ERROR and "terminates a process" in done.stderr
