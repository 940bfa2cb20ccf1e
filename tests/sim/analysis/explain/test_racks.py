"""`explain` tries to spread the nodes of each role over the racks."""

import pytest
from explanations import SECOND, TOPICS, candidate, candidates, explain, set_options
from scenario_cli import run

SPREAD, CROWDED = {"racks": ["a", "b", "c"]}, {"racks": ["a", "a", "b"]}


def rack_fails(cluster, **keys):
    fault = {"at": "1s", "crash": {"node": "rack:a", "machine": True, "restart_after": "50s"}}
    return {"duration": "60s", "cluster": cluster, "faults": [fault]} | keys


def explained(scenario, *options):
    return explain(scenario, "--reruns", "6", "--forks", "0", *options)


@pytest.mark.parametrize(
    ("scenario", "racks"),
    [
        (rack_fails({"controllers": CROWDED, "brokers": SPREAD}), '/cluster/controllers/racks=["a","b","c"]'),
        (rack_fails({"controllers": CROWDED}), '/cluster/controllers/racks=["a","b","new-rack-1"]'),
        (
            rack_fails({"controllers": SPREAD, "nodes": {"controller:2": {"rack": "a"}}, "brokers": SPREAD}),
            '/cluster/controllers/racks=["a","c","b"]',
        ),
        (
            rack_fails({"combined": True, "controllers": CROWDED, "brokers": CROWDED}),
            '/cluster/controllers/racks=["a","b","new-rack-1"]',
        ),
        (
            rack_fails({"zookeeper": CROWDED, "brokers": {"racks": ["b", "c"]}}, coordination="zookeeper"),
            '/cluster/zookeeper/racks=["a","b","c"]',
        ),
    ],
)
def test_a_quorum_with_its_majority_in_one_rack_is_spread(scenario, racks):
    spread = candidate(explained(scenario), r"\.racks = a, a")
    assert (spread["finding"], spread["fix"], spread["settings"][0]) == ("necessary", True, racks)
    assert run(scenario, *set_options(spread["settings"]))["metrics"]["unavailable_controller_longest"] < 12 * SECOND


def test_brokers_are_spread_too():
    scenario = rack_fails({"controllers": SPREAD, "brokers": CROWDED, "topics": TOPICS})
    spread = candidate(explained(scenario), r"\.racks = ")
    assert (spread["fix"], spread["settings"]) == (True, ['/cluster/brokers/racks=["a","b","c"]'])


def test_an_even_placement_is_no_candidate():
    found = explained(rack_fails({"controllers": SPREAD, "brokers": SPREAD, "topics": TOPICS}))
    assert not [each for each in candidates(found) if ".racks" in each["text"]]
