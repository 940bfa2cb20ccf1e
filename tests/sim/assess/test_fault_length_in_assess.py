"""`kraftsim assess`: an outage that ends only because the simulated failure ends meets no threshold."""

import json
import shlex

import pytest
from assess_cases import failing, zoned
from scenario_cli import kraftsim

SECOND = 1_000_000_000


@pytest.mark.parametrize("limit", [150, 300])
def test_clients_that_stall_until_an_isolation_ends_exceed_any_limit(assess, limit):
    result = assess(zoned(), "isolation", options=["--max-client-outage", f"{limit}s"])
    [row] = failing(result)
    assert result["verdict"] == "fail" and "clients stall until the failure ends" in row["breaches"][0]
    assert row["worst"]["java_lasting"] or row["worst"]["librdkafka_lasting"]
    assert row["worst"]["client_outage_ns"] > limit * SECOND
    [run] = json.loads(kraftsim(*shlex.split(row["run_command"])[1:], "--format", "json"))["runs"]
    assert run["digest"] in [trial["digest"] for trial in row["trials"]]


def test_without_a_threshold_the_table_says_until_the_failure_ends(write):
    text = kraftsim("assess", write(zoned()), "--only", "isolation,crash", "--seeds", "1")
    rows = {line.split()[0]: line for line in text.splitlines() if line}
    assert text.startswith("PASS")
    assert "until the failure ends" in rows["isolation"] and "until" not in rows["crash"]


def test_a_stall_that_the_clients_end_by_themselves_passes(assess):
    result = assess(zoned(), "power_loss", "crash", options=["--max-client-outage", "120s"])
    assert result["verdict"] == "pass"
    assert not any(row["worst"]["java_lasting"] or row["worst"]["librdkafka_lasting"] for row in result["rows"])


def test_a_stall_that_outlasts_the_default_failure_passes_with_its_whole_duration(assess):
    workload = [{"clients": {"producers": 1, "consumers": 1, "library": "librdkafka"}}]
    scenario = {"cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 2}]}}
    # A refresh of the metadata can ask the isolated broker again, so the limit allows for several.
    result = assess(scenario | {"workload": workload}, "isolation", options=["--max-client-outage", "30m"])
    row = max(result["rows"], key=lambda row: row["worst"]["client_outage_ns"])
    assert result["verdict"] == "pass" and not row["worst"]["librdkafka_lasting"]
    assert 250 * SECOND < row["worst"]["client_outage_ns"] < row["fault_duration_ns"]  # the metadata expire


def test_a_cluster_that_does_not_recover_names_what_is_pending(assess):
    result = assess(zoned(recovery={"fetcher_rate": "10kB/s", "produce_rate": "100kB/s"}), "crash")
    assert any("replicas were out of sync (broker" in reason for reason in result["reasons"]), result["reasons"]


def test_failures_have_the_names_of_a_scenario_too(write):
    options = (write(zoned()), "--seeds", "1", "--no-suggestions", "--only")
    assert kraftsim("assess", *options, "partition,stall_disk", "--verbose") == kraftsim(
        "assess", *options, "isolation,disk_stall", "--all"
    )


def test_a_limit_that_applies_to_no_selected_failure_does_not_pass(write):
    options = ("assess", write(zoned()), "--seeds", "1", "--no-suggestions", "--only", "pause")
    assert "PASS" in kraftsim(*options)
    limited = kraftsim(*options, "--max-partition-outage", "1s")
    assert "INCONCLUSIVE" in limited and "--fail-on-stalls" in limited
