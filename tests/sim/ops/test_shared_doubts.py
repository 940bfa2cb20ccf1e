"""No command passes a deployment that `assess` knows to be incomplete."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

Cli = Callable[..., subprocess.CompletedProcess[str]]
POOLS_ONLY = """
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: nodes, labels: {strimzi.io/cluster: shop}}
spec: {replicas: 3, roles: [controller, broker], storage: {type: persistent-claim, size: 100Gi}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata: {name: payments, labels: {strimzi.io/cluster: shop}}
spec: {partitions: 3, replicas: 2}
"""
RATES = [{"each": "brokers", "rate": "2/year", "crash": {"restart_after": "1m"}}]
FORECAST = ["forecast", "--episodes", "20", "--jobs", "1", "--limit", "unavailable_acks_all=3m"]
SCENARIO = {
    "version": 1,
    "description": "A test.",
    "duration": "20s",
    "cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 2}]},
    "workload": [{"clients": {"producers": 1, "every": "1s"}}],
    "faults": [{"at": "2s", "crash": {"node": "active_controller", "restart_after": "2s"}}],
    "expect": [{"metric": "unavailable_controller_longest", "max": {"below": "10m"}}],
    "failure_rates": RATES,
}
WEAKNESS = {"weaknesses": [{"text": "the heap exceeds the memory limit"}]}
COMMANDS = [
    ["run"],
    ["sweep", "--seeds", "1-2", "--jobs", "1"],
    ["swarm", "--seeds", "1-2", "--faults", "crash", "--jobs", "1"],
    ["explore", "--faults", "crash", "--from", "1s", "--to", "1001ms", "--jobs", "1"],
    ["compare", "--seeds=1-40", "--jobs=1", "--variant=/network/latency=0.3ms", "--limit=unavailable_controller=10m"],
    FORECAST,
]


def alternative(setting: str) -> dict[str, Any]:
    return {"alternatives": [{"doubt": "the topic is unknown", "assumed": "this", "other": "that", "set": [setting]}]}


def saved(folder: Path, deployment: dict[str, Any], **changes: Any) -> Path:
    (folder / "cluster.json").write_text(json.dumps(SCENARIO | {"deployment": deployment} | changes))
    return folder / "cluster.json"


def words(done: subprocess.CompletedProcess[str]) -> str:
    return " ".join(done.stdout.split())


def test_a_forecast_names_the_missing_resource(cli: Cli, tmp_path: Path) -> None:
    (tmp_path / "pools.yaml").write_text(POOLS_ONLY)
    done = cli(*FORECAST, "pools.yaml", "--set", f"/failure_rates={json.dumps(RATES)}")
    assert done.returncode == 4 and "Kafka resource" in words(done)


@pytest.mark.parametrize("command", COMMANDS, ids=lambda command: command[0])
def test_a_weakness_prevents_a_pass(cli: Cli, tmp_path: Path, command: list[str]) -> None:
    assert cli(*command, saved(tmp_path, {})).returncode == 0
    done = cli(*command, saved(tmp_path, WEAKNESS))
    assert done.returncode == 4 and "the heap exceeds" in words(done).lower()


def test_a_weakness_prevents_a_recommended_timeout(cli: Cli, tmp_path: Path) -> None:
    done = cli("tune", saved(tmp_path, WEAKNESS, faults=[], pauses={"after": ["1m"], "for": ["1s"]}))
    assert done.returncode == 4 and "the heap exceeds" in words(done).lower()


def test_a_weakness_hides_no_failure_and_needs_a_limit(cli: Cli, tmp_path: Path) -> None:
    strict = [{"metric": "unavailable_controller_longest", "max": {"below": "1ms"}}]
    assert cli("run", saved(tmp_path, WEAKNESS, expect=strict)).returncode == 1
    assert cli("run", saved(tmp_path, WEAKNESS, expect=[])).returncode == 0


def test_a_run_passes_once_its_alternative_is_settled(cli: Cli, tmp_path: Path) -> None:
    path = saved(tmp_path, alternative('/kafka="3.4"'))
    assert cli("run", path).returncode == 4
    assert cli("run", path, "--set", '/kafka="3.9"').returncode == 0


OFFSETS_FACTOR = "offsets.topic.replication.factor"


@pytest.mark.parametrize(
    ("settings", "remains"),
    [
        ([], True),
        ([f"/cluster/brokers/config/{OFFSETS_FACTOR}=3"], False),
        ([f"{OFFSETS_FACTOR}=3"], False),
        ([f"{OFFSETS_FACTOR}=2"], True),
        ([f"/cluster/nodes/broker:1/config/{OFFSETS_FACTOR}=3"], True),
        ([f"{OFFSETS_FACTOR}=3", f"/cluster/nodes/broker:1/config/{OFFSETS_FACTOR}=1"], True),
        ([f"{OFFSETS_FACTOR}=3", "/cluster/brokers/count=2"], True),
    ],
)
def test_a_weakness_no_longer_counts_once_its_fix_is_set(cli, tmp_path, settings, remains):
    weakness = {"text": "one replica of the offsets", "fix": [f"{OFFSETS_FACTOR}=3"], "certain": True}
    cluster = {"brokers": {"config": {OFFSETS_FACTOR: 1}}, "topics": [{"partitions": 3, "replication": 2}]}
    path = saved(tmp_path, {"weaknesses": [weakness]}, cluster=cluster)
    for command in (["run"], ["assess", "--only", "crash", "--seeds", "1", "--no-suggestions"]):
        done = cli(*command, path, *(f"--set={setting}" for setting in settings))
        assert (weakness["text"] in words(done)) == remains, done.stderr
        assert (done.returncode == 0) != remains


@pytest.mark.parametrize(("min_isr", "code"), [(1, 0), (3, 4)])
def test_a_forecast_simulates_the_alternatives(cli: Cli, tmp_path: Path, min_isr: int, code: int) -> None:
    done = cli(*FORECAST, saved(tmp_path, alternative(f"/cluster/topics/0/min_insync_replicas={min_isr}")))
    assert done.returncode == code and "kraft, that" in done.stdout
    assert ("the verdict differs with that" in words(done)) == (code == 4)
