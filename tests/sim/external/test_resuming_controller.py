"""A sole controller that resumes from a long pause runs its fence check in a race with the waiting heartbeats.

Kafka 4.4.0 fenced exactly one of three brokers after 14 of 24 pauses, and none after the others.
"""

from collections import Counter

import pytest
from scenario_cli import samples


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
