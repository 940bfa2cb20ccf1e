"""kraftsim.Simulation: a run that is driven by hand ends as an ordinary one, which its scenario makes again."""
from __future__ import annotations

import _thread
import json
import subprocess
import threading
import time

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

import kraftsim

SECOND = 1_000_000_000
CRASH = {"crash": {"node": "active_controller", "restart_after": "5s"}}


def made_again(run):
    return kraftsim.run(run.scenario, run.seed, coordination=run.coordination)


def facts(run):
    return {key: value for key, value in run.to_dict()["runs"][0].items() if key != "wall_ns"}


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
def test_driven_by_hand(leader_killed, coordination):
    sim = kraftsim.Simulation(leader_killed | {"faults": []}, seed=7, coordination=coordination)
    assert (sim.time_ns, sim.finished, sim.violation) == (0, False, None)
    assert sim.run_until("12s")
    assert sim.time_ns == 12 * SECOND
    leader = sim.active_controller
    assert sim.nodes[leader].process == "up"
    assert sim.inject(CRASH) == f"{leader} is killed and restarts after 5 s"
    assert sim.active_controller is None
    assert sim.nodes[leader].process == "down"
    assert f"no active controller, {leader} down" in repr(sim)
    assert sim.run_until(lambda sim: sim.active_controller is not None, timeout="20s")
    running = [node for name, node in sim.nodes.items() if name.startswith("broker") and node.process == "up"]
    assert running and {node.fenced for node in running} <= {True, False}
    run = sim.finish()
    assert sim.finished and run.verdict == "passed" and len(run.failovers) == 1
    assert run.scenario.to_dict()["faults"] == [{"at": "12s", **CRASH}]
    assert facts(made_again(run)) == facts(run)
    assert sim.finish().digest == run.digest


def test_untouched_it_is_the_same_run(leader_killed):
    sim = kraftsim.Simulation(leader_killed, seed=3)
    sim.run_until(5)
    assert "n" in sim.step()
    assert facts(sim.finish()) == facts(kraftsim.run(leader_killed, seed=3))


def test_the_command_makes_it_again(tmp_path, leader_killed, command):
    path = tmp_path / "killed.json"
    path.write_text(json.dumps(leader_killed))
    sim = kraftsim.Simulation(path, seed=5, coordination="kraft")
    sim.run_until("8s")
    sim.inject({"pause": {"node": "broker:1", "for": "3s"}})
    run = sim.finish()
    assert run.command.startswith(f"kraftsim run {path} --coordination kraft --seed 5 --set ")
    line = run.command.replace("kraftsim", str(command), 1) + " --format json"
    done = subprocess.run(line, shell=True, capture_output=True, text=True)
    assert json.loads(done.stdout)["runs"][0]["digest"] == run.digest


def test_forks_go_on_by_themselves(leader_killed):
    sim = kraftsim.Simulation(leader_killed, seed=2)
    sim.run_until("2s")
    other = sim.fork()
    other.inject(CRASH)
    assert sim.active_controller and not other.active_controller
    ends = [sim.finish(), other.finish()]
    assert ends[0].digest == kraftsim.run(leader_killed, seed=2).digest != ends[1].digest
    assert made_again(ends[1]).digest == ends[1].digest


SMALL = {
    "version": 1,
    "description": "One pause, and what a test injects.",
    "duration": "30s",
    "coordination": ["kraft", "zookeeper"],
    "cluster": {"brokers": {"count": 2}, "topics": [{"partitions": 2, "replication": 2}]},
    "workload": [{"create_topics": {"every": "1s"}}],
    "faults": [{"between": ["5s", "9s"], "pause": {"node": "coordinator:any", "for": "4s"}}],
}
ACTS = st.sampled_from([
    CRASH,
    {"pause": {"node": "coordinator:leader", "for": "4s"}},
    {"stop": {"node": "broker:any", "restart_after": "3s"}},
    {"partition": {"random": "*", "for": {"uniform": ["1s", "5s"]}}},
    {"slow_disk": {"node": "coordinators", "fsync": "50ms", "for": "3s"}},
    {"every": "2s", "times": 3, "pause": {"node": "follower:any", "for": "1s"}},
    {"restart": {"node": "broker:1", "config": {"broker.heartbeat.interval.ms": 500}}},
])


@settings(max_examples=40)
@given(st.sampled_from(["kraft", "zookeeper"]), st.integers(1, 100),
       st.lists(st.tuples(st.integers(0, 6 * SECOND), st.integers(0, 20), ACTS), max_size=6))
def test_whatever_is_injected_is_made_again(coordination, seed, acts):
    sim = kraftsim.Simulation(SMALL, seed, coordination=coordination)
    for wait_ns, steps, act in acts:
        sim.run_until(f"{sim.time_ns + wait_ns}ns")
        for _ in range(steps):
            sim.step()
        if not sim.finished:
            sim.inject(act)
    run = sim.finish()
    assert made_again(run).digest == run.digest


def test_mistakes(leader_killed):
    sim = kraftsim.Simulation(leader_killed)
    with pytest.raises(kraftsim.ScenarioError) as mistake:
        sim.inject({"crash": {"node": "controller:9"}})
    assert mistake.value.errors[0].pointer == "/crash/node"
    assert "the controllers are numbered 1 to 3" in str(mistake.value)
    for end, timeout in [("12", None), ("soon", None), ("5s", "1s")]:
        with pytest.raises(ValueError):
            sim.run_until(end, timeout=timeout)
    with pytest.raises(ValueError):
        kraftsim.Simulation(leader_killed, coordination="raft")
    with pytest.raises(ValueError):
        kraftsim.Simulation(leader_killed, seed=-1)
    with pytest.raises(ZeroDivisionError):
        sim.run_until(lambda sim: 1 / 0)
    assert sim.run_until("1s")


def test_interrupted_it_can_go_on(endless):
    sim = kraftsim.Simulation(endless)
    for end in ("9000h", lambda sim: False):
        before = sim.time_ns
        threading.Timer(0.3, _thread.interrupt_main).start()
        with pytest.raises(KeyboardInterrupt):
            sim.run_until(end)
        assert sim.time_ns > before
    assert sim.run_until(f"{sim.time_ns + SECOND}ns")


def test_another_thread_may_not_touch_it_while_it_runs(endless):
    sim = kraftsim.Simulation(endless)
    seen = []

    def look():
        time.sleep(0.2)
        try:
            sim.step()
        except RuntimeError as error:
            seen.append(str(error))
        _thread.interrupt_main()

    threading.Thread(target=look).start()
    with pytest.raises(KeyboardInterrupt):
        sim.run_until("9000h")
    assert seen == ["this simulation is already running in another thread"]
