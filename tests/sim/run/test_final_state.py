"""A result says what state the cluster is left in, and features follow the cluster's history."""

import json

import pytest
from degraded_cases import MIN_ISR, MODES, action, cluster, degraded, fault, generated, offline, timeline
from scenario_cli import kraftsim, on_scenario, run, table, warnings

ELR = "eligible.leader.replicas.version"


def features(result):
    return {row["feature"]: row["level"] for row in result["tables"]["final_features"]}


@pytest.mark.parametrize("seed", range(1000, 1060))
def test_every_output_agrees_on_a_degraded_end(seed):
    scenario = generated(seed) | {"expect": [{"verdict": "healthy"}]}
    result = run(scenario)
    items = degraded(result)
    is_short = any(
        len(row["isr"]) < len(row["replicas"]) or not row["leader"] for row in table(scenario, "final_partitions")
    )
    if is_short or any(row["state"] != "running" for row in result["tables"]["final_nodes"]):
        assert items
    statuses = {row["area"]: row["status"] for row in result["impact"]}
    assert (statuses.get("final_state") == "affected") == bool(items) == bool(result["metrics"]["degraded_at_end"])
    assert (result["expect"][0]["passed"] is False) == bool(items)
    assert ("observed degraded" in " ".join(on_scenario("run", scenario).split())) == bool(items)
    text = " ".join(on_scenario("run", scenario, "--verbose").split())
    assert all(f"waits for {item['waits_for']}" in text for item in items.values())


@pytest.mark.parametrize("mode", MODES)
def test_a_recovered_cluster_is_healthy(mode):
    scenario = cluster(mode, [fault(2, "crash", "broker:1", restart_after="30s")]) | {
        "expect": [{"verdict": "healthy"}]
    }
    assert run(scenario)["verdict"] == "passed"


def test_a_voter_that_rejoins_is_an_event():
    controllers = {"kraft_version": 1, "config": {"controller.quorum.auto.join.enable": True}}
    result = run(cluster(actions=[action(5, "remove_voter", controller=1)], controllers=controllers))
    assert "controller 1 adds itself to the voter set" in timeline(result)
    assert sum(row["voter"] for row in result["tables"]["final_nodes"]) == 3


def test_a_request_that_keeps_timing_out_is_named_with_its_setting():
    slow = {"from": "coordinators", "to": "broker:1", "latency": "3s"}
    items = degraded(run(cluster(faults=[{"at": "2s", "bad_link": slow}])))
    assert any("controller.quorum.request.timeout.ms" in (item["settings"] or "") for item in items.values())


def upgrade(key, *actions):
    scenario = cluster(
        actions=[*actions, action(10, "finalize", **{key: "4.4"})], min_isr=0, kafka="4.4", metadata_version="3.9"
    )
    scenario["cluster"]["brokers"]["config"] = {MIN_ISR: 2}
    return scenario


@pytest.mark.parametrize(("key", "level", "min_isr"), [("metadata_version", "0", "2"), ("release_version", "1", "1")])
def test_a_release_upgrade_lowers_a_minimum_that_only_brokers_set(key, level, min_isr):
    result = run(upgrade(key))
    assert (features(result)[ELR], features(result)["kraft.version"]) == (level, level)
    assert {row["min_isr"] for row in table(upgrade(key), "final_partitions")} == {min_isr}
    assert ("falls from 2 to 1" in timeline(result)) == (min_isr == "1")
    assert "lowers min.insync.replicas" in warnings(upgrade(key))[f"/workload/1/finalize/{key}"]


def test_the_printed_precaution_keeps_the_minimum():
    text = " ".join(on_scenario("assess", upgrade("release_version"), "--only", "crash", "--verbose").split())
    assert f"--entity-default --add-config {MIN_ISR}=2" in text
    scenario = upgrade("release_version", action(5, "alter_config", config={MIN_ISR: 2}))
    assert {row["min_isr"] for row in table(scenario, "final_partitions")} == {"2"} and not warnings(scenario)


def test_an_assumed_feature_is_stated_only_if_it_matters():
    def is_assumed(scenario):
        return "assumed_feature" in [gap["mechanism"] for gap in run(scenario)["not_modelled"]]

    assert is_assumed(offline())
    assert not is_assumed(offline(controllers={"config": {ELR: 1}}))
    assert not is_assumed(cluster(faults=[fault(2, "crash", "broker:1")]))


STRIMZI = """apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: shop}
spec: {kafka: {version: 4.1.1, metadataVersion: %s}}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata: {name: all}
spec: {replicas: 3, roles: [controller, broker]}
"""
FEATURE = "Feature: {}\tSupportedMinVersion: 0\tSupportedMaxVersion: 1\tFinalizedVersionLevel: {}\tEpoch: 7\n"


@pytest.mark.parametrize(
    ("version", "described", "expected"),
    [
        ("3.9-IV0", {}, {"metadata.version": "3.9-IV0", ELR: "0"}),
        ("4.1-IV1", {}, {ELR: "1"}),
        ("4.1-IV1", {ELR: 0, "kraft.version": 1}, {ELR: "0", "kraft.version": "1"}),
        ("4.1-IV1", {ELR: 1, "metadata.version": "4.0-IV3"}, {"metadata.version": "4.0-IV3", ELR: "1"}),
    ],
)
def test_an_import_reads_the_features(tmp_path, version, described, expected):
    (tmp_path / "kafka.yaml").write_text(STRIMZI % version)
    if described:
        (tmp_path / "features.txt").write_text("".join(FEATURE.format(*each) for each in described.items()))
    scenario = json.loads(kraftsim("import", *map(str, tmp_path.iterdir())))
    assert expected.items() <= features(run(scenario)).items()


def test_a_bad_feature_level_names_its_line(tmp_path):
    (tmp_path / "kafka.yaml").write_text(STRIMZI % "4.1")
    (tmp_path / "features.txt").write_text("\n" + FEATURE.format(ELR, "on"))
    with pytest.raises(AssertionError, match=r"features.txt:2: expected FinalizedVersionLevel.*found 'on'"):
        kraftsim("import", *map(str, tmp_path.iterdir()))


def test_a_short_timeline_keeps_its_kills():
    assert "is killed" not in kraftsim("run", "upgrade_rolling", "--verbose")
    hasty = [
        word for index in (3, 4, 5, 9, 10, 11) for word in ("--set", f"/faults/{index}/restart/restart_after=10ms")
    ]
    assert "is killed" in kraftsim("run", "upgrade_rolling", *hasty)
    assert kraftsim("run", "upgrade_rolling", *hasty, "--verbose").count("is killed") == 6


def test_a_migration_kills_a_broker_after_its_grace_period():
    scenario = cluster(
        "migration",
        seconds=150,
        supervision={"manager": "systemd", "grace": "1s"},
    )
    assert "is killed after failing to shut down" in timeline(run(scenario))
