"""`import` on each file of inputs/: the cluster that results, or the cause of the refusal."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

INPUTS = Path(__file__).parent / "inputs"


def kraft(controllers, brokers, **more):
    return {"mode": "kraft", "coordinators": controllers, "brokers": brokers, "combined": False, **more}


def combined(nodes, **more):
    return kraft(nodes, nodes, **more) | {"combined": True}


def zookeeper(servers, brokers, **more):
    return {"mode": "zookeeper", "coordinators": servers, "brokers": brokers, **more}


def outline(scenario):
    cluster = scenario["cluster"]
    mode = scenario.get("coordination", "kraft")
    coordinators = cluster["zookeeper" if mode == "zookeeper" else "controllers"]
    topics = cluster.get("topics", [])
    return {
        "mode": mode,
        "kafka": scenario.get("kafka"),
        "coordinators": coordinators["count"] + coordinators.get("observers", 0),
        "brokers": cluster["brokers"]["count"],
        "combined": cluster.get("combined", False),
        "topics": [(topic["count"], topic["partitions"], topic["replication"]) for topic in topics],
        **coordinators.get("config", {}),
        **cluster["brokers"].get("config", {}),
    }


DESCRIBED = [(1, 2, 3), (1, 4, 3)]
# The files, the expected part of the outline, and texts of the report.
CLUSTERS = [
    ("release-confluent-5.yaml", {"mode": "zookeeper", "kafka": "2.4"}, ["6000", "default of Kafka 2.4"]),
    ("release-scala-tag.yaml", {"mode": "zookeeper", "kafka": "2.3"}, ["6000", "default of Kafka 2.3"]),
    ("release-with-digest.yaml", {"kafka": "3.7"}, []),
    ("release-mirrored.yaml", {"kafka": "3.9"}, []),
    ("release-before-3.3.yaml", combined(3, kafka="3.3"), ["Kafka 3.2 is older"]),
    ("quoted-env/compose.yaml", combined(3, kafka="3.8") | {"broker.session.timeout.ms": 20000}, []),
    ("extends.yaml", combined(3), []),
    ("replicas.yaml", {"brokers": 4}, []),
    ("helper-service.yaml", {"brokers": 3}, []),
    ("zookeeper-brokers.yaml", zookeeper(1, 3, kafka="3.9"), []),
    ("zookeeper-brokers.yaml zookeeper.properties", zookeeper(5, 3, syncLimit=4), ["zookeeper.properties:1"]),
    ("broker.properties zookeeper.properties", zookeeper(5, 3, syncLimit=4), ["brokers is not specified"]),
    ("mid-migration.yaml", zookeeper(1, 3), ["migration to KRaft is under way"]),
    ("strimzi-foreign-pool.yaml", combined(3, topics=[]), []),
    ("strimzi-zookeeper-pools.yaml", zookeeper(5, 4), []),
    ("strimzi-zookeeper.yaml", zookeeper(3, 4), []),
    ("strimzi-zookeeper-report.yaml", {"mode": "zookeeper"}, []),
    (
        "strimzi-fragile.yaml",
        kraft(1, 3),
        ["ephemeral storage", "offsets.topic.replication.factor is 1 and min.insync"],
    ),
    ("statefulset.yaml", combined(5, kafka="3.8"), []),
    ("topics-describe.txt", kraft(3, 4, topics=DESCRIBED), ["assuming KRaft", "assuming three", "--out"]),
    ("topics-describe.txt broker.properties", zookeeper(1, 4, topics=DESCRIBED), []),
    ("topics-describe.txt zookeeper-brokers.yaml", zookeeper(1, 4, topics=DESCRIBED), ["broker 4"]),
    ("topics-describe.txt configs-describe.txt", kraft(3, 4, topics=DESCRIBED), []),
    ("configs-describe.txt", kraft(3, 3) | {"broker.heartbeat.interval.ms": 3000}, ["configs-describe.txt:4"]),
    ("confluent-operator.yaml", kraft(5, 6, kafka="3.8"), []),
    ("debezium.yaml", combined(1, kafka="4.0"), ["inferred from the image"]),
    ("other-service-env-file.yaml", combined(3), []),
    ("server.properties.broker1", zookeeper(1, 3), ["may stand for a service"]),
    ("secrets.properties", zookeeper(1, 3), ["may be secrets"]),
    ("pool.json", {"mode": "kraft"}, []),
]
WITH_PROBLEMS = {
    "topics-describe.txt zookeeper-brokers.yaml",
    "statefulset.yaml",
}  # the StatefulSet has no controller listener
REFUSALS = [
    ("two-clusters.yaml", "two-clusters.yaml"),
    ("empty-list.yaml", "empty-list.yaml"),
    ("zookeeper.properties", "zookeeper.properties"),
    ("trailing-comma.json", "trailing-comma.json:"),
    ("long-aliases.yaml", "long-aliases.yaml"),
]


@pytest.mark.parametrize(("files", "expected", "texts"), CLUSTERS, ids=[row[0] for row in CLUSTERS])
def test_the_cluster_is_imported_and_runs(cli, imported, tmp_path, files, expected, texts):
    scenario, report = imported(*(INPUTS / name for name in files.split()))
    found = outline(scenario)
    assert {key: found.get(key) for key in expected} == expected
    assert [text for text in texts if text not in report] == []
    assert "made-up" not in report + json.dumps(scenario)
    assert ("problem:" in report) == (files in WITH_PROBLEMS)
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    run = cli("run", "s.json", "--set", "/duration=12s")
    assert run.returncode == 0, run.stdout + run.stderr


@pytest.mark.parametrize(("name", "cause"), REFUSALS, ids=[row[0] for row in REFUSALS])
def test_the_refusal_names_its_cause(cli, name, cause):
    done = cli("import", INPUTS / name)
    assert (done.returncode, done.stdout) == (3, "")
    assert cause in done.stderr


def test_a_helper_service_is_listed_as_ignored(imported):
    _, report = imported(INPUTS / "helper-service.yaml")
    assert "service" in report.partition("\nIgnored\n")[2]


def test_an_input_is_not_replaced(cli, tmp_path):
    shutil.copy(INPUTS / "pool.json", tmp_path)
    done = cli("import", "pool.json", "--out", "pool.json")
    assert done.returncode != 0
    assert (tmp_path / "pool.json").read_bytes() == (INPUTS / "pool.json").read_bytes()


def test_a_snapshot_is_not_replaced_by_the_checkpoint(cli, tmp_path):
    assert cli("import", INPUTS / "topics-describe.txt", "--out", "prod.json").returncode == 0
    done = cli("import", "prod.checkpoint", "--out", "prod.json")
    assert done.returncode != 0
    assert "would overwrite the input" in done.stderr


def test_a_replaced_scenario_is_backed_up(cli, tmp_path):
    shutil.copy(INPUTS / "small.json", tmp_path)
    assert "small.json.1.bak" in cli("import", INPUTS / "pool.json", "--out", "small.json").stderr
    assert (tmp_path / "small.json.1.bak").read_bytes() == (INPUTS / "small.json").read_bytes()
