"""A KRaft controller is unavailable while its commits are late, whatever delays them."""

import re

import pytest
from scenario_cli import entries, on_scenario, run

SECOND = 1_000_000_000
LIMIT = [{"metric": "unavailable_controller_longest", "max": {"below": "1s"}}]
VOTERS = ["controller:1", "controller:2", "controller:3"]
IDLE_INTERVAL = "metadata.max.idle.interval.ms"


def slow_disk(node, fsync, length="12s"):
    return {"at": "5s", "slow_disk": {"node": node, "fsync": fsync, "for": length}}


def scenario(*faults, config=None, count=3, **more):
    cluster = {"controllers": {"count": count, "config": config or {}}, "brokers": {"count": 3}}
    return {"duration": "40s", "cluster": cluster, "faults": list(faults), "expect": LIMIT} | more


def longest(result):
    return result["metrics"]["unavailable_controller_longest"] / SECOND


def gaps(result):
    return [gap["mechanism"] for gap in result["not_modelled"]]


def longest_commit_gap(case, seed):
    trace = on_scenario("run", case, "--seed", str(seed), "--quiet", "--trace", "-")
    first = {}
    for time, offset in re.findall(r"^([\d.]+)s \S+ n\d note .*committed hw=(\d+)", trace, re.MULTILINE):
        first.setdefault(int(offset), float(time))
    times = sorted(first.values())
    return max(later - earlier for earlier, later in zip(times, times[1:], strict=False))


def test_a_failover_after_a_slow_fsync_is_an_outage_of_that_fault():
    result = run(scenario(slow_disk("active_controller", "500ms")))
    assert result["verdict"] == "failed"
    [failover], [outage] = result["failovers"], entries(result, "controller_lost")
    assert outage["at_ns"] == 5 * SECOND
    assert outage["duration_ns"] == failover["phases"]["active"] > 2 * SECOND
    assert "are late" in outage["text"]
    assert outage["faults"] == [0]


@pytest.mark.parametrize("seed", [1, 2, 3])
@pytest.mark.parametrize(
    "case",
    [
        scenario(slow_disk("controller:1", "3s"), count=1),
        scenario(slow_disk(VOTERS, "700ms")),
        scenario({"at": "5s", "bad_link": {"from": VOTERS, "to": VOTERS, "latency": "700ms", "for": "12s"}}),
    ],
    ids=["only voter", "all disks", "all links"],
)
def test_the_outage_is_the_longest_time_without_a_commit(case, seed):
    result = run(case, "--seed", str(seed))
    assert longest(result) == pytest.approx(longest_commit_gap(case, seed), abs=0.55)
    assert result["verdict"] == "failed"
    assert gaps(result) == []


@pytest.mark.parametrize(
    "case",
    [
        scenario(slow_disk("follower:any", "5s")),
        scenario(slow_disk(VOTERS, "100ms")),
        scenario(config={IDLE_INTERVAL: 0}),
        scenario(config={IDLE_INTERVAL: 5000}),
        scenario(config={IDLE_INTERVAL: 1000, "controller.quorum.append.linger.ms": 800}),
        scenario(duration="1h", skip_settled=True),
    ],
)
def test_commits_that_are_on_time_are_no_outage(case):
    result = run(case)
    assert (result["verdict"], longest(result)) == ("passed", 0)


@pytest.mark.parametrize("fsync_ms", [300, 490, 560, 800])
def test_a_controller_is_available_while_slow_commits_follow_each_other_on_time(fsync_ms):
    case = scenario(slow_disk("coordinators", f"{fsync_ms}ms", "30s"))
    result = run(case, "--seed", "1")
    is_late = longest_commit_gap(case, 1) > 1.025  # the idle interval, the linger and the allowance
    assert (longest(result) > 0) == is_late == (fsync_ms > 500)
    assert (run(case | {"coordination": "zookeeper"})["verdict"] == "passed") == (not is_late)


def test_commits_that_overlap_are_slow_and_no_outage():
    case = scenario({"at": "10s", "slow_disk": {"node": "coordinators", "fsync": "490ms", "for": "5m"}}, duration="6m")
    case["cluster"] = {"topics": [{"partitions": 12, "replication": 3, "min_insync_replicas": 2}]}
    case["expect"] = [*LIMIT, {"metric": "commit_latency", "max": {"below": "1s"}}]
    result = run(case, "--seed", "1")
    assert [each["passed"] for each in result["expect"]] == [True, False]
    assert longest(result) == 0 and longest_commit_gap(case, 1) < 1.025


def test_late_commits_are_not_skipped():
    case = scenario(slow_disk("controller:1", "1500ms", "10m"), count=1, duration="11m")
    skipped, simulated = (run(case | {"skip_settled": skips})["metrics"] for skips in (True, False))
    assert skipped["unavailable_controller"] == pytest.approx(simulated["unavailable_controller"], rel=0.02)
    assert simulated["unavailable_controller"] > 500 * SECOND


@pytest.mark.parametrize("more", [{"coordination": "zookeeper"}, {"config": {IDLE_INTERVAL: 0}}])
def test_without_idle_writes_a_severely_slow_quorum_does_not_pass(more):
    result = run(scenario(slow_disk("coordinators", "1200ms"), **more))
    assert (result["verdict"], gaps(result)) == ("inconclusive", ["slow_commits"])
