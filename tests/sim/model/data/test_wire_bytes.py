"""A link carries headers, acknowledgements and Fetch requests besides the records, and fills as a real one does."""

import random

import pytest
from client_cases import SECOND, report, scenario
from scenario_cli import table

LIBRARIES = ("java", "librdkafka")


def narrowed(entries: list[dict], source: str, kilobytes: int, target: str = "broker:1", both: bool = True) -> dict:
    link = {"from": source, "to": target, "both": both, "for": "20s", "bandwidth": f"{kilobytes}kB/s"}
    clients = [{"consumers": 0, "every": "100ms"} | entry for entry in entries]
    return scenario(clients, [{"at": "2s", "bad_link": link}], 40)


def p99(case: dict) -> dict[str, float]:
    """In seconds, and infinite if that record was never acknowledged."""
    rows = [row for row in table(case, "clients") if row["role"] == "producers"]
    return {row["entry"]: float(row["latency_p99_ns"] or "inf") / SECOND for row in rows}


def test_a_link_with_a_tenth_to_spare_for_the_values_is_saturated():
    """On Kafka 4.4.0, 133 kB/s of values made 160 kB/s of packets. At 150 kB/s, the p99 were 16 s and 0.9 s."""
    entries = [{"name": each, "library": each, "rate": "200kB/s"} for each in LIBRARIES]
    full = narrowed(entries, "*", 150)
    latency = p99(full)
    assert latency["librdkafka"] > 5 and 0.3 < latency["java"] < 3
    assert report(full)[0]["producers"]["text"] != "no impact"


@pytest.mark.parametrize(
    ("rate", "bandwidth", "real"),
    [(150, 135, 7.5), (300, 244, 9.1), (600, 472, 11.8), (150, 190, 0.2), (600, 720, 0.1)],
)
def test_librdkafka_falls_behind_on_a_link_that_is_not_yet_full(rate, bandwidth, real):
    """Each of its requests waits for a round of replication. `real` is its p99 on Kafka 4.4.0."""
    entries = [{"name": each, "library": each, "rate": f"{rate}kB/s"} for each in LIBRARIES]
    case = narrowed(entries, "*", bandwidth) | {"profile": "loopback-cold", "timer_phase": "random"}
    assert p99(case)["librdkafka"] == pytest.approx(real, rel=0.4, abs=0.2)


@pytest.mark.parametrize("seed", range(8))
def test_no_link_carries_more_than_fits_into_its_segments_and_batches(seed):
    rng = random.Random(seed)
    kilobytes, value = rng.choice([60, 200, 900]), rng.choice([20, 100, 1000])
    entry = {"library": rng.choice(LIBRARIES), "rate": f"{3 * kilobytes}kB/s", "record_size": f"{value}B"}
    source = rng.choice(["clients", "brokers"])
    least = kilobytes * (value + 7) / value * 1500 / 1448
    assert p99(narrowed([entry], source, int(least * 0.98)))["1"] > 0.3
    assert p99(narrowed([entry], source, int(least * 2.6)))["1"] < 0.1


def test_acknowledgements_fill_a_narrow_link_in_the_opposite_direction():
    """1 MB/s to broker 1 causes about 18 kB/s of them."""
    entry = {"acks": "1", "rate": "3MB/s"}
    assert p99(narrowed([entry], "broker:1", 12, "clients", both=False))["1"] > 1
    assert p99(narrowed([entry], "broker:1", 60, "clients", both=False))["1"] < 0.1
