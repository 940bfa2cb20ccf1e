"""An outage that the run does not see end, and a mechanism that the model lacks, never make an expectation pass."""

from __future__ import annotations

import pytest
from scenario_cli import THREE_ZONES, entries, on_scenario, run, small_cluster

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
    assert run(scenario | {"expect": below(metric, "40s")})["verdict"] == "violated"
    assert run(scenario | {"expect": [{"metric": metric, "max": {"above": "40s"}}]})["verdict"] == "held"
    assert run(scenario | {"expect": [{"metric": metric, "max": {"above": "55s"}}]})["verdict"] == "inconclusive"


def test_the_report_marks_a_lower_bound():
    text = " ".join(on_scenario("run", THREE_ZONES | {"faults": ALL_CONTROLLERS_DIE}).split())
    assert "no controller could act until the end (at least 50 s)" in text
    assert "active controller > 50.000 s > 50.000 s" in text


def test_an_outage_that_ended_is_exact():
    result = run(THREE_ZONES | {"expect": below("unavailable_writing_longest", "60s")})
    assert result["verdict"] == "held"
    assert "unavailable_writing_longest" not in result["lower_bounds"]


def test_a_fault_just_before_the_end_decides_nothing():
    late = [{"at": "59900ms", "crash": {"node": "broker:1"}}]
    result = run(THREE_ZONES | {"faults": late, "expect": below("unavailable_writing_longest", "1s")})
    assert result["verdict"] == "inconclusive"
    assert "noticed nothing" not in result["summary"]


def test_a_shutdown_that_has_not_finished_is_a_lower_bound():
    faults = [
        {"at": "5s", "stop": {"node": "broker:1"}},
        {"at": "10s", "crash": {"node": "coordinators"}},
        {"at": "20s", "stop": {"node": "broker:2"}},
    ]
    assert run(small_cluster(faults) | {"expect": below("shutdown", "30s")})["verdict"] == "violated"


def test_each_wave_of_an_outage_has_its_own_count_and_duration():
    result = run(THREE_ZONES, "--seed", "3", "--set", "/cluster/controllers/config/broker.session.timeout.ms=4000")
    first, second = entries(result, "partitions_unserved")
    assert (first["at_ns"], first["count"], first["total"]) == (10 * SECOND, 20, 60)
    assert first["duration_ns"] == pytest.approx(9 * SECOND, rel=0.05)
    # The other 40, and those of the first 20 that had just been given a new leader.
    assert 40 <= second["count"] <= 60
    assert second["at_ns"] == pytest.approx(16.4 * SECOND, rel=0.05)
    assert second["duration_ns"] == pytest.approx(2.6 * SECOND, rel=0.05)


def test_topics_created_during_an_outage_count_in_its_total():
    faults = [
        {"at": "5s", "crash": {"node": "*", "restart_after": "5s"}},
        {"at": "6s", "bad_link": {"from": "brokers", "to": "coordinators", "unreachable": True, "for": "12s"}},
    ]
    result = run(small_cluster(faults) | {"workload": [{"create_topics": {"every": "1s"}}]})
    waves = entries(result, "partitions_unserved")
    assert waves[-1]["total"] > waves[0]["total"]
    assert all(wave["count"] <= wave["total"] for wave in waves)


def test_brokers_that_were_down_do_not_count_as_finding_the_controller():
    faults = [{"at": "10s", "crash": {"node": ["active_controller", "broker:1"], "restart_after": "40s"}}]
    rows = on_scenario("run", small_cluster(faults), "--table", "brokers", "--quiet").splitlines()[1:]
    assert sorted(row.split(",")[2] for row in rows) == ["broker 2", "broker 3"]


def test_lost_metadata_leads_the_summary():
    scenario = small_cluster([{"at": "10s", "crash": {"node": "controller:1", "wipe": True, "restart_after": "10s"}}])
    result = run(scenario, "--set", "/cluster/controllers/count=1")
    assert result["summary"].startswith("the cluster lost the metadata of all topics (4 topics with 24 partitions)")
    assert "as usual" not in result["summary"]
    assert "later effects are unknown" in result["summary"]


def test_lost_records_lead_the_summary():
    scenario = small_cluster([{"at": "10s", "pause": {"node": "broker:1", "for": "12s"}}])
    result = run(scenario, "--set", "/workload/0/clients/acks=1")
    (lost,) = entries(result, "records_lost")
    assert result["summary"].startswith(f"{lost['count']} records were lost although acknowledged; ")


@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_stalled_broker_disk_is_not_modelled(mode):
    scenario = small_cluster([{"at": "10s", "stall_disk": {"node": "broker:2", "for": "30s"}}])
    result = run(scenario | {"coordination": mode, "expect": below("unavailable_writing_longest", "1s")})
    assert result["summary"] == "the effect on producers and consumers is not modelled"
    assert [gap["mechanism"] for gap in result["not_modelled"]] == ["data_disk"]
    assert result["verdict"] == "inconclusive"
    assert result["expect"][0]["observed"].startswith("not modelled")


@pytest.mark.parametrize(
    ("fault", "mechanisms"),
    [
        ({"crash": {"node": "broker:1", "restart_after": "20s"}}, ["log_recovery", "replica_catch_up"]),
        ({"crash": {"node": "broker:1", "wipe": True, "restart_after": "20s"}}, ["log_recovery", "replica_catch_up"]),
        ({"stop": {"node": "broker:1", "restart_after": "20s"}}, ["replica_catch_up"]),
        ({"crash": {"node": "broker:1"}}, []),
        ({"crash": {"node": "controller:1", "restart_after": "20s"}}, []),
    ],
)
def test_recovery_time_is_not_modelled(fault, mechanisms):
    result = run(small_cluster([{"at": "10s"} | fault]))
    assert [gap["mechanism"] for gap in result["not_modelled"]] == mechanisms
    assert not mechanisms or "noticed nothing" not in result["summary"]
