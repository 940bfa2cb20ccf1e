"""Which connections are open decides how often an election is repeated; fencing follows one session timeout later."""

from statistics import mean

import pytest
from scenario_cli import run, samples

SECOND = 1e9
PAUSE = {"pause": {"node": "active_controller", "for": "8s"}}
CRASH = {"crash": {"node": "active_controller"}}


def repeated_elections(fault, cluster, **more):
    scenario = {
        "duration": "10s",
        "cluster": {"brokers": {"count": 1}} | cluster,
        "faults": [{"between": ["1s", "2s"]} | fault],
    }
    [runs] = samples(scenario | more, 120, "split_votes")
    return mean(run[0] for run in runs)


def test_a_new_static_quorum_votes_on_open_connections():
    # Kafka's own code repeats 41 % of these elections.
    assert 0.28 < repeated_elections(PAUSE, {"uptime": "0s"}) < 0.54


def test_the_followers_of_a_long_running_quorum_must_connect_first():
    assert repeated_elections(PAUSE, {}) < 0.15
    never_idle = {"controllers": {"config": {"connections.max.idle.ms": -1}}}
    assert repeated_elections(PAUSE, never_idle) > 0.28


def test_uptime_has_the_effect_of_a_warm_up_as_long():
    short_idle = {"controllers": {"config": {"connections.max.idle.ms": 40_000}}}
    for uptime in ("20s", "60s"):
        aged = repeated_elections(PAUSE, short_idle | {"uptime": uptime})
        waited = repeated_elections(PAUSE, short_idle | {"uptime": "0s"}, warm_up=uptime)
        assert aged == pytest.approx(waited, abs=0.15)
        assert (aged < 0.15) == (uptime == "60s")


@pytest.mark.parametrize("uptime", ["0s", "24h"])
def test_retries_after_a_crash_separate_the_timeouts_of_the_followers(uptime):
    # Kafka's own code repeats 9 % of these elections in a new cluster.
    assert repeated_elections(CRASH, {"uptime": uptime}) < 0.19


@pytest.mark.parametrize("session_ms", [4000, 9000, 18_000])
def test_a_new_controller_fences_a_dead_broker_after_one_session_timeout(session_ms):
    cluster = {"combined": True, "controllers": {"config": {"broker.session.timeout.ms": session_ms}}}
    scenario = {"duration": "30s", "cluster": cluster, "faults": [{"between": ["1s", "3s"]} | CRASH]}
    for failover, fenced in zip(*samples(scenario, 10, "controller_failover", "fenced_after"), strict=True):
        assert (fenced[0] - failover[0]) / SECOND == pytest.approx(session_ms / 1000, abs=0.06)


@pytest.mark.parametrize("seed", range(1, 7))
def test_a_leader_that_removes_itself_from_two_voters_outlasts_a_network_partition(seed):
    scenario = {
        "duration": "30s",
        "cluster": {"controllers": {"count": 2, "kraft_version": 1}, "brokers": {"count": 0}},
        "network": {"latency": {"p50": "20ms", "p99": "40ms"}},
        "workload": [{"remove_voter": {"at": "1100ms", "controller": 1}}],
        "faults": [{"at": "1s", "cut": {"from": "controller:1", "to": "controller:2", "both": True, "for": "5s"}}],
    }
    result = run(scenario, "--seed", str(seed))
    assert result["verdict"] == "passed"
    assert result["tables"]["controllers"][-1]["to_ns"] is None


def test_the_check_quorum_timeout_of_an_isolated_leader_is_no_reason_for_the_outage():
    fault = {"at": "1s", "partition": {"isolate": "active_controller"}}
    scenario = {"duration": "15s", "cluster": {"uptime": "0s"}, "faults": [fault]}
    for seed in "1234":
        [outage] = [entry for entry in run(scenario, "--seed", seed)["timeline"] if entry["kind"] == "controller_lost"]
        assert (outage["timeouts"][0]["request"], outage["timeouts"][0]["timeout_ns"]) == ("Fetch", 2_000_000_000)
        assert "fetch.timeout.ms: 3 s" not in outage["text"]
