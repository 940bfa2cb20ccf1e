"""A build of Kafka that ignores a setting violates the invariant that the manual lists for it."""

from __future__ import annotations

import json
import re

import pytest
from cli_process import ROOT, kraftsim

CONFIG = {
    "metadata.log.max.record.bytes.between.snapshots": 3000,
    "metadata.log.max.snapshot.interval.ms": 4000,
    "metadata.max.retention.bytes": 3000,
    "metadata.log.segment.ms": 1000,
    "metadata.log.clean.interval.ms": 1000,
    "leader.imbalance.check.interval.seconds": 3,
}
SCENARIO = {
    "version": 1,
    "description": "Test.",
    "duration": "45s",
    "warm_up": "1s",
    "kafka": "4.4.0",
    "engine": "kafka",
    "network": {"latency": {"p50": "10ms", "p99": "20ms"}},
    "cluster": {
        "controllers": {"count": 3, "observers": 1, "kraft_version": 1, "config": CONFIG},
        "brokers": {"count": 3, "racks": ["a", "b", "c"]},
        "topics": [{"partitions": 3, "replication": 3}],
        "nodes": {"broker:1": {"engine": "kafka"}},
    },
    "workload": [{"create_topics": {"every": "200ms", "partitions": 3, "replication": 2, "until": "5s"}}],
    "faults": [
        {"at": "0s", "crash": {"node": "follower:any", "restart_after": "8s"}},
        {"at": "2s", "crash": {"node": "broker:2", "restart_after": "16s"}},
        {"at": "32s", "partition": {"isolate": "coordinator:leader", "for": "10s"}},
    ],
}
# What Kafka receives instead of the scenario's value.
OVERRIDES = {
    "controller.quorum.fetch.timeout.ms": "2300",
    "controller.quorum.election.timeout.ms": "2500",
    "controller.quorum.append.linger.ms": "60",
    "controller.quorum.fetch.max.bytes": "4096",
    "controller.quorum.fetch.snapshot.max.bytes": "4096",
    "controller.quorum.auto.join.enable": "true",
    "metadata.log.max.record.bytes.between.snapshots": "6000",
    "metadata.log.max.snapshot.interval.ms": "8000",
    "metadata.max.idle.interval.ms": "700",
    "broker.heartbeat.interval.ms": "1500",
    "broker.rack": "z",
    "broker.session.timeout.ms": "13000",
    "auto.leader.rebalance.enable": "false",
    "leader.imbalance.check.interval.seconds": "300",
}


def documented_checks():
    """The text of the column "Checked by" for each key."""
    section = (ROOT / "docs/kafka_engine.md").read_text().partition("## Checked settings")[2].partition("\n## ")[0]
    rows = re.findall(r"^\| (`.*`) \| (.*) \|$", section, re.MULTILINE)
    return {key: checks for keys, checks in rows for key in re.findall(r"`([^`]+)`", keys)}


def run(directory):
    (directory / "scenario.json").write_text(json.dumps(SCENARIO))
    done = kraftsim("run", directory / "scenario.json", "--format", "json")
    assert done.returncode in (0, 1), done.stderr
    return json.loads(done.stdout)["runs"][0]


def test_the_manual_lists_every_key_that_kafka_receives():
    names = dict(
        re.findall(
            r'(k\w+)\{\s*(?:\.name = )?"([a-z.]+)"', "".join(map(read, (ROOT / "sim/model/spec").rglob("*_keys.hpp")))
        )
    )
    senders = {"start_request", "controller_settings", "lifecycle_adapter", "external_engine", "kafka_replicas"}
    source = "".join(read(path) for path in (ROOT / "sim/model").rglob("*.cpp") if path.stem in senders)
    sent = {names[constant] for constant in re.findall(r"keys::(k\w+)", source)}
    sent |= set(re.findall(r'"((?:delegation|broker)\.[a-z.]+)"', source))
    assert sent == set(documented_checks())


def read(path):
    return path.read_text()


@pytest.mark.nightly
def test_kafka_obeys_the_settings(kafka_engine, tmp_path):
    kafka_engine("4.4.0")
    result = run(tmp_path)
    assert not result["invariant"], result["detail"]


@pytest.mark.nightly
@pytest.mark.parametrize("key", OVERRIDES)
def test_an_ignored_setting_is_reported(kafka_engine, tmp_path, monkeypatch, key):
    kafka_engine("4.4.0")
    monkeypatch.setenv("KRAFTSIM_ENGINE_JAVA_OPTIONS", f"-Dkraftsim.override.{key}={OVERRIDES[key]}")
    result = run(tmp_path)
    assert result["invariant"] and f"`{result['invariant']}`" in documented_checks()[key], result["detail"]
