"""What producers lose and how long they wait when brokers fail and return."""

import random
from statistics import median

import pytest
from scenario_cli import NO_DATA, entries, run, samples, small_cluster

both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
SECOND = 1e9


@both_modes
@pytest.mark.parametrize("case", range(4))
def test_the_power_loss_of_one_broker_loses_no_replicated_records(mode, case):
    rng = random.Random(case)
    # The broker returns before its session expires, or after a controller has seen it leave. A retried start could
    # register between the two, and lead again without its records.
    crash = {"node": "broker:any", "machine": True, "restart_after": rng.choice(["1s", "25s", "40s"])}
    topic = {"partitions": 6, "replication": rng.choice([2, 3]), "min_insync_replicas": 2}
    scenario = {
        "coordination": mode,
        "profile": rng.choice(["wan", "three_zones"]),
        "duration": "50s",
        "cluster": {"topics": [topic], "supervision": {"manager": "none"}},
        "workload": [{"clients": {"producers": 1, "every": rng.choice(["20ms", "100ms"])}}],
        "faults": [{"between": ["2s", "5s"], "crash": crash}],
    }
    assert samples(scenario, 15, "records_lost") == [[[0]] * 15]


def test_a_zookeeper_mode_controller_that_returns_during_its_own_failover_keeps_leading_with_a_shorter_log():
    """The new controller finds it registered, and PartitionStateMachine.initializePartitionState changes nothing."""
    scenario = small_cluster(
        [
            {"at": "5s", "crash": {"node": "active_controller", "machine": True, "restart_after": "22s"}},
            {"at": "21s", "pause": {"node": "brokers", "for": "8s"}},
        ]
    )
    [lost] = entries(run(scenario | {"coordination": "zookeeper"} | NO_DATA), "records_lost")
    assert "before a controller had replaced it as leader" in lost["text"]


@both_modes
@pytest.mark.parametrize(("strategy", "finds_it"), [("none", False), ("rebootstrap", True)])
def test_a_client_finds_a_broker_outside_its_metadata_only_by_rebootstrapping(mode, strategy, finds_it):
    scenario = {
        "coordination": mode,
        "duration": "120s",
        "cluster": {"brokers": {"count": 2}, "topics": [{"partitions": 2, "replication": 2}]},
        "workload": [{"clients": {"producers": 1, "config": {"metadata.recovery.strategy": strategy}}}],
        "faults": [
            {"at": "5s", "crash": {"node": "broker:1", "restart_after": "30s"}},
            {"at": "60s", "crash": {"node": "broker:2"}},
        ],
    }
    assert any(entry["lower_bound"] for entry in entries(run(scenario), "producers_stalled")) != finds_it


def test_rejected_writes_do_not_add_to_a_backlog():
    """Two of three replicas are behind, so acks=all writes fail until one has caught up."""
    scenario = {
        "duration": "3m",
        "cluster": {"topics": [{"partitions": 24, "replication": 3, "min_insync_replicas": 2, "size": "100GB"}]},
        "workload": [{"clients": {"producers": 1, "rate": "150MB/s"}}],
        "faults": [
            {"at": "5s", "stop": {"node": "broker:1", "restart_after": "20s"}},
            {"at": "20s", "stop": {"node": "broker:2"}},
        ],
    }
    [stall] = [entry for entry in entries(run(scenario), "producers_stalled") if entry["at_ns"] < 25 * SECOND][-1:]
    assert stall["duration_ns"] < 60 * SECOND


@pytest.mark.parametrize(("send_buffer", "is_fast"), [(102_400, False), (4_194_304, True)])
def test_catch_up_is_limited_by_the_leaders_send_buffer_too(send_buffer, is_fast):
    config = {"replica.socket.receive.buffer.bytes": 4_194_304, "socket.send.buffer.bytes": send_buffer}
    scenario = {
        "duration": "4m",
        "network": {"latency": "10ms"},
        "cluster": {"brokers": {"config": config}, "topics": [{"partitions": 6, "replication": 3, "size": "2GB"}]},
        "faults": [{"at": "5s", "crash": {"node": "broker:1", "wipe": True, "restart_after": "20s"}}],
    }
    [catch_up] = entries(run(scenario), "catch_up")
    assert (catch_up["duration_ns"] < 30 * SECOND) == is_fast
    assert ("socket.send.buffer.bytes" in catch_up["text"]) != is_fast


def test_a_client_reconnects_after_up_to_a_second():
    scenario = {
        "duration": "30s",
        "kafka": "3.6",  # its retry backoff is a constant 100 ms
        "cluster": {"brokers": {"count": 1}, "topics": [{"partitions": 1, "replication": 1}]},
        "workload": [{"clients": {"producers": 1}}],
        "faults": [{"between": ["2s", "4s"], "stop": {"node": "broker:1", "restart_after": "15s"}}],
    }
    [runs] = samples(scenario, 100, "unavailable_writing_longest")
    stalls = [run[0] / SECOND for run in runs]
    assert 0.6 < max(stalls) - min(stalls) < 3


@both_modes
def test_a_follower_that_fetches_before_the_new_leader_is_ready_stalls_producers(mode):
    def stall(backoff_ms):
        scenario = small_cluster([{"at": "5s", "rolling_restart": {"node": "brokers"}}])
        scenario["cluster"]["brokers"] = {"config": {"replica.fetch.backoff.ms": backoff_ms}}
        scenario["workload"][0]["clients"]["every"] = "50ms"
        # At other phases the first write comes up to one write interval into the backoff.
        [runs] = samples(
            scenario | {"coordination": mode, "timer_phase": "fixed"} | NO_DATA, 9, "unavailable_writing_longest"
        )
        return median(run[0] for run in runs) / SECOND

    assert 1 <= stall(1000) < 2.5
    assert stall(100) < 0.7
