"""The verdicts of `explain` are those of an experiment, and its chain and its probabilities follow the run."""

import json
import re

import pytest
from explanations import SECOND, candidate, explain, set_options
from scenario_cli import entries, kraftsim, on_scenario, run
from seed_search import first_seed

ISOLATED_LEADER = {
    "duration": "50s",
    "cluster": {"topics": [{"names": ["t"], "replication": 3}]},
    "workload": [{"clients": {"producers": 1, "acks": 1}}],
    "faults": [
        {
            "at": "2s",
            "cut": {"from": "partition_leader:t-0", "to": ["brokers", "coordinators"], "both": True, "for": "35s"},
        }
    ],
}
DISTANT_VOTERS = {
    "duration": "16s",
    "cluster": {"brokers": {"count": 0}},
    "network": {"latency": {"p50": "15ms", "p99": "18ms"}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller"}}],
}


def metric(scenario, name, settings=()):
    options = set_options(settings)
    (side,) = json.loads(on_scenario("sweep", scenario, "--seeds", "1", "--format", "json", *options))["configurations"]
    return side["metrics"][name]["max"]


def chain(explanation):
    return [step["text"] for step in explanation["causal_chain"]]


def test_acks_causes_a_loss_that_the_newest_release_has_too():
    scenario = ISOLATED_LEADER | {"kafka": "2.0", "coordination": "zookeeper"}
    found = explain(scenario, "--forks", "0")
    assert found["symptom"]["value"] == metric(scenario, "records_lost") > 50
    assert candidate(found, "^kafka = 2.0")["finding"] == "no_effect"
    acks = candidate(found, "^acks = 1")
    assert (acks["finding"], acks["fix"], acks["settings"]) == ("necessary", True, ["/workload/0/clients/acks=all"])
    assert metric(scenario, "records_lost", acks["settings"]) == 0


def test_a_fault_whose_effect_is_not_modelled_is_not_without_effect():
    scenario = ISOLATED_LEADER | {"duration": "30s", "recovery": {"file_system": "xfs"}}
    scenario["faults"] = [
        {"at": "1s", "stall_disk": {"node": "brokers", "for": "20s"}},
        {"at": "2s", "crash": {"node": "partition_leader:t-0"}},
    ]
    found = explain(scenario, "--event", "producers_stalled", "--forks", "0")
    assert (candidate(found, "disk")["finding"], candidate(found, "is killed")["finding"]) == ("unknown", "necessary")
    session = candidate(found, "^broker.session.timeout.ms")
    assert (session["finding"], session["model_gaps"], session["fix"]) == ("contributes", True, False)


def roll(**options):
    fault = {"at": "1s", "rolling_restart": {"node": "brokers", "downtime": "10s", "timeout": "1s"} | options}
    return {"duration": "15s", "cluster": {"topics": [{"replication": 3}]}, "faults": [fault]}


def test_a_rerun_is_extended_until_its_rolling_restart_ends():
    found = explain(roll(), "--forks", "0")
    assert found["symptom"]["kind"] == "rolling_restart_incomplete"
    fix = candidate(found, "^rolling_restart.timeout")
    assert fix["finding"] == "necessary"
    assert metric(roll(), "rolling_restarts_incomplete", fix["settings"]) == 0


def test_a_rolling_restart_that_only_keeps_waiting_is_unknown():
    scenario = roll()
    scenario["faults"].insert(0, {"at": "0s", "crash": {"node": "broker:3"}})
    waits = candidate(explain(scenario, "--forks", "0"), "^rolling_restart.timeout")
    assert (waits["finding"], waits["reason"], waits["fix"]) == ("unknown", "lower_bound", False)


@pytest.mark.long
def test_an_earlier_failover_has_no_effect_and_noise_is_no_finding():
    crash = {"crash": {"node": "coordinator:leader", "restart_after": "5s"}}
    scenario = {
        "duration": "30s",
        "cluster": {"controllers": {"count": 5}, "brokers": {"count": 0}},
        "faults": [{"at": at} | crash for at in ("1s", "11s", "21s")],
    }

    def verdicts(*options):
        found = explain(scenario, "--at", "11.5s", "--forks", "0", *options)
        by_time = {each["faults"][0]["at"]: each["finding"] for each in found["candidates"] if each["faults"]}
        return by_time, candidate(found, "fetch.timeout")["finding"]

    assert verdicts() == ({"11s": "necessary", "1s": "no_effect"}, "contributes")
    for seed in range(1, 9):
        faults, timeout = verdicts("--reruns", "6", "--seed", str(seed))
        assert (faults["1s"], timeout in ("contributes", "unknown")) == ("unknown", True)


def test_a_fault_at_a_random_time_is_found_in_every_rerun():
    faults = [{"between": ["1s", "30s"], "crash": {"node": "active_controller", "restart_after": "5s"}}]
    found = explain(DISTANT_VOTERS | {"duration": "40s", "faults": faults}, "--reruns", "20", "--forks", "0")
    assert (found["baseline_reruns"]["recurrences"], found["candidates"][0]["finding"]) == (20, "necessary")


def on_brokers(*faults, **keys):
    topics = [{"partitions": 3, "replication": 3, "min_insync_replicas": 2}]
    return {"duration": "40s", "cluster": {"topics": topics}, "faults": list(faults)} | keys


def verdicts_of_faults(explanation):
    return sorted(each["finding"] for each in explanation["candidates"] if each["type"] == "fault")


def test_the_outage_of_a_later_conditional_fault_does_not_count():
    scenario = on_brokers(
        {"at": "1s", "crash": {"node": "broker:1", "restart_after": "35s"}},
        {
            "when": {"state": "fenced", "node": "broker:1", "delay": "3s"},
            "stop": {"node": "broker:2", "restart_after": "15s"},
        },
        workload=[{"clients": {"producers": 1}}],
    )
    found = explain(scenario, "--event", "producers_stalled", "--at", "5s", "--forks", "0")
    assert candidate(found, "^broker.session.timeout.ms")["finding"] == "contributes"
    assert candidate(found, "^min_insync_replicas")["finding"] == "no_effect"


def test_faults_that_coincide_by_chance_keep_their_times():
    scenario = on_brokers(
        {"between": ["1s", "30s"], "pause": {"node": "controller:1", "for": "8s"}},
        {"between": ["1s", "30s"], "pause": {"node": "controller:2", "for": "8s"}},
    )
    seed = next(
        seed
        for seed in range(1, 60)
        if run(scenario, "--seed", str(seed))["metrics"]["unavailable_controller_longest"] > 6 * SECOND
    )
    found = explain(scenario, "--seed", str(seed), "--event", "controller_lost", "--forks", "0")
    assert len(found["pinned"]) == 4 and found["baseline_reruns"]["recurrences"] == found["baseline_reruns"]["runs"]
    assert set(verdicts_of_faults(found)) <= {"necessary", "contributes"}


def test_a_fault_that_a_longer_one_hides_is_sufficient_alone():
    pauses = [{"at": "1s", "pause": {"node": "broker:1", "for": length}} for length in ("5s", "7s")]
    assert verdicts_of_faults(explain(on_brokers(*pauses), "--forks", "0")) == [
        "contributes",
        "sufficient_alone",
    ]


def test_a_repeated_fault_is_described_by_the_occurrence_that_matters():
    faults = [{"at": "2s", "every": "10s", "times": 3, "pause": {"node": "active_controller", "for": "4s"}}]
    scenario = DISTANT_VOTERS | {"duration": "35s", "faults": faults}
    for symptom in (("--event", "controller_lost"), ("--metric", "active")):
        found = explain(scenario, *symptom, "--at", "13s", "--reruns", "4", "--forks", "0")
        assert (found["symptom"]["at_ns"], found["candidates"][0]["faults"][0]["at"]) == (12 * SECOND, "12s")
        assert "one of 3 occurrences" in found["summary"]


def test_an_acks_all_outage_is_the_symptom_and_not_the_fencing_that_ends_it():
    scenario = on_brokers({"at": "5s", "partition": {"isolate": "broker:1", "for": "30s"}})
    found = explain(scenario, "--reruns", "4", "--forks", "0")
    assert found["symptom"]["kind"] == "acks_all_unavailable"
    assert found["symptom"]["value"] == metric(scenario, "unavailable_acks_all_longest")
    assert any("is fenced" in step for step in chain(found))
    assert candidate(found, "^broker.session.timeout.ms")["fix"]


def test_the_reruns_use_the_given_seeds_without_that_of_the_run():
    found = explain(DISTANT_VOTERS, "--seed", "52", "--seeds", "50-54,70", "--forks", "0")
    sweep = json.loads(on_scenario("sweep", DISTANT_VOTERS, "--seeds", "50,51,53,54,70", "--format", "json"))
    assert (found["baseline_reruns"]["first_seed"], found["baseline_reruns"]["runs"]) == ("50", 5)
    expected = sweep["configurations"][0]["metrics"]["unavailable_controller_longest"]["mean"]
    assert found["candidates"][0]["unchanged_mean"] == pytest.approx(expected, abs=1)


def test_a_metric_of_zero_is_no_symptom():
    assert explain(DISTANT_VOTERS, "--metric", "metadata_lost")["symptom"] is None


def test_an_open_outage_is_the_default_symptom():
    faults = [
        {"at": "1s", "crash": {"node": "majority", "restart_after": "20s"}},
        {"at": "30s", "crash": {"node": "majority"}},
    ]
    found = explain(DISTANT_VOTERS | {"duration": "40s", "faults": faults}, "--forks", "0")
    assert (found["symptom"]["at_ns"], found["symptom"]["quantity"]["permanent"]) == (30 * SECOND, True)
    faults = {each["faults"][0]["at"]: each["finding"] for each in found["candidates"] if each["type"] == "fault"}
    assert faults == {"30s": "necessary", "1s": "no_effect"}
    assert candidate(found, "^supervision.manager")["settings"][0] == "/cluster/supervision/manager=systemd"
    assert candidate(found, "^supervision.manager")["finding"] == "necessary"


def test_a_change_that_acts_after_the_end_of_the_run_is_not_without_effect():
    scenario = {
        "duration": "6s",
        "cluster": {
            "controllers": {"config": {"broker.session.timeout.ms": 30000}},
            "topics": [{"partitions": 3, "replication": 3}],
        },
        "faults": [{"at": "1s", "crash": {"node": "broker:1", "restart_after": "100s"}}],
    }
    session = candidate(explain(scenario, "--forks", "0"), "^broker.session.timeout.ms = 30000")
    assert session["finding"] == "contributes"
    assert session["difference"]["mean"] == pytest.approx(-21 * SECOND, rel=0.1)


@pytest.mark.long
def test_a_rare_violation_is_traced_to_its_operation_and_its_fault(tmp_path):
    scenario = {
        "duration": "4s",
        "warm_up": "2s",
        "cluster": {"controllers": {"count": 2, "kraft_version": 1}, "brokers": {"count": 0}},
        "workload": [{"remove_voter": {"at": "1s", "controller": 1}}],
        "liveness": {"core": "all"},
    }
    scenario["cluster"]["nodes"] = {"controller:2": {"config": {"controller.quorum.election.timeout.ms": 3000}}}
    options = ("--faults", "crash", "--fail-fast", "--out", str(tmp_path), "--format", "json")
    (failure,) = json.loads(on_scenario("explore", scenario, *options))["failures"]
    found = json.loads(kraftsim("explain", failure["file"], "--forks", "50", "--format", "json"))
    text = "\n".join(chain(found))
    assert re.search(r"(?s)is removed from the voter set.*(is killed|loses power).*log is behind.*this recurs", text)
    assert not re.search(r"kind=|<-|\bn\d", text)
    fault, operation = (
        next(each for each in found["candidates"] if each["type"] == what) for what in ("fault", "operation")
    )
    assert (fault["finding"], fault["forked_at_ns"] > SECOND) == ("necessary", True)
    # The crash is timed to a message, which forks from before the removal rarely send at that instant.
    assert (operation["finding"], operation["reason"]) == ("unknown", "rare")
    assert "is removed" in next(point["next_events"] for point in found["probability"] if point["jumps"])


@pytest.mark.long
def test_the_probability_rises_at_each_split_vote():
    seed = first_seed(lambda seed: run(DISTANT_VOTERS, "--seed", str(seed))["failovers"][0]["elections"] == 3, 1000)
    sweep = explain(DISTANT_VOTERS, "--seed", str(seed))
    splits = [step["at_ns"] for step in sweep["causal_chain"] if step["text"].startswith("split vote")]
    points = sweep["probability"]
    assert len(splits) == 2 and points[0]["estimate"]["high"] < 0.05 and points[-1]["estimate"]["mean"] == 1
    for at in splits:
        index = [point["at_ns"] for point in points].index(at)
        assert points[index]["jumps"] and points[index]["next_events"].startswith("split vote")
        assert points[index]["estimate"]["high"] < points[index + 1]["estimate"]["low"]
    assert f"2 split votes; the symptom is this severe with {points[0]['hits']} of" in sweep["summary"]


def test_a_set_that_removes_a_value_is_applied_as_in_run():
    faults = [{"at": "0s", "pause": {"node": "coordinators", "for": "9s"}}, *DISTANT_VOTERS["faults"]]
    options = ("--reruns", "4", "--forks", "0")
    found = explain(DISTANT_VOTERS | {"faults": faults}, "--set", "/faults/0=null", *options)
    assert found["causal_chain"] == explain(DISTANT_VOTERS, *options)["causal_chain"]


def test_the_page_keeps_user_text_as_text(tmp_path):
    page = tmp_path / "explain.html"
    scenario = DISTANT_VOTERS | {"name": "<script>alert(1)</script>"}
    found = explain(scenario, "--reruns", "4", "--forks", "10", "--html", str(page))
    assert "<script>alert" not in page.read_text()
    assert page.read_text().count("<circle cx") == len(found["probability"]) > 3


def test_a_change_that_moves_the_steps_of_a_rolling_restart_does_not_remove_their_outage():
    scenario = {
        "duration": "45s",
        "coordination": "kraft",
        "cluster": {
            "brokers": {"count": 3},
            "topics": [{"names": ["t"], "partitions": 3, "replication": 2, "min_insync_replicas": 2}],
        },
        "faults": [{"at": "5887ms", "rolling_restart": {"node": "brokers", "gate": "port", "grace": "5ms"}}],
        "kafka": "3.9",
    }

    def second_outage_is_longest(seed):
        result = run(scenario, "--seed", str(seed))
        durations = [entry["duration_ns"] for entry in entries(result, "partitions_offline")]
        return durations.index(max(durations)) == 1

    seed = first_seed(second_outage_is_longest, 60)
    found = explain(scenario, "--seed", str(seed), "--reruns", "8", "--forks", "0")
    assert candidate(found, "^broker.session.timeout.ms")["finding"] == "contributes"
