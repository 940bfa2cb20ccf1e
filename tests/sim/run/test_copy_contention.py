"""A copy that saturates hardware that clients need makes their figures unknown. No other copy does."""

import random

import pytest
from scenario_cli import entries, run

TOPICS = {"partitions": 24, "replication": 3, "min_insync_replicas": 2}
NO_STALL = [{"metric": "unavailable_acks_all_longest", "max": {"below": "1s"}}]
LIMITS = {
    "network interface": {"recovery": {"network_bandwidth": "60MB/s"}},
    "disk": {"recovery": {"disk_bandwidth": "60MB/s", "page_cache": "500MB"}},
    "the link from": {"network": {"bandwidth": "20MB/s"}},
}


def contention(result: dict) -> str:
    return next((gap["text"] for gap in result["not_modelled"] if gap["mechanism"] == "copy_contention"), "")


def reassignment(limit: str, **action: str) -> dict:
    return {
        "duration": "20s",
        "cluster": {"brokers": {"count": 4}, "topics": [TOPICS | {"size": "40GB"}]},
        "workload": [
            {"clients": {"producers": 1, "every": "1s", "rate": "2MB/s"}},
            {"reassign": {"at": "3s", "from": 1, "to": 4} | action},
        ],
        "expect": NO_STALL,
    } | LIMITS[limit]


def restart(brokers: int, down: int, **recovery: str) -> dict:
    return {
        "duration": f"{down + 40}s",
        "skip_settled": True,
        "cluster": {"brokers": {"count": brokers}, "topics": [TOPICS | {"partitions": 20 * brokers}]},
        "recovery": recovery,
        "faults": [{"at": "3s", "stop": {"node": "broker:1", "restart_after": f"{down}s"}}],
    }


@pytest.mark.parametrize("limit", LIMITS)
def test_a_reassignment_at_the_limit_of_the_hardware_hides_the_impact_unless_it_is_throttled(limit):
    result = run(reassignment(limit))
    assert limit in contention(result) and result["verdict"] == "inconclusive"
    rows = {row["area"]: row["text"] for row in result["impact"]}
    assert rows["producers"].startswith("unknown") and rows["partitions"].startswith("unknown")
    throttled = run(reassignment(limit, throttle="10MB/s"))
    assert not contention(throttled) and throttled["verdict"] == "passed"


def test_a_restarted_broker_contends_if_it_saturates_its_interface():
    assert "network interface" in contention(run(restart(3, 20, produce_rate="30MB/s", network_bandwidth="1Gbit/s")))
    assert not contention(run(restart(3, 20, produce_rate="30MB/s")))


def test_a_copy_to_an_empty_broker_contends_although_that_broker_leads_nothing():
    case = reassignment("network interface")
    case["cluster"]["topics"] = [TOPICS | {"partitions": 3, "size": "40GB", "assignment": "1:2:3,2:3:1,3:1:2"}]
    assert "network interface" in contention(run(case))


@pytest.mark.parametrize("seed", range(4))
def test_a_restart_with_the_assumed_load_hides_nothing_although_the_disk_limits_it(seed):
    rng = random.Random(seed)
    result = run(restart(rng.randint(7, 9), rng.choice([300, 3600])), "--seed", str(seed))
    assert "its disk" in entries(result, "catch_up")[0]["text"]
    assert not contention(result)
