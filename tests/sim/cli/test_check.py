"""`kraftsim check`, and how every command reports errors and warnings in a scenario."""

from __future__ import annotations

import json
import re
import subprocess

import pytest
from cli_process import BIN, FAILING, GOOD, ROOT, SMALL, kraftsim


def test_a_profile_in_the_wrong_place_is_called_one(tmp_path):
    (tmp_path / "mine.json").write_text('{"description": "Ours.", "network": {"latency": "1ms"}}')
    checked = kraftsim("check", tmp_path / "mine.json")
    assert checked.returncode == 3 and "got a profile" in checked.stderr and "'profiles'" in checked.stderr


def test_ten_mistakes_are_ten_messages(tmp_path):
    path = tmp_path / "ten.json"
    path.write_text("""{
  "version": 2,
  "descripton": "ten mistakes",
  "duration": 60,
  "coordination": "kraftt",
  "cluster": {"brokers": {"count": -3}, "controllers": {"config": {"controller.quorum.fetch.timeout": 1}}},
  "network": {"latency": "0.25"},
  "faults": [
    {"at": "1s", "crash": {"node": "controller:4"}},
    {"at": "2s", "pause": {"node": "broker:1", "for": "8 s"}},
    {"at": "2s", "at": "3s", "stop": {"node": "active_controller"}}
  ]
}""")
    done = kraftsim("run", path)
    assert done.returncode == 3 and done.stdout == ""
    lines = done.stderr.splitlines()
    assert len(lines) == 11  # the misspelt description is a missing one, too
    assert all(re.match(rf"{re.escape(str(path))}:\d+:\d+: error: ", line) for line in lines)
    assert f"{path}:3:3: error: /descripton: unknown key" in done.stderr
    assert "(did you mean 'description'?)" in done.stderr
    assert kraftsim("check", path).stderr == done.stderr


def test_check_reports_as_json(write):
    done = kraftsim("check", SMALL, write(GOOD | {"warm_up": 3}), "--format", "json")
    assert done.returncode == 3
    (mistake,) = json.loads(done.stdout)["diagnostics"]
    assert mistake["pointer"] == "/warm_up" and mistake["line"] == 1 and mistake["column"] > 1


def test_warnings_are_said_and_change_no_exit_code(write):
    path = write(GOOD | {"cluster": {"controllers": {"config": {"controller.quorum.fetch.timeout.ms": 400}},
                                     "brokers": {"count": 0}}, "duration": "1s"})
    said = f"{path}:1:"
    checked, run = kraftsim("check", path), kraftsim("run", path)
    assert checked.returncode == 0 and checked.stdout == f"{path}: valid, with 1 warning\n" and checked.stderr.startswith(said)
    assert run.stderr.splitlines()[0].startswith("kraftsim run") and run.stderr.splitlines()[1].startswith(said)
    assert kraftsim("run", path, "--quiet").stderr == ""
    (warning,) = json.loads(kraftsim("check", path, "--format", "json").stdout)["diagnostics"]
    assert warning["severity"] == "warning" and warning["pointer"].endswith("fetch.timeout.ms")


def test_check_takes_folders(tmp_path):
    done = kraftsim("check", "scenarios")
    assert done.returncode == 0 and len(done.stdout.splitlines()) >= 12
    assert all(line.startswith("scenarios/mistake_") for line in done.stderr.splitlines())  # these show what is warned of
    empty = kraftsim("check", tmp_path)
    assert empty.returncode == 3 and "no .json files" in empty.stderr


def test_one_bad_file_hides_no_other(write, tmp_path):
    write(GOOD | {"version": 7}, "bad.json")
    violated = write(FAILING, "violated.json")
    done = kraftsim("replay", tmp_path / "bad.json", violated)
    assert done.returncode == 1 and "violates Expectation" in done.stdout and "bad.json:1:" in done.stderr
    listed = kraftsim("list", "scenarios", tmp_path)
    assert listed.returncode == 3 and "violated" in listed.stdout and "bad.json:1:" in listed.stderr


@pytest.mark.parametrize(("change", "said"), [
    ({"network": {"loss": 1}}, "/network/loss: expected a loss below 1; use a \"cut\" fault"),
    ({"cluster": {"controllers": {"observers": 97}}}, "/cluster/controllers/observers: expected at most 99"),
    ({"coordination": "zookeeper", "cluster": {"brokers": {"count": 0}}}, "/cluster/brokers/count: expected at least 1 broker"),
    ({"raft_paper": {"timeout": ["1ns", "1ns"]}}, "/raft_paper/timeout: this timeout is too short"),
    ({"cluster": {"topics": [{"count": 2_000_000, "partitions": 9_999}]}}, "at most 10000000 replicas"),
    ({"cluster": {"topics": [{"partitions": 10_000}]}}, "from 1 to 9999, got 10000"),
    ({"coordination": "zookeeper", "cluster": {}, "workload": [{"clients": {"zookeeper_sessions": 6_000_000}}] * 2},
     "/workload/1/clients/zookeeper_sessions: expected at most 10000000 sessions in total"),
    ({"replay": {"seed": 7}}, "/replay/seed: expected a string, got the number 7"),
    ({"name": "a\x1b[31m"}, "/name: expected text without control characters"),
])
def test_what_could_only_fail_later_is_a_mistake(write, change, said):
    done = kraftsim("check", write(GOOD | change))
    assert done.returncode == 3 and said in done.stderr and len(done.stderr.splitlines()) == 1, done.stderr


def test_set_is_checked_too():
    done = kraftsim("run", SMALL, "--set", "/cluster/controllers/count=0")
    assert done.returncode == 3
    assert done.stderr.startswith("--set /cluster/controllers/count=0: error: /cluster/controllers/count: ")
    assert "from 1 to 99, got 0" in done.stderr


def test_a_pipe_is_read_once():
    done = subprocess.run(["bash", "-c", '"$0" check <(cat "$1")', BIN, ROOT / SMALL], capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
