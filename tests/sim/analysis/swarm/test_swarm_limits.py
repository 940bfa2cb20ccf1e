"""`swarm FILE` and `explore` pass only the limits that they have tested."""

from __future__ import annotations

import json
import random
import subprocess
from pathlib import Path
from typing import Any

import pytest
from scenario_cli import BIN

Json = dict[str, Any]
OFFLINE = "unavailable_partitions_longest"
SWARM = ("swarm", "--seeds", "1-2", "--settle", "20s", "--no-shrink")
EXPLORE = ("explore", "--from", "1s", "--to", "1000001us")


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def command(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BIN, *arguments], capture_output=True, check=False, text=True, timeout=300)


def scenario(*expect: Json, replication: int, **keys: object) -> Json:
    cluster = {"topics": [{"partitions": 3, "replication": replication}]}
    return {"version": 1, "description": "test", "duration": "2s", "cluster": cluster, "expect": list(expect)} | keys


def below(limit: str, quantile: str = "max", **keys: str) -> Json:
    return {"metric": OFFLINE, quantile: {"below": limit}, **keys}


def search(given: Json, *arguments: str) -> Json:
    Path("given.json").write_text(json.dumps(given))
    done = command(arguments[0], "given.json", *arguments[1:], "--jobs", "1", "--format", "json")
    assert done.returncode in (0, 1, 4), done.stderr
    result: Json = json.loads(done.stdout)
    return result


def reasons(result: Json) -> set[str]:
    return {reason["code"] for reason in result["reasons"]}


@pytest.mark.parametrize(("faults", "limit"), [("crash", "2m"), ("pause", "3m"), ("stop", "10m")])
def test_an_outage_that_lasts_until_the_failure_ends_fails_a_swarm(faults: str, limit: str) -> None:
    given = scenario(below(limit), replication=1)
    result = search(given, "swarm", "--faults", faults, "--no-shrink", "--fail-fast")
    [failure] = result["failures"]
    assert "until the failure ends" in failure["detail"]
    replayed = command("replay", failure["file"])
    assert replayed.returncode == 1 and failure["digest"] in replayed.stdout


def test_a_limit_beyond_the_longest_failure_leaves_a_swarm_inconclusive() -> None:
    given = scenario(below("2h"), replication=1, coordination="zookeeper")
    assert reasons(search(given, *SWARM, "--faults", "pause")) >= {"until_failure_ends"}


@pytest.mark.parametrize("seed", range(6))
def test_a_swarm_and_an_exploration_agree(seed: int) -> None:
    rng = random.Random(seed)
    replication, faults = rng.choice([1, 3]), rng.choice(["crash", "pause", "stop"])
    given = scenario(below(f"{rng.randint(70, 200)}s"), replication=replication)
    swarmed = search(given, "swarm", "--seeds", "1-6", "--faults", faults, "--no-shrink", "--fail-fast")
    explored = search(given, *EXPLORE, "--faults", faults)
    assert swarmed["verdict"] == explored["verdict"] == ("failed" if replication == 1 else "passed")


def test_the_own_faults_of_a_scenario_are_not_lengthened() -> None:
    own = [{"at": f"{at}s", "pause": {"node": "broker:1", "for": "10ms"}} for at in (1, 0)]
    given = scenario(below("1m"), replication=3, faults=own)
    assert search(given, *SWARM, "--faults", "crash", "--keep-faults")["verdict"] == "passed"


def test_one_run_fails_a_maximum_over_a_sweep() -> None:
    crash = [{"at": "1s", "crash": {"node": "broker:1"}}]
    given = scenario(below("1s", over="sweep"), replication=1, duration="5s", faults=crash)
    assert search(given, "swarm", "--seeds", "1-5", "--faults", "crash", "--no-shrink")["verdict"] == "failed"
    assert search(given, *EXPLORE, "--faults", "crash")["verdict"] == "failed"
    assert command("run", "given.json").returncode == 1


@pytest.mark.parametrize("arguments", [SWARM, EXPLORE], ids=lambda arguments: arguments[0])
def test_a_search_needs_a_limit_that_single_runs_decide(arguments: tuple[str, ...]) -> None:
    median, maximum = below("1m", "p50", over="sweep"), below("1m", over="sweep")
    options = (*arguments, "--faults", "pause")
    assert reasons(search(scenario(median, replication=3), *options, "--save", "a.runs")) == {"needs_sweep"}
    assert command("merge", "a.runs").returncode == 4
    assert search(scenario(median, maximum, replication=3), *options)["verdict"] == "passed"
