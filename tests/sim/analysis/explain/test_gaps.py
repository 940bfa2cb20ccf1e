"""A gap of the model withholds the findings of `explain` that it can affect, and no others."""

import pytest
from explanations import TOPICS, candidate, explain, set_options
from scenario_cli import run

CRASH = {"at": "10s", "crash": {"node": "broker:1"}}
SLOW_DISK = {"stall_disk": {"node": "broker:3", "for": "5100ms"}}  # the page cache absorbs it


def session_timeout(faults, *options, **keys):
    scenario = {
        "duration": "30s",
        "cluster": {"topics": TOPICS},
        "faults": faults,
        "recovery": {"file_system": "xfs"},
    } | keys
    assert run(scenario)["not_modelled"]
    found = explain(scenario, "--reruns", "4", "--forks", "0", *(options or ("--event", "partitions_offline")))
    return candidate(found, "^broker.session.timeout.ms")


@pytest.mark.parametrize(("at", "is_fix"), [("2s", True), ("8s", False), ("12s", False), ("22s", True)])
def test_a_delay_withholds_a_fix_only_if_it_overlaps_the_outage(at, is_fix):
    session = session_timeout([{"at": at} | SLOW_DISK, CRASH])
    assert (session["finding"], session["fix"], session["model_gaps"]) == ("contributes", is_fix, not is_fix)


def test_the_worst_value_of_a_metric_begins_with_its_event():
    faults = [{"at": "2s"} | SLOW_DISK, CRASH]
    assert session_timeout(faults, "--metric", "unavailable_partitions_longest")["fix"]


def test_a_disk_that_is_always_slow_withholds_the_fix():
    cluster = {"topics": TOPICS, "nodes": {"broker:3": {"disk": {"bandwidth": "15kB/s"}}}}
    assert not session_timeout([{"at": "2s"} | SLOW_DISK, CRASH], cluster=cluster)["fix"]


def last_replica_wiped(others_return):
    return {
        "duration": "32s",
        "cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 1}]},
        "workload": [{"clients": {"producers": 1, "acks": "all", "every": "1s"}}],
        "faults": [
            {"at": "1s", "stop": {"node": ["broker:1", "broker:2"]} | others_return},
            {"at": "8s", "crash": {"node": "broker:3", "wipe": True, "restart_after": "10s"}},
        ],
    }


def test_the_loss_on_an_erased_disk_is_known_once_the_partitions_have_a_leader():
    scenario = last_replica_wiped({"restart_after": "22s"})
    min_isr = candidate(explain(scenario, "--reruns", "4", "--forks", "0"), "^min.insync.replicas = 1")
    assert (min_isr["finding"], min_isr["fix"], min_isr["mean"]) == ("necessary", True, 0)
    limited = scenario | {"expect": [{"metric": "records_lost", "most": 0}]}
    assert run(limited, *set_options(min_isr["settings"]))["verdict"] == "inconclusive"


def test_the_loss_on_an_erased_disk_is_unknown_while_the_partitions_have_no_leader():
    min_isr = candidate(explain(last_replica_wiped({}), "--reruns", "4", "--forks", "0"), "^min.insync.replicas = 1")
    assert (min_isr["finding"], min_isr["fix"]) == ("unknown", False)
