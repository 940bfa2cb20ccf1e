"""`explain` selects the most severe symptom, and tests it with the settings of the scenario's release."""

from __future__ import annotations

import json

import pytest
from scenario_cli import on_scenario

LAST_REPLICA_LOSES_POWER = {
    "duration": "120s",
    "cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 1}]},
    "faults": [
        {"at": "2s", "stop": {"node": "broker:1", "restart_after": "70s"}},
        {"at": "5s", "stop": {"node": "broker:2", "restart_after": "70s"}},
        {"at": "60s", "crash": {"node": "broker:3", "machine": True, "restart_after": "20s"}},
    ],
}
NARROW_LINK = {
    "cluster": {"brokers": {"count": 1}, "topics": [{"partitions": 1}]},
    "workload": [
        {"clients": {"library": "librdkafka", "producers": 1, "consumers": 1, "acks": "1", "rate": "400kB/s"}}
    ],
    "faults": [{"at": "5s", "bad_link": {"from": "clients", "to": "brokers", "bandwidth": "2Mbit/s", "for": "30s"}}],
}
POWER_LOSS = {
    "duration": "80s",
    "cluster": {"topics": [{"partitions": 6, "replication": 3}]},
    "faults": [{"at": "5s", "crash": {"node": "broker:1", "machine": True}}],
}


def explain(scenario, reruns=4):
    options = ("--format", "json", "--quiet", "--reruns", str(reruns), "--forks", "0")
    return json.loads(on_scenario("explain", scenario, *options))


def causes(explanation):
    findings = ("necessary", "contributes")
    return [each["text"] for each in explanation["candidates"] if each["finding"] in findings]


def test_a_loss_without_producers_ranks_above_an_outage():
    found = explain(LAST_REPLICA_LOSES_POWER | {"coordination": "zookeeper"})
    assert found["symptom"]["quantity"]["metric"] == "partitions_with_loss"
    assert "min.insync.replicas = 1" in causes(found)


def test_slow_producers_are_a_symptom():
    found = explain(NARROW_LINK)
    assert found["symptom"]["kind"] == "clients_slow" and found["symptom"]["text"].startswith("producers")
    assert any("bandwidth" in text for text in causes(found))


def test_the_chain_accounts_for_a_stall_with_a_full_buffer():
    producers = {"producers": 1, "rate": "300kB/s", "config": {"buffer.memory": 2_000_000}}
    *_, timeout, asleep, result = explain(POWER_LOSS | {"workload": [{"clients": producers}]}, 0)["causal_chain"]
    assert "(request.timeout.ms)" in timeout["text"] and "(buffer.memory)" in asleep["text"]
    assert timeout["at_ns"] < asleep["at_ns"] == result["at_ns"]


@pytest.mark.parametrize(("release", "default"), [("3.9", 1), ("4.0", 2)])
def test_a_setting_is_reset_to_the_default_of_the_release(release, default):
    key = "num.recovery.threads.per.data.dir"
    cluster = POWER_LOSS["cluster"] | {"brokers": {"config": {key: 8}}}
    candidates = explain(POWER_LOSS | {"kafka": release, "cluster": cluster, "duration": "20s"})["candidates"]
    assert f"{key} = {default}, the default" in [each["changed"] for each in candidates]
