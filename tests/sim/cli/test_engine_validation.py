"""The "engine" key and the engine options: what is accepted and what is refused. Nothing here starts an engine."""

from __future__ import annotations

import json

import pytest
from cli_process import BOTH, GOOD, SMALL, kraftsim

KAFKA = GOOD | {"engine": "kafka", "cluster": {"brokers": {"count": 1}}}
MIXED = GOOD | {"cluster": {"brokers": {"count": 1}, "nodes": {"controller:2": {"engine": "kafka-raft"}}}}
CONFIG = "/cluster/controllers/config/"
PRE_VOTE = "controller.quorum.pre.vote"


def configured(key: str, value: object, **more: object) -> dict:
    return KAFKA | {"cluster": {"controllers": {"config": {key: value}}}} | more


def with_fault(scenario: dict, kind: str, node: str, **more: object) -> dict:
    return scenario | {"faults": [{"at": "1s", kind: {"node": node} | more}]}


def with_cluster(scenario: dict, **more: object) -> dict:
    return scenario | {"cluster": scenario["cluster"] | more}


REFUSED = [
    (KAFKA | {"engine": "/bin/sh"}, "/engine", "expected one of native, kafka, kafka-raft"),
    (KAFKA | {"kafka": "3.8"}, "/kafka", "4.4.0), got 3.8"),
    (KAFKA | {"kafka": "4.1.9"}, "/kafka", "got 4.1.9"),
    (KAFKA | {"coordination": "zookeeper"}, "/coordination", 'got "zookeeper"'),
    (KAFKA | {"coordination": "migration"}, "/coordination", 'got "migration"'),
    (KAFKA | {"coordination": ["kraft", "migration"]}, "/coordination/1", 'got "migration"'),
    (MIXED | {"raft_paper": {"timeout": ["150ms", "300ms"]}}, "/raft_paper", "own election algorithm"),
    (
        with_cluster(KAFKA, nodes={"broker:1": {"engine": "kafka"}}) | {"kafka": "4.0"},
        "/cluster/nodes/broker:1/engine",
        "4.1.0 or later",
    ),
    (with_cluster(KAFKA, nodes={"controller:1": {"engine": "native"}}) | {"kafka": "4.0"}, "/kafka", "4.1 or later"),
    *(
        (with_cluster(KAFKA, nodes={"controller:2": {key: value}}), f"/cluster/nodes/controller:2/{key}", expected)
        for key, value, expected in [
            ("voters", "1@localhost:9093,2@b:9093,3@c:9093", "controller 2 has a loopback address for controller 1"),
            ("cluster_id", "other-AAAAAAAAAAAAAAAA", "controller 1 has another cluster ID than controller 2"),
        ]
    ),
    (configured(PRE_VOTE, 0), CONFIG + PRE_VOTE, "expected 1, the behaviour of Kafka 4.4.0, got 0"),
    (configured(PRE_VOTE, 1, kafka="3.9.2", engine="kafka-raft"), CONFIG + PRE_VOTE, "expected 0"),
    (configured("controller.periodic.tasks", 0), CONFIG + "controller.periodic.tasks", "not a Kafka key"),
    *(
        (configured(key, value, kafka=release), CONFIG + key, f"requires Kafka {since} or later")
        for key, value, release, since in [
            ("controller.quorum.auto.join.enable", True, "4.1.2", "4.2"),
            ("controller.quorum.fetch.max.bytes", 4096, "4.2", "4.3"),
            ("controller.quorum.fetch.snapshot.max.bytes", 4096, "4.2", "4.3"),
            ("eligible.leader.replicas.version", 1, "3.9", "4.0"),
        ]
    ),
    (
        with_cluster(KAFKA, nodes={"coordinator:3": {"config": {PRE_VOTE: 0}}}),
        "/cluster/nodes/coordinator:3/config/" + PRE_VOTE,
        "got 0",
    ),
    (
        KAFKA | {"kafka": "4.0.1", "workload": [{"finalize": {"at": "1s", "kraft_version": 1}}]},
        "/workload/0/finalize",
        "expected Kafka 4.1 or later",
    ),
    (with_fault(MIXED, "bit_rot", "controller:2"), "/faults/0/bit_rot", "can hit controller 2"),
    (with_fault(MIXED, "lost_write", "active_controller"), "/faults/0/lost_write", "can hit controller 2"),
    (with_fault(MIXED, "misdirected_write", "*"), "/faults/0/misdirected_write", "can hit controller 2"),
    (with_fault(with_cluster(KAFKA, combined=True), "bit_rot", "broker:any"), "/faults/0/bit_rot", "controller 1"),
    (
        with_fault(MIXED, "restart", "controller:any", config={PRE_VOTE: 0}),
        "/faults/0/restart",
        "got 0",
    ),
]
ACCEPTED = [
    KAFKA,
    MIXED | {"kafka": "3.9"},
    configured(PRE_VOTE, 1),
    configured(PRE_VOTE, 0, kafka="3.9.2"),
    configured("controller.periodic.tasks", 0, engine="kafka-raft"),
    configured("controller.quorum.auto.join.enable", True, kafka="4.2"),
    configured("controller.quorum.fetch.timeout.ms", 3000, kafka="3.9"),
    with_cluster(MIXED, nodes=MIXED["cluster"]["nodes"] | {"controller:1": {"config": {PRE_VOTE: 0}}}),
    KAFKA | {"kafka": "4.1", "workload": [{"finalize": {"at": "1s", "kraft_version": 1}}]},
    KAFKA | {"kafka": "4.1.1", "coordination": ["kraft", "zookeeper"]},
    with_fault(MIXED, "bit_rot", "controller:1"),
    with_fault(KAFKA, "bit_rot", "broker:any"),
    with_fault(KAFKA, "lying_fsync", "controller:1"),
    with_fault(KAFKA, "crash", "controller:1", wipe=True, restart_after="1s"),
]


def errors(*arguments) -> list[dict]:
    found = json.loads(kraftsim("check", *arguments, "--format", "json").stdout)
    return [each for each in found["diagnostics"] if each["severity"] == "error"]


@pytest.mark.parametrize(("scenario", "pointer", "message"), REFUSED)
def test_an_unsupported_value_is_reported_once_at_its_position(write, scenario, pointer, message):
    path = write(scenario)
    (error,) = errors(path)
    assert (error["path"], error["line"], error["pointer"]) == (str(path), 1, pointer)
    assert message in error["message"]


@pytest.mark.parametrize("scenario", ACCEPTED)
def test_a_supported_scenario_is_valid(write, scenario):
    assert errors(write(scenario)) == []


def test_the_limits_apply_only_to_a_kafka_engine(write):
    path = write(with_fault(GOOD, "bit_rot", "controller:1"))
    assert errors(path) == []
    assert [error["pointer"] for error in errors(path, "--engine", "kafka")] == ["/faults/0/bit_rot"]


def test_engine_native_overrides_every_controller(write):
    def result(scenario: dict, *options: str) -> dict:
        (run,) = json.loads(kraftsim("run", write(scenario), "--format", "json", *options).stdout)["runs"]
        return run

    plain = result(with_cluster(GOOD, brokers={"count": 1}))
    overridden = result(MIXED | {"engine": "kafka"}, "--engine", "native")
    assert overridden["digest"] == plain["digest"]
    assert (overridden["engine"], overridden["controller_engines"], overridden["known_bugs"]) == ("native", {}, [])


def test_a_saved_file_drops_the_engines_that_its_run_did_not_use(write):
    path = write(
        with_cluster(KAFKA, nodes={"coordinator:2": {"engine": "kafka-raft"}})
        | {"coordination": ["kraft", "zookeeper"], "kafka": "4.1.1"}
    )
    native = json.loads(kraftsim("materialise", path, "--engine", "native", "--coordination", "kraft").stdout)
    assert (native["engine"], native["kafka"], native["cluster"]["nodes"]) == ("native", "4.1.1", {"coordinator:2": {}})
    zookeeper = json.loads(kraftsim("materialise", path, "--coordination", "zookeeper").stdout)
    assert "kafka" not in zookeeper and errors(write(zookeeper)) == []


def test_zookeeper_mode_stays_native_with_a_warning():
    done = kraftsim("check", BOTH, "--engine", "kafka", "--kafka", "4.1.1")
    assert done.returncode == 0
    assert "warning: /coordination/1: the engine applies only to KRaft" in done.stderr


@pytest.mark.parametrize(
    ("arguments", "code", "message"),
    [
        (
            ["run", SMALL, "--engine", "mixed"],
            2,
            "--engine: expected one of native|kafka|kafka-raft|kafka-full, got 'mixed'",
        ),
        (["run", SMALL, "--kafka", "banana"], 2, "--kafka: expected a release"),
        (["run", SMALL, "--engine", "kafka", "--kafka", "3.6"], 2, "that the Kafka engine supports"),
        (["run", SMALL, "--engine", "kafka", "--set", "/engine=native"], 2, "got both"),
        (["sweep", SMALL, "--engine", "kafka", "--grid", "/engine=native,kafka"], 2, "got both"),
        (["run", BOTH, "--engine", "kafka", "--coordination", "zookeeper"], 2, "ZooKeeper mode has no Kafka engine"),
        (["sweep", BOTH, "--engine", "kafka", "--coordination", "zookeeper"], 2, "ZooKeeper mode has no Kafka engine"),
        (["run", BOTH, "--engine", "kafka", "--coordination", "migration"], 3, "--engine kafka: error: /engine"),
        (["swarm", "--engine", "kafka", "--coordination", "zookeeper"], 2, "kraft"),
        (["swarm", "--engine", "mixed", "--kafka", "3.6"], 2, "3.6"),
        (["run", SMALL, "--kafka-log", "-"], 2, "every node is native"),
        (["run", SMALL, "--engine", "kafka", "--kafka-log-level", "debug"], 2, "expected --kafka-log FILE"),
        (["run", SMALL, "--kafka-log", "-", "--kafka-log-level", "off"], 2, "error|warn|info|debug|trace, got 'off'"),
    ],
)
def test_options_that_cannot_take_effect_are_refused(arguments, code, message):
    done = kraftsim(*arguments)
    assert (done.returncode, done.stdout) == (code, "") and message in done.stderr, done.stderr


def test_the_known_bugs_name_scenarios_that_the_engine_accepts():
    bugs = json.loads(kraftsim("list", "kafka-bugs", "--format", "json").stdout)
    assert {"stale_voter_set": "yes", "KAFKA-19605": "no"}.items() <= {
        bug["name"]: bug["affects_safety"] for bug in bugs
    }.items()
    assert errors(*(bug["scenario"] for bug in bugs if bug["scenario"].startswith("kafka_")), "--engine", "kafka") == []
