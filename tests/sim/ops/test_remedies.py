"""Applies the printed remedies in simulation, and checks that every catalogued remedy has a recovery test.

A recovery test obtains the remedy with `printed_remedy("NAME")`, which fails unless kraftsim prints it with its
precondition. Remedies that a simulation cannot express are applied to real Kafka in tests/interop.
"""

from __future__ import annotations

import ast
import json
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
INTEROP = ("remedies", "migration_remedies")
ENABLE = "zookeeper.metadata.migration.enable"
CREATE = {"create_topics": {"every": "2s", "replication": 2, "keep": 3}}
DYNAMIC = {"controllers": {"kraft_version": 1}}
WIPE = {"at": "2s", "crash": {"node": "controller:1", "wipe": True, "restart_after": "2s"}}
REPLACE = [{"remove_voter": {"at": "20s", "controller": 1}}, {"add_voter": {"at": "25s", "controller": 1}}]


def applied_in(path: Path) -> set[str]:
    """The remedies named in functions that a test, or the script's main function, reaches."""
    definitions = {}
    for node in ast.parse(path.read_text()).body:
        if isinstance(node, ast.FunctionDef):
            definitions[node.name] = node
        elif isinstance(node, ast.Assign):
            definitions[ast.unparse(node.targets[0])] = node
    pending = [name for name in definitions if name == "main" or name.startswith("test_")]
    names = set()
    while pending:
        for node in ast.walk(definitions.pop(pending.pop(), ast.Pass())):
            if isinstance(node, ast.Name):
                pending.append(node.id)
            elif isinstance(node, ast.Call) and ast.unparse(node.func).endswith("printed_remedy"):
                names.add(node.args[0].value)
    return names


def test_every_remedy_has_a_precondition_a_recovery_test_and_documentation():
    declared = re.search(r"enum class Remedy .*?};", (ROOT / "sim/model/spec/remedy.hpp").read_text(), re.DOTALL)[0]
    catalogue = dict(
        re.findall(
            r'case Remedy::(\w+):\s+return {\s*"([a-z-]+)",\s+"[^"]', (ROOT / "sim/model/spec/remedy.cpp").read_text()
        )
    )
    assert set(catalogue) == set(re.findall(r"(?m)^  (k\w+),", declared))
    tests = [Path(__file__), *(ROOT / f"tests/interop/{name}.py" for name in INTEROP)]
    tests += [ROOT / f"tests/sim/model/kraft/test_{name}.py" for name in ("upgrades", "static_voters")]
    tests += [ROOT / "tests/sim/analysis/explain/test_repairs.py"]
    assert sorted(set().union(*map(applied_in, tests))) == sorted(catalogue.values())
    assert set(re.findall(r"`([a-z-]+)`(?=,| \|)", (ROOT / "docs/validation.md").read_text())) >= set(
        catalogue.values()
    )


def test_the_recovery_tests_on_real_kafka_are_registered():
    assert set(INTEROP) <= set(re.findall(r"\w+", (ROOT / "CMakeLists.txt").read_text()))


def printed_remedy(name: str, output: str) -> str:
    text = " ".join(output.split())
    found = re.search(rf"\[{name}\], only if \w.*|only if: \w.* \[{name}\]", text)
    assert found, f"expected {name}, got: {text[:1000]}"
    return found[0]


@pytest.fixture
def run(cli, tmp_path):
    """The result of a scenario; "printed" has its warnings and its event narrative."""

    def simulate(*options: object, **scenario: object) -> dict:
        base = {"version": 1, "description": "d", "duration": "60s", "workload": [CREATE]}
        (tmp_path / "s.json").write_text(json.dumps(base | scenario))
        done = cli("run", "s.json", "--format", "json", *options)
        assert done.stdout, done.stderr
        result = json.loads(done.stdout)["runs"][0]
        return result | {"printed": "\n".join([done.stderr, *(entry["text"] for entry in result["timeline"])])}

    return simulate


def has_controller(result: dict) -> bool:
    """Whether an active controller can commit at the end."""
    tables = result["tables"]
    ended = all(span["to_ns"] is not None and span["to_ns"] < result["ended_ns"] for span in tables["unavailable"])
    return ended and bool(tables["controllers"]) and tables["controllers"][-1]["to_ns"] is None


def recovered(result: dict) -> bool:
    return result["verdict"] == "passed" and has_controller(result) and result["metrics"]["operations_ok"] > 0


def crash(at: str, node: str, **more: object) -> dict:
    return {"at": at, "crash": {"node": node, **more}}


def test_a_replaced_voter_counts_again(run, cli, tmp_path):
    run("--log-dirs", "disks", cluster=DYNAMIC, faults=[WIPE], duration="15s")
    described = cli("quorum", "describe", *(tmp_path / "disks").iterdir()).stderr
    assert "remove-controller --controller-id 1 " in printed_remedy("replace-voter", described)
    faults = [WIPE, crash("35s", "controller:2")]
    assert not has_controller(run(cluster=DYNAMIC, faults=faults))
    assert recovered(run(cluster=DYNAMIC, faults=faults, workload=[CREATE, *REPLACE]))


def test_without_a_majority_a_voter_must_return_before_membership_changes(run):
    faults = [WIPE, crash("10s", "controller:2")]
    stuck = run(cluster=DYNAMIC, faults=faults, workload=[CREATE, *REPLACE])
    assert not has_controller(stuck) and "[replace-voter]" not in stuck["printed"]
    remedy = printed_remedy("restore-majority", stuck["printed"])
    assert "restore controller 2, or start controller 1 on its previous disk" in remedy
    faults += [{"at": "15s", "start": {"node": "controller:2"}}, crash("40s", "controller:3")]
    assert recovered(run(cluster=DYNAMIC, faults=faults, workload=[CREATE, *REPLACE]))


def test_a_third_voter_lets_the_quorum_survive_a_failure(run):
    scenario = {
        "cluster": {"controllers": {"count": 2, "observers": 1, "kraft_version": 1}},
        "faults": [crash("20s", "controller:1")],
    }
    stuck = run(**scenario)
    assert not has_controller(stuck)
    printed_remedy("add-voter", stuck["printed"])
    assert recovered(run(**scenario, workload=[CREATE, {"add_voter": {"at": "5s", "controller": 3}}]))


def test_growing_a_static_quorum_has_a_diagnosis_and_no_remedy(run):
    cluster = {
        "controllers": {"count": 2, "observers": 1},
        "nodes": {"controller:3": {"voters": "1@a:9093,2@b:9093,3@c:9093"}},
    }
    printed = run(kafka="3.6", cluster=cluster, duration="5s")["printed"]
    assert "only observes" in printed and "refuses to start" in printed and "quorum-state" in printed
    assert "kafka.apache.org" in printed and "fix [" not in printed


def test_smaller_requests_keep_the_controller_active(run):
    def throttle(topics: int) -> dict:
        load = {"administration": {"every": "5s", "throttle_bytes": 90000}}
        return run(cluster={"topics": [{"count": topics}]}, workload=[CREATE, load], duration="14s")

    large, small = throttle(100), throttle(10)
    printed_remedy("split-request", large["printed"])
    assert len(large["tables"]["controllers"]) > 1
    assert recovered(small) and len(small["tables"]["controllers"]) == 1


FAR = {"network": {"latency": "50ms"}}
FAILOVER = {"faults": [crash("5s", "coordinator:leader", restart_after="20s")]}
SLOW_SNAPSHOT = {"coordination": "zookeeper", "service": {"zookeeper.snapshot_write": "500ms"}}


@pytest.mark.parametrize(
    ("role", "key", "value", "scenario"),
    [
        ("controllers", "controller.quorum.fetch.timeout.ms", 200, {"duration": "10s"}),
        ("controllers", "controller.quorum.election.timeout.ms", 40, FAR | FAILOVER),
        ("controllers", "controller.quorum.request.timeout.ms", 80, FAR | FAILOVER),
        ("brokers", "broker.heartbeat.interval.ms", 12000, {}),
        ("brokers", "broker.heartbeat.interval.ms", 40, FAR),
        ("zookeeper", "initLimit", 1, SLOW_SNAPSHOT | FAILOVER | {"workload": [{"create_topics": {"every": "20s"}}]}),
    ],
)
def test_the_recommended_timeout_stabilises_the_cluster(run, role, key, value, scenario):
    def is_stable(result: dict) -> bool:
        tables = result["tables"]
        return recovered(result) and not tables["fencings"] and len(tables["controllers"]) <= 2

    broken = run(cluster={role: {"config": {key: value}}}, **scenario)
    assert not is_stable(broken)
    nodes = "ZooKeeper servers" if role == "zookeeper" else role
    advised = re.search(rf"set {key}=(\d+) on the {nodes}", printed_remedy("set-timeout", broken["printed"]))[1]
    fixed = run(cluster={role: {"config": {key: int(advised)}}}, **scenario)
    assert is_stable(fixed) and "[set-timeout]" not in fixed["printed"]


MIGRATION = {
    "coordination": "migration",
    "cluster": {"topics": [{"count": 2, "partitions": 3, "replication": 3}]},
    "duration": "150s",
}


@pytest.fixture
def plan(cli):
    return cli("plan", "migration", "migration_plain", "--no-runs", "--static-quorum", "--format", "markdown").stdout


def copies(result: dict) -> int:
    return sum(span["state"] == "ZK_MIGRATION" for span in result["tables"]["migration"])


def test_a_controller_restarted_with_migration_enabled_unblocks_the_migration(run, plan):
    printed_remedy("enable-migration", plan)
    faults = [
        {"at": at, "restart": {"node": "controller:3", "config": {ENABLE: value}, "restart_after": "2s"}}
        for at, value in (("7s", 0), ("50s", 1))
    ]
    scenario = MIGRATION | {"migration": {"last_step": "migrating_brokers"}, "duration": "90s"}
    assert copies(run(**scenario, faults=faults[:1])) == 0
    fixed = run(**scenario, faults=faults)
    assert recovered(fixed) and fixed["tables"]["migration"][-1]["state"] == "DUAL_WRITE"


def test_killing_a_controller_that_hangs_in_shutdown_completes_the_migration(run, plan):
    def down_spans(result: dict) -> list[dict]:
        return [span for span in result["tables"]["processes"] if span["state"] == "down"]

    printed_remedy("kill-stuck-controller", plan)
    scenario = MIGRATION | {"duration": "200s"}
    last = max(down_spans(run(**scenario)), key=lambda span: span["from_ns"])  # the active controller's restart
    node, at = last["node"].replace(" ", ":"), last["from_ns"] // 10**6 - 1
    hang = {"at": f"{at}ms", "pause": {"node": node, "for": "1h"}}
    stuck = run(**scenario, faults=[hang])
    assert not any(span["from_ns"] >= last["from_ns"] for span in down_spans(stuck))
    fixed = run(**scenario, faults=[hang, crash(f"{at + 30000}ms", node, restart_after="2s")])
    assert recovered(fixed) and "is complete" in fixed["summary"] and "is complete" not in stuck["summary"]


def rolls_back_and_migrates_again(run, last_step: str) -> None:
    migration = {"last_step": last_step, "roll_back": "5s", "delete_controller": "2s"}
    back = run(**MIGRATION | {"duration": "200s"}, migration=migration)
    assert recovered(back) and back["tables"]["controllers"][-1]["controller"].startswith("broker")
    again = run(**MIGRATION | {"duration": "260s"}, migration=migration | {"again": "5s"})
    assert recovered(again) and copies(again) == copies(back) + 1


def test_rollback_before_the_copy(run, plan):
    printed_remedy("roll-back-before-copy", plan)
    rolls_back_and_migrates_again(run, "controllers")


def test_rollback_from_dual_write(run, plan):
    printed_remedy("roll-back-dual-write", plan)
    rolls_back_and_migrates_again(run, "migrating_brokers")


def test_rollback_from_kraft_brokers(run, plan):
    printed_remedy("roll-back-kraft-brokers", plan)
    rolls_back_and_migrates_again(run, "kraft_brokers")
