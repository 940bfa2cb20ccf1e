"""The reasons of an outage account for its duration, and name only settings that would change it."""

from __future__ import annotations

import pytest
from scenario_cli import entries, run

SECOND = 1_000_000_000
MODES = ["kraft", "zookeeper"]
SESSION = {"kraft": "broker.session.timeout.ms", "zookeeper": "zookeeper.session.timeout.ms"}


def cluster(*faults, replication=3, **clients):
    return {
        "duration": "90s",
        "cluster": {"topics": [{"partitions": 6, "replication": replication}]},
        "workload": [{"clients": {"producers": 1, "consumers": 1} | clients}],
        "faults": [{"at": "10s"} | fault for fault in faults],
    }


def longest(result, kind):
    return max(entries(result, kind), key=lambda entry: entry["duration_ns"])


def named(entry):
    return [reason["key"] for reason in entry["timeouts"] if reason["key"]]


def kinds(entry):
    return [reason["kind"] for reason in entry["timeouts"]]


def impact(result, area):
    return next(row["text"] for row in result["impact"] if row["area"] == area)


def test_a_request_to_a_paused_broker_waits_for_the_end_of_the_pause():
    result = run(cluster({"pause": {"node": "broker:1", "for": "12s"}}))
    assert named(longest(result, "partitions_offline")) == [SESSION["kraft"]]
    for kind, request in (("producers_stalled", "Produce"), ("consumers_stalled", "Fetch")):
        [reason] = longest(result, kind)["timeouts"]
        assert (reason["kind"], reason["request"], reason["peer"]) == ("paused", request, "broker 1")
        assert reason["key"] is None


@pytest.mark.parametrize("mode", MODES)
def test_an_acks_all_outage_has_one_condition(mode):
    scenario = cluster({"crash": {"node": "broker:2", "restart_after": "50s"}}) | {"coordination": mode}
    scenario["cluster"]["topics"].append({"partitions": 3, "replication": 1})
    result = run(scenario)
    assert longest(result, "acks_all_unavailable")["text"].endswith("(no leader)")
    assert "no leader)" in impact(result, "partitions")


def test_a_java_producer_with_a_full_buffer_notices_its_timeout_late():
    power_loss = {"crash": {"node": "broker:1", "machine": True}}
    scenario = cluster(power_loss, rate="300kB/s", config={"buffer.memory": 2_000_000})
    stall, *_, blocked = entries(run(scenario), "producers_stalled")
    for each in (stall, blocked):
        assert (kinds(each), named(each)) == (["timeout", "asleep"], ["request.timeout.ms", "buffer.memory"])
    assert stall["duration_ns"] > 45 * SECOND
    assert sum(reason["timeout_ns"] for reason in stall["timeouts"]) == pytest.approx(stall["duration_ns"], rel=0.01)


@pytest.mark.parametrize("backoff", [1000, 3000])
def test_a_reassignment_stalls_writes_for_the_backoff_of_the_fetchers(backoff):
    scenario = {
        "coordination": "zookeeper",
        "kafka": "2.2",
        "cluster": {
            "brokers": {"count": 4, "config": {"replica.fetch.backoff.ms": backoff}},
            "topics": [{"partitions": 24, "replication": 3, "min_insync_replicas": 2, "size": "200GB"}],
        },
        "workload": [{"clients": {"producers": 4}}, {"reassign": {"at": "30s", "from": 1, "to": 4}}],
    }
    result = run(scenario)
    for kind in ("producers_stalled", "acks_all_unavailable"):
        stall = longest(result, kind)
        assert named(stall) == ["replica.fetch.backoff.ms"]
        assert stall["duration_ns"] == pytest.approx(backoff * 1_000_000, rel=0.1)


def test_librdkafka_is_described_with_its_own_settings():
    cut = {"cut": {"from": "clients", "to": "brokers", "both": True, "for": "20s"}}
    result = run(cluster(cut, library="librdkafka", config={"message.timeout.ms": 10_000}))
    assert (kinds(longest(result, "producers_stalled"))[0], named(longest(result, "producers_stalled"))) == ("cut", [])
    assert "failed (message.timeout.ms)" in impact(result, "producers")


def test_a_librdkafka_request_expires_with_its_records():
    power_loss = {"crash": {"node": "broker:1", "machine": True}}
    result = run(cluster(power_loss, library="librdkafka", config={"message.timeout.ms": 20_000}))
    assert named(longest(result, "producers_stalled")) == ["message.timeout.ms"]


def test_an_isr_change_at_the_end_of_a_disk_stall_is_not_its_reason():
    scenario = cluster({"stall_disk": {"node": "brokers", "for": "50s"}}, rate="1MB/s")
    scenario["recovery"] = {"page_cache": "1MB"}
    scenario["cluster"]["brokers"] = {"config": {"replica.lag.time.max.ms": 10_000}}
    stall = longest(run(scenario | {"coordination": "zookeeper"}), "producers_stalled")
    assert stall["duration_ns"] > 40 * SECOND
    assert kinds(stall)[0] == "disk" and "replica.lag.time.max.ms" not in named(stall)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("restart", [{"restart_after": "40s"}, {}], ids=["restarted", "down for good"])
def test_the_only_replica_is_awaited_whatever_the_session_timeout(mode, restart):
    crash = {"crash": {"node": "broker:2", "machine": True} | restart}
    result = run(cluster(crash, replication=1) | {"coordination": mode})
    for kind in ("partitions_offline", "producers_stalled", "consumers_stalled"):
        outage = longest(result, kind)
        assert (kinds(outage)[0], outage["timeouts"][0]["peer"], named(outage)) == ("down", "broker 2", [])


@pytest.mark.parametrize("mode", MODES)
def test_a_failover_waits_for_the_timeout_that_detects_the_failure(mode):
    key = "controller.quorum.fetch.timeout.ms" if mode == "kraft" else SESSION[mode]
    result = run(cluster({"crash": {"node": "active_controller", "machine": True}}) | {"coordination": mode})
    assert key in named(longest(result, "controller_lost"))


def test_elections_without_a_majority_are_not_the_reason_for_its_absence():
    stop = {"at": "5s", "stop": {"node": "controller:1", "restart_after": "40s"}}
    scenario = cluster(stop, {"crash": {"node": "active_controller"}})
    for seed in range(1, 9):
        outage = longest(run(scenario, "--seed", str(seed)), "controller_lost")
        assert (kinds(outage), named(outage)) == (["down"], []), seed


def test_elections_are_no_reason_for_a_stall_that_ends_without_a_controller():
    voters = [{"crash": {"node": f"controller:{number}"}} for number in (1, 2)]
    scenario = cluster(*voters, {"at": "20s", "crash": {"node": "broker:4"}}, replication=2) | {"duration": "300s"}
    scenario["cluster"] = {"brokers": {"count": 6}, "topics": [{"partitions": 60, "replication": 2}]}
    stalls = [entry for entry in run(scenario)["timeline"] if "cannot write" in entry["text"]]
    assert len(stalls) > 2
    assert not [key for entry in stalls for key in named(entry) if key.startswith("controller.quorum.")]


def test_a_lossy_link_is_the_cause_of_the_acks_all_outages_that_it_brings():
    result = run(cluster({"bad_link": {"from": "brokers", "to": "broker:1", "loss": 0.3, "for": "40s"}}))
    outage = longest(result, "acks_all_unavailable")
    assert outage["faults"] == [0] and outage["timeouts"]
