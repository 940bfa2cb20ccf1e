"""A run of an old release has that release's behaviour, or says that it is not modelled."""

from statistics import mean

import pytest
from scenario_cli import entries, on_scenario, run, small_cluster

SECOND = 1e9


def gaps(scenario, release):
    result = run(scenario | {"coordination": "zookeeper", "kafka": release})
    return {gap["mechanism"] for gap in result["not_modelled"]}


def test_isr_changes_without_a_controller_are_not_modelled_before_2_7():
    cut = small_cluster([{"at": "5s", "cut": {"from": "active_controller", "to": "brokers", "both": True}}])
    assert "isr_written_by_leader" in gaps(cut, "2.6")
    assert "isr_written_by_leader" not in gaps(cut, "2.7")
    stop = small_cluster([{"at": "5s", "stop": {"node": "broker:1", "restart_after": "10s"}}])
    assert "isr_written_by_leader" not in gaps(stop, "2.6")


def test_a_zookeeper_server_at_a_new_address_is_not_modelled_before_2_0():
    def replaced(new_address):
        scenario = small_cluster([{"at": "5s", "stop": {"node": "coordinators", "restart_after": "2s"}}])
        scenario["cluster"]["zookeeper"] = {"supervision": {"new_address": new_address}}
        return scenario | {"duration": "2m"}

    assert "zookeeper_resolved_once" in gaps(replaced(True), "1.1")
    assert "zookeeper_resolved_once" not in gaps(replaced(True), "2.0")
    assert "zookeeper_resolved_once" not in gaps(replaced(False), "1.1")


def test_configuration_changes_are_not_modelled_before_2_3():
    def load(requests):
        return small_cluster([]) | {"workload": [{"administration": {"every": "1s", "requests": requests}}]}

    assert "alter_configs" in gaps(load("configs"), "2.2")
    assert "alter_configs" not in gaps(load("configs"), "2.3")
    assert "alter_configs" not in gaps(load("acls"), "2.2")


@pytest.mark.parametrize(("release", "raises_it"), [("3.5", True), ("3.6", False)])
def test_a_follower_that_leaves_the_isr_raises_the_leader_epoch_before_3_6(release, raises_it):
    scenario = {
        "kafka": release,
        "duration": "15s",
        "cluster": {"topics": [{"partitions": 6, "replication": 3}]},
        "workload": [{"clients": {"producers": 1, "consumers": 1}}],
        "faults": [{"at": "5s", "stop": {"node": "broker:1"}}],
    }
    # Consumers of the partitions that keep their leader notice the new epoch.
    assert ("FENCED_LEADER_EPOCH" in on_scenario("run", scenario, "--verbose")) == raises_it


@pytest.mark.parametrize(("release", "is_killed"), [("2.0", True), ("3.0", False)])
def test_a_stopping_broker_waits_for_zookeeper_before_3_0(release, is_killed):
    scenario = small_cluster(
        [
            {"at": "10s", "cut": {"from": "broker:1", "to": "coordinators", "both": True, "for": "40s"}},
            {"at": "10s", "stop": {"node": "broker:1", "restart_after": "35s"}},
        ]
    )
    result = run(scenario | {"coordination": "zookeeper", "kafka": release})
    assert result["tables"]["controllers"][0]["controller"] != "broker 1"
    assert any("is killed after failing to shut down" in entry["text"] for entry in result["timeline"]) == is_killed


def test_a_connection_attempt_has_no_timeout_of_its_own_before_2_7():
    def rejoins_after(release):
        cut = {"at": "2s", "cut": {"from": "broker:1", "to": "broker:2", "both": True, "for": "74s"}}
        scenario = small_cluster([cut]) | {"coordination": "zookeeper", "kafka": release, "duration": "100s"}
        runs = [run(scenario, "--seed", str(seed)) for seed in range(1, 5)]
        return mean(entries(result, "isr_expanded")[-1]["at_ns"] / SECOND - 76 for result in runs)

    assert rejoins_after("2.6") > rejoins_after("2.7") + 2
