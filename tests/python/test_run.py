"""kraftsim.run: what a run tells, and that it is the run which the command line makes."""
from __future__ import annotations

import html
import json
import pickle
import re
import subprocess
import threading
import _thread

import pytest
from json_results import without

import kraftsim


@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
def test_a_run_tells_what_came_of_it(leader_killed, coordination):
    run = kraftsim.run(leader_killed, seed=7, coordination=coordination)
    assert (run.coordination, run.seed) == (coordination, 7)
    assert (run.verdict, run.invariant, run.detail) == ("passed", None, "")
    assert run.events > 1000 and run.simulated_ns >= 30 * 10**9
    assert re.fullmatch("[0-9a-f]{16}", run.digest)
    [failover] = run.failovers
    assert failover["fault"].startswith("crash") and failover["fault_at_ns"] > 0
    reached = [ns for ns in failover["phases"].values() if ns is not None]
    assert len(reached) >= 3 and all(type(ns) is int and ns >= 0 for ns in reached)
    assert run.metrics["unavailable_controller"] > 0
    assert "no active controller for" in run.summary
    kinds = [entry["kind"] for entry in run.timeline]
    lost = run.timeline[kinds.index("controller_lost")]
    assert run.timeline[lost["cause"]]["kind"] == "fault"
    assert lost["duration_ns"] == run.metrics["unavailable_controller_longest"]


def test_the_first_coordination_is_the_default(leader_killed):
    assert kraftsim.run(leader_killed).coordination == "kraft"
    assert kraftsim.run(leader_killed | {"coordination": ["zookeeper"]}).coordination == "zookeeper"


def test_same_seed_same_run(leader_killed):
    scenario = kraftsim.load(leader_killed)
    runs = [kraftsim.run(scenario, seed) for seed in (1, 2, 1)]
    assert runs[0].digest == runs[2].digest != runs[1].digest
    assert runs[0].failovers == runs[2].failovers


def test_the_command_line_makes_the_same_run(leader_killed, tmp_path, command):
    path = tmp_path / "leader_killed.json"
    path.write_text(json.dumps(leader_killed))
    done = subprocess.run([command, "run", path, "--seed", "7", "--format", "json"], capture_output=True, check=True)
    theirs = json.loads(done.stdout)
    for their_run in theirs["runs"]:
        ours = kraftsim.run(path, 7, coordination=their_run["coordination"]).to_dict()
        [our_run] = ours["runs"]
        assert our_run | {"wall_ns": 0} == their_run | {"wall_ns": 0}
    of_all_modes = ("command", "summary", "caveats", "runs", "different_roles")
    assert without(ours, *of_all_modes) == without(theirs, *of_all_modes)


def test_of_clients_that_ask_for_the_same_one_is_served():
    def operations(**more):
        scenario = {"version": 1, "description": "Rivals.", "duration": "3s", "coordination": ["kraft"],
                    "workload": [{"create_topics": {"every": "100ms", "keep": 5, **more}}]}
        return kraftsim.run(scenario, seed=3).metrics

    alone, with_rivals = operations(), operations(rivals=2)
    assert alone["operations_failed"] == 0 and alone["operations_ok"] > 20
    assert with_rivals["operations_failed"] == 2 * with_rivals["operations_ok"] == 2 * alone["operations_ok"]


def test_a_run_prints_as_one_line(leader_killed):
    run = kraftsim.run(leader_killed, seed=7)
    assert "\n" not in repr(run)
    for part in ("kraft", "7", "passed", run.digest):
        assert part in repr(run)


@pytest.mark.parametrize(("coordination", "limit"), [("kraft", "1ms"), ("zookeeper", "1000s")])
def test_a_run_prints_the_verdict_impact_and_timeline_of_the_command_line(leader_killed, tmp_path, command,
                                                                          coordination, limit):
    path = tmp_path / "leader_killed.json"
    expect = [{"metric": "unavailable_controller", "max": {"below": limit}}]
    path.write_text(json.dumps(leader_killed | {"coordination": [coordination], "expect": expect}))
    run = kraftsim.run(path, seed=7)
    assert run.passed == (coordination == "zookeeper")
    statuses = {row["area"]: row["status"] for row in run.impact}
    assert (statuses["controller"], statuses["producers"]) == ("affected", "not_simulated")
    report = subprocess.run([command, "run", path, "--seed", "7"], capture_output=True, text=True).stdout
    assert str(run) == report
    assert report.startswith({"kraft": "FAIL  Expected unavailable_controller", "zookeeper": "PASS  "}[coordination])
    cell = run._repr_html_()
    assert html.escape(run.impact[0]["text"]) in cell and html.escape(run.timeline[0]["text"]) in cell


def test_samples(leader_killed):
    run = kraftsim.run(leader_killed, seed=7)
    entry = run.to_dict()["runs"][0]
    stages = [run.samples(f"commit_{stage}") for stage in ("lingered", "leader_durable", "replicated", "latency")]
    assert {len(stage) for stage in stages} == {entry["latencies"]["commit_latency"]["count"]}
    assert max(stages[-1]) == entry["latencies"]["commit_latency"]["max"]
    assert all(sum(parts) == total for *parts, total in zip(*stages))
    assert list(run.samples("controller_failover")) == [entry["failovers"][0]["phases"]["active"]]
    assert list(run.samples("operations_ok")) == [entry["metrics"]["operations_ok"]]
    with pytest.raises(KeyError, match="comit_latency"):
        run.samples("comit_latency")


def test_trace(leader_killed):
    plain = kraftsim.run(leader_killed, seed=7)
    with pytest.raises(AttributeError, match="start the run with trace=True"):
        plain.trace
    traced = kraftsim.run(leader_killed, seed=7, trace=True)
    assert traced.digest == plain.digest
    assert traced.trace.rows >= traced.events
    [crash] = [row for row in traced.trace.to_dicts() if row["text"].startswith("crash controller")]
    assert crash["at_ns"] == traced.tables.faults["at_ns"][0]


def test_the_timeline_tells_what_happened_to_whom(leader_killed):
    run = kraftsim.run(leader_killed, seed=7)
    [fault] = run.tables.faults.to_dicts()
    assert (fault["at_ns"], fault["to_ns"]) == (4 * 10**9, 19 * 10**9)
    killed = fault["nodes"]
    [down] = run.tables.processes.to_dicts()
    assert (down["node"], down["state"], down["from_ns"]) == (killed, "down", fault["at_ns"])
    roles = run.tables.roles.to_dicts()
    assert [role for role in roles if role["node"] == killed and role["to_ns"] == fault["at_ns"]][0]["role"] == "leader"
    heir = run.failovers[0]["leader"]
    steps = [role["role"] for role in roles if role["node"] == heir]
    assert steps[0] == "follower" and steps[-2:] == ["candidate", "leader"]
    assert all(role["from_ns"] >= 0 for role in roles)
    assert [term["controller"] for term in run.tables.controllers.to_dicts()] == [killed, heir]
    lost = [stretch for stretch in run.tables.unavailable.to_dicts() if stretch["type"] == "controller"]
    assert sum(stretch["to_ns"] - stretch["from_ns"] for stretch in lost) == run.metrics["unavailable_controller"]
    asked = run.tables.operations.to_dicts()
    assert [one["duration_ns"] for one in asked] == list(run.samples("operation_latency"))


def test_a_run_can_be_sent_elsewhere(leader_killed):
    run = kraftsim.run(leader_killed, seed=7, trace=True)
    same = pickle.loads(pickle.dumps(run))
    assert (same.digest, same.timeline, same.scenario) == (run.digest, run.timeline, run.scenario)
    assert dict(same.tables) == dict(run.tables)


def test_the_command_that_makes_it_again(leader_killed, command):
    """Also where the scenario is no file."""
    run = kraftsim.run(kraftsim.load(leader_killed).with_({"/cluster/controllers/count": 5}), seed=7)
    assert run.command.startswith("kraftsim run /dev/stdin ")
    line = run.command.replace("kraftsim", f"{command} ", 1)
    again = subprocess.run(["bash", "-c", line], capture_output=True, text=True)
    assert run.digest in again.stdout


def test_an_unknown_coordination(leader_killed):
    with pytest.raises(ValueError, match="'raft'; it supports kraft"):
        kraftsim.run(leader_killed | {"coordination": ["kraft"]}, coordination="raft")


@pytest.mark.parametrize(("seed", "error"), [(-1, ValueError), (2**64, ValueError), ("7", TypeError), (1.5, TypeError)])
def test_what_is_no_seed(leader_killed, seed, error):
    with pytest.raises(error):
        kraftsim.run(leader_killed, seed)


def test_a_violation_is_a_verdict(leader_killed):
    impossible = {"metric": "controller_failover", "coordination": "kraft", "p50": {"below": "1ms"}}
    run = kraftsim.run(leader_killed | {"expect": [impossible]}, seed=7)
    assert run.verdict == "failed"
    assert run.to_dict()["runs"][0]["expect"] != []


def test_interrupt(endless):
    """Ctrl-C ends a run soon, and the module is usable afterwards."""
    threading.Timer(0.3, _thread.interrupt_main).start()
    with pytest.raises(KeyboardInterrupt):
        kraftsim.run(endless)
    assert kraftsim.run(endless | {"duration": "1s"}).verdict == "passed"


def test_a_run_is_a_page_and_a_notebooks_cell(leader_killed):
    run = kraftsim.run(leader_killed, seed=7)
    page = run.to_html()
    assert page.startswith("<!doctype html>") and run.digest in page
    cell = run.show(height=500)._repr_html_()
    assert cell.startswith("<iframe srcdoc=") and "height: 500px" in cell
    assert html.unescape(re.search('srcdoc="(.*?)" style', cell, re.S)[1]) == page
