"""`disk.size` limits the metadata log and its snapshots, as Kafka keeps them on disk."""

from __future__ import annotations

import csv

import pytest
from scenario_cli import entries, on_scenario, run

MIB = 1 << 20


def churn(size: str, config: dict | None = None, **members) -> dict:
    """Topics are created and deleted all the time."""
    return {
        "duration": "20s",
        "disk": {"size": size},
        "cluster": {"controllers": {"config": config or {}}, "brokers": {"config": config or {}}},
        "workload": [{"create_topics": {"every": "100ms", "partitions": 20, "replication": 3, "keep": 10}}],
    } | members


def disk_row(result: dict) -> dict:
    return next(row for row in result["impact"] if row["area"] == "metadata_disk")


def usage(scenario: dict) -> list[int]:
    """Of controller 1, over time."""
    rows = list(csv.DictReader(on_scenario("run", scenario | {"jmx": "1s"}, "--table", "jmx").splitlines()))
    rows = [row for row in rows if "MetadataDiskUsedBytes" in row["metric"]]
    return [int(row["value"]) for row in rows if row["node"] == rows[0]["node"]]


def test_the_default_segment_does_not_fit_on_one_gigabyte():
    result = run(churn("1GB"))
    disk = result["metadata_disks"][0]
    # Snapshots are negligible, so the disk fills when the log has grown by 1 GB.
    assert disk["full_after_ns"] == pytest.approx(10**9 / disk["peak_bytes"] * 20 * 10**9, rel=0.05)
    assert "never deletes the active segment (metadata.log.segment.bytes: 1.07 GB)" in disk_row(result)["text"]


def test_smaller_segments_let_retention_bound_the_usage():
    result = run(churn("1GB", {"metadata.log.segment.bytes": 16 * MIB}))
    disk = result["metadata_disks"][0]
    assert disk["full_after_ns"] is None
    assert 100 * MIB < disk["bounded_at_bytes"] < 105 * MIB  # the retention, and the growth until files are removed
    assert "retention keeps it below" in disk_row(result)["text"]


def test_peak_usage_can_be_bounded_by_an_expectation():
    def verdict(most: int) -> str:
        return run(churn("1GB", duration="2s", expect=[{"metric": "metadata_disk_peak_bytes", "most": most}]))[
            "verdict"
        ]

    assert (verdict(10_000), verdict(100_000)) == ("failed", "passed")


def test_the_forecast_agrees_with_a_run_that_fills_the_disk():
    forecast = run(churn("600kB", duration="10s"))["metadata_disks"][0]["full_after_ns"]
    result = run(churn("600kB", duration="45s"))
    assert entries(result, "disk_full")[0]["at_ns"] == pytest.approx(10 * 10**9 + forecast, rel=0.05)


def test_a_node_exits_when_its_disk_is_full_and_cannot_run_again():
    cluster = {"nodes": {"controller:2": {"disk": {"size": "100kB"}}}}
    result = run(churn("1GB", cluster=cluster, faults=[{"at": "15s", "start": {"node": "controller:2"}}]))
    [full] = entries(result, "disk_full")
    assert "controller 2 is full (disk.size: 100 kB)" in full["text"]
    exits = entries(result, "process_ended")
    assert [entry["at_ns"] // (15 * 10**9) for entry in exits] == [0, 1]
    assert result["timeline"][exits[0]["cause"]] == full
    assert (result["verdict"], disk_row(result)["status"]) == ("passed", "affected")


def test_files_stay_until_their_segment_can_be_deleted():
    config = {
        "metadata.log.max.record.bytes.between.snapshots": 1000,
        "metadata.max.retention.bytes": 1,
        "metadata.log.clean.interval.ms": 1000,
    }
    idle = {"workload": [], "duration": "200s"}
    one_segment = usage(churn("1GB", config, **idle))
    assert one_segment[-1] > one_segment[100] + 10_000  # a no-op record of 72 bytes every 500 ms
    rolled = usage(churn("1GB", config | {"metadata.log.segment.ms": 5000}, **idle))
    assert rolled[60] > 60 * 140  # marked files are removed after a minute
    assert max(rolled[150:]) < max(rolled[:100]) * 1.1


def test_a_combined_node_has_one_metadata_log():
    cluster = {"combined": True, "brokers": {"disk": {"size": "100kB"}}}
    full = entries(run(churn("1GB", cluster=cluster, duration="10s")), "disk_full")
    assert full[0]["text"].startswith("the metadata disks of controllers 1 to 3 are full (disk.size: 100 kB)")


def test_zookeeper_mode_reports_the_size_as_not_modelled():
    result = run(churn("1GB", coordination="zookeeper", duration="2s"))
    assert [gap["mechanism"] for gap in result["not_modelled"]] == ["zookeeper_disk_size"]


def test_a_size_does_not_change_the_run():
    scenario = churn("1GB", duration="5s")
    limited = run(scenario)
    del scenario["disk"]
    assert limited["digest"] == run(scenario)["digest"]
