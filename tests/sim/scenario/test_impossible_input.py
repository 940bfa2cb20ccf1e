"""Input that cannot work is refused, or gets a warning, with its real reason."""

from __future__ import annotations

import json
import random
import subprocess
from typing import Any

import pytest
from scenario_cli import BIN, kraftsim, on_scenario, table, warnings

Json = dict[str, Any]
SESSION = "broker.session.timeout.ms"


def errors(scenario: Json) -> list[str]:
    text = json.dumps({"version": 1, "description": "test", "duration": "60s"} | scenario)
    command = [BIN, "check", "-", "--format", "json"]
    done = subprocess.run(command, input=text, capture_output=True, check=False, text=True)
    return [each["message"] for each in json.loads(done.stdout)["diagnostics"]] if done.returncode != 0 else []


def alert(metric: str, **rule: object) -> Json:
    return {"expect": [{"no_alert": {"metric": metric, **rule}}]}


@pytest.mark.parametrize(
    ("metric", "lowest"), [("OfflinePartitionsCount", 0), ("AvailableVoterCount", 0), ("current-leader", -1)]
)
def test_an_alert_below_the_lowest_value_is_an_error(metric: str, lowest: int) -> None:
    [message] = errors(alert(metric, below=lowest))
    assert "can never fire" in message
    assert errors(alert(metric, below=lowest + 1)) == []


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
@pytest.mark.parametrize("seed", range(3))
def test_no_warning_denies_a_value_that_a_run_reports(mode: str, seed: int) -> None:
    generator = random.Random(seed)
    brokers = generator.randint(2, 4)
    scenario = {
        "coordination": mode,
        "duration": "40s",
        "jmx": "500ms",
        "cluster": {"brokers": {"count": brokers}, "topics": [{"partitions": generator.randint(1, 9)}]},
        "faults": [{"at": "2s", "pause": {"node": "active_controller", "for": "8s"}}],
    }
    values: dict[str, list[int]] = {}
    for row in table(scenario, "jmx", "--seed", str(seed)):
        values.setdefault(row["metric"].replace(" ", "=").rpartition("=")[2], []).append(int(row["value"]))
    assert len(values) > 5
    rules = [{"metric": name, "above": max(seen) - 1} for name, seen in values.items() if max(seen) >= 0]
    rules += [{"metric": name, "below": min(seen) + 1} for name, seen in values.items()]
    assert warnings(scenario | {"expect": [{"no_alert": rule} for rule in rules]}) == {}


@pytest.mark.parametrize(
    ("scenario", "reason"),
    [
        (alert("ActiveControllerCount", above=1), "only the newest active controller"),
        (alert("FencedBrokerCount", above=3), "the number of brokers"),
        (alert("AvailableVoterCount", above=3), "the number of controllers"),
        (alert("OfflinePartitionsCount", above=0), "the number of partitions"),
        (alert("VoterLag", above=0) | {"coordination": "zookeeper"}, "no node reports"),
        (alert("FencedBrokerCount", above=0, **{"for": "60s"}), "the last sample is taken at 59s"),
        (alert("FencedBrokerCount", above=0, **{"for": "41s"}) | {"jmx": "20s"}, "the last sample is taken at 40s"),
    ],
)
def test_an_alert_that_this_scenario_cannot_trigger_has_a_warning(scenario: Json, reason: str) -> None:
    assert reason in warnings(scenario)["/expect/0/no_alert"]


def test_too_many_partitions_are_refused_with_kafkas_limit() -> None:
    for scenario in (
        {"cluster": {"topics": [{"partitions": 10_000}]}},
        {"workload": [{"create_topics": {"every": "1s", "partitions": 12_000}}]},
        {"cluster": {"topics": [{"partitions": 9_999, "min_insync_replicas": 1}]}},
    ):
        [message] = errors(scenario)
        assert "more than 10,000 metadata records" in message
    assert "10,000" not in errors({"cluster": {"topics": [{"partitions": 0}]}})[0]


@pytest.mark.parametrize("release", ["2.8", "3.4", "3.8.1", "4.0"])
def test_a_migration_with_another_release_has_one_error_that_is_true(release: str) -> None:
    [message] = errors({"coordination": "migration", "kafka": release})
    assert ("does not support ZooKeeper" if release == "4.0" else "simulated only with Kafka 3.9") in message


@pytest.mark.parametrize(
    ("release", "size", "refuses"), [("4.0", 1000, False), ("4.1", 2**20 - 1, True), ("4.4", 2**20, False)]
)
def test_small_log_segments_are_refused_from_4_1(release: str, size: int, refuses: bool) -> None:
    scenario = {"kafka": release, "recovery": {}, "cluster": {"brokers": {"config": {"log.segment.bytes": size}}}}
    assert ("refuses to start" in "".join(warnings(scenario).values())) == refuses


@pytest.mark.parametrize(
    ("key", "before", "since"),
    [("metadata.max.retention.bytes", -1, "3.4"), ("socket.connection.setup.timeout.max.ms", 127_000, "2.8")],
)
def test_older_releases_have_their_own_defaults(key: str, before: int, since: str) -> None:
    changes = json.loads(kraftsim("list", "versions", "--format", "json"))
    assert (key, str(before), since) in {(each["key"], str(each["before"]), each["since"]) for each in changes}


@pytest.mark.parametrize("release", ["3.3", "3.9", "4.4"])
@pytest.mark.parametrize(
    "options",
    [("run", "--set"), ("compare", "--set"), ("compare", "--variant"), ("sweep", "--grid")],
    ids=" ".join,
)
def test_a_bare_session_timeout_applies_to_controllers_and_brokers(release: str, options: tuple[str, str]) -> None:
    command, option = options
    stated = {"config": {SESSION: 12_000}}
    scenario = {"version": 1, "description": "test", "duration": "2s", "kafka": release}
    text = json.dumps(scenario | {"cluster": {"controllers": stated, "brokers": stated}})
    arguments = [BIN, command, "-", option, f"{SESSION}=6000", *([] if command == "run" else ["--seeds", "1-2"])]
    if options == ("compare", "--set"):
        arguments += ["--variant", "/cluster/controllers/count=5"]
    done = subprocess.run(arguments, input=text, capture_output=True, check=False, text=True)
    assert done.returncode in (0, 4), done.stderr
    assert "warning" not in done.stderr


def test_a_pointer_sets_the_session_timeout_of_one_role() -> None:
    setting = f"/cluster/controllers/config/{SESSION}=6000"
    assert "/cluster/brokers" not in on_scenario("run", {"duration": "2s"}, "--set", setting)


QUORUM_REQUESTS = [
    ("add_voter", {"controller": 3}),
    ("remove_voter", {"controller": 3}),
    ("finalize", {"kraft_version": 1}),
    ("finalize", {"metadata_version": "3.9"}),
    ("unregister", {"broker": 1}),
]
REQUESTS = [*QUORUM_REQUESTS, ("preferred_election", {}), ("add_broker", {}), ("create_topic", {"topic": "new"})]
LIMIT = {"expect": [{"metric": "admin_changes_failed", "most": 0}]}
LATE = "expected a time before the end of the run (60s), got 60s"


def request(name: str, keys: Json, at: str) -> Json:
    return {"kafka": "3.9", "cluster": {"topics": [{}]}, "workload": [{name: {"at": at, **keys}}]}


@pytest.mark.parametrize(("name", "keys"), REQUESTS)
def test_a_request_is_refused_in_a_migration_and_after_the_run(name: str, keys: Json) -> None:
    assert errors(request(name, keys, "59s") | LIMIT) == []
    assert errors(request(name, keys, "60s") | LIMIT) == [LATE]
    [message] = errors(request(name, keys, "1s") | {"coordination": "migration"})
    assert message.endswith('for this workload, got "migration"')


@pytest.mark.parametrize(("name", "keys"), QUORUM_REQUESTS)
def test_a_quorum_request_is_refused_if_any_mode_lacks_it(name: str, keys: Json) -> None:
    [message] = errors(request(name, keys, "1s") | {"coordination": ["kraft", "zookeeper"]})
    assert message == 'expected coordination "kraft" for this workload, got "zookeeper"'


@pytest.mark.parametrize("saved", [{}, {"replay": {"seed": "1"}} | LIMIT])
def test_a_saved_run_with_a_late_quorum_request_opens_with_a_warning(saved: Json) -> None:
    scenario = request("remove_voter", {"controller": 3}, "60s") | saved
    assert errors(scenario) == []
    assert LATE in warnings(scenario)["/workload/0/remove_voter/at"]
