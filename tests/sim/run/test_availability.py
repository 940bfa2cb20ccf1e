"""The availability and data loss of every partition follow from its leader and ISR."""

import pytest
from scenario_cli import run

both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
SECOND = 1e9


def availability(mode, faults, replication=3, min_isr=2, duration="60s", config=None, **members):
    topics = [{"count": 5, "partitions": 6, "replication": replication, "min_insync_replicas": min_isr}]
    cluster = {"topics": topics}
    if config:
        cluster["controllers" if mode == "kraft" else "brokers"] = {"config": config}
    scenario = {"duration": duration, "coordination": mode, "availability": True, "cluster": cluster, "faults": faults}
    return run(scenario | members)["availability"]


def partitions(groups, **match):
    return sum(group["partitions"] for group in groups if match.items() <= group.items())


@both_modes
def test_a_healthy_cluster_is_always_available(mode):
    assert availability(mode, [], duration="10s") == {
        "partitions": 30,
        "outages": [],
        "losses": [],
        "producer_partitions": 0,
        "consumer_partitions": 0,
        "longest_at_least_ns": None,
        "controller_view": {"offline": 0, "still_served": 0},
    }


@both_modes
def test_a_crash_stalls_every_partition_with_a_replica_there_until_the_session_expires(mode):
    result = availability(mode, [{"at": "5s", "crash": {"node": "broker:1"}}])
    assert partitions(result["outages"], condition="leader_unavailable") == 10
    assert partitions(result["outages"], condition="follower_unavailable") == 20
    session = 9 if mode == "kraft" else 18
    assert all(session * 0.6 < outage["longest_ns"] / SECOND < session + 3 for outage in result["outages"])
    assert not partitions(result["outages"], lower_bound=True)
    assert not result["losses"]


@both_modes
def test_too_few_replicas_stay_unavailable(mode):
    result = availability(mode, [{"at": "5s", "stop": {"node": "broker:1"}}], replication=2)
    assert partitions(result["outages"], lower_bound=True) == 20
    assert partitions(result["outages"], lower_bound=True, condition="under_min_isr", replicas=2, min_isr=2) == 20


@both_modes
@pytest.mark.parametrize(
    ("crash", "replication", "lost"),
    [
        ({"node": "broker:1", "machine": True}, 1, 10),
        ({"node": "broker:1"}, 1, 0),
        ({"node": "broker:1", "machine": True}, 2, 0),
        ({"node": "brokers", "machine": True}, 3, 30),
    ],
)
def test_a_power_loss_destroys_records_only_if_it_hits_every_complete_replica(mode, crash, replication, lost):
    result = availability(mode, [{"at": "5s", "crash": crash | {"restart_after": "25s"}}], replication, min_isr=1)
    assert partitions(result["losses"]) == partitions(result["losses"], cause="power_loss") == lost


@both_modes
@pytest.mark.parametrize("unclean", [False, True])
def test_electing_a_replica_that_fell_behind_loses_records(mode, unclean):
    faults = [
        {"at": "1s", "stop": {"node": ["broker:1", "broker:2"], "restart_after": "25s"}},
        {"at": "20s", "crash": {"node": "broker:3"}},
    ]
    result = availability(mode, faults, min_isr=1, config={"unclean.leader.election.enable": unclean})
    assert partitions(result["losses"], cause="unclean_election") == (30 if unclean else 0)
    assert partitions(result["outages"], lower_bound=True) == (0 if unclean else 30)


def loaded_cluster(faults):
    return {
        "duration": "90s",
        "availability": True,
        "recovery": {"network_bandwidth": "80MB/s"},
        "cluster": {"topics": [{"partitions": 12, "replication": 3, "min_insync_replicas": 2, "size": "2400MB"}]},
        "workload": [{"clients": {"producers": 1, "partitions": 12, "rate": "5MB/s"}}],
        "faults": faults,
    }


def test_a_leader_waits_for_a_recently_caught_up_follower_as_the_producers_see_it():
    result = run(loaded_cluster([{"at": "5s", "crash": {"node": "broker:3", "wipe": True, "restart_after": "12s"}}]))
    (stall,) = (
        entry for entry in result["timeline"] if entry["kind"] == "producers_stalled" and entry["at_ns"] > 19 * SECOND
    )
    late = [outage for outage in result["availability"]["outages"] if outage["from_ns"] > 19 * SECOND]
    assert partitions(late, condition="follower_unavailable") == 8
    assert max(outage["longest_ns"] for outage in late) == pytest.approx(stall["duration_ns"], abs=SECOND)


@pytest.mark.parametrize("seed", range(1, 6))
def test_clean_shutdowns_lose_nothing_however_fast_they_follow_each_other(seed):
    roll = {"rolling_restart": {"node": "brokers", "gate": "port", "order": "id"}}
    assert not run(loaded_cluster([roll]), "--seed", str(seed))["availability"]["losses"]


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
def test_partitions_without_clients_are_measured_by_default(mode):
    topics = [{"partitions": 3, "replication": 3}, {"partitions": 3, "replication": 3, "min_insync_replicas": 3}]
    scenario = {
        "duration": "15s",
        "coordination": mode,
        "cluster": {"topics": topics},
        "workload": [{"clients": {"producers": 1, "partitions": 3}}],
        "faults": [{"at": "1s", "stop": {"node": "broker:3"}}],
    }
    result = run(scenario)["availability"]
    assert partitions(result["outages"], lower_bound=True, condition="under_min_isr", min_isr=3) == 3
    assert (result["producer_partitions"], result["partitions"]) == (3, 6)


def test_brokers_keep_serving_when_an_isolated_controller_fences_them():
    cluster = {"controllers": {"count": 1}, "topics": [{"partitions": 6, "replication": 3}]}
    cut = {"at": "1s", "cut": {"from": "controller:1", "to": "*", "both": True}}
    result = run({"duration": "20s", "cluster": cluster, "faults": [cut]})["availability"]
    assert result["controller_view"] == {"offline": 6, "still_served": 6}
    assert not result["outages"]


@both_modes
def test_an_isr_shrink_ends_an_outage_without_clients(mode):
    cut = {"at": "1s", "cut": {"from": "broker:1", "to": "broker:3", "both": True}}
    outages = availability(mode, [cut])["outages"]
    assert 30 * SECOND <= max(outage["longest_ns"] for outage in outages) < 46 * SECOND
    assert not any(outage["lower_bound"] for outage in outages)


def test_a_fenced_leader_serves_until_it_learns_of_the_fencing():
    faults = [{"at": "1s", "stall_disk": {"node": "broker:2", "for": "30s"}}]
    faults.append({"at": "2s", "pause": {"node": "active_controller", "for": "30s"}})
    result = availability("kraft", faults, replication=1, min_isr=1, duration="20s", recovery={"file_system": "xfs"})
    assert result["controller_view"] == {"offline": 10, "still_served": 10}


@both_modes
def test_a_fenced_leader_that_resumes_and_learns_of_it_does_not_count_as_serving(mode):
    pause = {"at": "1s", "pause": {"node": "broker:3", "for": "22s"}}
    result = availability(mode, [pause], replication=1, min_isr=1, duration="30s")
    assert result["controller_view"] == {"offline": 10, "still_served": 0}
