"""The scenario's "kafka" accepts patch releases, which include their backports, and the releases up to 4.4."""

from __future__ import annotations

import json
import subprocess

import jsonschema
import pytest
from scenario_cli import BIN, NO_DATA, ROOT, run, warnings

SCHEMA = json.loads((ROOT / "scenarios/schema/scenario.schema.json").read_text())
SILENT_CONTROLLER = {
    "duration": "15s",
    "faults": [{"at": "1s", "crash": {"node": "active_controller", "machine": True}}],
}
HEARTBEAT_INTERVAL, HALF_SESSION, THIRTY_SECONDS = 0, -1, 30_000  # values of broker.heartbeat.timeout.ms
FETCH_KEYS = ("controller.quorum.fetch.max.bytes", "controller.quorum.fetch.snapshot.max.bytes")


def is_valid(release: str) -> bool:
    return jsonschema.Draft202012Validator(SCHEMA["properties"]["kafka"]).is_valid(release)


@pytest.mark.parametrize(
    "release, timeout",
    [
        ("3.3", THIRTY_SECONDS),
        ("3.3.1", THIRTY_SECONDS),
        ("3.3.2", HALF_SESSION),
        ("3.6.2", HALF_SESSION),
        ("3.9", HALF_SESSION),
        ("3.9.1", HALF_SESSION),
        ("3.9.2", HEARTBEAT_INTERVAL),
        ("3.9.10", HEARTBEAT_INTERVAL),
        ("4.0.0", HALF_SESSION),
        ("4.0.1", HEARTBEAT_INTERVAL),
        ("4.4.0", HEARTBEAT_INTERVAL),
    ],
)
def test_the_heartbeat_timeout_depends_on_the_patch_release(release, timeout):
    def digest(**brokers) -> str:
        return run(SILENT_CONTROLLER | {"kafka": release, "cluster": {"brokers": brokers}})["digest"]

    values = (HEARTBEAT_INTERVAL, HALF_SESSION, THIRTY_SECONDS)
    assert [value for value in values if digest(config={"broker.heartbeat.timeout.ms": value}) == digest()] == [timeout]
    assert is_valid(release)


@pytest.mark.parametrize("release", ["4.5", "4.5.0", "3.9.", "3.9.x", "3.9.-1", "3.9.2.1", "3.9.100", "3.9x2", "3", ""])
def test_other_text_is_not_a_release(release):
    command = [BIN, "run", "demo", "--set", f'/kafka="{release}"']
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 3 and "4.4, or a patch release" in done.stderr, done.stderr
    assert not is_valid(release)


def test_a_migration_accepts_a_patch_release_of_3_9():
    def digest(**release) -> str:
        faults = [SILENT_CONTROLLER["faults"][0] | {"at": "85s"}]
        return run({"coordination": "migration", "duration": "100s", "faults": faults} | release)["digest"]

    assert digest() == digest(kafka="3.9.1") != digest(kafka="3.9.2")


@pytest.mark.parametrize("key", FETCH_KEYS)
def test_the_fetch_limits_are_configurable_from_4_3(key):
    scenario = {"cluster": {"controllers": {"config": {key: 4096}}}}
    (message,) = warnings(scenario | {"kafka": "4.2.2"}).values()
    assert "requires Kafka 4.3 or later, but the release is 4.2.2" in message
    assert warnings(scenario | {"kafka": "4.3"}) == {}


@pytest.mark.parametrize("release, limit, other", [("4.2", 8 << 20, 1 << 20), ("4.3", 1 << 20, 8 << 20)])
def test_a_broker_catches_up_in_fetches_of_the_size_of_its_release(release, limit, other):
    def digest(size: int | None = None) -> str:
        config = dict.fromkeys(FETCH_KEYS, size) if size else {}
        topics = [{"count": 20, "partitions": 1000, "replication": 3}]  # about 2 MiB of metadata
        cluster = {"controllers": {"config": config}, "brokers": {"config": config}, "topics": topics}
        faults = [{"at": "1s", "crash": {"node": "broker:1", "restart_after": "1s", "wipe": True}}]
        return run({"kafka": release, "duration": "5s", "cluster": cluster, "faults": faults} | NO_DATA)["digest"]

    assert digest() == digest(limit) != digest(other)
