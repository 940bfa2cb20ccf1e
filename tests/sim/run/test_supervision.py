"""Service managers restart and probe processes, starts take time, and a crash loop is reported as one event."""

from __future__ import annotations

import json
import subprocess

import pytest
from scenario_cli import BIN, NO_DATA, entries, kraftsim, on_scenario, run

SECOND = 1_000_000_000
TOPICS = [{"count": 2, "partitions": 3, "replication": 3, "min_insync_replicas": 2}]
REGISTRATION_TIMEOUT = "initial.broker.registration.timeout.ms"
UNREADABLE_DISK = [
    {"at": "1s", "fail_disk": {"node": "controller:1", "error": "eio_read"}},
    {"at": "2s", "crash": {"node": "controller:1"}},
]


def scenario(supervision: dict | None, faults: list[dict], duration: str = "60s", **more) -> dict:
    cluster = (
        {"topics": TOPICS} | more.pop("cluster", {}) | ({} if supervision is None else {"supervision": supervision})
    )
    return {"duration": duration, "warm_up": "1s", "cluster": cluster, "faults": faults} | NO_DATA | more


def times(result: dict, kind: str) -> list[float]:
    return [entry["at_ns"] / SECOND for entry in result["timeline"] if entry["kind"] == kind]


def only(result: dict, kind: str) -> dict:
    (entry,) = entries(result, kind)
    return entry


def impact(result: dict) -> dict[str, str]:
    return {row["area"]: row["text"] for row in result["impact"]}


def first_pod_waits_alone(supervision: dict | None, others_after: str = "95s", duration: str = "130s") -> dict:
    faults = [
        {"at": "5s", "crash": {"node": "controller:1", "restart_after": "5s"}},
        {"at": "5s", "crash": {"node": ["controller:2", "controller:3"], "restart_after": others_after}},
    ]
    return scenario(supervision, faults, duration, cluster={"combined": True})


def log_recovery(probes: dict, mode: str = "kraft") -> dict:
    """Broker 1 loses power, and needs about a minute to recover its logs."""
    faults = [{"at": "2s", "crash": {"node": "broker:1", "machine": True, "restart_after": "20s"}}]
    recovery = {"process_start": "4s", "log_recovery": "10s"}
    brokers = {"config": {"num.recovery.threads.per.data.dir": 1}}
    return scenario(probes, faults, "150s", recovery=recovery, coordination=mode, cluster={"brokers": brokers})


def crash(at: int, node: str = "broker:1", **options) -> dict:
    return {"at": f"{at}s", "crash": {"node": node} | options}


def down_times(result: dict, node: str) -> list[tuple[float, float | None]]:
    """When the node was not running; None stands for the end of the run."""
    return [
        (row["from_ns"] / SECOND, None if row["to_ns"] is None else row["to_ns"] / SECOND)
        for row in result["tables"]["processes"]
        if row["node"] == node and row["state"] == "down"
    ]


# ---- the start-up delay ----

SLOW_START = {"process_start": "4s"}


@pytest.mark.parametrize("mode", ["kraft", "zookeeper", "migration"])
def test_a_start_takes_the_time_of_the_jvm(mode):
    result = run(scenario(None, [crash(1, restart_after="2s")], "8s", recovery=SLOW_START, coordination=mode))
    assert down_times(result, "broker 1") == [(1, 7)]
    assert "JVM start-up takes 4 s" in only(result, "fault_ended")["text"]


@pytest.mark.parametrize(
    ("fault", "runs_at"),
    [
        ({"crash": {"node": "broker:1", "restart_after": "3s"}}, 11),
        ({"stop": {"node": "broker:1", "restart_after": "3s"}}, 11),
        ({"crash": {"node": "broker:1"}}, None),
        ({"stop": {"node": "broker:1"}}, None),
        ({"start": {"node": "broker:1"}}, 7),
        ({"pause": {"node": "broker:1", "for": "2s"}}, 9),
        ({"slow_cpu": {"node": "broker:1", "percent": 200, "for": "2s"}}, 8),
        ({"at": "2s", "slow_cpu": {"node": "broker:1", "percent": 500, "for": "6s"}}, 11),
    ],
)
def test_a_fault_during_the_start_strikes_both_nodes_of_a_combined_process(fault, runs_at):
    faults = [crash(1, restart_after="2s"), {"at": "4s"} | fault]
    result = run(scenario(None, faults, "12s", recovery=SLOW_START, cluster={"combined": True}))
    assert down_times(result, "broker 1") == down_times(result, "controller 1") == [(1, runs_at)]


def test_the_liveness_bound_includes_the_start():
    faults = [crash(1, "*")]
    result = run(scenario(None, faults, "2s", recovery={"process_start": "10m"}, liveness={"core": "all"}))
    assert result["verdict"] == "passed"


# ---- restarts ----


@pytest.mark.parametrize(
    ("settings", "delays"),
    [
        ({}, [0, 10, 20, 40]),
        ({"restart_delay_max": "15s"}, [0, 10, 15, 15, 15]),
        ({"manager": "docker", "restart_delay": "5s"}, [5, 10, 20, 40]),
        ({"manager": "systemd", "restart_delay": "15s"}, [15, 15, 15, 15, 15]),
    ],
)
def test_back_off(settings, delays):
    """Every start fails at once, and the run ends a second after the last."""
    duration = 2 + sum(delays) + 1
    loop = only(run(scenario(settings, UNREADABLE_DISK, f"{duration}s", cluster={"topics": []})), "crash_loop")
    assert loop["at_ns"] == (2 + delays[0]) * SECOND
    assert loop["count"] == len(delays)
    assert loop["lower_bound"]
    assert "KAFKA_STORAGE_ERROR" in loop["text"]


def test_the_back_off_is_reset_after_a_long_run():
    result = run(scenario({"restart_delay_reset": "5s"}, [crash(1), crash(2), crash(18)], "20s"))
    assert times(result, "supervisor_restart") == [1, 12, 18]
    assert not times(result, "crash_loop")
    assert "not restarted" not in entries(result, "fault")[0]["text"]


def test_systemd_gives_up_at_the_start_limit_even_if_the_disk_is_repaired():
    faults = [{"at": "1s", "fail_disk": {"node": "controller:1", "error": "eio_read", "for": "4s"}}, UNREADABLE_DISK[1]]
    result = run(scenario({"manager": "systemd"}, faults, "8s"))
    loop = only(result, "crash_loop")
    assert loop["count"] == 5
    assert "systemd gives up after 5 starts within 10 s (start_limit)" in loop["text"]
    assert down_times(result, "controller 1") == [(2, None)]
    unlimited = run(scenario({"manager": "systemd", "start_limit": 0}, faults, "8s"))
    assert not only(unlimited, "crash_loop")["lower_bound"]


@pytest.mark.parametrize("during_back_off", [False, True])
@pytest.mark.parametrize(
    ("fault", "runs_at"),
    [
        ({"stop": {"node": "controller:1"}}, None),
        ({"crash": {"node": "controller:1", "machine": True}}, None),
        ({"crash": {"node": "controller:1", "restart_after": "9s"}}, 11),
        ({"stop": {"node": "controller:1", "restart_after": "9s"}}, 11),
    ],
)
def test_the_supervisor_does_not_undo_an_administrative_fault(fault, runs_at, during_back_off):
    faults = [crash(1, "controller:1")] * during_back_off + [{"at": "2s"} | fault]
    result = run(scenario({"manager": "systemd", "restart_delay": "2s"}, faults, "12s"))
    assert [end for _, end in down_times(result, "controller 1")] == [runs_at]
    assert not times(result, "supervisor_restart")


def test_a_node_overrides_its_role_and_the_cluster():
    cluster = {
        "brokers": {"supervision": {"restart_delay": "2s"}},
        "nodes": {
            "broker:2": {"supervision": {"restart_delay": "3s"}},
            "broker:3": {"supervision": {"manager": "none"}},
        },
    }
    result = run(scenario({"manager": "docker"}, [crash(1, "*")], "5s", cluster=cluster))
    nodes = ("controller 1", "broker 1", "broker 2", "broker 3")
    assert [down_times(result, node) for node in nodes] == [[(1, 1.1)], [(1, 3)], [(1, 4)], [(1, None)]]


def test_a_zookeeper_mode_broker_loops_until_its_old_session_expires():
    result = run(scenario({"manager": "docker"}, [crash(1)], "30s", recovery=SLOW_START, coordination="zookeeper"))
    loop = only(result, "crash_loop")
    assert "NODEEXISTS (zookeeper.session.timeout.ms)" in loop["text"]
    assert not loop["lower_bound"]


def test_a_broker_that_exits_before_it_registers_is_not_said_to_catch_up():
    result = run(scenario({"manager": "docker"}, [crash(1)], "14s", recovery=SLOW_START, coordination="zookeeper"))
    assert len(times(result, "log_loading")) > 0
    assert times(result, "catch_up") == []


# ---- a broker that cannot register ----


def test_without_supervision_the_first_pod_stays_down():
    result = run(first_pod_waits_alone({"manager": "none"}, duration="75s"))
    assert REGISTRATION_TIMEOUT in entries(result, "process_ended")[0]["text"]
    assert down_times(result, "broker 1")[-1] == (pytest.approx(70, abs=0.1), None)


def test_a_crash_loop_is_one_entry_with_its_cause():
    result = run(first_pod_waits_alone({"new_address": False}, "155s", "180s"))
    loop = only(result, "crash_loop")
    assert (loop["count"], loop["lower_bound"], loop["nodes"]) == (2, False, ["controller 1", "broker 1"])
    assert REGISTRATION_TIMEOUT in loop["text"]
    assert REGISTRATION_TIMEOUT in impact(result)["restarts"]
    assert not times(result, "process_ended")
    assert not any(entry["lower_bound"] for entry in entries(result, "partitions_offline"))


# ---- probes ----

FORTY_SECONDS = {"initial_delay": "20s", "period": "10s", "failure_threshold": 3}
NO_PROBE_KILLS = {"expect": [{"metric": "probe_kills", "most": 0}]}


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_liveness_probe_turns_log_recovery_into_a_loop(mode):
    result = run(log_recovery({"liveness_probe": FORTY_SECONDS}, mode) | NO_PROBE_KILLS)
    assert result["verdict"] == "failed"
    loop = only(result, "crash_loop")
    assert (loop["at_ns"], loop["count"], loop["lower_bound"]) == (62 * SECOND, 3, True)
    assert "it allows 40 s" in loop["text"]
    assert "s of log recovery" in loop["text"]
    assert len(entries(result, "log_loading")) == 1
    assert "supervision.liveness_probe" in impact(result)["restarts"]


@pytest.mark.parametrize(
    "probes",
    [
        {"liveness_probe": FORTY_SECONDS, "startup_probe": {"failure_threshold": 10}},
        {"liveness_probe": FORTY_SECONDS | {"check": "process"}},
    ],
)
def test_a_patient_probe_lets_the_recovery_finish(probes):
    result = run(log_recovery(probes) | NO_PROBE_KILLS | {"duration": "100s"})
    assert result["verdict"] == "passed"
    assert times(result, "brokers_unfenced")


@pytest.mark.parametrize(
    ("check", "timeout", "killed"), [("port", 1, False), ("request", 1, True), ("request", 9, False)]
)
def test_only_a_request_check_notices_a_pause(check, timeout, killed):
    probe = {"check": check, "period": "1s", "timeout": f"{timeout}s", "failure_threshold": 2}
    faults = [{"at": "2s", "pause": {"node": "broker:1", "for": "8s"}}]
    probes = {"liveness_probe": probe, "startup_probe": {"period": "1s", "failure_threshold": 60}}
    result = run(scenario(probes | {"grace": "2s"}, faults, "12s"))
    assert bool(times(result, "probe_failed")) == killed
    assert bool(times(result, "fault_ended")) != killed
    if killed:
        assert times(result, "supervisor_restart") == [pytest.approx(times(result, "probe_failed")[0] + 2)]


@pytest.mark.parametrize(("listener", "killed"), [("broker", True), ("controller", False)])
def test_the_controller_listener_is_open_without_a_quorum(listener, killed):
    probes = {"liveness_probe": {"listener": listener, "period": "2s"}}
    restarts = {"expect": [{"metric": "supervisor_restarts", "most": 0}]}
    result = run(first_pod_waits_alone(probes, duration="25s") | restarts)
    assert result["verdict"] == ("failed" if killed else "passed")


# ---- other commands ----


def test_explain_names_the_probe():
    short = log_recovery({"liveness_probe": {"period": "3s"}}) | {"duration": "60s"}
    short["recovery"]["log_recovery"] = "1s"
    explanation = json.loads(
        on_scenario("explain", short, "--event", "crash_loop", "--reruns", "4", "--format", "json")
    )
    necessary = [each["text"] for each in explanation["candidates"] if each["finding"] == "necessary"]
    assert any("supervision.liveness_probe" in text for text in necessary)


def test_a_materialised_run_is_the_same_run(tmp_path):
    faults = [{"between": ["1s", "2s"], "crash": {"node": "active_controller"}}, crash(3, "broker:any")]
    original = scenario({"liveness_probe": {"period": "1s"}}, faults, "20s")
    path = tmp_path / "materialised.json"
    path.write_text(on_scenario("materialise", original))
    replayed = json.loads(kraftsim("run", str(path), "--format", "json"))["runs"][0]
    assert times(replayed, "probe_failed")
    assert replayed["timeline"] == run(original)["timeline"]
    assert replayed["digest"] == run(original)["digest"]


@pytest.mark.parametrize(
    ("cluster", "message"),
    [
        ({"supervision": {"restart_delay": "2s", "restart_delay_max": "1s"}}, "expected at least restart_delay"),
        ({"supervision": {"liveness_probe": {"failure_threshold": 0}}}, "failure_threshold"),
        ({"supervision": {"manager": "none"}, "brokers": {"supervision": {"grace": "1s"}}}, "has no effect"),
    ],
)
def test_invalid_settings_are_refused(tmp_path, cluster, message):
    path = tmp_path / "invalid.json"
    path.write_text(json.dumps({"version": 1, "description": "test", "duration": "1s", "cluster": cluster}))
    done = subprocess.run([BIN, "check", str(path)], capture_output=True, check=False, text=True, timeout=60)
    assert done.returncode == 3
    assert message in done.stderr + done.stdout
