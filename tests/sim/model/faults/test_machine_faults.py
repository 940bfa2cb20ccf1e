"""Kills, stops and power losses act as they do on a Linux machine, also when they overlap."""

import random
import statistics

import pytest
from degraded_cases import MODES, fault
from scenario_cli import NO_DATA, run, samples

SECOND = 1e9
REPLICATED = {"topics": [{"partitions": 3, "replication": 3}]}
WRITES = [{"clients": {"producers": 1, "every": "100ms"}}]


def one_replica(mode, faults, seconds=70):
    """Ten records a second go to the only broker."""
    return {
        "coordination": mode,
        "duration": f"{seconds}s",
        "cluster": {"brokers": {"count": 1}, "topics": [{"partitions": 1, "replication": 1}]},
        "workload": WRITES,
        "faults": faults,
    }


def lost(scenario, seeds=8):
    [runs] = samples(scenario, seeds, "records_lost")
    return [records for [records] in runs]


def power_loss(at, node="broker:1", **keys):
    return fault(at, "crash", node, machine=True, **keys)


def starts(result):
    """The times at which brokers rejoin ISRs, in seconds."""
    return [each["at_ns"] / SECOND for each in result["timeline"] if each["kind"] == "isr_expanded"]


@pytest.mark.parametrize("mode", MODES)
def test_a_power_loss_takes_what_linux_has_not_written_back(mode):
    records = lost(one_replica(mode, [power_loss(40, restart_after="20s")]), seeds=40)
    assert min(records) < 70
    assert 280 < max(records) <= 351
    assert 130 < statistics.mean(records) < 220


@pytest.mark.parametrize("mode", MODES)
def test_a_kill_loses_no_records(mode):
    assert lost(one_replica(mode, [fault(40, "crash", "broker:1", restart_after="20s")])) == [0] * 8


@pytest.mark.parametrize("mode", MODES)
def test_a_power_loss_takes_the_page_cache_of_a_killed_process(mode):
    alone = lost(one_replica(mode, [power_loss(40, restart_after="20s")]))
    killed = lost(one_replica(mode, [fault(39.9, "crash", "broker:1"), power_loss(40, restart_after="20s")]))
    assert sum(alone) > 0
    assert killed == pytest.approx(alone, abs=2)


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("earlier", [fault(5, "crash", "broker:1"), fault(30, "stop", "broker:1")])
def test_a_power_loss_takes_nothing_that_was_written_back_or_synced(mode, earlier):
    assert lost(one_replica(mode, [earlier, power_loss(41, restart_after="20s")])) == [0] * 8


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    "earlier",
    [
        fault(5, "restart", "broker:1", restart_after="15s"),
        fault(5, "crash", "broker:1", restart_after="15s"),
        fault(5, "stop", "broker:1", restart_after="15s"),
        fault(5, "rolling_restart", "broker:1", downtime="15s"),
        fault(5, "fail_disk", "broker:1", error="eio_write", **{"for": "15s"}),
    ],
)
def test_no_restart_starts_a_machine_without_power(mode, earlier):
    scenario = {"coordination": mode, "cluster": REPLICATED, "workload": WRITES, "faults": [earlier, power_loss(12)]}
    scenario |= NO_DATA
    assert starts(run(scenario)) == []
    scenario["faults"][1] = power_loss(12, restart_after="30s")
    assert starts(run(scenario)) == [pytest.approx(44, abs=2)]


@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("at", [8, 15, 15.001])
@pytest.mark.parametrize("earlier", ["crash", "stop", "restart"])
def test_a_stop_is_not_undone_by_an_earlier_restart(mode, earlier, at):
    faults = [fault(5, earlier, "broker:1", restart_after="10s"), fault(at, "stop", "broker:1")]
    result = run({"coordination": mode, "faults": faults})
    assert "node_down" in [item["kind"] for item in result["tables"]["degraded"]]


@pytest.mark.parametrize("mode", MODES)
def test_a_stop_is_not_undone_by_the_repair_of_a_disk(mode):
    failure = fault(5, "fail_disk", "broker:1", error="eio_write", **{"for": "25s"})
    scenario = {"coordination": mode, "cluster": REPLICATED, "workload": WRITES}
    assert starts(run(scenario | {"faults": [failure]})) != []
    assert starts(run(scenario | {"faults": [failure, fault(12, "stop", "broker:1")]})) == []


@pytest.mark.parametrize("mode", MODES)
def test_a_wipe_erases_the_disk_of_a_stopped_broker(mode):
    faults = [fault(20, "stop", "broker:1"), fault(30, "crash", "broker:1", wipe=True), fault(35, "start", "broker:1")]
    assert min(lost(one_replica(mode, faults), seeds=2)) > 190


@pytest.mark.parametrize(("kind", "keys"), [("replace", {}), ("crash", {"wipe": True})])
def test_a_new_disk_has_the_same_verdict_whether_or_not_the_only_voter_was_down(kind, keys):
    scenario = {"duration": "8s", "cluster": {"controllers": {"count": 1}, "brokers": {"count": 0}}}
    wipe = fault(4, kind, "controller:1", restart_after="1s", **keys)
    running, down = (run(scenario | {"faults": [*first, wipe]}) for first in ([], [fault(2, "crash", "controller:1")]))
    assert (down["verdict"], down["invariant"]) == (running["verdict"], running["invariant"])


@pytest.mark.parametrize(("end", "is_migrated"), [({}, False), ({"restart_after": "20s"}, True)])
def test_a_migration_starts_no_controller_without_power(end, is_migrated):
    faults = [power_loss(0.001, ["controller:1", "controller:2"], **end)]
    result = run({"coordination": "migration", "duration": "4m", "cluster": REPLICATED, "faults": faults})
    assert result["summary"].startswith("the migration is complete") == is_migrated


@pytest.mark.parametrize("seed", range(12))
def test_a_kill_just_before_a_power_loss_never_improves_the_outcome(seed):
    dice = random.Random(seed)
    brokers = dice.randint(1, 3)
    at, down = dice.randint(10, 45), dice.choice([{}, {"restart_after": "20s"}, {"restart_after": "30s"}])
    node = "brokers" if down else f"broker:{dice.randint(1, brokers)}"
    scenario = {
        "coordination": MODES[seed % 2],
        "duration": "100s",
        "cluster": {"brokers": {"count": brokers}, "topics": [{"partitions": 1, "replication": brokers}]},
        "workload": WRITES,
    }
    kill = fault(at - 0.001, "crash", node, **dice.choice([{}, {"restart_after": "2s"}]))
    metrics = ("records_lost", "partitions_with_loss")
    alone = samples(scenario | {"faults": [power_loss(at, node, **down)]}, 4, *metrics)
    killed = samples(scenario | {"faults": [kill, power_loss(at, node, **down)]}, 4, *metrics)
    in_flight = (1, 0)  # the kill can prevent one acknowledgement
    for before, after, slack in zip(alone, killed, in_flight, strict=True):
        assert all(worse >= usual - slack for [usual], [worse] in zip(before, after, strict=True))
    assert starts(run(scenario | {"faults": [kill, power_loss(at, node)]})) == []


@pytest.mark.parametrize("mode", MODES)
def test_a_short_disk_stall_does_not_end_a_long_one(mode):
    stalls = [fault(1, "stall_disk", "coordinator:1", **{"for": length}) for length in ("20s", "1s")]
    stalls[1]["at"] = "2s"
    one = {"count": 1}
    scenario = {"coordination": mode, "cluster": {"controllers": one, "zookeeper": one, "brokers": one}}
    [alone] = samples(scenario | {"faults": stalls[:1]}, 2, "unavailable_controller_longest")
    [nested] = samples(scenario | {"faults": stalls}, 2, "unavailable_controller_longest")
    assert nested == alone
    assert all(outage >= 19 * SECOND for [outage] in nested)


@pytest.mark.parametrize(("target", "has_quorum"), [("minority", True), ("majority", False)])
def test_a_minority_and_a_majority_are_those_of_the_voters(target, has_quorum):
    controllers = {"count": 3, "observers": 2, "kraft_version": 1}
    scenario = {"duration": "30s", "cluster": {"controllers": controllers}, "faults": [fault(1, "crash", target)]}
    [outages] = samples(scenario, 20, "unavailable_controller_longest")
    assert [outage < 15 * SECOND for [outage] in outages] == [has_quorum] * 20
