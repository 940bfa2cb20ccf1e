"""The Python package, the pytest plugin and `explain` on the Kafka engine. The tests in this process share its JVMs."""

from __future__ import annotations

import json
import os
import pickle
import shlex
import signal
from collections.abc import Callable
from pathlib import Path
from typing import Any

import cli_process
import kraftsim
import pytest

pytest_plugins = "pytester"
pytestmark = pytest.mark.engine

# Kafka's voters fetch without a pause while they have no leader, which would be most of the work.
SHORT_TIMEOUTS = {"controller.quorum.election.timeout.ms": 100, "controller.quorum.fetch.timeout.ms": 1000}
CRASH: dict[str, Any] = {
    "version": 1,
    "description": "The active controller is killed.",
    "duration": "3s",
    "cluster": {"brokers": {"count": 1}, "controllers": {"config": SHORT_TIMEOUTS}},
    "faults": [{"at": "500ms", "crash": {"node": "active_controller"}}],
}
ONE_VOTER = CRASH | {
    "cluster": {"brokers": {"count": 0}, "controllers": {"count": 1}},
    "faults": [{"at": "500ms", "pause": {"node": "active_controller", "for": "2s"}}],
}


@pytest.fixture(autouse=True)
def installed(kafka_engine: Callable[[str], None]) -> None:
    kafka_engine("4.4.0")


def test_runs_and_sweeps_report_their_engine() -> None:
    assert "4.4.0" in [installation.release for installation in kraftsim.engine.installed()]
    run = pickle.loads(pickle.dumps(kraftsim.run(CRASH, engine="kafka", engine_log="info")))
    assert (run.passed, run.engine, run.engine_release) == (True, "kafka", "4.4.0")
    assert "--engine kafka" in run.command
    assert any(line.at_ns > 500_000_000 and "Leader" in line.text for line in run.engine_log)
    sweep = kraftsim.sweep(CRASH, "1", grid={"/engine": ["native", "kafka"]}, jobs=1)
    assert repr(sweep).count("kafka (Apache Kafka 4.4.0)") == 1
    native, kafka = sweep.runs.to_dicts()
    assert (native["engine_release"], kafka["engine_release"]) == ("", "4.4.0")
    assert native["digest"] != kafka["digest"] == run.digest


def test_a_fork_replays_the_injected_faults() -> None:
    simulation = kraftsim.Simulation(CRASH | {"faults": []}, engine="kafka-raft")
    simulation.run_until("500ms")
    simulation.inject({"crash": {"node": "active_controller"}})
    assert simulation.step()
    assert simulation.run_until(lambda now: now.active_controller is not None)
    fork = simulation.fork()
    assert (fork.time_ns, fork.nodes) == (simulation.time_ns, simulation.nodes)
    run = fork.finish()
    del fork
    assert run.digest == simulation.finish().digest == kraftsim.run(run.scenario).digest


def test_a_reseeded_fork_gets_other_election_timeouts_from_kafka() -> None:
    faults = [{"at": "500ms", "crash": {"node": "majority"}}]
    scenario = CRASH | {"duration": "6s", "cluster": {"brokers": {"count": 0}}, "faults": faults}
    simulation = kraftsim.Simulation(scenario, engine="kafka")
    simulation.run_until("1s")

    def last_round(run: kraftsim.Run) -> int:
        return run.to_dict()["runs"][0]["failovers"][0]["rounds"][-1]["at_ns"]

    runs = [simulation.fork(seed=seed).finish() for seed in (1, 2, 3)]
    # The simulator's own streams move a round by much less than this.
    assert max(map(last_round, runs)) - min(map(last_round, runs)) > 50_000_000
    assert kraftsim.run(runs[0].scenario).digest == runs[0].digest


def test_explain_finds_the_fault() -> None:
    counts: list[tuple[int, int]] = []
    explanation = kraftsim.explain(
        ONE_VOTER, engine="kafka-raft", reruns=4, jobs=1, progress=lambda *n: counts.append(n)
    )
    assert "the active controller, pauses" in explanation.summary
    assert "Engine  kafka-raft (Apache Kafka 4.4.0)" in str(explanation)
    assert explanation.to_dict()["engine_release"] == "4.4.0"
    assert counts[-1][0] == counts[-1][1]


@pytest.mark.nightly
def test_the_command_explains_like_python(tmp_path: Path) -> None:
    path = tmp_path / "crash.json"
    nodes = {"controller:1": {"engine": "native"}}  # --engine replaces it
    path.write_text(json.dumps(ONE_VOTER | {"cluster": ONE_VOTER["cluster"] | {"nodes": nodes}}))
    done = cli_process.kraftsim("explain", str(path), "--engine", "kafka", "--reruns", "4", "--jobs", "1")
    assert done.returncode == 0, done.stderr
    assert done.stdout == str(kraftsim.explain(path, engine="kafka", reruns=4, jobs=1))


@pytest.mark.nightly
def test_a_simulation_whose_jvm_died_continues_only_in_a_fork() -> None:
    expected = kraftsim.run(CRASH, engine="kafka-raft").digest
    simulation = kraftsim.Simulation(CRASH, engine="kafka-raft")
    simulation.run_until("1s")
    for children in Path("/proc/self/task").glob("*/children"):
        for child in children.read_text().split():
            if b"org.kraftsim.engine.Main" in Path("/proc", child, "cmdline").read_bytes():
                os.kill(int(child), signal.SIGKILL)
    with pytest.raises(kraftsim.EngineError):
        simulation.run_until("2s")
    with pytest.raises(kraftsim.EngineError, match="fork it to continue"):
        simulation.finish()
    assert simulation.fork().finish().digest == expected


@pytest.mark.nightly
def test_a_kafka_home_stays_with_its_results(kafka_engine: Callable[[str], None]) -> None:
    kafka_engine("4.1.1")
    home = next(kraftsim.engine.install("4.1.1").directory.rglob("kafka-raft-*.jar")).parent
    run = kraftsim.run(CRASH, engine="kafka-raft", kafka_home=home)
    assert run.engine_release == "4.1.1"
    assert f"--kafka-home {shlex.quote(str(home))}" in run.command
    assert kraftsim.run(CRASH, engine="kafka-raft").engine_release == "4.4.0"
    scenario = pickle.loads(pickle.dumps(run.scenario))
    assert (scenario.kafka_home, kraftsim.run(scenario).digest) == (str(home), run.digest)
    assert kraftsim.swarm(seeds="1", engine="kafka-raft", kafka_home=home, jobs=1).engine_release == "4.1.1"
    with pytest.raises(kraftsim.ScenarioError, match="Kafka home directory"):
        scenario.with_({"/kafka": "4.4.0"})
    with pytest.raises(kraftsim.EngineError, match="expected one Kafka installation"):
        kraftsim.diff(scenario, kraftsim.load(CRASH).with_engine("kafka-raft"))


@pytest.mark.nightly
def test_the_plugin_names_a_known_bug_and_reproduces_it(pytester: pytest.Pytester) -> None:
    (pytester.path / "bug.kraftsim.json").write_text(kraftsim.load("kafka_bug_stale_voter_set").text)
    options = ["-p", "kraftsim.pytest_plugin", "--kraftsim-seeds", "1", "--kraftsim-shrink", "0"]
    result = pytester.runpytest_subprocess(*options, "--kraftsim-engine", "kafka-raft")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(
        ["Engine  kafka-raft (Apache Kafka 4.4.0)", "*known Kafka bug stale_voter_set *", "*run * --engine kafka-raft"]
    )
