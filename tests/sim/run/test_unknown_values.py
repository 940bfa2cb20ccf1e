"""A value that is unknown or not modelled never passes, wins, supports a recommendation or reads as "no impact"."""

import json
import random
import subprocess

import pytest
from scenario_cli import BIN, NO_DATA, run

INCONCLUSIVE = 4
TOPICS = [{"partitions": 6, "replication": 3, "min_insync_replicas": 2}]
CLIENTS = [{"clients": {"producers": 1, "consumers": 1}}]


def with_fault(fault, **more):
    scenario = {"duration": "40s", "cluster": {"topics": TOPICS}, "workload": CLIENTS, "faults": [{"at": "5s"} | fault]}
    return scenario | more


def never_more_than(metric):
    is_count = not metric.startswith("unavailable_") or metric.endswith("_most")
    return {"metric": metric} | ({"most": 0} if is_count else {"max": {"below": "1s"}})


ACKS_0 = with_fault(
    {"partition": {"isolate": "broker:1", "for": "20s"}}, workload=[{"clients": {"producers": 1, "acks": "0"}}]
)
ABSORBED_STALL = with_fault({"stall_disk": {"node": "broker:1", "for": "20s"}}, recovery={"file_system": "xfs"})
SLOW_CPU = with_fault({"slow_cpu": {"node": "broker:1", "percent": 100_000, "for": "10s"}})
LOSSY_LINK = with_fault({"bad_link": {"from": "broker:1", "to": "brokers", "both": True, "loss": 0.99}}, workload=[])
SLOW_LINK = with_fault(
    {"bad_link": {"from": "active_controller", "to": "*", "both": True, "latency": "30s"}}, coordination="zookeeper"
)
SLOW_FSYNC = with_fault(
    {"slow_disk": {"node": "coordinators", "fsync": "60s", "for": "200s"}}, coordination="zookeeper"
)
ALWAYS_SLOW_DISK = {
    "duration": "20s",
    "cluster": {"topics": TOPICS, "nodes": {"broker:1": {"disk": {"write": "2s", "fsync": "2s"}}}},
    "workload": CLIENTS,
}
ALWAYS_LOSSY_LINK = {
    "duration": "20s",
    "cluster": {"topics": TOPICS},
    "network": {"links": [{"from": "broker:1", "to": "brokers", "both": True, "loss": 0.4}]},
}
# A scenario, a metric that its simulation cannot measure, and the row of the impact table that shows the metric.
HIDDEN = {
    "acks=0": (ACKS_0, "records_lost", "data_loss"),
    "absorbed stall, clients": (ABSORBED_STALL, "unavailable_writing_longest", "producers"),
    "absorbed stall, partitions": (ABSORBED_STALL, "unavailable_acks_all_longest", "partitions"),
    "absorbed stall, consumers": (ABSORBED_STALL, "unavailable_reading_longest", "consumers"),
    "slow link": (SLOW_LINK, "unavailable_controller_longest", "controller"),
    "corrupt disk": (with_fault({"bit_rot": {"node": "broker:1"}}), "partitions_with_loss", "data_loss"),
    "slow fsync": (SLOW_FSYNC, "unavailable_controller_longest", "controller"),
}
each_case = pytest.mark.parametrize(("scenario", "metric", "area"), HIDDEN.values(), ids=HIDDEN)


def command(tmp_path, verb, scenario, *options):
    path = tmp_path / "scenario.json"
    path.write_text(json.dumps({"version": 1, "description": "test"} | scenario))
    return subprocess.run([BIN, verb, path, *options], capture_output=True, text=True, timeout=600, check=False)


@each_case
def test_an_unknown_value_passes_no_expectation_and_is_not_reported_as_unaffected(scenario, metric, area):
    result = run(scenario | {"expect": [never_more_than(metric)]})
    assert result["verdict"] == "inconclusive" and "not modelled" in result["detail"]
    [row] = [row for row in result["impact"] if row["area"] == area]
    assert row["status"] == "not_simulated" and row["text"].startswith("unknown")


@each_case
def test_an_unknown_value_passes_no_expectation_over_a_sweep(tmp_path, scenario, metric, area):
    expectation = never_more_than(metric) | {"over": "sweep"}
    done = command(tmp_path, "sweep", scenario | {"expect": [expectation]}, "--seeds", "1-3")
    assert done.returncode == INCONCLUSIVE, (area, done.stdout, done.stderr)


@pytest.mark.parametrize(
    ("scenario", "metric", "verdict"),
    [
        (SLOW_CPU, "unavailable_reading_longest", "passed"),
        (SLOW_CPU, "unavailable_acks_all_longest", "passed"),
        (LOSSY_LINK, "unavailable_acks_all_longest", "failed"),
        (ALWAYS_SLOW_DISK, "unavailable_writing_longest", "failed"),
        (ALWAYS_LOSSY_LINK, "unavailable_acks_all_longest", "failed"),
    ],
)
def test_a_slow_broker_or_a_lossy_link_decides_a_limit(scenario, metric, verdict):
    assert run(scenario | {"expect": [never_more_than(metric)]})["verdict"] == verdict


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_slow_minority_leaves_the_controller_known_to_be_available(mode):
    fault = {"slow_disk": {"node": "minority", "fsync": "60s", "for": "20s"}}
    expect = [never_more_than("unavailable_controller"), never_more_than("failovers")]
    assert run(with_fault(fault, coordination=mode, expect=expect))["verdict"] == "passed"


def test_a_count_of_fencings_does_not_pass_while_a_broker_is_still_starting():
    crash = {"crash": {"node": "broker:2", "machine": True, "restart_after": "5s"}}
    scenario = with_fault(crash, workload=[], expect=[{"metric": "brokers_fenced", "most": 0}], **NO_DATA)
    assert run(scenario, "--seed", "1121")["verdict"] == "failed"
    assert run(scenario | {"duration": "12s"}, "--seed", "1121")["reason"] == "lower_bound"


@pytest.mark.parametrize(("mode", "metric"), [("kraft", "sessions_expired"), ("zookeeper", "voters_behind")])
def test_a_limit_on_a_metric_of_another_mode_does_not_pass(mode, metric):
    result = run({"duration": "5s", "coordination": mode, "expect": [{"metric": metric, "most": 0}]})
    assert (result["verdict"], result["reason"]) == ("inconclusive", "missing_input")


def test_brokers_that_kept_a_reelected_controller_are_not_waited_for():
    config = {"controller.quorum.fetch.timeout.ms": 300, "controller.quorum.election.timeout.ms": 100}
    scenario = {
        "duration": "30s",
        "cluster": {"controllers": {"count": 2, "config": config}, "brokers": {"count": 2}},
        "faults": [{"at": "2s", "pause": {"node": "follower:any", "for": "600ms"}}],
    }
    results = [run(scenario, "--seed", str(seed)) for seed in range(1, 9)]
    reelected = [one for one in results if one["failovers"][0]["leader"] == one["failovers"][0]["previous_leader"]]
    assert reelected
    for result in reelected:
        assert "brokers_served" not in result["lower_bounds"]
        assert result["failovers"][0]["phases"]["brokers_served"] < 3e9


def network_fault(rng):
    ends = {"from": rng.choice(["broker:1", "broker:2"]), "to": "coordinators", "both": rng.random() < 0.5}
    damage = rng.choice([{"latency": f"{rng.randint(20, 60)}s"}, {"loss": 0.99}])
    return rng.choice([{"cut": ends}, {"bad_link": ends | damage}])


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
@pytest.mark.parametrize("seed", range(6))
def test_a_count_of_fencings_that_a_longer_run_exceeds_does_not_pass(mode, seed):
    rng = random.Random(seed)
    scenario = with_fault(network_fault(rng), coordination=mode, workload=[])
    scenario["expect"] = [{"metric": "brokers_fenced", "most": 0}]
    assert run(scenario | {"duration": "120s"})["verdict"] == "failed"
    assert run(scenario | {"duration": f"{rng.randint(6, 12)}s"})["verdict"] != "passed"


@pytest.mark.parametrize(
    ("metric", "why"),
    [
        ("operations_failed", "no metadata operation was requested"),
        ("partitions_with_loss", "no topics"),
        ("unavailable_partitions_most", "no topics"),
        ("unavailable_partitions_longest", "no topics"),
        ("unavailable_acks_all_longest", "no topics"),
    ],
)
def test_a_metric_with_nothing_to_measure_passes_no_expectation(tmp_path, metric, why):
    scenario = {"duration": "10s", "expect": [never_more_than(metric)]}
    result = run(scenario)
    assert result["verdict"] == "inconclusive" and why in result["detail"]
    scenario["expect"][0]["over"] = "sweep"
    assert command(tmp_path, "sweep", scenario, "--seeds", "1-3").returncode == INCONCLUSIVE


def test_a_cluster_without_topics_does_not_win_a_comparison_of_partitions(tmp_path):
    metric = "unavailable_partitions_longest"
    options = ["--seeds", "1-20", "--variant", "none: /cluster/topics=null", "--limit", f"{metric}=10%"]
    done = command(tmp_path, "compare", with_fault({"crash": {"node": "broker:1"}}, workload=[]), *options)
    assert done.returncode == INCONCLUSIVE and "better" not in done.stdout, done.stderr


@pytest.mark.parametrize("output", ["csv", "openmetrics", "perfetto"])
def test_a_format_without_room_for_caveats_prints_them_on_standard_error(tmp_path, output):
    assert "not modelled" in command(tmp_path, "run", ABSORBED_STALL, "--format", output).stderr.lower()


def test_a_single_run_says_that_it_does_not_evaluate_an_expectation_over_a_sweep(tmp_path):
    scenario = {"duration": "1s", "expect": [{"metric": "failovers", "most": 3, "over": "sweep"}]}
    assert "Only kraftsim sweep can show" in command(tmp_path, "run", scenario).stderr


def test_an_unknown_loss_does_not_win_a_comparison(tmp_path):
    baseline = ACKS_0 | {"workload": [{"clients": {"producers": 1, "acks": "1"}}]}
    options = ["--seeds", "1-20", "--variant", "z: /workload/0/clients/acks=0", "--limit", "records_lost=0"]
    done = command(tmp_path, "compare", baseline, *options)
    assert done.returncode == INCONCLUSIVE
    [row] = [line for line in done.stdout.splitlines() if line.startswith("  acknowledged records lost")]
    assert row.endswith("inconclusive")


def test_a_run_that_never_injects_its_fault_does_not_win_a_comparison(tmp_path):
    crash = {"crash": {"node": "active_controller"}}
    never = '/faults/0/when={"metric": "UnderReplicatedPartitions", "above": 100}'
    options = ["--seeds", "1-20", "--variant", f"never: {never}", "--metric", "failovers", "--limit", "failovers=0"]
    done = command(tmp_path, "compare", with_fault(crash), *options)
    assert done.returncode == INCONCLUSIVE and "better" not in done.stdout, done.stderr


@pytest.mark.long
@pytest.mark.parametrize(
    "faults",
    [[], [{"at": "1s", "every": "30s", "until": "60s", "pause": {"node": "broker:1", "for": "100ms"}}]],
    ids=["no faults", "no pause of a controller"],
)
def test_tune_recommends_nothing_for_controllers_that_never_pause(tmp_path, faults):
    done = command(tmp_path, "tune", {"duration": "60s", "faults": faults}, "--false-failovers", "60/hour")
    assert done.returncode == INCONCLUSIVE
    assert "kraftsim calibrate" in " ".join(done.stdout.split()) and "--set" not in done.stdout
