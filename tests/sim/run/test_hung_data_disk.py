"""Appends to a stalled disk block at ext4's next commit, or when the page cache is full. The broker still leads."""

from __future__ import annotations

import pytest
from scenario_cli import entries, run

SECOND = 10**9
STALL = {"at": "5s", "stall_disk": {"node": "broker:2", "for": "70s"}}


def cluster(faults: list[dict], mode: str = "kraft", **members) -> dict:
    """Every broker replicates all 24 partitions, so it receives 24 MB/s and fills its page cache in 10 s."""
    return {
        "duration": "100s",
        "coordination": mode,
        "cluster": {"topics": [{"count": 4, "partitions": 6, "replication": 3, "min_insync_replicas": 2}]},
        "workload": [{"clients": {"producers": 1, "consumers": 1, "partitions": 6, "every": "500ms"}}],
        "recovery": {"page_cache": "240MB", "produce_rate": "24MB/s", "file_system": "xfs"},
        "faults": faults,
    } | members


def kinds(result: dict) -> set[str]:
    return {entry["kind"] for entry in result["timeline"]}


def gaps(result: dict) -> dict[str, str]:
    return {gap["mechanism"]: gap["text"] for gap in result["not_modelled"]}


def impact(result: dict, area: str) -> dict:
    return next(row for row in result["impact"] if row["area"] == area)


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_appends_block_on_a_broker_that_still_leads(mode):
    result = run(cluster([STALL], mode))
    assert result["verdict"] == "passed"
    [blocked] = entries(result, "appends_blocked")
    assert (blocked["at_ns"], blocked["duration_ns"]) == pytest.approx((15 * SECOND, 60 * SECOND), abs=1000)
    assert "full after 10 s (recovery.page_cache" in blocked["text"]
    assert "remains the leader of 8 partitions" in blocked["text"]
    assert "brokers_fenced" not in kinds(result)
    assert "data_disk" not in gaps(result)

    # It follows 16 partitions, of which clients use 4.
    shrunk = [entry for entry in entries(result, "isr_shrunk") if entry["text"].startswith("broker 2 ")]
    assert sum(entry["count"] for entry in shrunk) == 16
    assert all(44 * SECOND < entry["at_ns"] < 61 * SECOND for entry in shrunk)
    assert sum(entry["count"] for entry in entries(result, "isr_expanded")) >= 16

    waits = entries(result, "producers_stalled")
    assert max(entry["duration_ns"] for entry in waits) > 59 * SECOND
    assert not any(entry["lower_bound"] for entry in waits)


def test_a_short_stall_is_absorbed():
    result = run(cluster([{"at": "5s", "stall_disk": {"node": "broker:2", "for": "9s"}}], duration="30s"))
    assert "they would block within 10 s" in entries(result, "writes_cached")[0]["text"]
    assert "producers_stalled" not in [entry["kind"] for entry in result["timeline"]]
    assert impact(result, "producers")["status"] == "not_simulated"
    assert list(gaps(result)) == ["file_system_stall"]


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
@pytest.mark.parametrize("recovery", [{"produce_rate": "1MB/s"}, None])
def test_ext4_blocks_appends_at_its_next_commit(mode, recovery):
    stall = {"at": "5s", "stall_disk": {"node": "broker:2", "for": "12s"}}
    scenario = {key: value for key, value in cluster([stall], mode, duration="25s", recovery=recovery).items() if value}
    delays = []
    for seed in range(1, 13):
        result = run(scenario, "--seed", str(seed))
        [blocked] = entries(result, "appends_blocked")
        assert blocked["at_ns"] + blocked["duration_ns"] == 17 * SECOND
        assert "recovery.file_system: ext4" in blocked["text"] and not gaps(result)
        longest = max(entry["duration_ns"] for entry in entries(result, "producers_stalled"))
        assert longest == pytest.approx(blocked["duration_ns"], abs=0.6 * SECOND)
        delays.append(blocked["at_ns"] / SECOND - 5)
    assert 0 < min(delays) < 1.5 and 3.5 < max(delays) <= 5


def test_a_shutdown_that_ignores_the_stall_is_a_gap():
    def result(stop_at):
        stall = {"at": "1s", "stall_disk": {"node": "broker:2", "for": "10s"}}
        faults = [stall, {"at": stop_at, "stop": {"node": "broker:2"}}]
        return run(cluster(faults, "zookeeper", duration="20s", recovery={}))

    assert "the flush to a stalled disk" in gaps(result("7s"))["data_disk"]
    assert not gaps(result("12s"))


def test_a_slow_disk_that_stalls_blocks_for_the_journal():
    slow = {"at": "1s", "slow_disk": {"node": "broker:2", "bandwidth": "23MB/s", "for": "20s"}}
    result = run(cluster([slow, STALL], duration="15s"), "--set", "/recovery/file_system=ext4")
    assert "the journal's commit" in entries(result, "appends_blocked")[0]["text"]


def test_dirty_pages_carry_over_to_the_next_stall():
    """The disk writes back 24 MB/s more than the broker receives, so 1 s of rest makes room for 1 s of writes."""
    stalls = [{"at": at, "stall_disk": {"node": "broker:2", "for": "8s"}} for at in ("5s", "14s")]
    result = run(cluster(stalls, duration="30s", disk={"bandwidth": "48MB/s"}))
    assert entries(result, "appends_blocked")[0]["at_ns"] == pytest.approx(17 * SECOND, abs=1000)


def test_a_run_that_ends_while_the_cache_fills_rules_nothing_out():
    result = run(cluster([STALL], duration="12s"))
    assert impact(result, "producers")["status"] == "not_simulated"


def test_a_slow_disk_blocks_only_below_the_inbound_rate():
    def slowed(bandwidth: str) -> dict:
        fault = {"at": "5s", "slow_disk": {"node": "broker:2", "bandwidth": bandwidth, "for": "25s"}}
        return run(cluster([fault], duration="35s"))

    below = slowed("12MB/s")
    [blocked] = entries(below, "appends_blocked")
    assert blocked["at_ns"] == pytest.approx(25 * SECOND, abs=1000)
    assert "would still accept 50 % of the writes" in blocked["text"]
    assert "data_disk" not in gaps(below)
    above = slowed("30MB/s")
    assert "appends_blocked" not in kinds(above)
    assert "data_disk" not in gaps(above)


@pytest.mark.parametrize(("at", "is_unknown"), [("12s", True), ("60s", False)])
def test_a_power_loss_takes_an_unknown_backlog_of_a_slow_disk(at, is_unknown):
    slow = {"at": "5s", "slow_disk": {"node": "broker:2", "bandwidth": "12MB/s", "for": "10s"}}
    power_loss = {"at": at, "crash": {"node": "broker:2", "machine": True, "restart_after": "5s"}}
    assert ("writeback_backlog" in gaps(run(cluster([slow, power_loss])))) == is_unknown


@pytest.mark.parametrize(("at", "is_unknown"), [("12s", True), ("20s", False)])
def test_a_shutdown_on_a_stalled_disk_does_not_save_records_from_a_power_loss(at, is_unknown):
    faults = [
        {"at": "5s", "stall_disk": {"node": "broker:2", "for": "9s"}},
        {"at": "6s", "stop": {"node": "broker:2"}},
        {"at": at, "crash": {"node": "broker:2", "machine": True, "restart_after": "5s"}},
    ]
    assert ("writeback_backlog" in gaps(run(cluster(faults, duration="40s")))) == is_unknown
