"""Network faults and links reach the clients that the manual says they reach, and no others."""

import os
import random

import pytest
from client_cases import MODES, RACKS, SECOND, lengths, report, scenario, stalls
from scenario_cli import on_scenario, table, warnings

FIRST_SEED = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "1"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "25")))
BROKERS = {1, 2, 3}


def draw_fault(rng, racks):
    """A fault, and for each entry the brokers that it can no longer exchange messages with."""
    broker, name, rack = rng.choice(sorted(BROKERS)), rng.choice(sorted(racks)), rng.choice(RACKS)
    node, entry, local = f"broker:{broker}", f"clients:{name}", RACKS.index(rack) + 1
    named = {each: {broker} if each == name else set() for each in racks}
    return rng.choice(
        [
            ({"cut": {"from": "*", "to": node}}, {each: {broker} for each in racks}),
            ({"cut": {"from": "clients", "to": node}}, {each: {broker} for each in racks}),
            ({"cut": {"from": entry, "to": node}}, named),
            ({"cut": {"from": node, "to": entry}}, named),
            ({"partition": {"links": [[entry, node]]}}, named),
            ({"partition": {"isolate": entry}}, {each: BROKERS if each == name else set() for each in racks}),
            ({"partition": {"isolate": node}}, {each: {broker} if own else set() for each, own in racks.items()}),
            (
                {"partition": {"isolate": f"rack:{rack}"}},
                {each: BROKERS - {local} if own == rack else {local} if own else set() for each, own in racks.items()},
            ),
        ]
    )


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("seed", SEEDS)
def test_no_record_is_acknowledged_or_read_across_a_cut_link(mode, seed):
    """With one replica no leader moves, so a partition stalls for the whole fault exactly if its leader is cut off."""
    rng = random.Random(seed)
    racks = {name: rng.choice([None, *RACKS]) for name in ("x", "y", "z")}
    entries = [
        {"name": name, "library": rng.choice(["java", "librdkafka"]), "acks": rng.choice(["all", "1"])}
        | ({"rack": rack} if rack else {})
        for name, rack in racks.items()
    ]
    fault, cut_off = draw_fault(rng, racks)
    [(kind, keys)] = fault.items()
    start, length = rng.randint(2, 6), rng.randint(2, 4)  # shorter than any session, so no broker is fenced
    case = scenario(entries, [{"at": f"{start}s", kind: keys | {"for": f"{length}s"}}], 20, 1, coordination=mode)
    rows = table(case, "client_stalls", "--seed", str(seed))
    # If only requests are dropped, a fetch that is waiting at the broker still gets its response.
    last_response = 0.5 if kind == "cut" and keys["to"].startswith("broker") else 0
    for name, brokers in cut_off.items():
        for role in ("producers", "consumers"):
            own = [row for row in rows if (row["entry"], row["role"]) == (name, role)]
            # The two directions of a connection resume separately, which can split a short stall off the end.
            own = [row for row in own if int(row["from_ns"]) < (start + length) * SECOND]
            assert sorted(int(row["leader"]) for row in own) == sorted([*brokers] * 2), (fault, name, role)
            for row in own:
                assert int(row["from_ns"]) <= (start + 0.55 + last_response * (role == "consumers")) * SECOND
                assert int(row["from_ns"]) + int(row["duration_ns"]) >= (start + length) * SECOND


@pytest.mark.parametrize("is_fault", [False, True])
@pytest.mark.parametrize("bandwidth, is_known", [("1MB/s", False), ("100MB/s", True)])
def test_a_link_narrower_than_the_produce_rate_leaves_the_impact_unknown(is_fault, bandwidth, is_known):
    link = {"from": "clients:1", "to": "brokers", "bandwidth": bandwidth}
    faults, network = ([{"at": "2s", "bad_link": link}], {}) if is_fault else ([], {"links": [link]})
    rows, _ = report(scenario([{"rate": "20MB/s"}], faults, 9, network=network))
    assert (rows["producers"]["text"] == "no impact") == is_known


@pytest.mark.parametrize("seed", SEEDS)
def test_clients_have_no_impact_only_if_their_buffer_and_links_carry_the_rate(seed):
    rng = random.Random(seed)
    rate, latency_ms, record = rng.choice([2, 10, 30]) * 10**6, rng.choice([5, 20, 40]), rng.choice([100, 1000, 20000])
    in_flight = rate * 2 * latency_ms // 1000
    limit = rng.choice(["buffer.memory", "queue.buffering.max.kbytes", "queue.buffering.max.messages", "up", "down"])
    unit = {"queue.buffering.max.kbytes": 1024, "queue.buffering.max.messages": record}.get(limit, 1)

    def impact(share):
        entry = {"rate": f"{rate}B/s", "record_size": f"{record}B", "acks": "1"}
        links = [{"from": "clients", "to": "brokers", "both": True, "latency": f"{latency_ms}ms"}]
        if limit in ("up", "down"):
            ends = ("clients", "brokers") if limit == "up" else ("brokers", "clients")
            links.append({"from": ends[0], "to": ends[1], "bandwidth": f"{int(rate * share / 3)}B/s"})  # per broker
        else:
            entry["library"] = "java" if limit == "buffer.memory" else "librdkafka"
            entry["config"] = {limit: max(1, int(in_flight * share) // unit)}
        rows, _ = report(scenario([entry], [], 9, network={"links": links}), "--seed", str(seed))
        return rows["consumers" if limit == "down" else "producers"]["text"]

    assert impact(rng.uniform(0.001, 0.9)) != "no impact"
    assert impact(rng.uniform(5, 20)) == "no impact"


@pytest.mark.parametrize("acks", ["0", "1"])
def test_a_buffer_smaller_than_one_record_leaves_the_impact_unknown(acks):
    entry = {"rate": "1kB/s", "record_size": "100kB", "acks": acks, "config": {"buffer.memory": 99_999}}
    assert report(scenario([entry], [], 9))[0]["producers"]["text"] != "no impact"


def test_a_fault_on_the_links_of_an_entry_is_comparable_between_modes():
    cut = {"at": "2s", "cut": {"from": "clients:1", "to": "brokers", "for": "2s"}}
    assert "Not like for like" not in on_scenario("run", scenario([{}], [cut], 9, coordination=list(MODES)))


@pytest.mark.parametrize("mode", MODES)
def test_clients_in_the_smaller_site_cannot_write_until_the_partition_heals(mode):
    fault = {"at": "5s", "partition": {"groups": [["rack:c"], ["rack:a", "rack:b"]], "for": "90s"}}
    found = stalls(scenario([{"rack": "a"}, {"rack": "c"}], [fault], 140, coordination=mode))
    assert max(lengths(found, "1", "producers")) < 45
    assert len(lengths(found, "2", "producers")) == 6 and min(lengths(found, "2", "producers")) > 89


def test_the_report_says_that_clients_without_a_rack_still_reach_an_isolated_broker():
    fault = {"at": "5s", "partition": {"isolate": "broker:2", "for": "20s"}}
    note = "clients without a rack can still reach broker 2"
    assert note in report(scenario([{}], [fault]))[1]
    assert note not in report(scenario([{"rack": "a"}], [fault]))[1]


def test_dropping_all_traffic_to_a_broker_makes_its_partitions_unavailable_without_any_producer():
    case = scenario([], [{"at": "5s", "cut": {"from": "*", "to": "broker:3"}}], 8, 1)
    assert "2 of 6 partitions had no available leader" in report(case)[0]["partitions"]["text"]


def test_clients_lose_power_with_their_rack_and_return_with_it():
    fault = {"at": "5s", "crash": {"node": "rack:c", "machine": True, "restart_after": "50s"}}
    case = scenario([{"rack": "a"}, {"rack": "c", "commit": "auto"}], [fault], 120)
    found = stalls(case)
    assert max(lengths(found, "1", "producers")) < 35
    for role in ("producers", "consumers"):
        assert len(lengths(found, "2", role)) == 6 and all(49 < each < 62 for each in lengths(found, "2", role))
    assert "the clients there lose power too" in report(case)[1]


def test_a_link_delays_only_the_clients_that_it_names():
    links = [{"from": "clients:far", "to": "brokers", "both": True, "latency": "300ms"}]
    rows = table(scenario([{"name": "near"}, {"name": "far"}], [], 30, network={"links": links}), "clients")
    latency = {row["entry"]: int(row["latency_p50_ns"]) / SECOND for row in rows if row["role"] == "producers"}
    assert latency["near"] < 0.02 and latency["far"] >= 0.6


def test_the_impact_row_names_each_entry():
    fault = {"at": "5s", "cut": {"from": "clients:2", "to": "broker:1", "for": "5s"}}
    row = report(scenario([{"rack": "a"}, {"rack": "b"}], [fault], 30))[0]["producers"]["text"]
    assert "rack b: could not write to 2 of 6 partitions" in row and "rack a: no significant stall" in row


def test_a_rack_that_nothing_else_names_is_a_warning():
    pointer = "/workload/0/clients/rack"
    assert "the racks of the nodes are a, b, c" in warnings(scenario([{"rack": "A"}], []))[pointer]
    own_site = scenario([{"rack": "office"}], [{"at": "1s", "partition": {"isolate": "rack:office"}}], 5)
    assert pointer not in warnings(own_site)
    assert "isolates rack office from all other nodes" in report(own_site)[1]


def test_librdkafka_keeps_the_order_of_its_partitions_on_a_slow_link_only_in_some_runs():
    """A request takes 2.8 s. On Kafka 3.9.2, a partition waited for at most two in one trial, and three in another."""
    link = {"from": "*", "to": "broker:3", "both": True, "for": "35s", "latency": "700ms"}
    entries = [{"library": library, "consumers": 0, "every": "100ms"} for library in ("librdkafka", "java")]
    case = scenario(entries, [{"at": "3s", "bad_link": link}], 40)
    longest = [max(lengths(stalls(case, "--seed", str(seed)), "1", "producers")) for seed in range(1, 17)]
    assert {round(each / 2.8) for each in longest} == {2, 3}
