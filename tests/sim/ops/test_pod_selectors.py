"""A scheduling rule removes the placement condition only if it can select the pods and separates machines."""

import pytest
from sound_deployments import Confluent, Strimzi

HOST = "kubernetes.io/hostname"


def anti_affinity(selector, key=HOST):
    terms = [{"topologyKey": key, "labelSelector": selector}]
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": terms}}}


def spread(selector):
    constraint = {"topologyKey": HOST, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selector}
    return {"topologySpreadConstraints": [constraint]}


def strimzi(rule):
    files = Strimzi()
    files.pool["template"] = {"pod": rule | {"metadata": {"labels": {"team": "data"}}}}
    files.documents[0]["metadata"]["labels"]["tier"] = "gold"
    return files


def confluent(rule):
    files = Confluent()
    files.kafka["podTemplate"] = rule | {"labels": {"team": "data"}}
    return files


@pytest.fixture
def facts(imported, write):
    return lambda files: imported(write("kafka.yaml", files.text()))[0]["deployment"]


@pytest.mark.parametrize(
    ("deployment", "key", "value", "matches"),
    [
        (strimzi, "strimzi.io/cluster", "shop", True),
        (strimzi, "strimzi.io/cluster", "other", False),
        (strimzi, "strimzi.io/name", "shop-zookeeper", False),
        (strimzi, "strimzi.io/pool-name", "brokers", False),
        (strimzi, "app", "kafka", False),
        (strimzi, "team", "data", True),
        (strimzi, "tier", "gold", True),
        (confluent, "app", "shop", True),
        (confluent, "app", "quorum", False),
        (confluent, "team", "data", True),
    ],
)
def test_a_selector_of_other_pods_leaves_the_condition(deployment, key, value, matches, facts):
    expression = {"key": key, "operator": "In", "values": [value]}
    for rule in (anti_affinity({"matchExpressions": [expression]}), spread({"matchLabels": {key: value}})):
        assert ("share a machine" not in str(facts(deployment(rule)).get("conditions"))) == matches


@pytest.mark.parametrize("deployment", [strimzi, confluent])
@pytest.mark.parametrize("key", ["topology.kubernetes.io/region", "kubernetes.io/os"])
def test_an_anti_affinity_over_a_shared_label_withholds_a_pass(deployment, key, facts):
    files = deployment(anti_affinity({"matchLabels": {"team": "data"}}, key))
    assert "only one of the pods can be scheduled" in str(facts(files).get("weaknesses"))


def test_an_unknown_topology_key_leaves_the_condition(facts):
    files = strimzi(anti_affinity({"matchLabels": {"team": "data"}}, "hostname"))
    assert "share a machine" in str(facts(files).get("conditions"))
