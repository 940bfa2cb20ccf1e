"""Nodes with releases of their own, metadata.version and unregistration."""

from __future__ import annotations

import re

import pytest

NO_FAILED_CHANGE = [{"metric": "admin_changes_failed", "most": 0}]
CONTROLLERS = ["controller:1", "controller:2", "controller:3"]
BROKERS = ["broker:1", "broker:2", "broker:3"]


def restart(at: int, node: str, kafka: str, **more: object) -> dict:
    return {"at": f"{at}s", "restart": {"node": node, "kafka": kafka, "restart_after": "3s", **more}}


def upgrade(nodes: list[str], kafka: str) -> list[dict]:
    """One node every 5 s, from 5 s on."""
    return [restart(5 + 5 * index, node, kafka) for index, node in enumerate(nodes)]


def finalize(at: int, version: str) -> dict:
    return {"finalize": {"at": f"{at}s", "metadata_version": version}}


def test_a_removed_broker_blocks_the_upgrade_until_it_is_unregistered(simulate):
    scenario = {
        "kafka": "3.8",
        "duration": "50s",
        "cluster": {"brokers": {"count": 4}, "topics": [{"count": 4, "partitions": 6, "replication": 3}]},
        "faults": [{"at": "1s", "stop": {"node": "broker:4"}}, *upgrade(CONTROLLERS + BROKERS, "3.9")],
        "expect": NO_FAILED_CHANGE,
    }
    blocked = simulate(**scenario, workload=[finalize(45, "3.9")])
    cause = "broker 4 is down but still registered with support only up to 3.8-IV0"
    assert blocked.status == 1 and f"could not be set to 3.9, because {cause}" in blocked.result["summary"]
    assert f"(INVALID_UPDATE_VERSION): {cause}" in blocked.entries("admin_change")[0]
    assert "kafka-cluster.sh unregister" in blocked.printed_remedy("unregister-broker")

    fixed = simulate(**scenario, workload=[{"unregister": {"at": "42s", "broker": 4}}, finalize(45, "3.9")])
    assert fixed.status == 0
    assert [text.split(" (")[0] for text in fixed.entries("admin_change")] == [
        "broker 4 is unregistered",
        "metadata.version is set to 3.9",
    ]


def test_a_removed_controller_blocks_the_upgrade_until_it_registers_again(simulate):
    scenario = {
        "kafka": "3.9",
        "duration": "70s",
        "cluster": {"controllers": {"count": 4, "kraft_version": 1}},
        "workload": [{"remove_voter": {"at": "1s", "controller": 4}}, finalize(65, "4.0")],
        "expect": NO_FAILED_CHANGE,
    }
    faults = [{"at": "3s", "stop": {"node": "controller:4"}}, *upgrade(CONTROLLERS + BROKERS, "4.0")]
    blocked = simulate(**scenario, faults=faults)
    assert blocked.status == 1 and "controller 4 is down but still registered" in blocked.result["summary"]
    blocked.printed_remedy("reregister-controller")
    once = [restart(40, "controller:4", "4.0"), {"at": "55s", "stop": {"node": "controller:4"}}]
    assert simulate(**scenario, faults=faults + once).status == 0


def test_an_old_controller_is_checked_only_once_controllers_register(simulate):
    """Below 3.7-IV0 the upgrade succeeds, and the controller that was left out halts."""

    def without_controller_3(old: str):
        faults = [*upgrade(CONTROLLERS[:2] + BROKERS, "3.9"), restart(31, "controller:3", old)]
        return simulate(kafka=old, duration="50s", faults=faults, workload=[finalize(45, "3.9")])

    checked, unchecked = without_controller_3("3.7"), without_controller_3("3.6")
    assert "controller 3 is registered with support only up to 3.7-IV4" in checked.result["summary"]
    assert not checked.entries("incompatible_node")
    assert unchecked.entries("admin_change")[0].startswith("metadata.version is set to 3.9")
    assert unchecked.entries("incompatible_node")[0].startswith("controller 3 halts: Kafka 3.6 supports")


def test_a_downgrade_works_only_before_finalizing(simulate):
    faults = [
        *upgrade(CONTROLLERS + BROKERS, "3.9"),
        restart(45, "controller:1", "3.8"),
        restart(45, "broker:1", "3.8"),
    ]
    scenario = {"kafka": "3.8", "duration": "130s"}
    assert not simulate(**scenario, faults=faults).entries("process_ended")

    late = simulate(**scenario, faults=faults, workload=[finalize(42, "3.9")])
    cause = "Kafka 3.8 supports metadata.version only up to 3.8-IV0, but 3.9-IV0 is finalized"
    assert sorted(text.split(" (fix")[0] for text in late.entries("incompatible_node")) == [
        f"broker 1 cannot register (UNSUPPORTED_VERSION): {cause}",
        f"controller 1 halts: {cause}",
    ]
    controller, broker = late.entries("process_ended")
    assert "(metadata.version)" in controller and "(initial.broker.registration.timeout.ms)" in broker
    late.printed_remedy("restore-release")

    back = [restart(60, "controller:1", "3.9"), restart(60, "broker:1", "3.9")]
    failover = {"at": "80s", "crash": {"node": "controller:2"}}
    restored = simulate(**scenario, faults=[*faults, *back, failover], workload=[finalize(42, "3.9")])
    assert restored.has_controller and len(restored.entries("process_ended")) == 1


def test_kafka_4_needs_a_recent_metadata_version(simulate):
    scenario = {
        "kafka": "3.9",
        "cluster": {"combined": True, "metadata_version": "3.3-IV0"},
        "faults": [restart(10, "broker:1", "4.0")],
    }
    jump = simulate(**scenario)
    assert "only from 3.3-IV3, but 3.3-IV0 is finalized" in jump.entries("incompatible_node")[0]
    assert sorted(text.split(" exits")[0] for text in jump.entries("process_ended")) == ["broker 1", "controller 1"]
    assert "--metadata 3.3-IV3" in jump.printed_remedy("finalize-before-upgrade")
    prepared = simulate(**scenario, workload=[finalize(5, "3.3-IV3")])
    assert prepared.status == 0 and not prepared.entries("process_ended")


def test_an_upgrade_cannot_lower_the_level(simulate):
    assert (
        "cannot lower the finalized level, which is 4.3-IV0"
        in simulate(kafka="4.3", duration="5s", workload=[finalize(1, "4.1")]).result["summary"]
    )


def test_a_dynamic_quorum_needs_new_binaries_everywhere(simulate):
    scenario = {"kafka": "3.8", "duration": "50s", "workload": [{"finalize": {"at": "45s", "kraft_version": 1}}]}
    partial = simulate(**scenario, faults=upgrade(CONTROLLERS + BROKERS[:2], "4.1"), expect=NO_FAILED_CHANGE)
    assert partial.status == 1 and "broker 3 is registered with support only up to 0" in partial.result["summary"]
    complete = simulate(**scenario, faults=upgrade(CONTROLLERS + BROKERS, "4.1"), expect=NO_FAILED_CHANGE)
    assert complete.status == 0 and "do not apply" not in complete.warnings


@pytest.mark.parametrize(("other", "deposes"), [("4.1", False), ("3.9", True)])
def test_pre_vote_protects_the_leader_only_if_the_other_voters_have_it(simulate, other, deposes):
    nodes = {"controller:1": {"kafka": "4.1"}, "controller:2": {"kafka": other}, "controller:3": {"kafka": "4.1"}}
    faults = [
        {"at": "1s", "pause": {"node": "controller:2", "for": "6s"}},  # so that it is not the leader
        {"at": "15s", "cut": {"from": "controller:1", "to": "controller:3", "both": True, "for": "3s"}},
    ]
    outcome = simulate(kafka="4.1", duration="25s", cluster={"nodes": nodes}, faults=faults)
    changes = [term for term in outcome.result["tables"]["controllers"] if term["from_ns"] > 15e9]
    assert outcome.status == 0 and bool(changes) == deposes


@pytest.mark.parametrize(("explicit", "seconds"), [({}, 18), ({"zookeeper.session.timeout.ms": 6000}, 6)])
def test_a_new_release_brings_its_defaults_unless_a_key_is_set(simulate, explicit, seconds):
    faults = [restart(1, "broker:1", "2.5"), {"at": "15s", "pause": {"node": "broker:1", "for": "22s"}}]
    outcome = simulate(coordination="zookeeper", kafka="2.4", cluster={"brokers": {"config": explicit}}, faults=faults)
    assert f"after {seconds} s without a heartbeat" in outcome.entries("sessions_expired")[-1]


@pytest.mark.parametrize(("first", "has_elr"), [("3.9", False), ("4.1", True)])
def test_new_binaries_do_not_enable_eligible_leader_replicas(simulate, tmp_path, first, has_elr):
    faults = upgrade(CONTROLLERS + BROKERS, "4.2")
    outcome = simulate("--log-dirs", "d", kafka=first, duration="50s", faults=faults, workload=[finalize(45, "4.2")])
    assert outcome.entries("admin_change")[0].startswith("metadata.version is set to 4.2")
    log = b"".join(path.read_bytes() for path in (tmp_path / "d/controller-1").rglob("*.log"))
    assert log.count(b"metadata.version\x00\x1d") == 1
    assert (b"eligible.leader.replicas.version" in log) == has_elr


@pytest.mark.parametrize(
    ("scenario", "error"),
    [
        ({"faults": [restart(1, "broker:1", "4.1")]}, 'add "kafka" at the top level'),
        ({"kafka": "3.9", "faults": [restart(1, "broker:1", "3.2")]}, "production-ready only since"),
        ({"kafka": "3.9", "coordination": "zookeeper", "faults": [restart(1, "broker:1", "4.0")]}, "not support ZooK"),
        ({"kafka": "3.9", "coordination": "zookeeper", "workload": [finalize(1, "3.9")]}, 'coordination "kraft"'),
        ({"kafka": "3.9", "coordination": "migration", "faults": [restart(1, "broker:1", "3.9.2")]}, "one release"),
        ({"kafka": "4.1", "engine": "kafka", "faults": [restart(1, "broker:1", "4.2.9")]}, "engine supports"),
        ({"kafka": "3.9", "workload": [finalize(1, "3.10")]}, "expected one of"),
        ({"kafka": "3.9", "workload": [{"unregister": {"at": "1s", "broker": 4}}]}, "from 1 to 3, got 4"),
        ({"kafka": "3.8", "cluster": {"metadata_version": "3.9"}}, "but the cluster starts with 3.9-IV0"),
        (
            {
                "kafka": "3.9",
                "cluster": {
                    "combined": True,
                    "nodes": {"controller:1": {"kafka": "4.0"}, "broker:1": {"kafka": "4.1"}},
                },
            },
            "a combined node runs one release",
        ),
    ],
)
def test_what_would_not_be_simulated_is_refused(scenario_command, scenario, error):
    done = scenario_command("check", **scenario)
    assert done.returncode != 0 and re.search(r"s\.json:1:\d+", done.stderr) and error in done.stderr


def test_a_rolling_restart_finalizes_the_new_version(simulate):
    roll = {"rolling_restart": {"node": "*", "kafka": "4.1", "metadata_version": "4.1"}}
    outcome = simulate(kafka="3.9", duration="60s", faults=[roll], expect=NO_FAILED_CHANGE)
    assert outcome.status == 0 and outcome.entries("admin_change")[0].startswith("metadata.version is set to 4.1")


def test_explain_blames_the_downgrade(scenario_command):
    done = scenario_command(
        "explain", "--jobs", "1", kafka="4.1", duration="10s", faults=[restart(1, "controller:1", "3.9")]
    )
    assert done.returncode == 0 and "reconfigured with Kafka 3.9" in " ".join(done.stdout.split())


def test_a_broker_can_be_unregistered_while_it_has_the_only_replica(simulate):
    workload = [{"create_topics": {"every": "1s", "replication": 1}}, {"unregister": {"at": "5s", "broker": 1}}]
    outcome = simulate(
        kafka="3.9", duration="15s", cluster={"topics": [{"partitions": 3, "replication": 1}]}, workload=workload
    )
    assert outcome.result["verdict"] == "passed" and outcome.entries("partitions_offline")
