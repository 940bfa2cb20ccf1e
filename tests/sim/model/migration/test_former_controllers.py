"""KRaft controllers that a failover or a rollback has replaced."""

import json
import random
import re
from pathlib import Path

import pytest
from scenario_cli import NO_DATA, ROOT, on_scenario, run, table
from seed_search import first_run

RETRYING = Path(__file__).with_name("former_controller_reaches_restarted_broker.json")
OVERWRITTEN = ROOT / "scenarios/migration_znode_overwritten.json"


def load(path):
    scenario = NO_DATA | json.loads(path.read_text())
    return scenario, scenario.pop("replay")["seed"]


@pytest.mark.parametrize("case", range(6))
def test_deprovisioned_controllers_do_not_return(case):
    rng = random.Random(case)
    scenario = json.loads((ROOT / "tests/corpus/deprovisioned_controllers_restart.json").read_text())
    scenario["faults"][0]["crash"]["restart_after"] = f"{rng.randint(7, 25)}s"
    seed = str(case + 1)
    result = run(scenario | {"duration": "1m"}, "--seed", seed)
    assert result["verdict"] == "passed", result["detail"]
    assert any("exits: deprovisioned" in entry["text"] for entry in result["timeline"])
    (deprovisioned,) = [entry for entry in result["timeline"] if "controllers are deprovisioned" in entry["text"]]
    states = table(scenario | {"duration": "1m"}, "migration", "--seed", seed)
    assert max(int(row["from_ns"]) for row in states) < deprovisioned["at_ns"]


def first_that_does_not_pass(path):
    scenario = json.loads(path.read_text())
    return first_run(lambda seed: run(scenario, "--seed", str(seed)), lambda result: result["verdict"] != "passed", 20)


def test_a_registered_broker_rejects_a_request_for_its_earlier_registration():
    scenario = NO_DATA | json.loads(RETRYING.read_text())
    scenario["faults"][-1]["bad_link"] = {"from": "controller:3", "to": "broker:1", "latency": "1s"}

    def trace(seed):
        assert run(scenario, "--seed", str(seed))["verdict"] == "passed"
        return on_scenario("run", scenario, "--seed", str(seed), "--trace", "-")

    first_run(trace, lambda text: "request=LeaderAndIsr error=STALE_BROKER_EPOCH" in text, 10)


def test_appends_in_an_outdated_leader_epoch_are_not_modelled():
    result = first_that_does_not_pass(RETRYING)
    assert result["verdict"] == "inconclusive"
    assert result["detail"].startswith("not modelled: broker 1 restarted")


@pytest.mark.parametrize("seed", range(1, 5))
def test_a_former_controller_that_overwrites_migration_is_named_as_the_cause(seed):
    result = run(json.loads(OVERWRITTEN.read_text()), "--seed", str(seed))
    assert (result["verdict"], result["invariant"]) == ("failed", "ZookeeperCatchesUp")
    assert result["detail"].endswith("(known Kafka bug migration_znode_overwritten)")
    (stall,) = [entry["text"] for entry in result["timeline"] if entry["kind"] == "zookeeper_writes_failed"]
    assert "a former controller overwrote /migration" in stall
    assert "kraft_metadata_offset in /migration is positive" in stall


def test_a_rollback_to_outdated_leader_epochs_is_not_modelled():
    result = first_that_does_not_pass(Path(__file__).with_name("rollback_to_outdated_zookeeper.json"))
    assert result["verdict"] == "inconclusive" and "ZooKeeper had missed updates" in result["detail"]


@pytest.mark.parametrize("server", [1, 2, 3])
def test_the_operator_repeats_a_deletion_that_an_expired_session_lost(server):
    scenario = json.loads((ROOT / "scenarios/operation_migration_dual_write.json").read_text())
    isolate = {"at": "5s", "partition": {"isolate": f"zookeeper:{server}", "for": "27s"}}
    result = run(scenario | {"duration": "100s", "faults": [isolate]})
    assert any("rollback is complete" in entry["text"] for entry in result["timeline"])


@pytest.mark.parametrize("seed", ["1", "2", "3"])
def test_a_failover_before_the_copy_is_recorded_needs_a_rollback(seed):
    scenario = json.loads((ROOT / "scenarios/operation_migration_dual_write.json").read_text()) | {"duration": "60s"}
    trace = on_scenario("run", scenario, "--seed", seed, "--trace", "-")
    record = re.search(r"^([\d.]+)s .* message (\d)->\d+ request \S+ set /migration v\d+ .* offset=[1-9]", trace, re.M)
    before_arrival = int(float(record[1]) * 1e6) - 1
    isolation = {"at": f"{before_arrival}us", "partition": {"isolate": f"controller:{record[2]}", "for": "30s"}}
    report = " ".join(on_scenario("run", scenario | {"faults": [isolation]}, "--seed", seed, "--verbose").split())
    assert "a complete copy that /migration does not record; every controller stays INACTIVE" in report
    assert "restart-active-controller" not in report
    assert f"controller {record[2]} exits: Aborting the ZK migration" in report
    assert "no controller is active; waits for a controller that can continue the migration" in report
