"""The expectation `healthy` passes only if the faults are over and the operator's actions have taken effect."""

from __future__ import annotations

from typing import Any

import pytest
from degraded_cases import MODES, action, cluster, fault
from scenario_cli import run

Json = dict[str, Any]
LINK = {"from": "broker:1", "to": "coordinator:1"}
# None of these degrades the cluster within the run.
HARMLESS_SO_FAR = [
    ("dns_failure", {"node": "*"}),
    ("bad_link", LINK | {"latency": "1ms"}),
    ("bad_link", {"from": "clients", "to": "brokers", "latency": "1ms"}),
    ("flaky", LINK | {"up": "100s", "down": "1ms"}),
    ("clock", {"node": "broker:1", "drift_ppm": 100}),
    ("lying_fsync", {"node": "controller:1"}),
]


def outcome(scenario: Json) -> str:
    """The reason for an inconclusive run, and otherwise the verdict."""
    result = run(scenario | {"expect": [{"verdict": "healthy"}]})
    return str(result["reason"] if result["verdict"] == "inconclusive" else result["verdict"])


@pytest.mark.parametrize(("kind", "keys"), HARMLESS_SO_FAR)
@pytest.mark.parametrize(
    ("end", "expected"), [({}, "fault_in_effect"), ({"for": "1h"}, "fault_in_effect"), ({"for": "5s"}, "passed")]
)
def test_a_fault_must_have_ended(kind: str, keys: Json, end: Json, expected: str) -> None:
    assert outcome(cluster(faults=[{"at": "5s", kind: keys | end}], seconds=40)) == expected


@pytest.mark.parametrize(
    ("end", "expected"),
    [
        ({}, "fault_in_effect"),
        ({"times": 9}, "fault_in_effect"),
        ({"until": "1h"}, "fault_in_effect"),
        ({"times": 2}, "passed"),
        ({"until": "20s"}, "passed"),
    ],
)
def test_a_repeated_fault_must_have_had_its_last_occurrence(end: Json, expected: str) -> None:
    pauses = fault(1, "pause", "broker:1", **{"for": "50ms"}) | {"every": "13s"} | end
    assert outcome(cluster(faults=[pauses], seconds=39)) == expected


def test_a_fault_of_a_retired_broker_does_not_count() -> None:
    slow = fault(1, "slow_cpu", "broker:4", percent=200, **{"for": "1h"})
    assert outcome(cluster(faults=[slow], brokers=4)) == "fault_in_effect"
    assert outcome(cluster(faults=[slow], actions=[action(5, "retire_broker", broker=4)], brokers=4)) == "passed"


def test_the_liveness_check_ends_the_faults() -> None:
    scenario = cluster(faults=[fault(5, "dns_failure", "*")], seconds=40)
    assert outcome(scenario | {"liveness": {"core": "all"}}) == "passed"


@pytest.mark.parametrize("mode", MODES)
def test_an_action_must_have_succeeded(mode: str) -> None:
    retire = [action(5, "retire_broker", broker=1)]
    assert outcome(cluster(mode, actions=retire, brokers=3)) == "action_not_done"
    assert outcome(cluster(mode, actions=retire, brokers=4)) == "passed"


def test_an_action_whose_condition_is_never_met_does_not_pass() -> None:
    election = {"unclean_election": {"when": {"metric": "OfflinePartitionsCount", "above": 0}}}
    assert outcome(cluster(actions=[election], seconds=20)) == "incomplete_run"


def test_the_summary_names_a_refused_action() -> None:
    refused = cluster(actions=[action(5, "remove_voter", controller=1)], seconds=20, controllers={"kraft_version": 0})
    assert outcome(refused) == "action_not_done"
    summary = run(refused)["summary"]
    assert "did not succeed" in summary and "no client-visible impact" not in summary


def test_a_restart_must_have_hit_a_node() -> None:
    outage = fault(1, "crash", "coordinators", restart_after="10s")
    for at, expected in ((5, "action_not_done"), (30, "passed")):
        restart = fault(at, "restart", "active_controller", restart_after="1s")
        assert outcome(cluster(faults=[outage, restart])) == expected
