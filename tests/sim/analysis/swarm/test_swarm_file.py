"""`swarm FILE` generates faults for a given cluster, and shrinks failures without changing it."""

from __future__ import annotations

import json
import shlex
import subprocess
from pathlib import Path

import pytest
from scenario_cli import BIN, ROOT

CLUSTER = {
    "controllers": {"racks": ["a", "b", "c"]},
    "brokers": {"count": 3, "racks": ["a", "b", "c"]},
    "topics": [{"partitions": 3, "replication": 3}],
}
OWN_FAULT = {"at": "1s", "pause": {"node": "broker:3", "for": "10ms"}}
QUORUM_SURVIVES = {"metric": "unavailable_controller_longest", "max": {"below": "12s"}}


def write(folder: Path, **members) -> Path:
    path = folder / "cluster.json"
    base = {"version": 1, "description": "d", "duration": "10s", "cluster": CLUSTER, "faults": [OWN_FAULT]}
    path.write_text(json.dumps(base | members))
    return path


def command(folder: Path, *arguments: object) -> subprocess.CompletedProcess[str]:
    line = [BIN, *map(str, arguments)]
    return subprocess.run(line, cwd=folder, capture_output=True, check=False, text=True, timeout=600)


def swarm(path: Path, *options: object) -> tuple[int, dict]:
    done = command(path.parent, "swarm", path.name, "--jobs", 1, "--settle", "20s", "--format", "json", *options)
    assert done.stdout, done.stderr
    return done.returncode, json.loads(done.stdout)


def generated(path: Path, seed: int, *options: object) -> dict:
    return json.loads(command(path.parent, "swarm", path, "--print", "--seeds", seed, *options).stdout)


def test_one_failure_at_a_time_keeps_the_quorum(tmp_path):
    path = write(tmp_path, expect=[QUORUM_SURVIVES])
    code, result = swarm(path, "--seeds", "1-8", "--faults", "crash,pause,partition")
    assert (code, result["passed"]) == (0, 8)


def test_overlapping_failures_are_found_shrunk_and_reproduced(tmp_path):
    (tmp_path / "profiles").mkdir()
    (tmp_path / "profiles/own.json").write_text((ROOT / "scenarios/profiles/lan.json").read_text())
    path = write(tmp_path, expect=[QUORUM_SURVIVES], profile="own")
    options = ("--faults", "crash", "--overlap", 2, "--set", "/cluster/topics/0/partitions=2", "--fail-fast")
    code, result = swarm(path, "--seeds", "1-30", *options)
    [failure] = result["failures"]
    assert (code, failure["expectation"]) == (1, "unavailable_controller_longest p100 below 12s")

    small = json.loads((tmp_path / failure["shrunk"]["file"]).read_text())
    assert small["cluster"] == CLUSTER | {"topics": [{"partitions": 2, "replication": 3}]}
    assert (len(small["faults"]), small["expect"]) == (2, [QUORUM_SURVIVES])
    for saved in (failure["file"], failure["shrunk"]["file"]):
        replayed = command(tmp_path, "replay", saved)
        assert replayed.returncode == 1, replayed.stderr
        assert json.loads((tmp_path / saved).read_text())["replay"]["digest"] in replayed.stdout.splitlines()[0]
    again = command(tmp_path, *shlex.split(failure["command"])[1:], "--no-shrink", "--format", "json")
    assert json.loads(again.stdout)["failures"][0]["digest"] == failure["digest"]


def test_generated_faults_end_and_replace_the_files_own(tmp_path):
    path = write(tmp_path)
    types = set()
    for seed in range(1, 41):
        scenario = generated(path, seed)
        assert scenario["cluster"] == CLUSTER
        assert OWN_FAULT not in scenario["faults"]
        assert all("when" in fault for fault in scenario["faults"][1:])
        for fault in scenario["faults"]:
            [name] = fault.keys() - {"at", "when"}
            assert name == "rolling_restart" or fault[name].keys() & {"for", "restart_after"}
            types.add(name)
    assert types >= {"crash", "pause", "partition", "rolling_restart", "dns_failure"}
    assert generated(path, 1, "--keep-faults")["faults"][0] == OWN_FAULT


def test_seeds_take_turns_among_the_modes(tmp_path):
    path = write(tmp_path, coordination=["zookeeper", "kraft"])
    assert [generated(path, seed)["coordination"] for seed in (1, 2, 3)] == ["zookeeper", "kraft", "zookeeper"]
    assert generated(path, 1, "--coordination", "kraft")["coordination"] == "kraft"


def test_the_result_says_what_was_not_checked(tmp_path):
    code, result = swarm(write(tmp_path), "--seeds", "1-2", "--faults", "crash")
    assert code == 0
    assert any(note.startswith("Only invariants are checked") for note in result["notes"])
    assert any("3 s to start a process" in note for note in result["notes"])


def test_a_swarm_in_which_no_run_passes_is_inconclusive(tmp_path):
    path = write(tmp_path, expect=[{"metric": "operation_latency", "max": {"below": "1s"}}])  # there are no operations
    code, result = swarm(path, "--seeds", "1-2", "--faults", "pause", "--junit", str(tmp_path / "s.xml"))
    assert (code, result["passed"], result["failed"]) == (4, 0, 0)
    assert '<error message="no run passed"' in (tmp_path / "s.xml").read_text()


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--overlap", "2"], "expected a scenario to generate faults for"),
        (["demo", "--overlap", "0"], "--overlap: expected a number from 1 to 10, got 0"),
        (["demo", "--faults", "crash,flood"], "got 'flood'"),
        (["demo", "--engine", "mixed"], "not available with FILE"),
    ],
)
def test_bad_options_are_refused(tmp_path, arguments, message):
    done = command(tmp_path, "swarm", *arguments)
    assert (done.returncode, message in done.stderr) == (2, True), done.stderr
