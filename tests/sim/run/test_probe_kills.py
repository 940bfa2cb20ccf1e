"""What follows a failed probe: the grace period, the kubelet's back-off, and brokers that bind their port early."""

from __future__ import annotations

import pytest
from scenario_cli import run

SECOND = 1_000_000_000


def slow_start(supervision: dict, **more) -> dict:
    """Broker 1 crashes, and then needs about a minute to recover its logs."""
    return {
        "duration": "130s",
        "warm_up": "1s",
        "recovery": {"process_start": "4s", "log_recovery": "10s"},
        "cluster": {
            "topics": [{"count": 2, "partitions": 3, "replication": 3}],
            "brokers": {"config": {"num.recovery.threads.per.data.dir": 1}, "supervision": supervision},
        },
        "faults": [{"at": "2s", "crash": {"node": "broker:1", "restart_after": "10s"}}],
    } | more


def down_times(result: dict) -> list[tuple[int, int]]:
    rows = [row for row in result["tables"]["processes"] if (row["node"], row["state"]) == ("broker 1", "down")]
    return [(round(row["from_ns"] / SECOND), round((row["to_ns"] or 0) / SECOND)) for row in rows]


@pytest.mark.parametrize(("manager", "delays"), [("kubernetes", [0, 0, 0, 20]), ("docker", [10, 20, 40])])
def test_the_kubelet_measures_the_back_off_from_the_previous_exit(manager, delays):
    probe = {"initial_delay": "15s", "failure_threshold": 1, "grace": "0s"}
    supervision = {"manager": manager, "restart_delay": "10s", "restart_delay_reset": "10m", "liveness_probe": probe}
    result = run(slow_start(supervision, duration="150s"))
    assert [end - start - 4 for start, end in down_times(result)[1:]][: len(delays)] == delays


@pytest.mark.parametrize(("grace", "killed_at"), [({}, 33), ({"grace": "5s"}, 8)])
def test_a_probe_has_its_own_grace_period(grace, killed_at):
    probe = {"check": "request", "period": "100ms", "failure_threshold": 1} | grace
    faults = [{"at": "2s", "pause": {"node": "broker:1", "for": "60s"}}]
    result = run(slow_start({"liveness_probe": probe}, faults=faults))
    assert down_times(result)[0][0] == killed_at


@pytest.mark.parametrize(
    ("release", "mode", "check", "is_killed"),
    [
        ("3.3", "kraft", "port", False),
        ("3.4", "kraft", "port", False),
        ("3.5", "kraft", "port", True),
        ("3.4", "kraft", "request", True),
        ("3.4", "zookeeper", "port", True),
    ],
)
def test_kraft_brokers_bind_their_port_early_before_3_5(release, mode, check, is_killed):
    result = run(slow_start({"liveness_probe": {"check": check}}, kafka=release, coordination=mode))
    assert any(entry["kind"] == "crash_loop" for entry in result["timeline"]) == is_killed
