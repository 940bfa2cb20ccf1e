"""`kraftsim assess --limit` with metrics other than the longest outages."""

import json
import shlex

import pytest
from assess_cases import failing, zoned
from cli_process import kraftsim

CRASHES = ["--only", "crash", "--seeds", "1", "--no-suggestions"]


def test_a_limit_on_a_duration_is_compared_with_the_value_of_the_run(assess):
    result = assess(zoned(), "crash", options=["--limit", "controller_failover=1ms"])
    [row] = failing(result)
    assert (result["verdict"], row["covers"][0].partition(":")[0]) == ("failed", "controller")
    [reason] = row["reasons"]
    assert reason["code"] == "not_tolerated" and reason["text"].startswith("controller_failover is ")
    sweep = ["sweep", *shlex.split(row["command"].replace(" --seed ", " --seeds "))[2:], "--format", "json"]
    value = json.loads(kraftsim(*sweep).stdout)["configurations"][0]["metrics"]["controller_failover"]["max"]
    for limit, verdict in ((value, "passed"), (value - 1, "failed")):
        assert assess(zoned(), "crash", options=["--limit", f"controller_failover={limit}ns"])["verdict"] == verdict


@pytest.mark.parametrize(("limit", "code", "verdict"), [(0, 1, "failed"), (1_000_000, 0, "passed")])
def test_a_limit_on_a_count_sets_the_exit_code(write, limit, code, verdict):
    config = {"request.timeout.ms": 1000, "delivery.timeout.ms": 2000}
    path = write(zoned(workload=[{"clients": {"producers": 1, "config": config}}]))
    done = kraftsim("assess", path, *CRASHES, "--limit", f"records_failed={limit}", "--format", "json")
    result = json.loads(done.stdout)
    assert (done.returncode, result["verdict"]) == (code, verdict)
    assert result["limits"] == [{"metric": "records_failed", "unit": "count", "value": limit}]
    assert any("records_failed is " in reason["text"] for reason in result["reasons"]) == (verdict == "failed")


def test_a_limit_on_a_metric_that_no_run_has_is_inconclusive(assess):
    result = assess(zoned(), "crash", options=["--limit", "sessions_expired=0"])  # only in ZooKeeper mode
    assert (result["verdict"], failing(result)) == ("inconclusive", [])
    [reason] = result["reasons"]
    assert (reason["code"], reason["subject"]) == ("incomplete_evidence", "kraft")
    assert "no run has a value of sessions_expired" in reason["text"]


@pytest.mark.parametrize(
    ("limit", "message"),
    [
        ("speed=1", "unknown metric 'speed'"),
        ("=1s", "unknown metric ''"),
        ("controller_failover", "such as controller_failover=15s, got 'controller_failover'"),
        ("controller_failover=5", "such as controller_failover=15s, got 'controller_failover=5'"),
        ("controller_failover=10%", "such as controller_failover=15s"),
        ("controller_failover=-1s", "such as controller_failover=15s"),
        ("records_failed=", "such as records_failed=0"),
        ("records_failed=1s", "such as records_failed=0"),
        ("records_failed=-1", "such as records_failed=0"),
        ("records_failed=99999999999999999999", "such as records_failed=0"),
    ],
)
def test_an_invalid_limit_is_a_usage_error(write, limit, message):
    done = kraftsim("assess", write(zoned()), *CRASHES, "--limit", limit)
    assert (done.returncode, done.stdout) == (2, "")
    assert "--limit: " in done.stderr and message in done.stderr
