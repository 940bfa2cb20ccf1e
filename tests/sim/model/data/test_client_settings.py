"""Client settings that decide a stall, and settings that a real client or broker rejects."""

import json

import pytest
from client_cases import MODES, lengths, scenario, stalls
from scenario_cli import on_scenario, run

SELECTOR = {"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}


def silent(node, entry, **more):
    return scenario([{"name": "app"} | entry], [{"at": "5s", "pause": {"node": node, "for": "200s"}}], 130, **more)


@pytest.mark.parametrize(
    ("config", "low", "high"),
    [({}, 45, 55), ({"group.protocol": "consumer"}, 0, 2), ({"group.instance.id": "a"}, 0.5, 8)],
)
def test_a_silent_coordinator_stalls_the_partitions_of_other_brokers(config, low, high):
    entry = {"library": "librdkafka", "consumers": 1, "commit": "auto", "config": config}
    case = silent("group_coordinator:app", entry, replication=1)
    *_, longest, _, _ = [0, *lengths(stalls(case), "app", "consumers")]  # the last two are the silent broker's
    assert low <= longest <= high


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(("library", "timeout"), [("java", 30), ("librdkafka", 60)])
def test_a_silent_follower_stalls_the_consumers_of_its_rack(mode, library, timeout):
    case = silent("broker:3", {"library": library, "config": {"client.rack": "c"}}, coordination=mode)

    def of_other_leaders():
        return [length for length, leader in stalls(case)["app", "consumers"] if leader != 3]

    assert max(of_other_leaders()) < 25
    case["cluster"]["brokers"]["config"] = SELECTOR
    assert of_other_leaders() == pytest.approx([timeout] * 4, abs=3)


@pytest.mark.parametrize(
    ("entry", "config", "release", "follows"),
    [
        ({}, {}, "4.4", False),
        ({"acks": 1}, {}, "4.4", True),
        ({}, {"enable.idempotence": False}, "4.4", True),
        ({}, {}, "2.8", True),
    ],
)
def test_a_producer_without_idempotence_follows_a_new_leader(entry, config, release, follows):
    case = silent(
        "broker:3",
        entry | {"config": config | {"metadata.max.age.ms": 5000}},
        kafka=release,
        coordination=MODES[release < "3.3"],
    )
    assert (max(lengths(stalls(case), "app", "producers")) < 29) == follows


def test_an_idempotent_librdkafka_producer_abandons_a_fenced_broker():
    config = {"enable.idempotence": True, "topic.metadata.refresh.interval.ms": 5000}
    case = silent("broker:3", {"library": "librdkafka", "config": config})
    assert 7 < max(lengths(stalls(case), "app", "producers")) < 16


@pytest.mark.parametrize(
    ("keyed", "release", "fills"), [(True, "4.4", True), (False, "4.4", False), (False, "3.2", True)]
)
def test_records_without_keys_avoid_a_silent_leader(keyed, release, fills):
    entry = {"keyed": keyed, "acks": 1, "rate": "200kB/s", "config": {"buffer.memory": 1_500_000}}
    result = run(silent("broker:3", entry, kafka=release, coordination=MODES[release < "3.3"]))
    assert ("full buffer" in json.dumps(result["impact"])) == fills


@pytest.mark.parametrize(
    ("entry", "more", "cause"),
    [
        ({"config": {"session.timeout.ms": 5000}}, {}, "INVALID_SESSION_TIMEOUT"),
        ({"config": {"delivery.timeout.ms": 30000}}, {}, "linger.ms"),
        ({"config": {"enable.idempotence": True}, "acks": 1}, {}, "acks=all"),
        ({"config": {"group.protocol": "consumer"}}, {"kafka": "3.9"}, "UNSUPPORTED_VERSION"),
        ({"config": {"group.protocol": "consumer", "session.timeout.ms": 9000}}, {}, "group.consumer.session"),
    ],
)
def test_a_rejected_setting_never_passes(entry, more, cause):
    case = scenario([{"commit": "auto"} | entry], [], 10, **more)
    result = run(case)
    assert (result["verdict"], result["reason"]) == ("inconclusive", "rejected_setting") and cause in result["detail"]
    assert not on_scenario("assess", case, "--only", "crash", "--quiet").startswith("PASS")


def test_explain_offers_the_group_settings_and_no_rejected_one():
    entry = {"library": "librdkafka", "consumers": 1, "commit": "auto", "every": "1s"}
    case = silent("group_coordinator:app", entry)
    options = ("--event", "consumers_stalled", "--reruns", "20", "--forks", "0", "--format", "json")
    found = json.loads(on_scenario("explain", case, *options))
    fixes = [each["settings"][0] for each in found["candidates"] if each["fix"]]
    assert {"group.protocol=consumer", "group.instance.id=instance"} <= {fix.rpartition("/")[2] for fix in fixes}
    assert all(run(case, "--set", fix)["verdict"] == "passed" for fix in fixes)


def test_the_session_of_the_consumer_protocol_is_that_of_the_coordinator():
    """Only one broker coordinates the group, so only that broker's settings can change the run."""
    entry = {"name": "app", "consumers": 1, "commit": "auto", "config": {"group.protocol": "consumer"}}
    settings = {"config": {"group.consumer.heartbeat.interval.ms": 7000}}

    def digest(**cluster):
        case = scenario([entry], [], 30)
        case["cluster"] |= cluster
        return run(case)["digest"]

    everywhere = digest(nodes={f"broker:{number}": settings for number in (1, 2, 3)})
    alone = {number: digest(nodes={f"broker:{number}": settings}) for number in (1, 2, 3)}
    assert sorted(alone.values()) == sorted([everywhere, digest(), digest()])
    paused = run(scenario([entry], [{"at": "1s", "pause": {"node": "group_coordinator:app", "for": "1s"}}], 30))
    [coordinator] = [number for number, value in alone.items() if value == everywhere]
    assert any(f"broker {coordinator}" in event["text"] for event in paused["timeline"] if event["kind"] == "fault")
