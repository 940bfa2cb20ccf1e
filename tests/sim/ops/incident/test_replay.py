"""The scenario of an incident has its cluster and faults, and the replay says whether it reproduces the logs."""

import datetime
import json

import pytest
from incident_logs import command, read, rewrite, stock
from scenario_cli import kraftsim

PAUSE = "4.1.1-combined-pause-active"


def replay(path, *options):
    return read(path, "--replay", "--seeds", "1-20", *options)["replay"]


@pytest.mark.parametrize(
    ("name", "quantities"),
    [
        (PAUSE, ["detected", "elected", "fenced"]),
        ("4.1.1-combined-partition", ["detected", "elected", "fenced"]),
        ("3.9.1-dedicated-majority-lost", ["detected", "elected"]),
        ("3.9.1-zookeeper-kill-controller", ["elected", "fenced"]),
        ("3.9.1-zookeeper-pause-ensemble-leader", ["ensemble_elected"]),
        ("4.4.0-dedicated-pause-broker", ["fenced"]),
    ],
)
def test_real_incidents_are_compared_with_their_runs(incidents, name, quantities):
    compared = replay(incidents / name)["compared"]
    assert [each["quantity"] for each in compared if each["observed_ns"]] == quantities
    assert all(each["simulated_ns"]["count"] for each in compared)
    assert compared[-1]["agrees"]


def test_the_scenario_has_the_cluster_and_the_faults(incidents, tmp_path):
    out = tmp_path / "incident.json"
    assert command(incidents / "4.1.1-fragile-wipe", "--out", out, "--seeds", "1").returncode == 0
    scenario = json.loads(out.read_text())
    assert (scenario["kafka"], scenario["cluster"]["brokers"]["ids"]) == ("4.1.1", [101, 102, 103])
    assert scenario["cluster"]["topics"] == [{"count": 1, "partitions": 6, "replication": 2}]
    crashes = [fault["crash"] for fault in scenario["faults"]]
    assert [(crash["node"], crash.get("wipe")) for crash in crashes] == [
        ("broker:id=101", None),
        ("broker:id=102", True),
    ]
    assert "broker 102" in kraftsim("run", str(out), "--seed", "1")


def test_a_slower_cluster_is_reproduced_only_with_its_settings(incidents, tmp_path):
    fenced_at = datetime.datetime(2026, 12, 27, 0, 9, 10)

    def later(_, record):
        return stock(record[0] + datetime.timedelta(seconds=6 * (record[0] > fenced_at)), *record[1:])

    logs = rewrite(incidents / PAUSE, tmp_path, later)
    result = replay(logs)
    assert result["finding"] == "not_reproduced"
    assert [each["quantity"] for each in result["compared"] if not each["agrees"]] == ["fenced"]
    assert "does not reproduce the incident" in command(logs, "--replay", "--seeds", "1-20").stdout
    (logs / "node-1/server.properties").write_text(
        "node.id=1\nprocess.roles=broker,controller\nbroker.session.timeout.ms=15000\n"
    )
    assert replay(logs)["finding"] == "reproduced"


def test_only_a_report_without_a_replay_suggests_one(incidents):
    assert "Replay the faults" in command(incidents / PAUSE).stdout
    assert "Replay the faults" not in command(incidents / PAUSE, "--replay", "--seeds", "1").stdout


def test_logs_without_a_fault_reproduce_nothing(incidents):
    assert replay(incidents / "4.4.0-dedicated-no-fault")["finding"] == "nothing_to_compare"
