"""An outage that the run does not see end, and a mechanism that the model lacks, never make an expectation pass."""

from __future__ import annotations

import pytest
from scenario_cli import THREE_ZONES, entries, on_scenario, run, small_cluster
from seed_search import first_run

SECOND = 1_000_000_000
TWO_BROKERS_DIE = [{"at": "10s", "crash": {"node": ["broker:1", "broker:2"], "machine": True}}]
ALL_CONTROLLERS_DIE = [{"at": "10s", "crash": {"node": "coordinators"}}]


def below(metric, limit):
    return [{"metric": metric, "max": {"below": limit}}]


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
@pytest.mark.parametrize(
    ("faults", "metric"),
    [
        (TWO_BROKERS_DIE, "unavailable_writing_longest"),
        (TWO_BROKERS_DIE, "back_after"),
        (ALL_CONTROLLERS_DIE, "unavailable_controller"),
        (ALL_CONTROLLERS_DIE, "controller_failover"),
        ([{"at": "10s", "crash": {"node": "brokers"}}], "unavailable_partitions_longest"),
        ([{"at": "10s", "crash": {"node": "brokers"}}], "unavailable_reading_longest"),
    ],
)
def test_an_open_outage_is_a_lower_bound(mode, faults, metric):
    scenario = THREE_ZONES | {"coordination": mode, "faults": faults}
    undecided = run(scenario | {"expect": below(metric, "60s")})
    assert undecided["verdict"] == "inconclusive"
    assert undecided["expect"][0]["lower_bound"] is True
    assert undecided["lower_bounds"][metric] == pytest.approx(50 * SECOND, abs=SECOND)
    assert run(scenario | {"expect": below(metric, "40s")})["verdict"] == "failed"
    assert run(scenario | {"expect": [{"metric": metric, "max": {"above": "40s"}}]})["verdict"] == "passed"
    assert run(scenario | {"expect": [{"metric": metric, "max": {"above": "55s"}}]})["verdict"] == "inconclusive"


def impact(result):
    return {row["area"]: row["status"] for row in result["impact"]}


def test_the_report_marks_a_lower_bound():
    text = " ".join(on_scenario("run", THREE_ZONES | {"faults": ALL_CONTROLLERS_DIE}, "--verbose").split())
    assert "no active controller until the end (at least 50 s)" in text
    assert "longest controller outage >= 50 s >= 50 s" in text


def test_an_outage_that_ended_is_exact():
    result = run(THREE_ZONES | {"expect": below("unavailable_writing_longest", "60s")})
    assert result["verdict"] == "passed"
    assert "unavailable_writing_longest" not in result["lower_bounds"]


def test_a_fault_just_before_the_end_decides_nothing():
    late = [{"at": "59900ms", "crash": {"node": "broker:1"}}]
    result = run(THREE_ZONES | {"faults": late, "expect": below("unavailable_writing_longest", "1s")})
    assert result["verdict"] == "inconclusive"
    assert impact(result)["producers"] != "ok"
    assert "no client-visible impact" not in result["summary"]


def test_a_shutdown_that_has_not_finished_is_a_lower_bound():
    faults = [
        {"at": "5s", "stop": {"node": "broker:1"}},
        {"at": "10s", "crash": {"node": "coordinators"}},
        {"at": "20s", "stop": {"node": "broker:2"}},
    ]
    assert run(small_cluster(faults) | {"expect": below("shutdown", "30s")})["verdict"] == "failed"


def test_each_wave_of_an_outage_has_its_own_count_and_duration():
    scenario = THREE_ZONES | {"timer_phase": "fixed"}
    short_session = ("--set", "/cluster/controllers/config/broker.session.timeout.ms=2500")

    def waves(seed):
        return entries(run(scenario, "--seed", str(seed), *short_session), "partitions_offline")

    # The second wave needs a failover, and the times below are those of one without a split vote.
    first, second = first_run(waves, lambda found: len(found) > 1 and found[1]["at_ns"] < 15 * SECOND, 30)
    assert (first["at_ns"], first["count"], first["total"]) == (10 * SECOND, 20, 60)
    assert first["duration_ns"] == pytest.approx(5 * SECOND, rel=0.05)
    # The other 40, and those of the first 20 that had just been given a new leader.
    assert 40 <= second["count"] <= 60
    assert second["at_ns"] == pytest.approx(14.4 * SECOND, rel=0.05)
    assert second["at_ns"] + second["duration_ns"] == first["at_ns"] + first["duration_ns"]


def test_topics_created_during_an_outage_count_in_its_total():
    faults = [
        {"at": "5s", "crash": {"node": "broker:1", "restart_after": "40s"}},
        {"at": "20s", "crash": {"node": ["broker:2", "broker:3"], "restart_after": "5s"}},
    ]
    scenario = small_cluster(faults) | {"workload": [{"create_topics": {"every": "1s"}}]}
    runs = [entries(run(scenario, "--seed", str(seed)), "partitions_offline") for seed in range(1, 9)]
    assert any(waves[-1]["total"] > waves[0]["total"] for waves in runs)
    assert all(wave["count"] <= wave["total"] for waves in runs for wave in waves)


def test_brokers_that_were_down_do_not_count_as_finding_the_controller():
    faults = [{"at": "10s", "crash": {"node": ["active_controller", "broker:1"], "restart_after": "40s"}}]
    rows = on_scenario("run", small_cluster(faults), "--table", "brokers", "--quiet").splitlines()[1:]
    assert sorted(row.split(",")[2] for row in rows) == ["broker 2", "broker 3"]


def test_lost_metadata_leads_the_summary():
    scenario = small_cluster([{"at": "10s", "crash": {"node": "controller:1", "wipe": True, "restart_after": "10s"}}])
    result = run(scenario, "--set", "/cluster/controllers/count=1")
    assert result["summary"].startswith("the cluster lost the metadata of all topics (4 topics with 24 partitions)")
    assert impact(result)["data_loss"] == "affected"
    assert "unaffected" not in result["summary"]
    assert "later effects are unknown" in result["summary"]


def test_lost_records_lead_the_summary():
    scenario = small_cluster([{"at": "10s", "pause": {"node": "broker:1", "for": "12s"}}])
    result = run(scenario, "--set", "/workload/0/clients/acks=1")
    (lost,) = entries(result, "records_lost")
    assert result["summary"].startswith(f"{lost['count']} acknowledged records were lost; ")


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_stall_that_the_page_cache_absorbs_is_not_modelled(mode):
    scenario = small_cluster([{"at": "10s", "stall_disk": {"node": "broker:2", "for": "30s"}}])
    scenario["recovery"] = {"file_system": "xfs"}
    result = run(scenario | {"coordination": mode, "expect": below("unavailable_writing_longest", "1s")})
    assert result["summary"] == "the effect on producers and consumers is not modelled"
    assert impact(result)["producers"] == impact(result)["consumers"] == "not_simulated"
    assert [gap["mechanism"] for gap in result["not_modelled"]] == ["file_system_stall"]
    assert result["verdict"] == "inconclusive"
    assert result["expect"][0]["observed"].startswith("not modelled")


@pytest.mark.parametrize(
    ("fault", "mechanisms"),
    [
        ({"crash": {"node": "broker:1", "restart_after": "20s"}}, []),
        ({"bit_rot": {"node": "broker:1"}}, ["data_corruption"]),
        ({"stop": {"node": "broker:1", "restart_after": "20s"}}, []),
        ({"crash": {"node": "broker:1"}}, []),
        ({"clock": {"node": "controller:1", "forward": "30s"}}, []),
        ({"crash": {"node": "controller:1", "restart_after": "20s"}}, []),
    ],
)
def test_gaps_in_the_model_are_reported(fault, mechanisms):
    result = run(small_cluster([{"at": "10s"} | fault]))
    assert [gap["mechanism"] for gap in result["not_modelled"]] == mechanisms


def at_most(metric, count):
    return [{"metric": metric, "most": count}]


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
@pytest.mark.parametrize(
    ("fault", "metric"),
    [
        ({"partition": {"groups": [["broker:1"], ["coordinators", "broker:2", "broker:3"]]}}, "records_lost"),
        ({"crash": {"node": "broker:1"}}, "brokers_fenced"),
    ],
)
def test_a_count_that_is_about_to_grow_is_a_lower_bound(mode, fault, metric):
    scenario = small_cluster([{"at": "55s"} | fault]) | {"coordination": mode, "expect": at_most(metric, 0)}
    scenario["workload"] = [{"clients": {"producers": 1, "acks": 1}}]
    assert run(scenario)["verdict"] == "inconclusive"
    assert run(scenario | {"duration": "100s"})["verdict"] == "failed"


def test_zookeeper_lag_that_persists_is_a_lower_bound():
    fault = {"at": "2s", "when": {"migration": "DUAL_WRITE"}, "crash": {"node": ["zookeeper:1", "zookeeper:2"]}}
    scenario = small_cluster([fault]) | {"coordination": "migration", "duration": "120s"}
    scenario |= {"migration": {"last_step": "migrating_brokers"}, "workload": [{"create_topics": {"every": "1s"}}]}
    assert run(scenario)["lower_bounds"]["zookeeper_behind"] > 0
    assert "zookeeper_behind" not in run(scenario | {"faults": []})["lower_bounds"]


@pytest.mark.parametrize(
    "fault",
    [{"crash": {"node": "broker:1", "wipe": True, "restart_after": "20s"}}, {"fail_log_dir": {"node": "broker:1"}}],
)
def test_losing_the_only_copy_of_a_partition_leads_the_summary(fault):
    scenario = {
        "cluster": {"brokers": {"log_dirs": 2}, "topics": [{"partitions": 3, "replication": 3}, {"partitions": 12}]},
        "workload": [{"clients": {"producers": 1, "partitions": 3}}],
        "faults": [{"at": "10s"} | fault],
        "expect": at_most("records_lost", 0),
    }
    result = run(scenario)
    assert "lost the disk of the last in-sync replica" in result["summary"].split(";")[0]
    assert result["verdict"] == "inconclusive"


def test_disk_errors_that_a_broker_does_not_notice_are_not_modelled():
    scenario = small_cluster([{"at": "10s", "fail_disk": {"node": "brokers", "error": "eio_read"}}])
    result = run(scenario | {"coordination": "zookeeper", "expect": below("unavailable_writing_longest", "1s")})
    assert (result["verdict"], result["not_modelled"][0]["mechanism"]) == ("inconclusive", "data_disk_errors")


def test_a_fault_that_was_never_injected_decides_nothing():
    fault = {"at": "1s", "when": {"migration": "DUAL_WRITE"}, "crash": {"node": "broker:1"}}
    scenario = small_cluster([fault]) | {"coordination": "migration", "migration": {"controllers": "100s"}}
    result = run(scenario | {"expect": below("unavailable_writing_longest", "5s")})
    assert (result["verdict"], result["not_modelled"][0]["mechanism"]) == ("inconclusive", "pending_fault")


def test_a_metadata_outage_that_no_request_has_met_yet_is_a_lower_bound():
    scenario = {
        "timer_phase": "fixed",  # the requests are at 30 s and 60 s
        "workload": [{"create_topics": {"every": "30s"}}],
        "faults": [{"at": "35s", "crash": {"node": "coordinators"}}],
    }
    assert (
        run(scenario | {"duration": "55s", "expect": below("unavailable_changes", "5s")})["verdict"] == "inconclusive"
    )
    assert run(scenario | {"workload": [], "expect": below("write_gap", "5s")})["verdict"] == "inconclusive"


def test_fencing_that_is_never_committed_is_not_reported():
    isolate = {"partition": {"groups": [["controller:1"], ["controller:2"], ["controller:3"], ["*"]]}}
    result = run(small_cluster([{"at": "10s"} | isolate]) | {"kafka": "3.5"})
    assert result["tables"]["fencings"] == []


def test_healthy_voters_are_not_behind_after_the_copy():
    scenario = small_cluster([]) | {"coordination": "migration", "expect": at_most("voters_behind", 0)}
    scenario["workload"].append({"create_topics": {"every": "500ms", "replication": 3}})
    assert [run(scenario | {"duration": f"{seconds}s"})["verdict"] for seconds in (25, 30, 35)] == ["passed"] * 3


def test_brokers_without_a_session_do_not_prolong_a_zookeeper_failover():
    fault = {"at": "10s", "partition": {"groups": [["coordinators"], ["brokers"]], "for": "35s"}}
    result = run(small_cluster([fault]) | {"coordination": "zookeeper", "expect": below("brokers_served", "40s")})
    assert result["verdict"] == "passed"


def test_a_permanent_slow_link_counts_as_during_faults():
    fault = {"at": "10s", "bad_link": {"from": "coordinators", "to": "coordinators", "latency": "100ms"}}
    metrics = run({"faults": [fault]})["metrics"]
    assert {name for name in metrics if name.startswith("commit_latency_")} == {
        "commit_latency_before",
        "commit_latency_during",
    }
