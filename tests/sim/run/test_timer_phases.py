"""The seed determines the phase of every periodic timer, so the time of a fault does not bias its outcome."""

import csv
import io
import json
import os
import random
import re
import subprocess

import pytest
from scenario_cli import BIN, on_scenario, run
from scipy import stats

MODES = ["kraft", "zookeeper", "migration"]
SCENARIOS = int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "3"))
FIRST_SEED = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "1"))
RUNS = int(os.environ.get("KRAFTSIM_PHASE_RUNS", "40"))  # in each of the two samples of a scenario
FAMILY_WISE_ERROR = 0.01  # of all comparisons in all modes together (Bonferroni)
OUTAGES = ["unavailable_controller_longest", "unavailable_partitions_longest", "unavailable_writing_longest"]
TOPICS = [{"partitions": 6, "replication": 3}]
BROKER_CRASH = {
    "duration": "30s",
    "cluster": {"topics": TOPICS},
    "faults": [{"at": "1s", "crash": {"node": "broker:1"}}],
}


def sweep_table(scenario, seeds, name="runs"):
    options = ("--seeds", f"{seeds.start}-{seeds.stop - 1}", "--jobs", "1", "--table", name, "--quiet")
    return list(csv.DictReader(io.StringIO(on_scenario("sweep", scenario, *options))))


def seconds(rows, column):
    return [int(row[column]) / 1e9 for row in rows]


def is_uniform(values, period):
    return stats.kstest([value % period for value in values], stats.uniform(0, period).cdf).pvalue > 1e-4


def single_fault_scenario(rng, mode):
    """A cluster, a fault, and the earliest time in milliseconds at which the cluster is in a steady state."""
    node = rng.choice(["broker:1", "broker:2", "active_controller"])
    fault = rng.choice(
        [
            {"crash": {"node": node}},
            {"crash": {"node": node, "machine": True}},
            {"pause": {"node": node, "for": "25s"}},
            {"partition": {"isolate": node, "for": "25s"}},
        ]
    )
    session = rng.choice([6_000, 9_000, 18_000])
    cluster = {"brokers": {"count": rng.randint(3, 4), "config": {}}, "topics": TOPICS}
    if mode == "kraft":
        cluster["controllers"] = {"config": {"broker.session.timeout.ms": session}}
        cluster["brokers"]["config"] = {"broker.session.timeout.ms": session}
        cluster["brokers"]["config"]["broker.heartbeat.interval.ms"] = rng.choice([1_000, 2_000])
    else:
        cluster["brokers"]["config"]["zookeeper.session.timeout.ms"] = session
        cluster["zookeeper"] = {"config": {"tickTime": rng.choice([2_000, 3_000])}}
    scenario = {"coordination": mode, "cluster": cluster}
    if rng.random() < 0.5:
        scenario["workload"] = [{"clients": {"producers": 1, "partitions": 3}}]
    if mode != "migration":
        return scenario, fault, 0
    last_step = rng.choice(["controllers", "migrating_brokers"])
    scenario["migration"] = {"controllers": "0s", "brokers": "3s", "restart": "1s", "last_step": last_step}
    return scenario, fault, 0 if last_step == "controllers" else 35_000


@pytest.mark.long
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize("seed", range(FIRST_SEED, FIRST_SEED + SCENARIOS))
def test_moving_a_fault_does_not_change_the_distribution_of_its_outage(mode, seed):
    rng = random.Random(f"{mode} {seed}")
    scenario, fault, steady = single_fault_scenario(rng, mode)
    first = steady + rng.randint(0, 5_000)
    tables = []
    for sample, at in enumerate([first, first + rng.randint(1, 10_000)]):
        timed = scenario | {"duration": f"{at + 35_000}ms", "faults": [{"at": f"{at}ms"} | fault]}
        start = (2 * seed + sample) * RUNS  # the two samples are independent
        tables.append(sweep_table(timed, range(start, start + RUNS)))
    level = FAMILY_WISE_ERROR / (len(MODES) * SCENARIOS * len(OUTAGES))
    for metric in OUTAGES:
        if tables[0][0][metric] == "":
            continue  # the scenario has no producers
        result = stats.ks_2samp(seconds(tables[0], metric), seconds(tables[1], metric))
        assert result.pvalue > level, (metric, result, scenario, fault)


def test_a_sweep_covers_every_phase_of_the_heartbeats():
    # The session of 9 s began up to one heartbeat interval earlier, and the controller checks it every 1.125 s.
    outages = seconds(sweep_table(BROKER_CRASH, range(1, 201)), "unavailable_partitions_longest")
    assert 7 < min(outages) < 7.4 and 9.8 < max(outages) < 10.2
    assert 45 < sum(outage >= 9 for outage in outages) < 85


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_brokers_that_fail_together_are_not_detected_together(mode):
    cluster = {"brokers": {"count": 4}, "topics": TOPICS}
    faults = [{"at": "1s", "crash": {"node": ["broker:1", "broker:2"]}}]
    rows = sweep_table(
        BROKER_CRASH | {"coordination": mode, "cluster": cluster, "faults": faults}, range(1, 41), "fencings"
    )
    by_seed = {}
    for row in rows:
        by_seed.setdefault(row["seed"], []).append(int(row["from_ns"]) / 1e9)
    assert sum(max(times) - min(times) > 0.5 for times in by_seed.values()) >= 10


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_the_preferred_leader_check_has_a_random_phase_without_a_long_warm_up(mode):
    scenario = {
        "coordination": mode,
        "duration": "330s",
        "cluster": {"topics": TOPICS},
        "faults": [{"at": "0s", "restart": {"node": "broker:1", "restart_after": "1s"}}],
    }
    rows = sweep_table(scenario, range(1, 61), "timeline")
    # A new controller starts the period again.
    failed_over = {row["seed"] for row in rows if row["kind"] == "controller"}
    elections = [row for row in rows if row["kind"] == "preferred_election" and row["seed"] not in failed_over]
    assert len(elections) >= 30 and is_uniform(seconds(elections, "at_ns"), 300)
    assert run(scenario)["simulated_ns"] < 350e9


def test_a_new_cluster_checks_preferred_leaders_one_interval_after_its_start():
    scenario = {
        "duration": "330s",
        "cluster": {"uptime": "0s", "topics": TOPICS},
        "faults": [{"at": "0s", "restart": {"node": "broker:1", "restart_after": "1s"}}],
    }
    elections = [row for row in sweep_table(scenario, range(1, 6), "timeline") if row["kind"] == "preferred_election"]
    assert len(elections) == 5 and min(seconds(elections, "at_ns")) > 285


def test_clients_refresh_their_metadata_at_a_random_phase():
    scenario = {
        "duration": "30s",
        "cluster": {"brokers": {"count": 1}, "topics": [{"partitions": 1, "replication": 1}]},
        "workload": [{"clients": {"producers": 1, "every": "10s", "config": {"metadata.max.age.ms": 29_000}}}],
    }
    first_refreshes = []
    for seed in range(1, 31):
        trace = on_scenario("run", scenario, "--seed", str(seed), "--trace", "-")
        times = [float(at) for at in re.findall(r"^([\d.]+)s .* Metadata #", trace, re.MULTILINE)]
        first_refreshes.append(min(times))
    assert is_uniform(first_refreshes, 29)


def test_a_constant_warm_up_fixes_the_phase_unless_the_scenario_says_otherwise():
    def digest(**keys):
        return run(BROKER_CRASH | keys)["digest"]

    assert digest(warm_up="5s") == digest(timer_phase="fixed") != digest()
    assert digest(warm_up="5s", timer_phase="random") == digest()


@pytest.mark.parametrize("command", ["materialise", "shrink"])
def test_a_saved_run_keeps_the_phase_of_its_seed(tmp_path, command):
    limit = {"expect": [{"metric": "unavailable_partitions_longest", "max": {"below": "9s"}}]}
    rows = sweep_table(BROKER_CRASH, range(1, 31))
    worst = max(rows, key=lambda row: int(row["unavailable_partitions_longest"]))
    path, saved = tmp_path / "scenario.json", tmp_path / "saved.json"
    path.write_text(json.dumps({"version": 1, "description": "test"} | BROKER_CRASH | limit))
    options = ["--out", saved] if command == "shrink" else []
    done = subprocess.run([BIN, command, path, "--seed", worst["seed"], *options], capture_output=True, check=False)
    if command == "materialise":
        saved.write_bytes(done.stdout)
    assert json.loads(saved.read_text())["timer_phase"] == "random"
    replayed = subprocess.run([BIN, "replay", saved], capture_output=True, text=True, check=False)
    assert replayed.returncode == 1 and "differs" not in replayed.stdout
    assert command == "shrink" or worst["digest"] in replayed.stdout
