"""`kraftsim explore`: neither the length of a fault nor the choice of its targets decides a pass."""

import json
import os
import random
import subprocess
from pathlib import Path

import pytest
from cli_process import BIN

SECOND = 1_000_000_000
ONE_INSTANT = ("--from", "1s", "--to", "1000001us")
# It ends shortly before a TCP retransmission, which ZooKeeper's election needs in order to recover.
LONG = ("--length", "210s")
PRODUCERS = [{"clients": {"producers": 1}}]
RACKS = {"controllers": {"racks": ["a", "b", "c"]}, "brokers": {"racks": ["a", "b", "c"]}}
UNDER_REPLICATED = {"no_alert": {"metric": "UnderReplicatedPartitions", "above": 0, "for": "60s"}}
# The generated cases; set KRAFTSIM_SEEDS=A-B for others.
FIRST_SEED, LAST_SEED = map(int, os.environ.get("KRAFTSIM_SEEDS", "1-24").split("-"))


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def command(*arguments):
    return subprocess.run([BIN, *arguments], capture_output=True, text=True, check=False, timeout=300)


def below(metric, limit):
    return {"metric": metric, "max": {"below": limit}}


def scenario(*expect, replication=3, partitions=3, cluster=None, **keys):
    topics = [{"partitions": partitions, "replication": replication, "min_insync_replicas": min(replication, 2)}]
    cluster = {"topics": topics} | (cluster or {})
    return {"version": 1, "description": "test", "duration": "2s", "cluster": cluster, "expect": list(expect)} | keys


def explore(given, faults, *options, window=ONE_INSTANT):
    Path("given.json").write_text(json.dumps(given))
    selection = ("--faults", faults) if faults else ()
    done = command("explore", "given.json", "--format", "json", "--jobs", "1", *window, *selection, *options)
    assert done.returncode in (0, 1, 4), done.stderr
    return json.loads(done.stdout)


def failure_of(report):
    """The only failure, whose saved scenario must replay."""
    [failure] = report["failures"]
    replayed = command("replay", failure["file"])
    assert replayed.returncode == 1 and failure["digest"] in replayed.stdout
    return failure


def worst_of(report, metric):
    [worst] = [one for one in report["worst"] if one["metric"] == metric]
    return worst


def reasons(report):
    return {reason["code"] for reason in report["reasons"]}


@pytest.mark.parametrize(
    "faults, limit, seconds", [("crash", "60s", 60), ("pause", "60s", 60), ("stop", "20s", 20), ("crash", "20m", 1200)]
)
def test_an_outage_that_lasts_until_the_failure_ends_exceeds_any_limit(faults, limit, seconds):
    report = explore(scenario(below("unavailable_partitions_longest", limit), replication=1), faults)
    assert "until the failure ends" in failure_of(report)["detail"]
    worst = worst_of(report, "unavailable_partitions_longest")
    assert worst["until_failure_ends"] and worst["lower_bound"] and worst["value"] > seconds * SECOND
    assert command("replay", worst["file"]).returncode == 1


def test_without_a_limit_such_an_outage_is_reported_as_such():
    report = explore(scenario(replication=1), "crash")
    assert report["verdict"] == "passed" and worst_of(report, "unavailable_partitions_longest")["until_failure_ends"]
    assert not worst_of(report, "unavailable_controller_longest")["lower_bound"]
    text = command("explore", "given.json", *ONE_INSTANT, "--faults", "crash").stdout
    assert "(unavailable_partitions_longest): until the failure ends (>= 16." in text  # with the start of the process


@pytest.mark.parametrize("length", ["100ms", "20s"])
def test_a_chosen_length_that_decides_the_pass_is_inconclusive(length):
    given = scenario(below("unavailable_partitions_longest", "60s"), replication=1)
    report = explore(given, "pause", "--length", length)
    assert report["verdict"] == "inconclusive" and reasons(report) == {"until_failure_ends"}
    assert explore(given, "pause", "--length", "2m")["verdict"] == "failed"


def test_a_slow_recovery_from_a_fault_longer_than_the_chosen_one_does_not_count():
    given = scenario(below("unavailable_controller", "50s"), coordination="zookeeper")
    assert explore(given, "cut", *LONG)["verdict"] == "passed"


def test_a_limit_beyond_the_longest_failure_is_inconclusive():
    given = scenario(below("unavailable_partitions_longest", "2h"), replication=1, partitions=1)
    assert reasons(explore(given | {"coordination": "zookeeper"}, "pause")) == {"until_failure_ends"}


def test_an_outage_that_the_cluster_ends_after_the_default_length_passes_with_its_whole_duration():
    report = explore(scenario(below("unavailable_writing_longest", "60s"), workload=PRODUCERS), "pause")
    worst = worst_of(report, "unavailable_writing_longest")
    assert report["verdict"] == "passed" and not worst["lower_bound"]
    assert 30 * SECOND < worst["value"] < 35 * SECOND  # request.timeout.ms
    tighter = scenario(below("unavailable_writing_longest", "20s"), workload=PRODUCERS)
    assert explore(tighter, "pause")["verdict"] == "failed"


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_sound_cluster_passes_with_the_default_faults(mode):
    limits = [below("unavailable_partitions_longest", "60s"), below("unavailable_controller", "60s")]
    assert explore(scenario(*limits, cluster=RACKS, coordination=mode), None)["verdict"] == "passed"


def test_records_that_fail_only_in_a_longer_fault_count():
    given = scenario({"metric": "records_failed", "most": 0}, replication=1, workload=PRODUCERS)
    failure_of(explore(given, "pause"))


def test_a_lasting_outage_without_a_loss_passes_a_limit_on_losses():
    given = scenario({"metric": "records_lost", "most": 0}, workload=PRODUCERS)
    assert explore(given, "cut")["verdict"] == "passed"


def test_a_loss_that_grows_with_the_fault_cannot_pass():
    workload = [{"clients": {"producers": 1, "acks": "1"}}]
    given = scenario({"metric": "records_lost", "most": 100_000}, workload=workload)
    assert "until_failure_ends" in reasons(explore(given, "partition", "--seeds", "1-4"))


def test_a_rolling_restart_that_waits_for_the_failed_node_is_not_an_outage():
    roll = [{"at": "1s", "rolling_restart": {"node": "*"}}]
    given = scenario(below("unavailable_controller_longest", "30s"), duration="60s", faults=roll)
    assert explore(given, "pause")["verdict"] == "passed"


def test_a_count_that_grows_with_the_fault_exceeds_its_limit():
    given = scenario({"metric": "failovers", "most": 6}, cluster={"controllers": {"count": 2}})
    failure_of(explore(given, "flaky"))


def test_a_link_without_a_connection_is_cut():
    given = scenario(below("unavailable_acks_all_longest", "12s"), partitions=1)
    assert failure_of(explore(given, "cut"))["faults"] == ["at 1s: cut broker:1 -> broker:2 for 13.5s"]


def test_an_isr_shrink_ends_the_outage_of_a_cut_without_clients():
    given = scenario(below("unavailable_acks_all_longest", "60s"), partitions=1)
    assert explore(given, "cut")["verdict"] == "passed"


@pytest.mark.parametrize("faults", ["crash", "pause"])
def test_a_rack_with_a_majority_of_the_voters_fails(faults):
    limit = below("unavailable_controller_longest", "8s")
    skewed = RACKS | {"controllers": {"racks": ["a", "a", "b"]}}
    assert "rack:a" in failure_of(explore(scenario(limit, cluster=skewed), faults))["faults"][0]
    assert explore(scenario(limit, cluster=RACKS), faults)["verdict"] == "passed"


def test_the_processes_of_a_shared_machine_fail_together():
    shared = {"machines": [{"nodes": ["controller:1", "controller:2"]}]}
    failure_of(explore(scenario(below("unavailable_controller_longest", "30s"), cluster=shared), "pause"))


def test_clients_do_not_fail_with_their_rack():
    workload = [{"clients": {"producers": 1, "rack": "a"}}]
    given = scenario(below("unavailable_writing_longest", "60s"), cluster=RACKS, workload=workload)
    assert explore(given, "crash")["verdict"] == "passed"


def test_a_fault_type_that_reaches_no_broker_cannot_pass_a_limit_on_clients():
    faults = "fail_disk"
    report = explore(scenario(below("unavailable_writing_longest", "5s"), workload=PRODUCERS), faults + ",crash")
    assert sum("reached no node" in reason["text"] for reason in report["reasons"]) == 1
    report = explore(scenario(below("unavailable_writing_longest", "5s"), workload=PRODUCERS), faults)
    assert report["verdict"] == "inconclusive" and reasons(report) == {"fault_not_placed"}
    assert explore(scenario(below("unavailable_controller_longest", "5s")), "fail_disk")["verdict"] == "passed"


def test_a_slow_disk_is_placed_on_brokers():
    given = scenario({"metric": "produce_latency", "max": {"below": "8ms"}}, workload=PRODUCERS)
    assert explore(given, "slow_disk")["verdict"] == "failed"


@pytest.mark.parametrize(
    "metric, faults, code",
    [
        ("unavailable_writing_longest", "fail_disk", 4),
        ("unavailable_writing_longest", "pause", 0),
        ("unavailable_controller_longest", "slow_disk", 0),
    ],
)
def test_a_swarm_needs_its_fault_types_to_reach_the_limited_nodes_too(metric, faults, code):
    Path("given.json").write_text(json.dumps(scenario(below(metric, "200s"), workload=PRODUCERS)))
    done = command("swarm", "given.json", "--seeds", "1-2", "--faults", faults, "--save", "a.runs")
    assert (done.returncode, "reached no node" in " ".join(done.stdout.split())) == (code, code == 4), done.stdout
    assert command("merge", "a.runs").returncode == code


def test_a_placement_that_is_repeated_with_longer_faults_counts_once():
    given = scenario(below("unavailable_acks_all_longest", "100s"), recovery={"file_system": "xfs"})
    report = explore(given, "stall_disk")
    runs = report["placements"] + 1
    assert report["not_modelled"] and all(gap["runs"] <= runs for gap in report["not_modelled"])


def test_a_run_continues_until_an_alert_is_decided():
    unsupervised = {"supervision": {"manager": "none"}}
    report = explore(scenario(UNDER_REPLICATED, coordination="zookeeper", cluster=unsupervised), "crash")
    failure = failure_of(report)
    assert "restart after 500ms" in failure["faults"][0] and "fired at 77 s" in failure["detail"]
    assert (report["failed"], report["inconclusive"]) == (9, 0)


def test_an_alert_that_follows_an_outage_fires():
    failure_of(explore(scenario(UNDER_REPLICATED, recovery={}), "cut"))


def test_a_plot_has_no_zero_where_the_worst_placement_was_skipped():
    [worst] = explore(scenario(), "pause", "--metric", "unavailable_partitions_longest", window=())["worst"]
    assert len(worst["points"]) > 3 and min(point["value"] for point in worst["points"]) > 5 * SECOND


def test_a_run_that_does_not_settle_names_what_is_pending():
    slow = {"recovery": {"process_start": "90s"}}
    report = explore(scenario(**slow), "crash", "--settle", "5s")
    assert any("a node was not serving (controller 1)" in runs["text"] for runs in report["inconclusive_runs"])
    assert any("--settle" in reason["advice"] for reason in report["reasons"])


def generated(seed):
    rng = random.Random(seed)
    cluster = {"controllers": {"count": rng.choice([1, 2, 3, 3])}, "brokers": {"count": 3}}
    if rng.random() < 0.4:
        cluster["brokers"]["racks"] = rng.choice([["a", "b", "c"], ["a", "a", "b"]])
    keys = {"coordination": rng.choice(["kraft", "kraft", "zookeeper"])}
    metric = rng.choice(
        ["controller_longest", "controller", "partitions_longest", "acks_all_longest", "writing_longest"]
    )
    if metric == "writing_longest":
        keys["workload"] = PRODUCERS
    limit = below(f"unavailable_{metric}", f"{rng.randint(15, 70)}s") if rng.random() < 0.85 else UNDER_REPLICATED
    faults = rng.choice(["crash", "pause", "partition", "stop", "cut"])
    return scenario(limit, replication=rng.choice([1, 2, 3, 3]), cluster=cluster, **keys), faults


@pytest.mark.parametrize("seed", range(FIRST_SEED, LAST_SEED + 1))
def test_a_pass_holds_for_much_longer_faults(seed):
    given, faults = generated(seed)
    verdicts = [explore(given, faults, *options)["verdict"] for options in ((), LONG)]
    assert (verdicts[0] == "passed") == (verdicts[1] == "passed"), verdicts


def controller_outage(*own_faults, expect=(), faults="slow_cpu", **keys):
    """The placed faults last from 1 s to 6 s."""
    given = scenario(*expect, duration="30s", faults=list(own_faults), **keys)
    return explore(given, faults, "--length", "5s", "--metric", "unavailable_controller_longest")


def pause_of_voters(at, *voters):
    return {"at": at, "pause": {"node": [f"controller:{voter}" for voter in voters], "for": "10s"}}


@pytest.mark.parametrize("at", ["3s", "5950ms"])
def test_an_outage_of_the_scenario_s_own_fault_does_not_last_until_the_failure_ends(at):
    worst = worst_of(controller_outage(pause_of_voters(at, 1, 2, 3)), "unavailable_controller_longest")
    assert worst["value"] >= 10 * SECOND and not worst["until_failure_ends"]
    assert not any(point["until_failure_ends"] for point in worst["points"])


def test_an_outage_that_needs_both_faults_lasts_until_the_failure_ends():
    report = controller_outage(pause_of_voters("3s", 1), faults="pause")
    assert worst_of(report, "unavailable_controller_longest")["until_failure_ends"]
