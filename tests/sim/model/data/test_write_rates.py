"""The rate of a clients entry fills the logs of its own partitions, and no others."""

import random

import pytest
from client_cases import MODES, SECOND
from scenario_cli import run

HOT = {"names": ["hot"], "partitions": 3, "replication": 3, "assignment": "1:2:3,2:3:1,3:1:2"}
CRASH = {"at": "10s", "crash": {"node": "broker:1", "restart_after": "30s"}}


def other(name, partitions, replicas):
    return {
        "names": [name],
        "partitions": partitions,
        "replication": 3,
        "assignment": ",".join([replicas] * partitions),
    }


def scenario(topics, entries, fault=CRASH, **more):
    return {
        "duration": "80s",
        "timer_phase": "fixed",
        "cluster": {"brokers": {"count": 6}, "topics": topics},
        "workload": [{"clients": {"producers": 1} | entry} for entry in entries],
        "faults": [fault],
    } | more


def catch_up(case):
    return run(case)["metrics"]["catch_up"] / SECOND


@pytest.mark.parametrize("seed", range(10))
def test_topics_on_other_brokers_do_not_change_a_catch_up(seed):
    rng = random.Random(seed)
    hot = {"topics": ["hot"], "rate": f"{rng.randint(15, 40)}MB/s", "acks": rng.choice(["1", "all"])}
    fault = CRASH | {"crash": CRASH["crash"] | {"machine": rng.random() < 0.5}}
    topics = [HOT] + [other(name, rng.randint(1, 60), "4:5:6") for name in ("idle", "busy")]
    rng.shuffle(topics)
    entries = [hot, {"topics": ["busy"], "rate": "20MB/s"}][: rng.randint(1, 2)]
    alone = catch_up(scenario([HOT], [hot], fault, coordination=MODES[seed % 2]))
    assert alone > 2
    assert catch_up(scenario(topics, entries, fault, coordination=MODES[seed % 2])) == pytest.approx(alone, abs=1)


@pytest.mark.parametrize("choice", [{"topics": ["hot"]}, {"partitions": 1}, {"partitions": 5}])
def test_idle_partitions_with_the_same_replicas_have_no_backlog(choice):
    """Broker 1 copies the whole rate from one leader, and loads its logs at once."""
    entry, stop = {"rate": "30MB/s"}, {"at": "10s", "stop": CRASH["crash"]}
    topics = [other("hot", 2, "2:3:1"), other("idle", 20, "2:3:1"), other("far", 9, "4:5:6")]
    alone = catch_up(scenario(topics[:1], [entry], stop))
    assert catch_up(scenario(topics, [entry | choice], stop)) == pytest.approx(alone, abs=1)


def test_a_broker_without_busy_partitions_has_nothing_to_copy():
    case = scenario([HOT, other("far", 3, "4:5:6")], [{"topics": ["far"], "rate": "60MB/s"}])
    assert run(case)["metrics"].get("catch_up", 0) < SECOND


def test_the_page_cache_fills_at_the_rate_of_its_own_partitions():
    stall = {"at": "5s", "stall_disk": {"node": "broker:1", "for": "30s"}}
    recovery = {"file_system": "xfs", "page_cache": "300MB"}
    case = scenario(
        [HOT, other("idle", 57, "4:5:6")], [{"topics": ["hot"], "rate": "30MB/s"}], stall, recovery=recovery
    )
    assert run(case)["availability"]["outages"][0]["from_ns"] == pytest.approx(15 * SECOND, abs=SECOND)
