"""Causes and election rounds as `run`, `sweep` and `explain` report them."""

import json
import os
import subprocess

import pytest

PAUSE = {"at": "10s", "pause": {"node": "broker:1", "for": "12s"}}
CUT = {"at": "10s", "cut": {"from": "broker:1", "to": "coordinators", "for": "20s"}}
CRASH = {"at": "10s", "crash": {"node": "broker:1"}}


def slowdown(at, node="broker:1"):
    return {"at": at, "slow_cpu": {"node": node, "percent": 101, "for": "1s"}}


@pytest.fixture
def command(tmp_path):
    def output(verb, faults, *options, **keys):
        scenario = {
            "version": 1,
            "description": "test",
            "duration": "40s",
            "cluster": {"brokers": {"count": 3}, "topics": [{"partitions": 12, "replication": 3}]},
            "workload": [{"clients": {"producers": 4, "consumers": 4, "acks": "all"}}],
            "faults": faults,
        }
        path = tmp_path / "scenario.json"
        path.write_text(json.dumps(scenario | keys))
        arguments = [os.environ["KRAFTSIM_BIN"], verb, path, *options]
        done = subprocess.run(arguments, capture_output=True, text=True, cwd=tmp_path, check=False)
        assert done.returncode in (0, 1, 4), done.stderr
        return json.loads(done.stdout) if "json" in options else done.stdout

    return output


@pytest.mark.parametrize(
    "faults", [[PAUSE, slowdown("13s")], [CUT, slowdown("12s")], [CRASH, slowdown("10.3s", "broker:3")]]
)
def test_a_harmless_slowdown_is_not_a_cause(command, faults):
    expect = [{"metric": "fenced_after", "max": {"below": "7s"}}]
    (run,) = command("run", faults, "--format", "json", expect=expect)["runs"]
    (fencing,) = run["tables"]["fencings"]
    assert fencing["fenced_after"] == fencing["from_ns"] - 10**10
    assert run["verdict"] == "failed"
    effects = [entry for entry in run["timeline"] if entry["kind"] not in ("fault", "fault_ended")]
    assert all(entry["faults"] == [0] and entry["at_ns"] != 10.3e9 for entry in effects)


@pytest.mark.parametrize(
    "fault",
    [
        {"slow_cpu": {"node": "broker:1", "percent": 101, "for": "60s"}},
        {"slow_disk": {"node": "broker:1", "fsync": "5ms", "for": "60s"}},
    ],
)
def test_a_fencing_without_a_recorded_fault_has_no_time_since_one(command, fault):
    pauses = {"after": ["90s"], "for": ["12s"]}
    (run,) = command("run", [{"at": "0s"} | fault], "--format", "json", pauses=pauses, duration="200s")["runs"]
    assert {each["fenced_after"] for each in run["tables"]["fencings"] if each["broker"] == "broker 1"} == {None}


def test_explain_names_the_cut_that_dropped_the_heartbeats(command):
    found = command("explain", [CUT, slowdown("12s")], "--event", "brokers_fenced", "--reruns", "4", "--format", "json")
    (silence,) = [step["text"] for step in found["causal_chain"] if step["text"].startswith("no heartbeat")]
    assert "drops traffic" in silence
    assert "slowed" not in silence


def test_explain_tests_the_options_of_a_fault(command):
    power_loss = {"at": "5s", "crash": {"node": "broker:1", "machine": True}}
    found = command("explain", [power_loss], "--event", "producers_stalled", "--reruns", "4", "--format", "json")
    assert "crash.machine = true" in found["summary"]


def test_every_repeat_of_a_fault_has_its_failover(command):
    faults = [{"at": "10s", "every": "10s", "times": 3, "pause": {"node": "active_controller", "for": "5s"}}]
    (run,) = command("run", faults, "--format", "json", workload=[])["runs"]
    failovers = run["failovers"]
    assert [each["faults"] for each in failovers] == [[0], [1], [2]]
    assert [each["previous_leader"] for each in failovers[1:]] == [each["leader"] for each in failovers[:-1]]
    for failover in failovers:
        (won,) = [each for each in failover["rounds"] if each["won"] and each["type"] == "vote"]
        assert (won["candidate"], won["epoch"]) == (failover["leader"], failover["epoch"])
        assert {"voter": failover["previous_leader"], "result": "no_response", "after_ns": None} in won["votes"]
    report = command("sweep", faults, "--seeds", "1-4", "--verbose", workload=[])
    assert "every 10s, 3 times" in report
    assert "no initiating fault" not in report


def test_an_earlier_crash_does_not_initiate_the_failovers_of_a_timeout_that_is_too_low(command):
    cluster = {"controllers": {"count": 3, "config": {"controller.quorum.fetch.timeout.ms": 400}}}
    faults = [{"at": "1s", "crash": {"node": "controller:1"}}]
    (run,) = command("run", faults, "--format", "json", cluster=cluster, workload=[])["runs"]
    assert {each["fault"] for each in run["failovers"] if each["fault_at_ns"] > 10**10} == {None}


def test_a_broker_that_cannot_reach_the_new_controller_is_fenced_because_of_its_own_cut(command):
    power_loss = {"at": "9s", "crash": {"node": "active_controller", "machine": True}}
    (run,) = command("run", [power_loss, CUT], "--format", "json")["runs"]
    (fenced,) = [entry for entry in run["timeline"] if entry["kind"] == "brokers_fenced"]
    assert fenced["faults"] == [1, 0]


@pytest.mark.parametrize(("at", "step", "causes"), [("8s", {"back": "10s"}, [0, 1]), ("10.2s", {"forward": "1s"}, [0])])
def test_a_clock_step_is_a_cause_only_if_it_prolongs_the_failover(command, at, step, causes):
    clock = {"at": at, "clock": {"node": "coordinators"} | step}
    crash = {"at": "10s", "crash": {"node": "active_controller"}}
    (run,) = command("run", [clock, crash], "--format", "json")["runs"]
    assert run["failovers"][0]["faults"] == causes


def test_an_ensemble_failover_includes_the_crash_that_removed_its_majority(command):
    follower = {"at": "5s", "crash": {"node": "follower:any"}}
    leader = {"at": "20s", "crash": {"node": "coordinator:leader", "restart_after": "8s"}}
    (run,) = command("run", [follower, leader], "--format", "json", coordination="zookeeper")["runs"]
    assert run["ensemble_failovers"][0]["faults"] == [1, 0]


def test_a_second_sigterm_continues_the_same_shutdown(command):
    stops = [{"at": at, "stop": {"node": "broker:1"}} for at in ("11s", "12s")]
    (run,) = command("run", [CUT, *stops], "--format", "json")["runs"]
    (stop,) = [entry for entry in run["timeline"] if entry["kind"] == "stopped"]
    assert stop["at_ns"] - stop["duration_ns"] == 11e9


def test_an_isr_shrink_names_its_timeout_however_late_it_is_committed(command):
    faults = [
        {"at": "1s", "cut": {"from": "broker:1", "to": "broker:2"}},
        {"at": "25s", "pause": {"node": "coordinators", "for": "40s"}},
    ]
    (run,) = command("run", faults, "--format", "json", duration="110s")["runs"]
    shrinks = [entry for entry in run["timeline"] if entry["kind"] == "isr_shrunk"]
    assert shrinks[0]["at_ns"] > 65e9
    assert "replica.lag.time.max.ms" in [reason["key"] for reason in shrinks[0]["timeouts"]]


def test_a_process_that_is_killed_during_its_pause_does_not_resume(command):
    assert "resumes" not in command("run", [PAUSE, CRASH | {"at": "11s"}], "--verbose")


def test_an_ensemble_failover_counts_from_the_fault_on_its_leader(command):
    faults = [
        {"at": "5s", "crash": {"node": "follower:any", "restart_after": "25s"}},
        {"at": "10s", "pause": {"node": "coordinator:leader", "for": "30s"}},
    ]
    (run,) = command("run", faults, "--format", "json", coordination="zookeeper")["runs"]
    (failover,) = run["ensemble_failovers"]
    assert (failover["fault_at_ns"], failover["faults"]) == (10e9, [1, 0])


def test_a_controller_that_resigned_is_not_active_while_its_znode_remains(command):
    faults = [{"at": "10s", "pause": {"node": "majority", "for": "25s"}}]
    keys = {"coordination": "zookeeper", "duration": "100s", "cluster": {"brokers": {"count": 4}}, "workload": []}
    runs = [command("run", faults, "--format", "json", "--seed", str(seed), **keys)["runs"][0] for seed in range(1, 9)]
    failed_over = [run for run in runs if run["failovers"]]
    assert failed_over
    for run in failed_over:
        assert run["failovers"][0]["faults"] == [0]
        assert sum(entry["duration_ns"] for entry in run["timeline"] if entry["kind"] == "controller_lost") > 40e9


def test_a_failover_after_the_migration_names_the_kraft_controller_that_failed(command):
    faults = [{"at": "35s", "crash": {"node": "active_controller"}}]
    (run,) = command("run", faults, "--format", "json", coordination="migration", duration="45s")["runs"]
    assert run["failovers"][-1]["previous_leader"] == run["tables"]["faults"][0]["nodes"]


@pytest.mark.parametrize("at", ["19.9s", "19.98s", "20.5s"])
def test_a_brief_pause_is_not_a_cause_of_a_failover(command, at):
    crash = {"at": "20s", "crash": {"node": "active_controller", "machine": True}}
    blip = {"at": at, "pause": {"node": "coordinators", "for": "5ms"}}
    (run,) = command("run", [crash, blip], "--format", "json")["runs"]
    (failover,) = run["failovers"]
    assert [run["tables"]["faults"][index]["fault"][:5] for index in failover["faults"]] == ["crash"]


def test_a_negligible_slowdown_does_not_make_an_expectation_inconclusive(command):
    expect = [{"metric": "unavailable_writing_longest", "max": {"below": "20s"}}]
    (run,) = command("run", [slowdown("5s", "broker:3"), CRASH], "--format", "json", expect=expect)["runs"]
    assert run["verdict"] == "passed"


def test_explain_tests_the_grace_period_of_a_rolling_restart(command):
    faults = [{"at": "5s", "rolling_restart": {"node": "brokers", "grace": "5ms"}}]
    assert "rolling_restart.grace" in command("explain", faults, "--reruns", "4", duration="60s")


def test_the_impact_table_says_that_stalled_clients_had_available_partitions(command):
    no_backoff = "/cluster/brokers/config/replica.fetch.backoff.ms=10"  # so that the new leaders acknowledge at once
    (run,) = command("run", [CUT], "--set", no_backoff, "--format", "json")["runs"]
    rows = {row["area"]: row for row in run["impact"]}
    assert (rows["partitions"]["status"], rows["producers"]["status"]) == ("ok", "affected")
    assert "clients were affected" in rows["partitions"]["text"]
