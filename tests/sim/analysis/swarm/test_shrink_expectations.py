"""Shrinking a failed expectation keeps the cluster and the cause of the failure."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[4]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
CLUSTER = {
    "brokers": {"count": 3, "config": {"min.insync.replicas": 2}},
    "topics": [{"partitions": 3, "replication": 3}],
}
NOISE = {"at": "1s", "pause": {"node": "broker:3", "for": "10ms"}}


def shrunk(folder, faults, metric, below, **members):
    scenario = {"version": 1, "description": "d", "duration": "45s", "cluster": CLUSTER, "disk": {"fsync": "1ms"}}
    scenario |= {"faults": [NOISE, *faults], "expect": [{"metric": metric, "max": {"below": below}}]} | members
    path, out = folder / "failing.json", folder / "small.json"
    path.write_text(json.dumps(scenario))
    done = subprocess.run(
        [BIN, "shrink", path, "--out", out, "--for", "1h"], capture_output=True, check=False, text=True
    )
    assert done.returncode == 1, done.stdout + done.stderr
    small = json.loads(out.read_text())
    assert (small["cluster"], small["disk"]) == (CLUSTER, scenario["disk"])
    return small


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
def test_a_lost_machine_stays_the_cause(tmp_path, mode):
    crash = {"at": "2s", "crash": {"node": "broker:1", "machine": True}}
    load = [{"clients": {"producers": 2, "consumers": 1}}, {"create_topics": {"every": "5s", "replication": 2}}]
    plan = {"migration": {"last_step": "controllers"}} if mode == "migration" else {}
    small = shrunk(tmp_path, [crash], "unavailable_writing_longest", "5s", workload=load, coordination=mode, **plan)
    assert small["faults"] == [crash]
    assert small["workload"] == [{"clients": {"producers": 1}}]


@pytest.mark.parametrize(
    "faults",
    [
        [{"at": "2s", "crash": {"node": "coordinators", "restart_after": "10s"}}],
        [{"at": "2s", "crash": {"node": "coordinators"}}, {"at": "12s", "start": {"node": "coordinators"}}],
    ],
)
def test_an_outage_that_ended_still_ends(tmp_path, faults):
    small = shrunk(tmp_path, faults, "unavailable_controller", "5s")
    assert small["faults"] == faults and small["duration"] != "45s"
    done = subprocess.run(
        [BIN, "run", tmp_path / "small.json", "--seed", small["replay"]["seed"], "--format", "json"],
        capture_output=True,
        check=False,
    )
    assert "controller" in [entry["kind"] for entry in json.loads(done.stdout)["runs"][0]["timeline"]]


def test_a_permanent_outage_does_not_become_a_transient_one(tmp_path):
    crash = {"at": "2s", "crash": {"node": ["broker:1", "broker:2"]}}
    small = shrunk(tmp_path, [crash], "unavailable_writing_longest", "5s", workload=[{"clients": {"producers": 1}}])
    assert (small["faults"], small["duration"]) == ([crash], "45s")


def test_an_expectation_for_another_mode_is_left_out(tmp_path):
    modes = ["kraft", "zookeeper"]
    expect = [{"metric": "unavailable_controller", "max": {"below": "1s"}, "coordination": mode} for mode in modes]
    crash = {"at": "2s", "crash": {"node": "active_controller"}}
    assert shrunk(tmp_path, [crash], None, None, coordination=modes, expect=expect)["expect"] == expect[:1]
