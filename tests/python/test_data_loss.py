"""Every report distinguishes a run that passed but lost data from one that lost nothing."""

import pickle
import re

import kraftsim
import pytest
from scenario_cli import on_scenario, run


def paused_leader(acks):
    return {
        "cluster": {"topics": [{"partitions": 6, "replication": 3, "min_insync_replicas": 2}]},
        "workload": [{"clients": {"producers": 2, "acks": acks}}],
        "faults": [{"at": "5s", "pause": {"node": "broker:1", "for": "15s"}}],
    }


UNCLEAN_ELECTION = {
    "cluster": {
        "controllers": {"count": 3, "config": {"unclean.leader.election.enable": True}},
        "brokers": {"count": 2},
        "topics": [{"partitions": 2, "replication": 2}],
    },
    "faults": [
        {"at": "1s", "crash": {"node": "broker:1", "restart_after": "35s"}},
        {"at": "20s", "crash": {"node": "broker:2"}},
    ],
}


@pytest.mark.parametrize(
    ("scenario", "loss", "suffix"),
    [
        (paused_leader("all"), None, ""),
        (paused_leader(1), "observed", " with data loss"),
        (UNCLEAN_ELECTION, "possible", " with possible data loss"),
    ],
)
def test_a_pass_names_its_data_loss(tmp_path, scenario, loss, suffix):
    result = run(scenario)
    assert (result["verdict"], result["data_loss"]) == ("passed", loss)
    finding = {None: "OUTAGE", "observed": "DATA LOSS", "possible": "POSSIBLE DATA LOSS"}[loss]
    assert on_scenario("run", scenario).startswith(f"{finding} (invariants only: PASS)")

    page = tmp_path / "sweep.html"
    text = " ".join(on_scenario("sweep", scenario, "--seeds", "1", "--html", str(page)).split())
    passes = f"1 passed (1{suffix})," if loss else "1 passed,"
    assert text.startswith(finding) and passes in text and passes in page.read_text()

    loaded = kraftsim.load({"version": 1, "description": "test", "duration": "60s"} | scenario)
    in_python = kraftsim.run(loaded)
    assert (in_python.passed, in_python.data_loss) == (True, loss)
    assert str(in_python).startswith(finding)
    sweep = pickle.loads(pickle.dumps(kraftsim.sweep(loaded, "1-1")))
    assert passes in sweep.to_html() and passes in " ".join(repr(sweep).split())


def test_a_swarm_of_a_file_counts_its_passes_with_data_loss(tmp_path):
    junit = tmp_path / "swarm.xml"
    options = ["--keep-faults", "--seeds", "1-4", "--junit", str(junit), "--out", str(tmp_path)]
    [count] = re.findall(r"passed \(\d with data loss", on_scenario("swarm", paused_leader(1), *options))
    assert count in junit.read_text()


def test_shrinking_keeps_the_producers_that_show_a_loss():
    faults = [
        {"at": "2s", "stop": {"node": ["broker:1", "broker:2"], "restart_after": "35s"}},
        {"at": "20s", "crash": {"node": "broker:3", "machine": True, "restart_after": "10s"}},
    ]
    scenario = {
        "version": 1,
        "description": "The last in-sync replica loses power.",
        "duration": "60s",
        "coordination": "zookeeper",
        "cluster": {"topics": [{"partitions": 3, "replication": 3, "min_insync_replicas": 1}]},
        "workload": [{"clients": {"producers": 2, "consumers": 1}}],
        "faults": faults,
    }
    assert kraftsim.run(scenario, seed=1).data_loss == "observed"
    shrunk = kraftsim.shrink(scenario, 1, holds=lambda run: not run.data_loss)
    assert shrunk.run.data_loss == "observed"
