"""Runs the command on scenarios that tests build as dictionaries."""

from __future__ import annotations

import csv
import io
import json
import os
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
ENDED_WITH_A_VERDICT = (0, 1, 4)
# For tests of other mechanisms: a process starts at once, and has nothing to recover or to copy.
INSTANT_START = {"recovery": {"process_start": "0s"}}
NO_DATA = {
    "recovery": INSTANT_START["recovery"]
    | {"partition_size": "0B", "produce_rate": "1B/s", "log_load": "1us", "log_recovery": "1us"}
}
THREE_ZONES = {
    "cluster": {
        "controllers": {"count": 3, "racks": ["a", "b", "c"]},
        "brokers": {"count": 6, "racks": ["a", "b", "c"], "config": {"min.insync.replicas": 2}},
        "topics": [{"count": 10, "partitions": 6, "replication": 3}],
    },
    "workload": [{"clients": {"producers": 2, "consumers": 1}}],
    "faults": [{"at": "10s", "crash": {"node": "rack:a", "machine": True}}],
}


def kraftsim(*arguments: str) -> str:
    done = subprocess.run([BIN, *arguments], capture_output=True, check=False, text=True, timeout=600)
    assert done.returncode in ENDED_WITH_A_VERDICT, done.stderr + done.stdout[-2000:]
    return done.stdout


def on_scenario(command: str, scenario: dict, *options: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "test.json"
        path.write_text(json.dumps({"version": 1, "description": "test", "duration": "60s"} | scenario))
        return kraftsim(command, str(path), *options)


def run(scenario: dict, *options: str) -> dict:
    return json.loads(on_scenario("run", scenario, "--format", "json", *options))["runs"][0]


def entries(result: dict, kind: str) -> list[dict]:
    """The entries of one kind in a run's timeline; there must be some."""
    found = [entry for entry in result["timeline"] if entry["kind"] == kind]
    assert found, [entry["text"] for entry in result["timeline"]]
    return found


def small_cluster(faults: list[dict]) -> dict:
    return {
        "cluster": {"topics": [{"count": 4, "partitions": 6, "replication": 3, "min_insync_replicas": 2}]},
        "workload": [{"clients": {"producers": 1, "consumers": 1}}],
        "faults": faults,
    }


def warnings(scenario: dict) -> dict[str, str]:
    """The messages by JSON pointer."""
    found: dict[str, str] = {}
    for warning in json.loads(on_scenario("check", scenario, "--format", "json"))["diagnostics"]:
        found[warning["pointer"]] = found.get(warning["pointer"], "") + warning["message"] + "\n"
    return found


def table(scenario: dict, name: str, *options: str) -> list[dict[str, str]]:
    """The rows of a run's table."""
    return list(csv.DictReader(io.StringIO(on_scenario("run", scenario, "--table", name, *options))))


def samples(scenario: dict, seeds: int, *metrics: str) -> list[list[list[int]]]:
    """For each metric, the samples of each run of a sweep."""
    options = ("--seeds", f"1-{seeds}", "--jobs", "1", "--format", "json", "--samples", "--quiet")
    [configuration] = json.loads(on_scenario("sweep", scenario, *options))["configurations"]
    return [configuration["metrics"][metric]["samples"] for metric in metrics]
