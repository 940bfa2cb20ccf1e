"""The admin client sends its calls to the brokers that its metadata names, and retries as Kafka's does."""

import json
import random
from statistics import mean

import pytest
from scenario_cli import entries, on_scenario, run, samples, table, warnings

both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
SECOND = 1e9
TOPICS = [{"create_topics": {"every": "1s", "keep": 10, "replication": 2}}]


@both_modes
@pytest.mark.parametrize("brokers", [2, 3, 6])
def test_latency_without_faults_does_not_depend_on_the_seed(mode, brokers):
    scenario = {"coordination": mode, "cluster": {"brokers": {"count": brokers}}, "workload": TOPICS}
    [runs] = samples(scenario, 20, "operation_latency")
    means = [mean(latencies) for latencies in runs]  # the median lies between creations and deletions
    assert max(means) < 1.25 * min(means)
    assert max(max(latencies) for latencies in runs) < SECOND / 10


@both_modes
@pytest.mark.parametrize("seed", range(1, 9))
def test_calls_avoid_an_isolated_broker_after_their_first_timeout(mode, seed):
    faults = [{"at": "5s", "partition": {"isolate": "broker:1"}}]
    scenario = {"coordination": mode, "duration": "150s", "workload": TOPICS, "faults": faults}
    rows = table(scenario, "operations", "--seed", str(seed))
    late = [row for row in rows if int(row["requested_at_ns"]) > 70 * SECOND]
    assert len(late) > 100
    assert max(int(row["duration_ns"]) for row in late) < SECOND


@both_modes
@pytest.mark.parametrize("seed", range(4))
def test_calls_follow_a_stalled_one_to_its_broker(mode, seed):
    draw = random.Random(seed)
    brokers, length = draw.randint(2, 5), draw.randint(3, 6)
    load = [{"create_topics": {"every": f"{draw.randint(150, 600)}ms", "replication": 1}}]
    scenario = {"coordination": mode, "duration": "12s", "cluster": {"brokers": {"count": brokers}}, "workload": load}
    stalled = []
    for broker in range(1, brokers + 1):
        faults = [{"at": "3s", "pause": {"node": f"broker:{broker}", "for": f"{length}s"}}]
        rows = table(scenario | {"faults": faults}, "operations", "--seed", str(seed))
        during = [row for row in rows if 3 * SECOND < int(row["requested_at_ns"]) < (3 + length) * SECOND]
        ends = [int(row["requested_at_ns"]) + int(row["duration_ns"]) for row in during]
        stalled.append(mean(end > (3 + length) * SECOND for end in ends))
    assert max(stalled) == 1
    assert mode == "zookeeper" or sorted(stalled)[-2] < 0.2


def test_a_load_that_one_broker_cannot_forward_is_spread():
    [runs] = samples(
        {"duration": "10s", "workload": [{"create_topics": {"every": "15ms", "keep": 1000}}]}, 5, "operation_latency"
    )
    assert max(max(latencies) for latencies in runs) < SECOND / 2


def test_add_voter_is_not_retried_when_the_new_voter_is_down():
    result = run(
        {
            "cluster": {"controllers": {"count": 3, "observers": 1, "kraft_version": 1}},
            "workload": [{"add_voter": {"at": "5s", "controller": 4}}],
            "faults": [{"at": "1s", "crash": {"node": "controller:4", "restart_after": "45s"}}],
            "expect": [{"metric": "admin_changes_failed", "most": 0}],
        }
    )
    assert result["verdict"] == "failed"
    assert any("fails after 2 s (REQUEST_TIMED_OUT)" in entry["text"] for entry in result["timeline"])


@pytest.mark.parametrize("requests", ["configs", "acls", "all"])
def test_configurations_and_acls_are_written_without_a_zookeeper_mode_controller(requests):
    scenario = {
        "coordination": "zookeeper",
        "duration": "30s",
        "workload": [{"administration": {"every": "200ms", "requests": requests}}],
        "faults": [{"at": "5s", "crash": {"node": "active_controller"}}],
    }
    result = run(scenario)
    assert result["metrics"]["unavailable_controller"] > 10 * SECOND
    assert result["metrics"]["operations_ok"] >= 145
    assert result["metrics"]["write_gap"] < SECOND


def test_a_load_that_differs_between_the_modes_has_a_warning():
    def warned(load):
        workload = [{"administration": {"every": "1s"} | load}]
        return "".join(warnings({"coordination": ["kraft", "zookeeper"], "workload": workload}).values())

    assert "more kinds of request" in warned({})
    assert "not modelled in ZooKeeper mode" in warned({"throttle_bytes": 100})
    assert warned({"requests": "configs"}) == ""


def compare_latency(scenario, variant_faults):
    options = ["--variant", f"other: /faults={json.dumps(variant_faults)}", "--seeds", "1-20"]
    options += ["--limit", "operation_latency=10%", "--format", "json"]
    comparison = json.loads(on_scenario("compare", scenario, *options))
    findings = {row["metric"]: row["finding"] for row in comparison["findings"]}
    [limit] = comparison["limits"]
    return findings["operations_failed"], findings["operation_latency"], limit["passed"]


@pytest.mark.parametrize("seed", range(8))
def test_quick_errors_neither_win_a_comparison_nor_pass_a_limit(seed):
    draw = random.Random(seed)
    brokers = draw.randint(2, 4)
    scenario = {
        "coordination": "zookeeper",
        "duration": "20s",
        "cluster": {"brokers": {"count": brokers}},
        "workload": [{"create_topics": {"every": f"{draw.randint(200, 900)}ms", "replication": brokers}}],
    }
    stop = [{"at": f"{2 * seed}s", "stop": {"node": f"broker:{draw.randint(1, brokers)}"}}]  # too few brokers remain
    failed, latency, within_limit = compare_latency(scenario, stop)
    assert failed == "worse"
    assert latency in ("worse", "inconclusive")
    assert within_limit is not True
    failed, latency, within_limit = compare_latency(scenario | {"faults": stop}, [])
    assert latency in ("better", "inconclusive")
    assert within_limit is not False


def test_equal_failures_leave_latencies_comparable():
    stop = [{"at": "5s", "stop": {"node": "broker:3"}}]
    load = [{"create_topics": {"every": "1s", "replication": 3}}]
    scenario = {"coordination": "zookeeper", "duration": "20s", "workload": load, "faults": stop}
    harmless = {"at": "19500ms", "pause": {"node": "zookeeper:1", "for": "1ms"}}
    assert compare_latency(scenario, [*stop, harmless])[1:] == ("equivalent", True)


@pytest.mark.parametrize("seed", range(1, 4))
def test_an_invalid_request_is_no_outage(seed):
    result = run({"duration": "5m", "workload": [{"administration": {"every": "1s"}}]}, "--seed", str(seed))
    assert result["metrics"]["operations_failed"] > 0
    assert result["metrics"]["unavailable_changes"] == 0


def test_the_timeline_names_the_last_broker_that_forwards_to_a_lost_controller():
    scenario = {
        "cluster": {"brokers": {"count": 4}, "topics": [{"partitions": 6, "replication": 3}]},
        "workload": [{"administration": {"every": "500ms", "requests": "configs"}}],
        "faults": [{"at": "5s", "crash": {"node": "active_controller", "machine": True}}],
    }
    [elected] = entries(run(scenario), "controller")
    assert "forward requests to the previous controller for up to 28." in elected["text"]
