"""A rate means records that arrive evenly at the partitions of its entry, however they are sampled."""

import random
from statistics import mean

import pytest
from client_cases import SECOND, scenario
from scenario_cli import run, samples, table

MS = SECOND // 1000
ISOLATION = {"at": "10s", "partition": {"isolate": "broker:1", "for": "20s"}}


def writers(entry, faults=(), seconds=60, partitions=12, **more):
    case = scenario([{"consumers": 0} | entry], list(faults), seconds, **more)
    case["cluster"]["topics"][0]["partitions"] = partitions
    return case


def figures(case, role="producers"):
    [row] = [row for row in table(case, "clients") if row["role"] == role]
    return {key: int(value) for key, value in row.items() if value.isdigit()}


@pytest.mark.parametrize("library, median_ms, late", [("java", 91, 7 / 16), ("librdkafka", 105, 9 / 17)])
def test_the_records_of_a_rate_wait_for_their_batch(library, median_ms, late):
    """A record arrives every 12 ms. A Java batch is full with 16, and one of librdkafka lingers."""
    found = figures(writers({"rate": "1MB/s", "library": library, "objective": "100ms", "config": {"linger.ms": 200}}))
    assert found["latency_p50_ns"] == pytest.approx(median_ms * MS, abs=12 * MS)
    assert found["late_writes_ppm"] == pytest.approx(late * 1e6, rel=0.02)


@pytest.mark.parametrize("seed", range(16))
def test_a_rate_has_the_latencies_of_its_single_records(seed):
    rng = random.Random(seed)
    every, linger = rng.choice([10, 20, 50, 125, 400, 2000]), rng.choice([0, 5, 35, 210, 330, 1100])
    producers, partitions, size = rng.choice([1, 3, 50]), rng.choice([3, 12, 60]), rng.choice([100, 1000, 3000])
    entry = {"producers": producers, "consumers": 1, "record_size": f"{size}B", "config": {"linger.ms": linger}}
    entry |= {"library": rng.choice(["java", "librdkafka"]), "objective": f"{linger * 3 // 5 + 4}ms"}
    metrics = "produce_latency", "end_to_end_latency", "late_writes_ppm"

    def measure(traffic):
        return [mean(of_run) for [of_run] in samples(writers(entry | traffic, [], 30, partitions), 1, *metrics)]

    *latencies, late = measure({"rate": f"{producers * partitions * size * 1000 // every}B/s"})
    *single_latencies, single_late = measure({"every": f"{every}ms"})
    assert latencies == pytest.approx(single_latencies, rel=0.05, abs=2 * MS)
    assert late == pytest.approx(single_late, abs=30_000)


@pytest.mark.parametrize("seed", range(12))
def test_written_and_lost_records_follow_the_rate(seed):
    """An isolated leader of a third of the partitions acknowledges records until its successor is elected."""
    rng = random.Random(seed)
    per_second = rng.choice([6, 24, 100, 1000])
    entry = {"producers": rng.choice([1, 4, 1000]), "acks": "1", "rate": f"{per_second}kB/s"}
    entry |= {"every": rng.choice(["50ms", "250ms"]), "keyed": rng.random() < 0.7}
    partitions = rng.choice([3, 12, 48, 480])
    case = writers(entry, [ISOLATION], 60, partitions)
    # One record to each of six partitions, twenty times per second.
    reference = run(writers({"acks": "1", "every": "50ms"}, [ISOLATION], 60, 6))["metrics"]["records_lost"] / 120
    assert figures(case)["records"] == pytest.approx(60 * per_second, rel=0.02)
    assert run(case)["metrics"]["records_lost"] == pytest.approx(reference * per_second, rel=0.06, abs=4)


@pytest.mark.parametrize("skips", [False, True])
def test_failed_and_unread_records_follow_a_low_rate(skips):
    entry = {"producers": 100, "consumers": 0, "rate": "10kB/s"}
    entry["config"] = {"delivery.timeout.ms": 10_000, "request.timeout.ms": 3000}
    cut = {"at": "5s", "partition": {"isolate": "clients:1", "for": "10m"}}
    found = figures(writers(entry, [cut], 1200, skip_settled=skips))
    assert found["records"] == pytest.approx(12_000, rel=0.01)
    assert found["records_failed"] == pytest.approx(6000, rel=0.05)
    cut = {"at": "5s", "partition": {"isolate": "clients:2", "for": "10s"}}
    found = figures(scenario([entry, {"producers": 0}], [cut], 40), "consumers")
    assert found["consumer_lag"] == pytest.approx(10 * found["latency_max_ns"] / SECOND, rel=0.1)


def test_a_low_rate_does_not_coarsen_the_measurement_of_an_outage():
    pause = {"at": "5s", "pause": {"node": "broker:1", "for": "3s"}}
    assert figures(writers({"rate": "100B/s"}, [pause], 20))["longest_outage_ns"] > 2.7 * SECOND


@pytest.mark.parametrize("every_ms", [25, 500])
def test_a_rate_has_the_stalls_of_its_single_records(every_ms):
    """The outcome depends on whether the requests to all brokers time out together."""

    def longest(traffic):
        entry = traffic | {"record_size": "1kB", "config": {"request.timeout.ms": 7000}}
        case = writers(entry, [{"at": "2s", "crash": {"node": "broker:1", "machine": True}}], 30, 3)
        return mean(value for [value] in samples(case, 10, "unavailable_writing_longest")[0])

    single = longest({"every": f"{every_ms}ms"})
    assert longest({"rate": f"{3000 // every_ms}kB/s"}) == pytest.approx(single, rel=0.15)


def test_the_records_that_linger_fail_with_their_producer():
    entry = {"rack": "a", "rate": "1MB/s", "library": "librdkafka", "config": {"linger.ms": 1000}}
    power_loss = {"at": "5500ms", "crash": {"node": "rack:a", "machine": True}}
    assert figures(writers(entry, [power_loss], 20))["records_failed"] == pytest.approx(500, rel=0.1)


@pytest.mark.parametrize("rate, verdict", [("120kB/s", "passed"), ("50MB/s", "inconclusive")])
def test_acks_0_records_that_no_leader_appends_in_time_are_late(rate, verdict):
    """A third of the partitions stall for 20 of 100 s. At the high rate, a full socket would stall the others too."""
    case = writers({"acks": "0", "rate": rate}, [{"at": "10s", "pause": {"node": "broker:1", "for": "20s"}}], 100)
    found = figures(case)
    assert found["late_writes_ppm"] == pytest.approx(1e6 / 3 / 5, rel=0.1) and found["failed_writes_ppm"] == 0
    for most, expected in ((1000, "failed"), (100_000, verdict)):
        assert run(case | {"expect": [{"metric": "late_writes_ppm", "most": most}]})["verdict"] == expected


@pytest.mark.parametrize("seed", range(8))
def test_as_many_records_are_late_with_acks_0_as_with_acks_1(seed):
    rng = random.Random(seed)
    length = f"{rng.randint(3, 5)}s"
    fault = [
        {"pause": {"node": "broker:1", "for": length}},
        {"cut": {"from": "clients:1", "to": "brokers", "for": length}},
        {"crash": {"node": "broker:1", "restart_after": "20s"}},
        {"bad_link": {"from": "clients:1", "to": "broker:1", "latency": "1500ms", "for": length}},
    ][seed % 4]
    entry = {"consumers": rng.randrange(2), "every": "100ms", "library": rng.choice(["java", "librdkafka"])}
    late = [figures(writers(entry | {"acks": acks}, [{"at": "5s"} | fault]))["late_writes_ppm"] for acks in "01"]
    assert late[0] > 0 and late[0] == pytest.approx(late[1], rel=0.25)


def test_acks_0_records_that_are_on_their_way_at_the_end_are_a_lower_bound():
    case = writers({"acks": "0", "objective": "1m"}, [{"at": "10s", "pause": {"node": "broker:1", "for": "1m"}}], 30)
    assert run(case | {"expect": [{"metric": "late_writes_ppm", "most": 0}]})["verdict"] == "inconclusive"
