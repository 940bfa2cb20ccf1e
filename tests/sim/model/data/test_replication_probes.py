"""The availability of all partitions agrees with what a producer observes, with or without clients."""

import json
import random

import pytest
from client_cases import MODES, SECOND, scenario
from scenario_cli import on_scenario, run, samples

DERIVED, OBSERVED = "unavailable_acks_all_longest", "unavailable_writing_longest"
LINK = {"from": "broker:1", "to": "brokers", "both": True}


def impairment(rng):
    """One that the fetchers recover from before a follower could leave the ISR."""
    length = f"{rng.randint(4, 12)}s"
    return rng.choice(
        [
            {"cut": LINK | {"both": rng.random() < 0.5, "for": length}},
            {"flaky": LINK | {"down": f"{rng.randint(1, 4)}s", "up": f"{rng.randint(1, 5)}s", "for": length}},
            {"bad_link": LINK | {"latency": f"{rng.randint(200, 900)}ms", "for": length}},
            {"bad_link": LINK | {"loss": rng.choice([0.1, 0.2]), "for": length}},
            {"slow_disk": {"node": "broker:1", "write": f"{rng.randint(150, 300)}ms", "for": length}},
        ]
    )


def longest(case, *metrics):
    """For each metric, its value in seconds in each of a few runs."""
    return [[max(of_run) / SECOND for of_run in runs] for runs in samples(case, 5, *metrics)]


@pytest.mark.parametrize("seed", range(20))
def test_partitions_are_unavailable_as_long_as_a_producer_waits(seed):
    fault = impairment(random.Random(seed))
    case = scenario([{"consumers": 0}], [{"at": "3s"} | fault], 45, coordination=MODES[seed % 2])
    derived, observed = longest(case, DERIVED, OBSERVED)
    assert max(derived) > 0.2, fault
    # A producer's request waits for up to two fetches, and its connection for earlier requests.
    assert derived == pytest.approx(observed, abs=2), fault


@pytest.mark.parametrize("seed", range(20))
def test_a_light_client_does_not_change_the_availability(seed):
    fault = impairment(random.Random(seed))
    if "flaky" in fault or "loss" in fault.get("bad_link", {}):
        fault = {"cut": LINK | {"for": f"{random.Random(seed).choice([1, 2, 4, 5, 8, 10])}s"}}  # not a matter of chance
    case = scenario([{"consumers": 0}], [{"at": "3s"} | fault], 45, coordination=MODES[seed % 2])
    [with_client], [alone] = longest(case, DERIVED), longest(case | {"workload": []}, DERIVED)
    assert min(alone) > 0.2 and alone == pytest.approx(with_client, abs=1.5), fault


@pytest.mark.parametrize("clients", [[], [{}]])
def test_an_outage_lasts_until_the_next_retransmission(clients):
    [found] = longest(scenario(clients, [{"at": "3s", "cut": LINK | {"for": "8s"}}], 30), DERIVED)
    assert found == pytest.approx([13.5] * len(found), abs=0.5)


def test_the_outages_on_a_slow_link_do_not_add_up():
    case = scenario([], [{"at": "3s", "bad_link": LINK | {"latency": {"uniform": ["900ms", "1s"]}, "for": "20s"}}], 30)
    [found] = longest(case, DERIVED)
    assert found == pytest.approx([1.95] * len(found), abs=0.1)


@pytest.mark.parametrize("replication", [1, 3])
def test_a_slow_append_is_an_outage_from_the_start_of_its_fault(replication):
    fault = {"at": "5s", "slow_disk": {"node": "broker:1", "write": "3s", "for": "1s"}}
    outages = run(scenario([], [fault], 20, replication))["availability"]["outages"]
    assert min(outage["from_ns"] for outage in outages) == pytest.approx(5 * SECOND, rel=0.001)
    assert max(outage["longest_ns"] for outage in outages) == pytest.approx(3 * SECOND, rel=0.1)


def test_a_configured_link_counts_as_a_fault_does():
    expect = [{"metric": DERIVED, "max": {"below": "500ms"}}]
    for latency, verdict in (("20ms", "passed"), ("400ms", "failed")):
        case = scenario([], [], 10, network={"links": [LINK | {"latency": latency}]}, expect=expect)
        assert run(case)["verdict"] == verdict


def test_a_follower_that_rejoins_the_isr_is_not_awaited_on_its_old_connection():
    isolation = {"at": "3s", "partition": {"isolate": "broker:1", "for": "15s"}}
    outages = run(scenario([], [isolation], 60))["availability"]["outages"]
    assert outages and all(outage["to_ns"] < 15 * SECOND for outage in outages)


@pytest.mark.parametrize("fault", [{"cut": LINK}, {"slow_disk": {"node": "broker:1", "write": "1s", "for": "1s"}}])
def test_a_broker_can_crash_at_the_instant_at_which_it_is_impaired(fault):
    faults = [{"at": "1s", "crash": {"node": "broker:1", "restart_after": "1s"}}, {"at": "1s"} | fault]
    assert run(scenario([], faults, 5))["verdict"] == "passed"


def test_probing_ends_with_the_impairment():
    def events(faults, seconds):
        return run(scenario([], faults, seconds))["events"]

    cut = [{"at": "1s", "cut": LINK | {"for": "1s"}}]
    assert events(cut, 120) - events(cut, 20) == pytest.approx(events([], 120) - events([], 20), rel=0.02)


@pytest.mark.parametrize("stated, verdict", [({}, "failed"), ({"partitions": 24}, "passed")])
def test_clients_use_every_class_of_partitions(stated, verdict):
    stop = {"at": "1s", "stop": {"node": "broker:1", "restart_after": "10s"}}
    case = scenario([stated], [stop], 30, expect=[{"metric": OBSERVED, "max": {"below": "5s"}}])
    case["cluster"]["topics"] = [{"partitions": 30, "replication": 3}, {"partitions": 6, "replication": 1}]
    assert run(case)["verdict"] == verdict


def test_an_offsets_topic_between_two_classes_displaces_no_partition():
    case = scenario([{"commit": "auto"}], [{"at": "1s", "stop": {"node": "brokers", "restart_after": "5s"}}], 30)
    case["cluster"]["topics"] = [
        {"names": ["first"], "partitions": 30, "replication": 3},
        {"names": ["__consumer_offsets"], "partitions": 5, "replication": 3},
        {"names": ["last"], "partitions": 6, "replication": 1},
    ]
    assert run(case)["availability"]["producer_partitions"] == 24 + 5 + 3


def test_assess_reports_gray_failures_without_counting_them():
    def assess(*options):
        case = scenario([{}], [], 10)
        result = json.loads(
            on_scenario("assess", case, "--only", "slow_broker,lossy_link", "--format", "json", *options)
        )
        return result["verdict"], result["configurations"][0]["failures"]

    verdict, rows = assess()
    assert verdict == "passed" and not any(row["counts_towards_verdict"] for row in rows)
    assert {row["id"].split("/")[0] for row in rows} == {"slow_broker", "lossy_link"}
    assert "slow broker (not counted)" in on_scenario("assess", scenario([{}], [], 10), "--only", "slow_broker")
    assert assess("--fail-on-stalls", "--limit", "unavailable_acks_all_longest=200ms")[0] == "failed"
