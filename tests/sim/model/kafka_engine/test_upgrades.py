"""Upgrades on the Kafka engine: nodes of different releases in one quorum."""

from __future__ import annotations

import json
import re

import pytest
from cli_process import ROOT, kraftsim
from kraftsim import run as simulate
from scenario_cli import INSTANT_START
from seed_search import first_run

SMALL = {
    "version": 1,
    "description": "Test.",
    "duration": "20s",
    "warm_up": "1s",
    "kafka": "4.1.1",
    "network": {"latency": {"p50": "5ms", "p99": "10ms"}},
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 1}, "metadata_version": "4.1"},
} | INSTANT_START


def run(scenario, *options):
    done = kraftsim("run", scenario, "--engine", "kafka", *options, "--format", "json")
    assert done.returncode == 0, done.stderr + done.stdout[:2000]
    (result,) = json.loads(done.stdout)["runs"]
    return result


def run_without_unexplained_violation(scenario, seed):
    result = simulate(scenario, seed, engine="kafka", trace=True, engine_log="info")
    assert result.passed or any(bug.affects_safety for bug in result.known_bugs), (seed, result.detail)
    return result


def timeline(result):
    return "\n".join(entry["text"] for entry in result["timeline"])


def releases(result):
    return [build["release"] for build in result["engine_builds"]]


def upgrade(second, controller, release="4.4.0"):
    return {
        "at": f"{second}s",
        "restart": {"node": f"controller:{controller}", "kafka": release, "restart_after": "1s"},
    }


@pytest.mark.engine
def test_a_level_is_finalized_only_when_every_controller_supports_it(kafka_engine, tmp_path):
    kafka_engine("4.1.1")
    kafka_engine("4.4.0")
    broker = {"at": "0s", "restart": {"node": "broker:1", "kafka": "4.4.0", "restart_after": "1s"}}
    scenario = SMALL | {
        "faults": [broker, upgrade(2, 1), upgrade(5, 2), upgrade(14, 3)],
        "workload": [{"finalize": {"at": f"{second}s", "metadata_version": "4.4"}} for second in (13, 19)],
    }
    (tmp_path / "upgrade.json").write_text(json.dumps(scenario))
    result = run(tmp_path / "upgrade.json")
    assert releases(result) == ["4.1.1", "4.4.0"]
    early, late = [line for line in timeline(result).splitlines() if "metadata.version is set to 4.4" in line]
    assert "INVALID_UPDATE_VERSION): controller 3 is" in early and "completed in" in late


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("scenario", "needed", "expected"),
    [
        ("upgrade_rolling", ["3.9.2", "4.1.1", "4.4.0"], "metadata.version is set to 4.4"),
        ("upgrade_rollback", ["4.1.1", "4.4.0"], "is reconfigured with Kafka 4.1.1"),
        ("upgrade_to_dynamic_quorum", ["3.9.2", "4.1.1"], "is removed from the voter set"),
    ],
)
def test_the_built_in_upgrades_pass(kafka_engine, scenario, needed, expected):
    for release in needed:
        kafka_engine(release)
    result = run(scenario)
    assert releases(result) == needed
    assert expected in timeline(result)


@pytest.mark.nightly
@pytest.mark.parametrize("seeds", ["1-20", "21-40", "41-60", "61-80"])
def test_generated_upgrades_have_no_unexplained_violation(kafka_engine, tmp_path, seeds):
    for release in ("3.9.2", "4.1.1", "4.4.0"):
        kafka_engine(release)
    options = ("--kafka", "4.4.0", "--upgrade-from", "3.9.2,4.1.1", "--allow-known-bugs", "--no-shrink")
    done = kraftsim("swarm", "--engine", "kafka", *options, "--seeds", seeds, "--jobs", "1", "--out", tmp_path)
    assert done.returncode == 0, done.stdout


def test_generated_upgrades_cover_skipped_releases_old_brokers_and_rollbacks():
    def print_scenario(seed):
        options = ("--engine", "kafka", "--kafka", "4.4.0", "--upgrade-from", "3.9.2,4.3.1")
        return json.loads(kraftsim("swarm", *options, "--print", "--seeds", str(seed)).stdout)

    seen = set()
    for scenario in map(print_scenario, range(1, 25)):
        restarts = [fault["restart"] for fault in scenario["faults"] if "kafka" in fault.get("restart", {})]
        upgraded = {restart["node"] for restart in restarts if restart["kafka"] == "4.4.0"}
        seen.add(scenario["kafka"])
        if any(restart["kafka"] == scenario["kafka"] for restart in restarts):
            seen.add("rollback")
        if not scenario["cluster"].get("combined") and "broker:1" not in upgraded:
            seen.add("old broker")
        assert any("metadata_version" in load.get("finalize", {}) for load in scenario["workload"])
    assert seen == {"3.9.2", "4.3.1", "rollback", "old broker"}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (("--upgrade-from", "4.1.1"), "engine"),
        (("--engine", "kafka", "--upgrade-from", "3.8.0"), "3.8.0"),
        (("--engine", "kafka", "--kafka", "4.1.1", "--upgrade-from", "4.4.0"), "4.4.0"),
    ],
)
def test_an_impossible_upgrade_is_a_usage_error(options, message):
    done = kraftsim("swarm", *options)
    assert done.returncode == 2 and message in done.stderr


def test_an_unsupported_release_is_reported_at_its_restart(tmp_path):
    (tmp_path / "upgrade.json").write_text(json.dumps(SMALL | {"faults": [upgrade(1, 1, "4.1.9")]}))
    done = kraftsim("run", tmp_path / "upgrade.json", "--engine", "kafka")
    assert done.returncode == 3 and "/faults/0/restart/kafka: expected a release" in done.stderr


def test_the_example_of_the_manual_finalizes_its_upgrade(tmp_path):
    examples = re.findall(r"```json\n(.*?)```", (ROOT / "docs/kafka_engine.md").read_text(), re.DOTALL)
    (example,) = (each for each in examples if "rolling_restart" in each)
    (tmp_path / "example.json").write_text(example)
    done = kraftsim("run", tmp_path / "example.json")
    assert done.returncode == 0 and "metadata.version is set to 4.4 (completed" in done.stdout, done.stdout


@pytest.mark.nightly
def test_python_generates_the_same_upgrade_as_the_command(kafka_engine, tmp_path):
    module = pytest.importorskip("kraftsim")
    kafka_engine("4.1.1")
    kafka_engine("4.4.0")
    swarm = module.swarm(seeds="77001", engine="kafka", upgrade_from="4.1.1", allow_known_bugs=True, jobs=1)
    options = ("--engine", "kafka", "--upgrade-from", "4.1.1", "--allow-known-bugs", "--out", tmp_path)
    done = kraftsim("swarm", "--seeds", "77001", *options, "--format", "json")
    assert swarm.digest == json.loads(done.stdout)["digest"]


@pytest.mark.nightly
def test_a_broker_that_is_rolled_back_after_a_feature_upgrade_need_not_register(kafka_engine):
    """The workload changes share.version and streams.version, but not metadata.version."""
    kafka_engine("4.4.0")
    kafka_engine("3.9.2")
    scenario = SMALL | {
        "kafka": "4.4.0",
        "cluster": {"controllers": {"count": 1}, "brokers": {"count": 2}, "metadata_version": "3.9"},
        "workload": [{"administration": {"every": "200ms"}}],
        "faults": [{"at": "5s", "restart": {"node": "broker:1", "kafka": "3.9.2", "restart_after": "14s"}}],
        "liveness": {"core": "all"},
    }

    def stays_unregistered(result):
        responses = [text for text in result.trace["text"] if "->101 BrokerRegistrationResponse" in text]
        return result.passed and "UNSUPPORTED_VERSION" in responses[-1]

    first_run(lambda seed: run_without_unexplained_violation(scenario, seed), stays_unregistered, 30)


@pytest.mark.nightly
def test_a_heartbeat_can_make_kafka_3_9_fence_another_broker(kafka_engine):
    """A new controller schedules no fencing until the first heartbeat, by which time the other session has expired."""
    kafka_engine("3.9.0")
    scenario = SMALL | {
        "kafka": "3.9.0",
        "cluster": {"controllers": {"count": 1}, "brokers": {"count": 2}},
        "faults": [
            {"at": "1s", "crash": {"node": "broker:2"}},
            {"at": "1s", "crash": {"node": "controller:1", "unsynced": "kept", "restart_after": "1s"}},
            {"at": "1s", "pause": {"node": "broker:1", "for": "10200ms"}},
        ],
    }

    def fences_at_a_heartbeat(result):
        events = zip(result.trace["at_ns"], result.trace["text"], strict=True)
        heartbeats = {at for at, text in events if "101->1 BrokerHeartbeat(" in text}
        fencings = {line.at_ns for line in result.engine_log if "Fencing broker 102" in line.text}
        return result.passed and heartbeats & fencings

    first_run(lambda seed: run_without_unexplained_violation(scenario, seed), fences_at_a_heartbeat, 20)
