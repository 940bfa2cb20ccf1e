"""No default favours one metadata mode."""

import json
from statistics import median

import pytest
from scenario_cli import entries, kraftsim, on_scenario, run, samples, small_cluster, table, warnings

SECOND = 1_000_000_000
FACTOR = "default.replication.factor"
both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])


def is_down_at_the_end(result):
    return any(row["state"] == "down" and row["to_ns"] is None for row in result["tables"]["processes"])


# ---- restarts ----

QUICK_RESTARTS = {
    "restart_after": [{"at": "5s", "crash": {"node": "broker:1", "restart_after": "2s"}}],
    "power loss": [{"at": "5s", "crash": {"node": "broker:1", "machine": True, "restart_after": "2s"}}],
    "start": [{"at": "5s", "crash": {"node": "broker:1"}}, {"at": "7s", "start": {"node": "broker:1"}}],
    "replace": [{"at": "5s", "replace": {"node": "broker:1", "restart_after": "2s"}}],
}


@both_modes
@pytest.mark.parametrize("faults", QUICK_RESTARTS.values(), ids=QUICK_RESTARTS)
def test_a_broker_that_restarts_within_its_session_returns_soon_after_it(mode, faults):
    result = run(small_cluster(faults) | {"coordination": mode})
    assert entries(result, "brokers_unfenced")[-1]["at_ns"] < 35 * SECOND
    assert not is_down_at_the_end(result)


@both_modes
@pytest.mark.parametrize("combined", [False, True])
def test_a_restart_that_times_out_without_a_quorum_is_retried(mode, combined):
    faults = [
        {"at": "1s", "crash": {"node": ["coordinator:2", "coordinator:3"], "restart_after": "100s"}},
        {"at": "2s", "crash": {"node": "broker:1", "restart_after": "2s"}},
    ]
    scenario = {"coordination": mode, "duration": "4m", "cluster": {"combined": combined}, "faults": faults}
    assert not is_down_at_the_end(run(scenario))
    scenario["cluster"]["supervision"] = {"manager": "none"}
    assert is_down_at_the_end(run(scenario))


@pytest.mark.parametrize("fault", [{"stop": {"node": "broker:1"}}, {"crash": {"node": "broker:1", "machine": True}}])
@pytest.mark.parametrize("at", ["8s", "10500ms", "12s"])
def test_the_retries_end_when_the_scenario_takes_the_node_down(fault, at):
    scenario = small_cluster([*QUICK_RESTARTS["restart_after"], {"at": at} | fault])
    assert is_down_at_the_end(run(scenario | {"coordination": "zookeeper"}))


@both_modes
def test_a_later_kill_is_not_undone(mode):
    scenario = small_cluster([*QUICK_RESTARTS["restart_after"], {"at": "45s", "crash": {"node": "broker:1"}}])
    assert is_down_at_the_end(run(scenario | {"coordination": mode}))


def test_a_failover_does_not_wait_for_a_broker_that_registers_during_it():
    scenario = json.loads(kraftsim("show", "election_leader_killed")) | {"coordination": "zookeeper", "expect": []}
    assert samples(scenario, 100, "degraded_at_end") == [[[0]] * 100]


# ---- created topics ----


@both_modes
@pytest.mark.parametrize(
    ("cluster", "factor"),
    [
        ({"brokers": {"count": 5}}, 3),
        ({"brokers": {"count": 2}}, 2),
        ({"brokers": {"count": 5}, "topics": [{"replication": 1}, {"replication": 4}]}, 4),
        ({"brokers": {"count": 5, "config": {FACTOR: 2}}, "topics": [{"replication": 4}]}, 2),
        ({"brokers": {"count": 5}, "controllers": {"config": {FACTOR: 2}}}, 2),
        ({"brokers": {"count": 2, "config": {FACTOR: 3}}}, 2),
    ],
)
def test_created_topics_are_replicated_like_the_cluster(mode, cluster, factor):
    def scenario(**load):
        workload = [{"create_topics": {"every": "1s"} | load}]
        return {"coordination": mode, "duration": "5s", "cluster": cluster, "workload": workload}

    assert run(scenario())["digest"] == run(scenario(replication=factor))["digest"]
    assert run(scenario())["digest"] != run(scenario(replication=1))["digest"]
    if "controllers" not in cluster:
        assert warnings(scenario()) == {}


# ---- import ----


@pytest.mark.parametrize(
    "mode",
    ["zookeeper.connect=a:2181,b:2181,c:2181", "process.roles=broker\ncontroller.quorum.voters=7@a:1,8@b:1,9@c:1"],
)
def test_the_imported_fault_does_the_same_damage_in_both_modes(mode, tmp_path):
    for broker in (1, 2, 3):
        key = "broker.id" if mode.startswith("zookeeper") else "node.id"
        (tmp_path / f"broker-{broker}.properties").write_text(f"{key}={broker}\n{mode}\n{FACTOR}=3\n")
    scenario = json.loads(kraftsim("import", str(tmp_path))) | {"kafka": "3.9", "coordination": ["kraft", "zookeeper"]}
    result = json.loads(on_scenario("sweep", scenario, "--seeds", "1-10", "--format", "json", "--samples"))
    assert result["different_roles"] == []
    for configuration in result["configurations"]:
        assert min(configuration["metrics"]["unavailable_partitions_longest"]["samples"])[0] > 5 * SECOND


# ---- metadata_propagation ----


def propagations(mode, workload, **more):
    [[took]] = samples(
        {"coordination": mode, "duration": "10s", "workload": workload} | more, 1, "metadata_propagation"
    )
    return took


@both_modes
def test_propagation_includes_the_creation_of_logs(mode):
    def with_cost(cost):
        cluster = {
            "brokers": {"service": {"broker.create_log": cost}},
            "topics": [{"partitions": 500, "replication": 3}],
        }
        load = {"every": "1s", "partitions": 4, "replication": 3}
        return median(propagations(mode, [{"create_topics": load}], cluster=cluster))

    assert with_cost("50ms") - with_cost("0s") == pytest.approx(0.2 * SECOND, rel=0.05)


def test_the_modes_propagate_a_new_topic_in_similar_times():
    load = [{"create_topics": {"every": "1s", "partitions": 12}}]
    assert median(propagations("kraft", load)) == pytest.approx(median(propagations("zookeeper", load)), rel=0.25)


@both_modes
def test_propagation_counts_only_changes_of_partitions(mode):
    workload = [{"administration": {"every": "500ms", "requests": "acls"}}]
    took = table({"coordination": mode, "duration": "10s", "workload": workload}, "propagations")
    assert took == []
