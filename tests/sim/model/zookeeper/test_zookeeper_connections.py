"""Connections, sessions and start-up in ZooKeeper mode, where a network or a process fails."""

import pytest
from scenario_cli import NO_DATA, entries, run, small_cluster

SECOND = 1e9
SESSION_S = 18
TICK_S = 3


def zookeeper(scenario, *options):
    return run({"coordination": "zookeeper"} | NO_DATA | scenario, *options)


@pytest.mark.parametrize("servers", [1, 3, 5, 7])
@pytest.mark.parametrize("seed", range(1, 6))
def test_no_connection_renews_a_session_through_a_one_way_cut(servers, seed):
    faults = [{"at": "10s", "cut": {"from": "*", "to": "broker:1"}}]
    result = zookeeper({"cluster": {"zookeeper": {"count": servers}}, "faults": faults}, "--seed", str(seed))
    [expired] = entries(result, "sessions_expired")
    # One more ping arrives, at most a third of the timeout later. Reporting it and rounding take up to 1.5 ticks.
    assert SESSION_S <= expired["at_ns"] / SECOND - 10 <= SESSION_S * 4 / 3 + 1.5 * TICK_S


@pytest.mark.parametrize("off", ["30s", "150s"])
def test_a_broker_that_returns_at_a_new_address_rejoins_the_isr(off):
    scenario = small_cluster([{"at": "5s", "crash": {"node": "broker:1", "machine": True, "restart_after": off}}])
    scenario["cluster"]["supervision"] = {}
    result = zookeeper(scenario | {"duration": "4m", "recovery": {}})
    assert sum(entry["count"] for entry in entries(result, "isr_expanded")) == 24


def restarted_after_3_s(supervision, process_start="0s"):
    scenario = small_cluster([{"at": "10s", "crash": {"node": "broker:2", "restart_after": "3s"}}])
    scenario["cluster"]["supervision"] = {"manager": supervision}
    return zookeeper(scenario | {"duration": "90s", "recovery": NO_DATA["recovery"] | {"process_start": process_start}})


def test_a_broker_exits_if_its_previous_session_still_owns_its_registration():
    result = restarted_after_3_s("none")
    assert [each["error"] for entry in result["timeline"] for each in entry["timeouts"]].count("NODEEXISTS") == 1
    down = result["tables"]["processes"][-1]
    assert (down["node"], down["to_ns"]) == ("broker 2", None)
    assert 13 < down["from_ns"] / SECOND < 17


@pytest.mark.parametrize("manager", ["kubernetes", "systemd", "docker"])
def test_a_supervisor_restarts_that_broker_until_the_session_has_expired(manager):
    result = restarted_after_3_s(manager, process_start="2s")
    [expired], [back] = entries(result, "sessions_expired"), entries(result, "brokers_unfenced")
    assert expired["at_ns"] < back["at_ns"] < 60 * SECOND


def test_an_idle_cluster_is_live():
    scenario = small_cluster([{"at": "5s", "pause": {"node": "zookeeper:1", "for": "100ms"}}])
    assert zookeeper(scenario | {"expect": [{"verdict": "live", "within": "10s"}]})["verdict"] == "passed"


def test_an_idle_cluster_without_a_quorum_is_not_live():
    scenario = small_cluster([{"at": "5s", "crash": {"node": ["zookeeper:1", "zookeeper:2"]}}])
    assert zookeeper(scenario | {"expect": [{"verdict": "live", "within": "10s"}]})["verdict"] == "failed"


@pytest.mark.parametrize(("sync_limit", "elections"), [(2, 1), (5, 0)])
def test_a_leader_drops_followers_that_do_not_acknowledge_within_sync_limit(sync_limit, elections):
    result = zookeeper(
        {
            "cluster": {"zookeeper": {"config": {"tickTime": 2000, "syncLimit": sync_limit}}},
            "workload": [{"create_topics": {"every": "1s"}}],
            "faults": [{"at": "10s", "stall_disk": {"node": "coordinators", "for": "7s"}}],
        }
    )
    assert len(result["ensemble_failovers"]) == elections
    assert any("(syncLimit: 4 s)" in entry["text"] for entry in result["timeline"]) == bool(elections)


@pytest.mark.parametrize(
    ("config", "exits"), [({}, 3), ({"electionPortBindRetry": 0}, 0), ({"quorumListenOnAllIPs": True}, 0)]
)
def test_a_server_exits_if_its_own_name_does_not_resolve(config, exits):
    faults = [
        {"at": "5s", "crash": {"node": "coordinators", "restart_after": "5s"}},
        {"at": "6s", "dns_failure": {"node": "coordinators", "for": "12s"}},
    ]
    result = zookeeper({"cluster": {"zookeeper": {"config": config}}, "faults": faults})
    down = result["tables"]["processes"]
    assert [row["from_ns"] for row in down].count(13 * SECOND) == exits
    assert all(row["to_ns"] is not None for row in down)  # the starts are retried


def test_the_connection_timeout_applies_to_restarts_but_not_to_the_start_of_the_cluster():
    scenario = {
        "network": {"latency": "300ms"},
        "cluster": {"brokers": {"config": {"zookeeper.connection.timeout.ms": 500}}},
        "faults": [{"at": "5s", "stop": {"node": "broker:1", "restart_after": "20s"}}],
    }
    result = zookeeper(scenario)
    assert result["verdict"] == "passed"
    assert [row["node"] for row in result["tables"]["processes"] if row["to_ns"] is None] == ["broker 1"]
