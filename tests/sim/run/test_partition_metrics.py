"""Both metadata modes derive the partition metrics by Kafka's rules, with the settings of each partition's leader."""

import json
import os
import random
import subprocess

import pytest

MODES = ["kraft", "zookeeper"]
LAG = "replica.lag.time.max.ms"


def run(scenario):
    words = [os.environ["KRAFTSIM_BIN"], "run", "/dev/stdin", "--format", "json"]
    text = json.dumps({"version": 1, "description": ""} | scenario)
    done = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
    assert done.stdout, done.stderr
    return json.loads(done.stdout)["runs"][0], done.stderr


def fires(metric, scenario):
    result, _ = run(scenario | {"expect": [{"no_alert": {"metric": metric, "above": 0, "for": "5s"}}]})
    return result["verdict"] == "failed"


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(("release", "is_capped"), [("3.6", False), ("3.9", True)])
def test_the_minimum_isr_is_capped_only_where_kafka_caps_it(mode, release, is_capped):
    topics = [{"partitions": 3, "replication": 1, "min_insync_replicas": 2}]
    scenario = {"coordination": mode, "kafka": release, "duration": "20s", "cluster": {"topics": topics}}
    assert fires("UnderMinIsrPartitionCount", scenario) != is_capped


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("faults", [[], [{"at": "3s", "stop": {"node": "broker:2"}}]], ids=["healthy", "broker down"])
def test_a_replica_that_is_being_added_is_not_missed(mode, faults):
    topics = [{"partitions": 3, "replication": 3, "size": "300MB", "assignment": "1:2:3,2:3:1,3:1:2"}]
    scenario = {
        "coordination": mode,
        "kafka": "3.9",
        "duration": "30s",
        "cluster": {"brokers": {"count": 4}, "topics": topics},
        "workload": [{"reassign": {"at": "1s", "from": 1, "to": 4, "throttle": "10MB/s"}}],
        "faults": faults,
    }
    assert fires("UnderReplicatedPartitions", scenario) == bool(faults)


def cut_between(mode, first, second, lag_ms, **more):
    nodes = {f"broker:{number}": {"config": {LAG: lag_ms}} for number in (first, second)}
    return {
        "coordination": mode,
        "duration": "60s",
        "cluster": {"topics": [{"partitions": 6, "replication": 3}], "nodes": nodes},
        "faults": [
            {"at": "1s", "cut": {"from": f"broker:{first}", "to": f"broker:{second}", "both": True, "for": "40s"}}
        ],
    } | more


def longest_outage(result):
    return max(outage["duration_ns"] for outage in result["timeline"] if "acks=all" in outage["text"])


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("seed", range(4))
def test_an_outage_lasts_for_the_lag_time_of_its_leader(mode, seed):
    dice = random.Random(seed)
    cut = (mode, *dice.sample([1, 2, 3], 2), dice.randint(2, 12) * 1000)
    result, warnings = run(cut_between(*cut))
    assert cut[-1] * 10**6 <= longest_outage(result) + 250_000_000
    assert "no effect" not in warnings


@pytest.mark.parametrize("broker", [1, 2, 3])
def test_with_eligible_leader_replicas_one_broker_does_not_set_the_minimum_isr(broker):
    def case(nodes):
        cluster = {
            "brokers": {"config": {"min.insync.replicas": 2}},
            "nodes": nodes,
            "topics": [{"partitions": 3, "replication": 3}],
        }
        faults = [{"at": "1s", "stop": {"node": "broker:2"}}]
        return {"duration": "20s", "cluster": cluster, "workload": [{"clients": {"producers": 1}}], "faults": faults}

    stricter = case({f"broker:{broker}": {"config": {"min.insync.replicas": 3}}})
    assert run(stricter)[0]["metrics"] == run(case({}))[0]["metrics"]


@pytest.mark.parametrize("lenient", [["broker:2"], ["broker:1"], ["broker:2", "broker:3"]])
def test_with_eligible_leader_replicas_the_role_sets_the_minimum_isr(lenient):
    def case(nodes):
        brokers = {"count": len(lenient) + 1, "config": {"min.insync.replicas": 2}}
        cluster = {"brokers": brokers, "nodes": nodes, "topics": [{"partitions": 6, "replication": 2}]}
        faults = [{"at": "1s", "stop": {"node": "broker:2"}}]
        return {"duration": "20s", "cluster": cluster, "workload": [{"clients": {"producers": 1}}], "faults": faults}

    exceptions = {node: {"config": {"min.insync.replicas": 1}} for node in lenient}
    assert run(case(exceptions))[0]["metrics"] == run(case({}))[0]["metrics"]


@pytest.mark.parametrize("mode", MODES)
def test_a_condition_can_wait_for_the_preferred_leaders(mode):
    role = "controllers" if mode == "kraft" else "brokers"
    cluster = {"topics": [{"partitions": 6, "replication": 3}], "uptime": "0s"}
    cluster[role] = {"config": {"leader.imbalance.check.interval.seconds": 40}}
    balanced = {"metric": "PreferredReplicaImbalanceCount", "below": 1}
    faults = [
        {"at": "1s", "stop": {"node": "broker:3", "restart_after": "5s"}},
        {"at": "3s", "when": balanced, "pause": {"node": "broker:2", "for": "1ms"}},
    ]
    result, _ = run({"coordination": mode, "duration": "70s", "cluster": cluster, "faults": faults})
    [election] = [entry for entry in result["timeline"] if entry["kind"] == "preferred_election"]
    *_, pause = (entry for entry in result["timeline"] if entry["kind"] == "fault")
    assert election["at_ns"] > 10e9 and pause["at_ns"] == pytest.approx(election["at_ns"], abs=0.5e9)
