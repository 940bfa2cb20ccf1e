"""A report names the timeout that keeps brokers out of service."""

import pytest
from degraded_cases import fault, timeline
from scenario_cli import run


def with_restarted_broker(config: dict[str, int]) -> dict:
    timers = {"controller.quorum.election.timeout.ms": 52, "broker.session.timeout.ms": 2000}
    return {
        "duration": "2s",
        "cluster": {
            "controllers": {"config": timers | config},
            "brokers": {"count": 1, "config": {"broker.heartbeat.interval.ms": 100}},
        },
        "faults": [fault(1.9, "crash", "broker:1")],
        "liveness": {"bound": "15s"},
    }


def test_a_fetch_timeout_below_the_idle_wait_breaks_an_assumption_of_liveness() -> None:
    short = {"controller.quorum.fetch.timeout.ms": 210}
    result = run(with_restarted_broker(short))
    assert result["verdict"] == "inconclusive"
    assert "controller.quorum.fetch.timeout.ms (210ms) does not exceed the 500ms" in str(result)
    assert run(with_restarted_broker(short | {"metadata.max.idle.interval.ms": 50}))["verdict"] == "passed"


def test_a_stable_quorum_that_misses_its_bound_is_still_a_violation() -> None:
    assert run(with_restarted_broker({}) | {"liveness": {"bound": "500ms"}})["verdict"] == "failed"


@pytest.mark.parametrize(
    ("release", "combined", "loses_power", "is_named"),
    [
        ("3.3", True, True, True),
        ("3.3", False, True, True),
        ("3.3", True, False, False),
        ("3.3.2", True, True, False),
        ("3.4", True, True, False),
    ],
)
def test_kafka_14392_is_named_where_it_fences_brokers(
    release: str, combined: bool, loses_power: bool, is_named: bool
) -> None:
    crash = fault(5, "crash", "active_controller", machine=loses_power)
    text = timeline(run({"kafka": release, "duration": "30s", "cluster": {"combined": combined}, "faults": [crash]}))
    assert ("KAFKA-14392, fixed in Kafka 3.3.2" in text) == is_named
