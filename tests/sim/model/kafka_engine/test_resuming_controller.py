"""A sole controller that resumes from a long pause runs its fence check in a race with the waiting heartbeats.

Kafka 4.4.0 fenced exactly one of three brokers after 14 of 24 pauses, and none after the others.
"""

import json
from collections import Counter

import pytest
from scenario_cli import on_scenario, samples


def fenced(seeds, **keys):
    scenario = {
        "duration": "30s",
        "cluster": {"controllers": {"count": 1}},
        "faults": [{"between": ["1s", "3s"], "pause": {"node": "controller:1", "for": "15s"}}],
    }
    [runs] = samples(scenario | keys, seeds, "brokers_fenced")
    return Counter(count for [count] in runs)


@pytest.mark.parametrize("engine", ["native", pytest.param("kafka", marks=pytest.mark.engine)])
def test_it_fences_one_broker_in_some_runs_and_none_in_the_others(engine, request):
    if engine == "kafka":
        request.getfixturevalue("kafka_engine")("4.4.0")
    counts = fenced(30, engine=engine, kafka="4.4.0")
    assert set(counts) == {0, 1} and 10 <= counts[1] <= 25


def test_before_kafka_4_it_fences_every_broker():
    assert fenced(5, kafka="3.9.2") == {3: 5}


@pytest.mark.engine
def test_a_request_that_is_queued_before_the_controller_resumes_violates_no_invariant(kafka_engine):
    kafka_engine("4.4.0")
    scenario = {
        "duration": "8s",
        "engine": "kafka",
        "kafka": "4.4.0",
        "cluster": {"controllers": {"count": 1}, "brokers": {"count": 2}},
        "workload": [{"create_topics": {"every": "1s"}}],
        "faults": [
            {"at": "1s", "pause": {"node": "controller:1", "for": "2600ms"}},
            {"between": ["1s", "3s"], "stop": {"node": "broker:1"}},
        ],
    }
    [swept] = json.loads(on_scenario("sweep", scenario, "--seeds", "1-12", "--format", "json"))["configurations"]
    assert (swept["runs"], swept["failed"]) == (12, 0), swept["failures"]
