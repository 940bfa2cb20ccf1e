"""Processes cache name lookups, so DNS failures and new addresses outlast their cause."""

import pytest
from scenario_cli import run

both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
SECOND = 1e9


def scenario(faults, dns=None, supervision=None, **more):
    cluster = {"topics": [{"count": 2, "partitions": 3, "replication": 3, "min_insync_replicas": 2}]}
    if supervision:
        cluster["supervision"] = supervision
    return {"duration": "70s", "cluster": cluster, "network": {"dns": dns or {}}, "faults": faults} | more


def entries(result, kind):
    return [entry for entry in result["timeline"] if entry["kind"] == kind]


def cold_start(negative_ttl):
    faults = [
        {"at": "5s", "crash": {"node": "*", "restart_after": "5s"}},
        {"at": "6s", "dns_failure": {"node": "coordinators", "for": "12s"}},
    ]
    return run(scenario(faults, {"negative_ttl": negative_ttl}))


@pytest.mark.parametrize(("negative_ttl", "resolves_at"), [("0s", 18), ("10s", 20), ("25s", 35)])
def test_a_quorum_forms_once_the_cached_failure_expires(negative_ttl, resolves_at):
    result = cold_start(negative_ttl)
    (outage,) = entries(result, "controller_lost")
    assert resolves_at < (outage["at_ns"] + outage["duration_ns"]) / SECOND < resolves_at + 5
    assert "networkaddress.cache.negative.ttl" in outage["text"]
    assert "cannot resolve controllers 1 to 3" in entries(result, "dns_failure")[0]["text"]


@both_modes
def test_established_connections_do_not_need_dns(mode):
    clients = [{"clients": {"producers": 1}}]
    failure = [{"at": "5s", "dns_failure": {"node": "*", "for": "30s"}}]
    result = run(scenario(failure, coordination=mode, workload=clients, duration="40s"))
    assert {entry["kind"] for entry in result["timeline"]} == {"fault", "fault_ended"}


def restart_of_only_controller(ttl, new_address=True, **crash):
    of = scenario(
        [{"at": "30s", "crash": {"node": "controller:1"} | crash}],
        {"ttl": ttl},
        {"manager": "kubernetes", "new_address": new_address},
        duration="100s",
    )
    of["cluster"]["controllers"] = {"count": 1}
    return run(of)


@pytest.mark.parametrize("ttl", [12, 25])
def test_peers_dial_the_old_address_until_their_cache_expires(ttl):
    (entry,) = entries(restart_of_only_controller(f"{ttl}s", restart_after="2s"), "dns_failure")
    assert "cannot connect to controller 1" in entry["text"]
    assert "networkaddress.cache.ttl" in entry["text"]
    connection_setup_timeout = 30  # its upper limit, after several failed attempts
    assert 30 + ttl - 1 <= (entry["at_ns"] + entry["duration_ns"]) / SECOND <= 30 + ttl + connection_setup_timeout + 3


def test_a_fixed_address_and_a_restart_in_the_same_pod_need_no_lookup():
    assert not entries(restart_of_only_controller("25s", new_address=False, restart_after="2s"), "dns_failure")
    assert not entries(restart_of_only_controller("25s"), "dns_failure")
