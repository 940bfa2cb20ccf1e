"""A migration in which the KRaft controller's writes to ZooKeeper, and so its requests to brokers, are held up."""

import json
import random

import pytest
from scenario_cli import ROOT, on_scenario, run
from seed_search import first_run

SECOND = 1_000_000_000
ENSEMBLE = ["zookeeper:1", "zookeeper:2", "zookeeper:3"]


def with_rollback(**changes):
    return json.loads((ROOT / "scenarios/operation_migration_kraft_brokers.json").read_text()) | changes


def events(result, kind):
    return [entry for entry in result["timeline"] if entry["kind"] == kind]


def stalled_after_registration(scenario, seed, seconds):
    """Stalls ZooKeeper when the first broker has registered there again. Returns that scenario and the stall's end."""
    registered = None
    has_restarted = False
    for line in on_scenario("run", scenario, "--seed", seed, "--trace", "-").splitlines():
        has_restarted = has_restarted or "broker 1 restarts in ZooKeeper mode with migration still enabled" in line
        if has_restarted and "101->" in line and "BrokerRegistration(" in line:
            registered = int(float(line.split("s ")[0]) * SECOND)
            break
    assert registered is not None
    stall = {"at": f"{registered}ns", "stall_disk": {"node": ENSEMBLE, "for": f"{seconds}s"}}
    return scenario | {"faults": [stall]}, registered + seconds * SECOND


@pytest.mark.parametrize("case", range(4))
def test_a_restarted_broker_rejoins_the_isr_only_after_a_request_of_the_controller(case):
    seed = str(case + 1)
    scenario, end = stalled_after_registration(with_rollback(duration="70s"), seed, random.Random(case).randint(3, 5))
    trace = on_scenario("run", scenario, "--seed", seed, "--trace", "-").splitlines()
    start = int(scenario["faults"][0]["at"].removesuffix("ns"))
    times = [int(float(line.split("s ")[0]) * SECOND) for line in trace if "n101 note isr joined" in line]
    assert not [at for at in times if start < at < end]
    assert [at for at in times if end <= at < end + 5 * SECOND]


@pytest.mark.parametrize("seed", ["1", "2"])
def test_its_partitions_without_another_replica_are_unavailable_until_then(seed):
    scenario = with_rollback(duration="70s")
    scenario["cluster"]["topics"][0]["replication"] = 1
    scenario, end = stalled_after_registration(scenario, seed, 5)
    outages = events(run(scenario, "--seed", seed), "partitions_offline")
    assert any(entry["at_ns"] < end - 5 * SECOND and entry["at_ns"] + entry["duration_ns"] > end for entry in outages)


def test_a_broker_that_waits_for_its_metadata_is_not_called_fenced():
    scenario, end = stalled_after_registration(with_rollback(), "1", 10)
    report = " ".join(on_scenario("run", scenario | {"duration": f"{end - 5 * SECOND}ns"}, "--seed", "1").split())
    assert "broker 1 is registered, but without metadata" in report


def test_a_rollback_reports_the_partition_changes_that_zookeeper_missed():
    def stall(seed):
        # The follower that crashes leaves its ISRs while ZooKeeper cannot record that.
        scenario = with_rollback(duration="90s")
        scenario["migration"] |= {"last_step": "migrating_brokers", "roll_back": "20s"}
        in_dual_write = {"when": {"migration": "DUAL_WRITE"}}
        scenario["faults"] = [
            in_dual_write | {"at": "1s", "stall_disk": {"node": ENSEMBLE, "for": "28s"}},
            in_dual_write | {"at": "2s", "crash": {"node": "broker:2", "restart_after": "40s"}},
        ]
        return " ".join(on_scenario("run", scenario, "--seed", str(seed), "--verbose").split())

    report = first_run(stall, lambda text: "/controller and /migration are deleted" in text, 5)
    assert "including the leader or ISR of 2 partitions" in report
    assert "no metadata lost" not in report


@pytest.mark.parametrize("case", range(6))
def test_a_rollback_during_a_stall_loses_metadata_only_if_clients_changed_some(case):
    rng = random.Random(case)
    stall = {"node": ENSEMBLE, "for": "8s"}
    scenario = with_rollback(duration="90s")
    scenario["migration"] |= {"last_step": "migrating_brokers", "roll_back": "10s"}
    scenario["faults"] = [{"when": {"migration": "DUAL_WRITE"}, "at": f"{rng.randint(4, 7)}s", "stall_disk": stall}]
    changes = [{"administration": {"every": f"{rng.randint(100, 400)}ms"}}]
    for workload in ([], changes):
        result = run(scenario | {"workload": workload}, "--seed", str(case + 1))
        assert any("/controller and /migration are deleted" in entry["text"] for entry in result["timeline"])
        assert bool(events(result, "metadata_lost")) == bool(workload)


def test_an_isr_expansion_that_a_rollback_lost_needs_a_restart_of_the_leader():
    power_loss = {"at": "32s", "crash": {"node": "zookeeper:1", "restart_after": "27s", "machine": True}}

    def final_state(seed, *faults):
        scenario = with_rollback(duration="100s", faults=[power_loss, *faults])
        report = " ".join(on_scenario("run", scenario, "--seed", str(seed), "--verbose").split())
        return seed, report.partition("Final state:")[2].partition(" Details ")[0]

    seed, text = first_run(final_state, lambda found: "broker 2 is outside the ISR" in found[1], 30)
    assert "a restart of the partition leaders" in text
    assert "without another in-sync replica is offline" in text
    assert "cannot connect to controller" not in text
    restart = {"at": "70s", "crash": {"node": "broker:1", "restart_after": "2s"}}
    assert final_state(seed, restart)[1].startswith(" healthy")


@pytest.mark.parametrize("seed", range(1, 9))
def test_a_rollback_without_faults_loses_nothing(seed):
    result = run(with_rollback(duration="60s"), "--seed", str(seed))
    assert any("rollback is complete" in entry["text"] for entry in result["timeline"])
    assert not events(result, "metadata_lost")
