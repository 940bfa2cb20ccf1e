"""Producers, consumers and replica fetchers behave as Kafka's do, and their outages are measured correctly."""

from __future__ import annotations

import json

import pytest
from scenario_cli import on_scenario, run

KILL = {"at": "5s", "crash": {"node": "broker:1"}}
POWER_LOSS = {"at": "5s", "crash": {"node": "broker:1", "machine": True}}
STOP = {"at": "5s", "stop": {"node": "broker:1"}}
both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])


def scenario(*clients: dict, faults=(), brokers=None, topic=None, **more) -> dict:
    topics = [{"partitions": 3, "replication": 3} | (topic or {})]
    return {
        "duration": "45s",
        "cluster": {"brokers": {"config": brokers or {}}, "topics": topics},
        "workload": [{"clients": each} for each in clients],
        "faults": list(faults),
    } | more


def measured(of: dict) -> dict[str, float]:
    """The longest outages in seconds, and the numbers of records, over three seeds."""
    [configuration] = json.loads(on_scenario("sweep", of, "--seeds", "1-3", "--format", "json"))["configurations"]
    metrics = configuration["metrics"]
    outages = {what: (metrics[f"unavailable_{what}_longest"]["max"] or 0) / 1e9 for what in ("writing", "reading")}
    return outages | {what: metrics[f"records_{what}"]["max"] or 0 for what in ("lost", "failed")}


@both_modes
@pytest.mark.parametrize("every", ["20ms", "7s", "1h"])
@pytest.mark.parametrize("wait", [20, 501, 10000, 40000])
def test_no_outage_without_a_fault(mode, wait, every):
    clients = {"producers": 1, "consumers": 1, "every": every, "config": {"fetch.max.wait.ms": wait}}
    duration = "3s" if every == "20ms" else "35s"
    assert not any(measured(scenario(clients, coordination=mode, duration=duration)).values())


@both_modes
@pytest.mark.parametrize("producers", [0, 1])
@pytest.mark.parametrize("wait", [2000, 20000])
def test_the_fetch_wait_of_replicas_causes_no_outage(mode, wait, producers):
    clients = {"producers": producers, "consumers": 1}
    brokers = {"replica.fetch.wait.max.ms": wait}
    assert not any(measured(scenario(clients, brokers=brokers, coordination=mode, duration="20s")).values())


@both_modes
def test_the_high_watermark_stops_below_min_isr_since_3_7(mode):
    clients = {"producers": 1, "consumers": 1, "acks": "1"}
    below = scenario(clients, faults=[STOP], topic={"min_insync_replicas": 3}, coordination=mode)
    assert measured(below | {"kafka": "3.6"})["reading"] < 2
    assert measured(below | {"kafka": "3.7"})["reading"] > 35


@both_modes
def test_min_isr_is_capped_by_the_replication_factor_since_3_7(mode):
    single = scenario({"producers": 1}, topic={"replication": 1, "min_insync_replicas": 2}, coordination=mode)
    assert measured(single | {"kafka": "3.6"})["writing"] == 45
    assert measured(single | {"kafka": "3.7"})["writing"] == 0


def test_a_waiting_produce_survives_a_new_epoch_of_the_same_leader():
    def trace(broker):
        fault = {"at": "5s", "crash": {"node": f"broker:{broker}"}}
        of = scenario({"producers": 1}, faults=[fault], topic={"partitions": 1}, coordination="zookeeper")
        return on_scenario("run", of, "--trace", "-")

    responses = [line for broker in (1, 2, 3) for line in trace(broker).splitlines() if "Produce ok" in line]
    assert responses and not [line for line in responses if "NOT_LEADER_OR_FOLLOWER" in line]


def test_acks_0_producers_refresh_metadata_after_a_disconnect():
    assert 7 < measured(scenario({"producers": 1, "acks": "0"}, faults=[KILL]))["writing"] < 12


def test_a_broker_closes_the_connection_after_an_acks_0_error():
    cut = {"at": "5s", "partition": {"groups": [["broker:1"], ["coordinators"]], "for": "15s"}}
    assert 0 < measured(scenario({"producers": 1, "acks": "0"}, faults=[cut]))["writing"] < 2


def test_acks_0_producers_leave_a_silent_broker_when_their_metadata_expire():
    def writing(config):
        return measured(scenario({"producers": 1, "acks": "0", "config": config}, faults=[POWER_LOSS]))["writing"]

    assert writing({"request.timeout.ms": 2000}) > 39
    assert 7 < writing({"request.timeout.ms": 2000, "metadata.max.age.ms": 3000}) < 16


@pytest.mark.parametrize("seconds", [15, 30])
def test_clients_wait_out_their_request_timeout(seconds):
    clients = {"producers": 1, "consumers": 1, "config": {"request.timeout.ms": seconds * 1000}}
    result = measured(scenario(clients, faults=[POWER_LOSS]))
    assert [result["writing"], result["reading"]] == pytest.approx([seconds, seconds], abs=1)


def test_the_timeout_of_one_client_does_not_interrupt_another():
    quick = {"consumers": 1, "config": {"request.timeout.ms": 15000}}
    result = measured(scenario(quick, {"producers": 1}, faults=[POWER_LOSS]))
    assert [result["reading"], result["writing"]] == pytest.approx([15, 30], abs=1)


def test_clients_may_use_different_numbers_of_partitions():
    assert not any(measured(scenario({"producers": 1, "partitions": 1}, {"consumers": 1}, duration="2s")).values())


@pytest.mark.parametrize("every", ["100ms", "25s"])
def test_an_outage_outlasts_its_failed_records_and_ends_with_the_fault(every):
    clients = {"producers": 1, "every": every, "config": {"request.timeout.ms": 1000, "delivery.timeout.ms": 2000}}
    pause = {"at": "17500ms", "pause": {"node": "broker:1", "for": "6s"}}  # covers the write 25 s after the start
    result = measured(scenario(clients, faults=[pause]) | {"timer_phase": "fixed"})
    assert result["failed"] > 0 and result["lost"] == 0
    assert 2.5 < result["writing"] < 8


@pytest.mark.parametrize("fault", [KILL, POWER_LOSS])
def test_an_outage_is_observed_before_the_next_write_or_the_end_of_a_long_fetch(fault):
    clients = {"producers": 1, "consumers": 1, "every": "15s", "config": {"fetch.max.wait.ms": 25000}}
    result = measured(scenario(clients, faults=[fault], topic={"replication": 1}, duration="15s"))
    assert result["reading"] == pytest.approx(10, abs=0.5)
    assert 5 < result["writing"] < 10


REPLICATION_CUT = {"at": "1s", "partition": {"groups": [["broker:1"], ["broker:2"]]}}


@both_modes
@pytest.mark.parametrize(
    "key, changes",
    [
        ("request.timeout.ms", {"faults": [POWER_LOSS]}),
        ("min.insync.replicas", {"faults": [STOP], "topic": {"min_insync_replicas": 3}}),
        ("replica.lag.time.max.ms", {"faults": [REPLICATION_CUT], "brokers": {"replica.lag.time.max.ms": 5000}}),
    ],
)
def test_the_narrative_has_the_key_behind_an_outage(mode, key, changes):
    timeline = run(scenario({"producers": 1}, coordination=mode, **changes))["timeline"]
    assert key in {timeout["key"] for entry in timeline for timeout in entry["timeouts"]}
