"""Properties of compared latencies: what a run did not observe never makes a configuration look faster."""

import json
import random
from statistics import median

import pytest
from scenario_cli import on_scenario, run, samples

both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
seeds = pytest.mark.parametrize("seed", range(4))


def generate(rng, mode):
    return {
        "coordination": mode,
        "duration": "15s",
        "cluster": {"brokers": {"count": rng.randint(3, 5)}},
        "workload": [{"create_topics": {"every": f"{rng.randint(200, 600)}ms", "replication": 3}}],
    }


def finding(scenario, metric, *options):
    output = on_scenario("compare", scenario, "--metric", metric, "--seeds", "1-20", "--format", "json", *options)
    [row] = json.loads(output)["findings"]
    return row["finding"]


@both_modes
@seeds
def test_a_cut_that_heals_propagates_faster_than_one_that_lasts(mode, seed):
    rng = random.Random(seed)
    cut = {"at": f"{rng.randint(9, 11)}s", "cut": {"from": "active_controller", "to": f"broker:{rng.randint(1, 3)}"}}
    scenario = generate(rng, mode) | {"faults": [cut]}
    assert finding(scenario, "metadata_propagation", "--variant", "heals: /faults/0/cut/for=1s") == "better"


@pytest.mark.parametrize(("mode", "release"), [("kraft", "3.9"), ("kraft", "4.1"), ("zookeeper", "3.9")])
@seeds
def test_a_healthy_cluster_has_no_overdue_propagation(mode, release, seed):
    scenario = generate(random.Random(seed), mode) | {"kafka": release}
    scenario["workload"][0]["create_topics"] |= {"keep": 3, "until": f"{12 + seed}s"}
    scenario["expect"] = [{"metric": "metadata_propagation", "max": {"below": "1s"}}]
    assert run(scenario, "--seed", str(seed))["verdict"] == "passed"


@both_modes
@seeds
def test_a_limit_does_not_pass_while_an_operation_waits_for_a_recent_fault(mode, seed):
    rng = random.Random(seed)
    scenario = generate(rng, mode) | {"expect": [{"metric": "operation_latency", "max": {"below": "1s"}}]}
    scenario["workload"][0]["create_topics"] |= {"every": "100ms", "keep": 10}
    assert run(scenario)["verdict"] == "passed"
    nodes = ("coordinators", "brokers")[seed % 2]
    scenario["faults"] = [{"at": f"{15000 - rng.randint(110, 150)}ms", "pause": {"node": nodes, "for": "1m"}}]
    assert run(scenario | {"duration": "16s"})["verdict"] == "failed"
    assert [limit["passed"] for limit in run(scenario)["expect"]] == [None]


@seeds
def test_a_commit_that_skips_the_leaders_fsync_counts_as_replication(seed):
    rng = random.Random(seed)
    slow = {"at": "0s", "slow_disk": {"node": "coordinator:leader", "fsync": f"{rng.randint(40, 200)}ms", "for": "1m"}}
    scenario = generate(rng, "zookeeper") | {"faults": [slow]}
    [total], [replication] = samples(scenario, 1, "commit_latency", "commit_replicated")
    assert median(replication) == median(total) > 0
