"""The timeouts and buffers of the Java client and of librdkafka, and the errors for their keys."""

import json
import subprocess

import pytest
from client_cases import MODES, lengths, report, scenario, stalls
from scenario_cli import BIN, on_scenario, table, warnings

POWER_LOSS = {"at": "5s", "crash": {"node": "broker:2", "machine": True}}
PAUSE = {"at": "5s", "pause": {"node": "broker:2", "for": "75s"}}


def error(tmp_path, case):
    path = tmp_path / "case.json"
    path.write_text(json.dumps({"version": 1, "description": "test"} | case))
    done = subprocess.run([BIN, "check", path], capture_output=True, text=True, check=False)
    assert done.returncode != 0
    return " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("fault", [POWER_LOSS, PAUSE])
def test_each_library_waits_for_its_own_timeout(mode, fault):
    entries = [
        {},
        {"library": "librdkafka"},
        {"config": {"request.timeout.ms": 25000}},
        {"library": "librdkafka", "config": {"request.timeout.ms": 25000}},
        {"library": "librdkafka", "config": {"socket.timeout.ms": 25000}},
    ]
    found = stalls(scenario(entries, [fault], 80, coordination=mode))
    for entry, timeout in zip("12345", (30, 60, 25, 60, 25), strict=True):
        assert timeout - 0.5 < max(lengths(found, entry, "producers")) < timeout + 3.5, entry
        # In ZooKeeper mode the end of the session raises every leader epoch, and consumers refresh their metadata.
        expected = timeout if mode == "kraft" else 17
        assert expected - 0.5 < max(lengths(found, entry, "consumers")) < expected + 3.5, entry


def test_a_periodic_refresh_ends_the_wait_of_librdkafka_but_not_of_a_java_producer():
    entries = [
        {"config": {"metadata.max.age.ms": 2000}},
        {"library": "librdkafka", "config": {"topic.metadata.refresh.interval.ms": 2000}},
    ]
    found = stalls(scenario(entries, [POWER_LOSS]))
    assert max(lengths(found, "1", "producers")) >= 30 and max(lengths(found, "2", "producers")) < 20


def test_a_periodic_refresh_is_not_reported_as_a_request_that_timed_out():
    entries = [{"library": "librdkafka", "config": {"topic.metadata.refresh.interval.ms": 30000}}]
    _, text = report(scenario(entries, [POWER_LOSS], 80))
    assert "from its metadata refresh every 30 s" in text and "Metadata times out" not in text


def test_librdkafka_leaves_an_isolated_leader_that_answers_with_timeouts():
    fault = {"at": "5s", "partition": {"isolate": "broker:2"}}
    assert 59 < max(lengths(stalls(scenario([{"library": "librdkafka"}], [fault], 120)), "1", "producers")) < 66


def test_a_short_request_timeout_is_followed_by_the_connection_setup_timeout():
    """The metadata still name the failed leader after 3 s, and the next refresh follows the failed attempt."""
    found = stalls(scenario([{"config": {"request.timeout.ms": 3000}}], [POWER_LOSS]))
    assert 11 <= max(lengths(found, "1", "consumers")) < 35


@pytest.mark.parametrize("kafka, recovers", [("3.9", False), ("4.0", True)])
def test_a_client_whose_known_brokers_are_silent_rebootstraps_after_300_s_since_4_0(kafka, recovers):
    faults = [
        {"at": "1s", "stop": {"node": "broker:1", "restart_after": "12s"}},
        {"at": "8s", "crash": {"node": ["broker:2", "broker:3"], "machine": True}},
    ]
    case = scenario([{"consumers": 0, "every": "1s"}], faults, 400, replication=1, kafka=kafka)
    of_first = [length for length, leader in stalls(case)["1", "producers"] if leader == 1]
    assert len(of_first) == 2 and all(300 < length < 390 if recovers else length > 395 for length in of_first)


def test_a_consumer_of_kafka_1_1_waits_for_305_s():
    case = scenario([{"config": {"metadata.max.age.ms": 900000}}], [POWER_LOSS], 330)
    found = stalls(case | {"kafka": "1.1", "coordination": "zookeeper"})
    assert 304 < max(lengths(found, "1", "consumers")) < 308


@pytest.mark.parametrize(
    "library, config, key",
    [
        ("java", {}, "buffer.memory"),
        ("librdkafka", {"queue.buffering.max.messages": 30000}, "queue.buffering.max.messages"),
        ("librdkafka", {"queue.buffering.max.kbytes": 30000}, "queue.buffering.max.kbytes"),
    ],
)
def test_a_full_buffer_stops_a_producer_on_all_partitions(library, config, key):
    def case(rate):
        return scenario([{"library": library, "rate": rate, "acks": "1", "config": config}], [POWER_LOSS], 90)

    assert len(lengths(stalls(case("100kB/s")), "1", "producers")) == 2
    found = lengths(stalls(case("6MB/s")), "1", "producers")
    assert len(found) == 6 and min(found) > 29
    assert f"buffer is full ({key})" in report(case("6MB/s"))[1]


def test_a_blocked_java_producer_notices_its_timeout_late():
    """The buffer fills after 16.8 s, and the sender then sleeps for a whole request.timeout.ms."""
    found = stalls(scenario([{"rate": "6MB/s", "acks": "1"}], [POWER_LOSS], 90))
    assert 45.5 < max(lengths(found, "1", "producers")) < 48.5


def test_a_send_that_blocks_for_max_block_ms_fails():
    def failed(config):
        rows = table(scenario([{"rate": "6MB/s", "acks": "1", "config": config}], [POWER_LOSS], 90), "clients")
        return int(rows[0]["records_failed"])

    assert failed({}) == 0 and failed({"max.block.ms": 7000}) == 4


@pytest.mark.parametrize(
    "entry, expected",
    [
        ({"config": {"socket.timeout.ms": 5000}}, "use request.timeout.ms"),
        ({"config": {"queue.buffering.max.kbytes": 5}}, "use buffer.memory"),
        ({"library": "librdkafka", "config": {"buffer.memory": 5000}}, "use queue.buffering.max.kbytes"),
        ({"library": "librdkafka", "config": {"fetch.max.wait.ms": 50}}, "use fetch.wait.max.ms"),
        ({"library": "librdkafka", "config": {"max.block.ms": 50}}, "there is no equivalent"),
        ({"consumers": 0, "commit": "auto"}, "this entry has none"),
    ],
)
def test_a_key_that_does_not_apply_is_an_error_with_a_remedy(tmp_path, entry, expected):
    assert expected in error(tmp_path, scenario([entry], []))


@pytest.mark.parametrize(
    "fault, expected",
    [
        ({"crash": {"node": "clients:1"}}, "expected a node, got 'clients:1'"),
        ({"cut": {"from": "clients:shop", "to": "broker:1"}}, "entries with producers or consumers are 1"),
        ({"pause": {"node": "group_coordinator:1", "for": "1s"}}, 'there is no clients entry with "commit"'),
    ],
)
def test_a_target_that_matches_no_clients_is_an_error(tmp_path, fault, expected):
    assert expected in error(tmp_path, scenario([{}], [{"at": "1s"} | fault]))


def test_request_timeout_ms_in_librdkafka_warns_and_names_the_key_that_works():
    found = warnings(scenario([{"library": "librdkafka", "config": {"request.timeout.ms": 5000}}], []))
    assert "socket.timeout.ms" in found["/workload/0/clients/config/request.timeout.ms"]


@pytest.mark.parametrize("command", ["run", "sweep"])
def test_a_report_names_the_library(command):
    options = ("--verbose", "--seeds", "1-2") if command == "sweep" else ("--verbose",)
    assert "producers (Java client)" in on_scenario(command, scenario([{}], [], 2), *options)
    assert "producers (librdkafka)" in on_scenario(command, scenario([{"library": "librdkafka"}], [], 2), *options)
