"""The reader accepts released inputs, and warns of those whose results would mislead."""

from __future__ import annotations

import json
import tarfile

import pytest
from scenario_cli import ROOT, kraftsim, run, warnings

TOPICS = [{"partitions": 3, "replication": 3}]
CRASH = {"at": "5s", "crash": {"node": "active_controller"}}
BROKER_CONFIG = "/cluster/brokers/config/"


def with_clients(clients: dict | None = None, **cluster: dict) -> dict:
    load = {"producers": 1, "consumers": 1} | (clients or {})
    return {"duration": "2s", "cluster": {"topics": TOPICS} | cluster, "workload": [{"clients": load}]}


@pytest.mark.parametrize("release, files", [("4140eda", 107), ("b66ebc8", 179), ("73101d0", 205), ("c5849e73", 241)])
def test_released_scenarios_profiles_and_corpus_are_accepted(tmp_path, release, files):
    with tarfile.open(ROOT / "tests/compat/released_scenarios.tar.xz") as archive:
        archive.extractall(tmp_path)
    paths = sorted((tmp_path / release).rglob("*.json"))
    assert len(paths) == files
    found = json.loads(kraftsim("check", *map(str, paths), "--format", "json"))["diagnostics"]
    assert [each for each in found if each["severity"] != "warning"] == []
    retired = {each["pointer"] for each in found if "retired" in each["message"]}
    assert retired == ({"/service/client.response", "/service/controller.partition"} if release == "4140eda" else set())


def test_a_former_metric_name_is_upgraded_without_a_warning():
    scenario = {"faults": [CRASH], "expect": [{"metric": "unavailable_commits", "max": {"below": "1ms"}}]}
    assert warnings(scenario) == {}
    result = run(scenario)
    assert result["verdict"] == "failed"
    assert result["expect"][0]["observed_ns"] == result["metrics"]["unavailable_controller"]


@pytest.mark.parametrize("acks", [0, 1])
def test_acks_may_be_a_number(acks):
    number, text, other = (run(with_clients({"acks": each}))["digest"] for each in (acks, str(acks), "all"))
    assert number == text != other


def test_booleans_have_two_spellings():
    def digest(value):
        config = {"controller.quorum.pre.vote": value}
        return run({"duration": "1s", "cluster": {"controllers": {"config": config}}})["digest"]

    assert digest(False) == digest(0) != digest(True) == digest(1)
    with pytest.raises(AssertionError, match="expected true or false"):
        digest("true")


@pytest.mark.parametrize("metric", ["controller_failover", "unavailable_controller"])
def test_a_quantile_of_a_single_sample(metric):
    def warned(**expected):
        return warnings({"faults": [CRASH], "expect": [{"metric": metric} | expected]})

    bound = {"below": "5s"}
    assert '"over": "sweep"' in warned(p99=bound)["/expect/0/p99"]
    assert warned(p99=bound, over="sweep") == warned(max=bound) == warned(p99=bound, metric="commit_latency") == {}


def test_only_metrics_are_bounded_over_a_sweep():
    with pytest.raises(AssertionError, match="only a metric can be bounded over a sweep"):
        warnings({"expect": [{"verdict": "live", "over": "sweep"}]})


AUTO_JOIN = {"kraft_version": 1, "config": {"controller.quorum.auto.join.enable": True}}


@pytest.mark.parametrize(
    "before, since, scenario",
    [
        ("3.8", "3.9", {"cluster": {"controllers": {"kraft_version": 1}}}),
        ("3.8", "3.9", {"workload": [{"remove_voter": {"at": "1s", "controller": 3}}]}),
        ("4.0", "4.1", {"workload": [{"finalize": {"at": "1s", "kraft_version": 1}}]}),
        ("4.1", "4.2", {"cluster": {"controllers": AUTO_JOIN}}),
        ("3.6", "3.7", {"cluster": {"brokers": {"log_dirs": 2}}}),
        ("3.9", "4.0", {"cluster": {"controllers": {"config": {"eligible.leader.replicas.version": 1}}}}),
    ],
)
def test_a_feature_that_the_release_lacks(before, since, scenario):
    (message,) = warnings(scenario | {"kafka": before}).values()
    assert f"requires Kafka {since} or later, but the release is {before}" in message
    assert warnings(scenario | {"kafka": since}) == {}


@pytest.mark.parametrize(
    "key, refused, accepted",
    [
        ("replica.fetch.wait.max.ms", 40000, 30000),
        ("replica.lag.time.max.ms", 499, 500),
        ("replica.socket.timeout.ms", 499, 500),
    ],
)
def test_broker_values_that_kafka_refuses(key, refused, accepted):
    assert "refuses to start" in warnings(with_clients(brokers={"config": {key: refused}}))[BROKER_CONFIG + key]
    assert warnings(with_clients(brokers={"config": {key: accepted}})) == {}
    restart = {"faults": [{"at": "1s", "restart": {"node": "broker:any", "config": {key: refused}}}]}
    assert "refuses to start" in warnings(with_clients() | restart)["/faults/0/restart/config/" + key]


def test_a_delivery_timeout_below_the_request_timeout():
    (message,) = warnings(with_clients({"config": {"delivery.timeout.ms": 10000}})).values()
    assert "producer refuses to start" in message
    assert warnings(with_clients({"config": {"request.timeout.ms": 200000}})) == {}  # Kafka raises the default


def test_min_insync_replicas_comes_from_the_controllers_with_eligible_leader_replicas():
    key = "min.insync.replicas"
    one, two = ({"config": {key: value}} for value in (1, 2))
    assert "takes that value from the controllers" in warnings(with_clients(brokers=two))[BROKER_CONFIG + key]
    assert "has no effect" in warnings(with_clients(brokers=two, controllers=one))[BROKER_CONFIG + key]
    assert warnings(with_clients(brokers=two, controllers=two)) == {}
    assert warnings(with_clients(brokers=two) | {"kafka": "3.9"}) == {}


@pytest.mark.parametrize(
    "scenario",
    [
        {"kafka": "3.8", "cluster": {"controllers": {"config": {"unclean.leader.election.enable": True}}}},
        {"cluster": {"controllers": AUTO_JOIN | {"kraft_version": 0}}},
        {"cluster": {"brokers": {"config": {"replica.lag.time.max.ms": 5000}}}},
        {"cluster": {"nodes": {"coordinator:1": {"config": {"tickTime": 1000}}}}},
        {"faults": [{"at": "1s", "restart": {"node": "broker:any", "config": {"metadata.max.idle.interval.ms": 1}}}]},
        with_clients({"consumers": 0, "config": {"fetch.max.wait.ms": 100}}),
    ],
)
def test_a_key_without_effect_in_its_context(scenario):
    (message,) = warnings(scenario).values()
    assert "has no effect" in message


def test_a_key_needs_an_effect_in_only_one_of_the_modes_that_run():
    cluster = {"zookeeper": {"config": {"syncLimit": 2}}}
    assert warnings({"coordination": ["kraft", "zookeeper"], "cluster": cluster}) == {}
