"""The latency, failure and loss of records: their metrics, their expectations, and what they must not depend on."""

import json
import random
import subprocess

import pytest
from client_cases import MODES, SECOND, report, scenario
from scenario_cli import BIN, entries, on_scenario, run, samples, table

MS = SECOND // 1000
LIBRARIES = [{"name": name, "library": name, "consumers": 0, "every": "100ms"} for name in ("java", "librdkafka")]


def bad_link(source="brokers", target="broker:1", length="30s", at="3s", **damage):
    return {"at": at, "bad_link": {"from": source, "to": target, "both": True, "for": length, **damage}}


def clients(case, *options):
    """The numbers of each row of the table `clients`, by entry and role."""
    return {
        (row["entry"], row["role"]): {key: int(value) for key, value in row.items() if value.isdigit()}
        for row in table(case, "clients", *options)
    }


def test_the_latency_of_a_healthy_cluster_is_the_linger_and_its_round_trips():
    rng = random.Random(1)
    for _ in range(5):
        latency, linger = rng.randint(1, 20), rng.choice([0, 5, 40])
        entry = {"config": {"linger.ms": linger}, "partitions": 1, "every": "1s"}
        for acks, hops in (("1", 2), ("all", 4)):
            found = clients(scenario([entry | {"acks": acks}], [], 10, network={"latency": f"{latency}ms"}))
            assert found["1", "producers"]["latency_p50_ns"] == pytest.approx((linger + hops * latency) * MS, rel=0.02)
            assert found["1", "consumers"]["latency_p50_ns"] == pytest.approx((linger + 4 * latency) * MS, rel=0.02)
            assert found["1", "consumers"]["consumer_lag"] == found["1", "producers"]["failed_writes_ppm"] == 0


def test_a_java_producer_lingers_from_kafka_4_0():
    before, since = (clients(scenario([{}], [], 5, kafka=release))["1", "producers"] for release in ("3.9", "4.0"))
    assert since["latency_p50_ns"] - before["latency_p50_ns"] == pytest.approx(5 * MS, rel=0.1)


def test_the_sampling_of_consumers_does_not_count_as_latency():
    found = clients(scenario([{"every": "30ms"}], [], 10, network={"latency": "2ms"}))["1", "consumers"]
    assert found["latency_p50_ns"] == pytest.approx(13 * MS, rel=0.2)


@pytest.mark.parametrize("mode", MODES)
def test_a_slow_link_is_one_slow_period_and_fails_a_limit_that_its_stalls_meet(mode):
    expect = [
        {"metric": "unavailable_writing_longest", "max": {"below": "5s"}},
        {"metric": "produce_latency", "p99.9": {"below": "1s"}},
    ]
    result = run(scenario(LIBRARIES[:1], [bad_link(latency="700ms")], 50, coordination=mode, expect=expect))
    assert [each["passed"] for each in result["expect"]] == [True, False]
    [period] = entries(result, "clients_slow")
    assert "producers are slow for" in period["text"]
    assert not [entry for entry in result["timeline"] if entry["kind"] == "producers_stalled"]
    [row] = [row for row in result["impact"] if row["area"] == "producers"]
    assert row["status"] == "affected" and "were slow" in row["text"]


def test_an_outage_is_not_a_slow_period():
    result = run(scenario(LIBRARIES, [{"at": "5s", "pause": {"node": "broker:1", "for": "8s"}}], 30))
    kinds = {entry["kind"] for entry in result["timeline"]}
    assert kinds & {"clients_slow", "producers_stalled"} == {"producers_stalled"}


def test_librdkafka_queues_a_request_for_each_batch_while_java_merges_them():
    found = clients(scenario(LIBRARIES, [bad_link(latency="60ms")], 40))
    assert found["java", "producers"]["latency_p90_ns"] < 2 * SECOND
    assert found["librdkafka", "producers"]["latency_p90_ns"] > 10 * SECOND


def test_the_batch_size_limits_the_rate_on_a_slow_link():
    def p90(batch_size):
        entry = {"consumers": 0, "rate": "900kB/s", "config": {"batch.size": batch_size}}
        return clients(scenario([entry], [bad_link(latency="80ms")], 40))["1", "producers"]["latency_p90_ns"]

    assert p90(16384) > 5 * SECOND and p90(500_000) < 2 * SECOND


@pytest.mark.parametrize("source", ["brokers", "clients"])
@pytest.mark.parametrize("every", ["50ms", "250ms", "1s"])
def test_records_queue_only_on_a_link_that_is_narrower_than_their_rate(source, every):
    def p90(bandwidth):  # a third of the rate crosses each link of broker 1
        case = scenario([{"consumers": 0, "rate": "3MB/s", "every": every}], [bad_link(source, bandwidth=bandwidth)])
        return clients(case)["1", "producers"]["latency_p90_ns"]

    assert p90("1500kB/s") < 100 * MS and p90("500kB/s") > 3 * SECOND


@pytest.mark.parametrize("fault", [{"slow_disk": {"write": "300ms"}}, {"slow_cpu": {"percent": 100_000}}])
def test_a_slow_broker_gives_a_figure(fault):
    [(kind, keys)] = fault.items()
    faults = [{"at": "3s", kind: keys | {"node": "broker:1", "for": "20s"}}]
    expect = [{"metric": "produce_latency", "p90": {"above": "100ms", "below": "1m"}}]
    result = run(scenario([{}], faults, 40, expect=expect))
    assert result["verdict"] == "passed"
    assert ("us of CPU time" in on_scenario("run", scenario([{}], faults, 5))) == (kind == "slow_cpu")


def test_a_slow_fsync_does_not_delay_appends():
    faults = [{"at": "3s", "slow_disk": {"node": "broker:1", "fsync": "500ms", "for": "20s"}}]
    expect = [{"metric": "produce_latency", "p99": {"below": "50ms"}}]
    assert run(scenario([{}], faults, 30, expect=expect))["verdict"] == "passed"


@pytest.mark.parametrize("kind", ["latency", "loss", "bandwidth", "disk", "cpu"])
def test_a_fault_from_time_0_equals_the_same_value_in_the_configuration(kind):
    link = {"from": "brokers", "to": "broker:1", "both": True}
    faulty = scenario([{"consumers": 0, "rate": "30kB/s"}], [], 60, network={"latency": "100us"})
    configured = json.loads(json.dumps(faulty))
    if kind == "disk":
        faulty["faults"] = [{"at": "0s", "slow_disk": {"node": "broker:1", "write": "20ms", "for": "60s"}}]
        configured["cluster"]["nodes"] = {"broker:1": {"disk": {"write": "20ms"}}}
    elif kind == "cpu":
        faulty["faults"] = [{"at": "0s", "slow_cpu": {"node": "broker:1", "percent": 5000, "for": "60s"}}]
        configured["cluster"]["machines"] = [{"nodes": ["broker:1"], "percent": 5000}]
    else:
        # Near saturation, the backlog of the warm-up would last, and only the configuration applies then.
        value = {kind: {"latency": "30ms", "loss": 0.1, "bandwidth": "25kB/s"}[kind]}
        faulty["faults"] = [{"at": "0s", "bad_link": link | value}]
        configured["network"]["links"] = [link | value]

    def mean_latency(case):
        [runs] = samples(case, 6, "produce_latency")
        return sum(map(sum, runs)) / sum(map(len, runs))

    healthy = mean_latency(faulty | {"faults": []})
    assert mean_latency(faulty) > 2 * healthy
    assert mean_latency(configured) == pytest.approx(mean_latency(faulty), rel=0.25)


def test_counts_of_records_follow_the_rate_and_not_the_interval():
    cut = {"at": "5s", "partition": {"isolate": "clients:1", "for": "20s"}}
    config = {"delivery.timeout.ms": 10_000, "request.timeout.ms": 3000}
    for every in ("20ms", "250ms", "500ms"):
        case = scenario([{"rate": "600kB/s", "every": every, "config": config}], [cut], 50)
        found = clients(case)["1", "producers"]
        assert found["records"] == pytest.approx(50 * 600, rel=0.02)
        assert 9.5 * 600 < found["records_failed"] < 16 * 600
        assert found["failed_writes_ppm"] == pytest.approx(1e6 * found["records_failed"] / found["records"], abs=1)


@pytest.mark.parametrize("seed", range(6))
def test_at_a_fixed_rate_the_stall_after_a_request_timeout_does_not_depend_on_the_interval(seed):
    config = {"request.timeout.ms": 20 * random.Random(seed).randint(250, 395)}

    def longest(every):
        entry = {"consumers": 0, "rate": "120kB/s", "partitions": 3, "every": every, "config": config}
        case = scenario([entry], [{"at": "2s", "crash": {"node": "broker:1", "machine": True}}], 30)
        [runs] = samples(case, 5, "unavailable_writing_longest")
        return sum(value for [value] in runs) / len(runs)

    assert [longest("250ms"), longest("1s")] == pytest.approx([longest("20ms")] * 2, rel=0.15)


def test_a_failed_record_exceeds_every_limit():
    entry = {"name": "shop", "config": {"retries": 0}}
    expect = [
        {"metric": "produce_latency", "clients": "shop", "max": {"below": "1h"}},
        {"metric": "failed_writes_ppm", "most": 0},
    ]
    faults = [{"at": "4s", "pause": {"node": "broker:1", "for": "2s"}}, {"at": "5s", "crash": {"node": "broker:1"}}]
    result = run(scenario([entry, {"name": "other"}], faults, expect=expect))
    assert [(each["text"], each["passed"]) for each in result["expect"]] == [
        ("produce_latency of clients:shop p100 below 3600s", False),
        ("failed_writes_ppm of clients:shop at most 0", False),
        ("failed_writes_ppm of clients:other at most 0", True),
    ]


@pytest.mark.parametrize("metric", ["produce_latency", "end_to_end_latency"])
def test_records_that_still_wait_at_the_end_are_lower_bounds(metric):
    def held(quantile, limit):
        expect = [{"metric": metric, quantile: {"below": limit}}]
        case = scenario([{}], [{"at": "25s", "pause": {"node": "brokers", "for": "1m"}}], 30, expect=expect)
        return run(case)["expect"][0]["passed"]

    assert [held("p50", "1s"), held("p99", "1s"), held("p99", "1m")] == [True, False, None]


@pytest.mark.parametrize("entry, latency", [({}, "120ms"), ({"config": {"linger.ms": 1000}}, "1ms")])
def test_records_that_are_in_flight_as_usual_do_not_withhold_a_result(entry, latency):
    expect = [{"metric": "produce_latency", "max": {"below": "1m"}}, {"metric": "failed_writes_ppm", "most": 0}]
    assert run(scenario([entry], [], 60, network={"latency": latency}, expect=expect))["verdict"] == "passed"


def test_records_that_a_full_buffer_holds_back_count_against_a_limit():
    expect = [{"metric": "produce_latency", "p50": {"below": "20ms"}}]
    faults = [bad_link("clients", "brokers", "40s", bandwidth="100kB/s")]
    result = run(scenario([{"consumers": 0, "rate": "10MB/s"}], faults, 60, expect=expect))
    assert result["verdict"] == "failed"
    assert any("a full buffer held back" in row["text"] for row in result["impact"])


def test_explain_measures_only_the_entry_whose_limit_failed():
    expect = [{"metric": "produce_latency", "clients": "java", "p99": {"below": "500ms"}}]
    case = scenario(LIBRARIES, [bad_link(latency="60ms", length="15s")], 20, expect=expect)
    found = json.loads(on_scenario("explain", case, "--reruns", "4", "--forks", "0", "--format", "json"))
    assert found["symptom"]["value"] == run(case)["expect"][0]["observed_ns"]


def test_the_lag_of_consumers_is_what_was_committed_while_they_could_not_read():
    writers, readers = {"consumers": 0, "rate": "600kB/s"}, {"name": "readers", "producers": 0}
    cut = {"at": "5s", "partition": {"isolate": "clients:readers", "for": "10s"}}
    found = clients(scenario([writers, readers], [cut], 40))["readers", "consumers"]
    assert found["consumer_lag"] == pytest.approx(600 * found["latency_max_ns"] / SECOND, rel=0.1)
    assert found["latency_max_ns"] > 10 * SECOND


@pytest.mark.parametrize("every", ["20ms", "250ms", "1s"])
def test_a_leader_that_crashes_under_load_loses_acks_1_records_at_any_interval(every):
    def losing(acks):
        entry = {"producers": 10, "consumers": 0, "acks": acks, "rate": "10MB/s", "every": every}
        crash = {"at": "1100ms", "crash": {"node": "broker:1"}}
        [runs] = samples(scenario([entry], [crash], 16, network={"latency": "1ms"}), 20, "records_lost")
        return sum(lost > 0 for [lost] in runs)

    assert losing("1") >= 15 and losing("all") == 0


def test_producers_take_turns_at_a_slow_log():
    def longest(*entries):
        slow = {"at": "0s", "slow_disk": {"node": "brokers", "write": "40ms", "for": "1m"}}
        alike = {"consumers": 0, "acks": "1", "partitions": 1, "every": "1s"}
        found = clients(scenario([alike | entry for entry in entries], [slow], 20))
        return max(row["latency_max_ns"] for row in found.values()) / MS

    assert longest({}) == pytest.approx(46, abs=4)
    assert longest({}, {}, {}) == pytest.approx(126, abs=6)
    assert longest({"producers": 5}) > 110


def test_a_cut_of_the_acknowledgements_stalls_acks_0_producers():
    cut = {"at": "5s", "cut": {"from": "brokers", "to": "clients:1", "for": "60s"}}
    found = clients(scenario([{"acks": "0", "consumers": 0}], [cut], 130))["1", "producers"]
    assert found["longest_outage_ns"] > 59 * SECOND and "latency_p50_ns" not in found


def test_a_broker_that_shuts_down_in_zookeeper_mode_closes_its_listeners_before_its_session():
    case = scenario([{"acks": "1", "every": "10ms"}], [{"at": "1s", "stop": {"node": "broker:2"}}], 5)
    [runs] = samples(case | {"coordination": "zookeeper"}, 10, "records_lost")
    assert max(lost for [lost] in runs) <= 4


def test_a_stall_names_the_error_that_lasted_longest():
    case = scenario([{"consumers": 0}], [{"at": "5s", "restart": {"node": "brokers", "restart_after": "5s"}}], 60, 1)
    case["cluster"]["topics"][0]["min_insync_replicas"] = 2
    for faults in (case["faults"], []):
        assert "NOT_ENOUGH_REPLICAS" in report(case | {"kafka": "3.6", "faults": faults})[1]


@pytest.mark.parametrize("throttle, seconds", [("4500kB/s", 40), ("2500kB/s", None)])
def test_in_sync_followers_use_up_the_throttle_of_a_leader(throttle, seconds):
    """As measured on Kafka 4.4.0."""
    case = {
        "duration": "2m",
        "cluster": {"brokers": {"count": 4}, "topics": [{"partitions": 1, "replication": 3, "size": "60MB"}]},
        "workload": [
            {"clients": {"producers": 1, "rate": "1MB/s"}},
            {"reassign": {"at": "1s", "from": 1, "to": 4, "throttle": throttle}},
        ],
    }
    result = run(case)
    assert ("reassignment" in result["lower_bounds"]) == (seconds is None)
    assert seconds is None or result["metrics"]["reassignment"] == pytest.approx(seconds * SECOND, rel=0.05)


def test_the_size_of_a_result_does_not_grow_with_the_run():
    rows = [len(table(scenario([{"every": "1s"}], [], seconds), "client_latency")) for seconds in (150, 1200)]
    assert 200 < rows[0] <= 320 and rows[1] <= 320


@pytest.mark.parametrize(
    "expectation, message",
    [
        ({"metric": "produce_latency", "clients": "shp", "max": {"below": "1s"}}, "(shop), got 'shp'"),
        ({"metric": "records_lost", "clients": "shop", "most": 0}, "not measured for each clients entry"),
        ({"metric": "consumer_lag", "over": "sweep", "most": 0}, "cannot be added up"),
        ({"verdict": "live", "clients": "shop"}, "applies only to a limit"),
    ],
)
def test_a_limit_that_cannot_apply_to_an_entry_is_an_error(tmp_path, expectation, message):
    path = tmp_path / "case.json"
    case = scenario([{"name": "shop"}], [], expect=[expectation])
    path.write_text(json.dumps({"version": 1, "description": "test"} | case))
    done = subprocess.run([BIN, "check", path], capture_output=True, text=True, check=False)
    assert done.returncode != 0 and message in " ".join((done.stdout + done.stderr).split())
