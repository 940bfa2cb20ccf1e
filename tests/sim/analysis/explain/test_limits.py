"""`explain` of a failed expectation measures the limited metric, and offers only changes with which it passes."""

import json
import os
import random
import re
import shlex
import subprocess

import pytest
from explanations import SECOND, TOPICS, candidate, candidates, explain, set_options
from scenario_cli import BIN, on_scenario, run

POWER_LOSS = {
    "duration": "40s",
    "cluster": {"topics": TOPICS},
    "workload": [{"clients": {"producers": 1, "every": "1s"}}],
    "faults": [{"at": "2s", "crash": {"node": "broker:1", "machine": True}}],
}
FAILOVER = {
    "duration": "10s",
    "cluster": {"brokers": {"count": 0}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller", "machine": True}}],
}
PAUSE = {
    "duration": "22s",
    "cluster": {"topics": TOPICS},
    "faults": [{"at": "1s", "pause": {"node": "broker:1", "for": "14s"}}],
}


def below(metric, limit):
    return {"expect": [{"metric": metric, "max": {"below": limit}}]}


def explain_with(reruns, scenario, *options):
    return explain(scenario, "--reruns", str(reruns), "--forks", "0", *options)


def fixes(explanation):
    return [each for each in candidates(explanation) if each["fix"]]


def verdict(scenario, values, seed=1):
    return run(scenario, "--seed", str(seed), *set_options(values))["verdict"]


def test_the_fix_lies_between_values_that_fail():
    scenario = POWER_LOSS | below("unavailable_writing_longest", "12s")
    found = explain_with(8, scenario)
    assert found["symptom"]["quantity"]["metric"] == "unavailable_writing_longest"
    assert found["symptom"]["value"] == pytest.approx(30 * SECOND, rel=0.01)
    (fix,) = fixes(found)
    timeout = "/workload/0/clients/config/request.timeout.ms="
    assert (fix["settings"], fix["finding"], fix["recurrences"], fix["runs"]) == (
        [timeout + "11000"],
        "necessary",
        0,
        8,
    )
    failing = {value for value in (6000, 11000, 15000) for seed in range(1, 9)
               if verdict(scenario, [f"{timeout}{value}"], seed) == "failed"}  # fmt: skip
    assert failing == {6000, 15000}


@pytest.mark.long
def test_a_value_above_the_stated_one_is_found():
    clients = {"producers": 1, "every": "500ms", "rate": "90kB/s", "config": {"request.timeout.ms": 7000}}
    scenario = POWER_LOSS | {"duration": "28s", "workload": [{"clients": clients}]}
    found = explain_with(16, scenario | below("unavailable_writing_longest", "12s"))
    (fix,) = [each for each in fixes(found) if each["text"] == "request.timeout.ms = 7000"]
    assert 9000 < int(fix["changed"].split()[-1]) < 12000


def test_the_printed_command_passes(tmp_path):
    scenario = {"version": 1, "description": "test"} | FAILOVER | below("active", "1500ms")
    (tmp_path / "a b.json").write_text(json.dumps(scenario))

    def kraftsim(*arguments):
        return subprocess.run([BIN, *arguments], capture_output=True, text=True, cwd=tmp_path, check=False)

    report = kraftsim("explain", "a b.json", "--reruns", "8", "--forks", "0", "--html", "page.html").stdout
    (command,) = re.findall(r"^Change +(kraftsim run .*)", report, re.M)
    assert kraftsim(*shlex.split(command)[1:]).returncode == 0
    assert command.split()[-1] in (tmp_path / "page.html").read_text()


@pytest.mark.long
def test_a_setting_that_helps_too_little_contributes_and_is_no_fix():
    scenario = POWER_LOSS | {"duration": "34s"} | below("unavailable_writing_longest", "5s")
    found = explain_with(4, scenario)
    timeout = candidate(found, "^request.timeout.ms")
    assert (timeout["finding"], timeout["recurrences"], timeout["search"]["outcome"]) == ("contributes", 4, "failed")
    assert timeout["search"]["value"] < found["symptom"]["value"] and not fixes(found)
    assert "No tried change of a single setting passes" in on_scenario(
        "explain", scenario, "--reruns", "4", "--forks", "0"
    )


def test_a_setting_is_searched_even_if_its_default_has_no_effect():
    scenario = PAUSE | {"faults": [{"at": "1s", "pause": {"node": "broker:1", "for": "6s"}}], "duration": "12s"}
    scenario["cluster"] = {"topics": TOPICS, "controllers": {"config": {"broker.session.timeout.ms": 20000}}}
    (fix,) = fixes(explain_with(4, scenario | below("unavailable_partitions_longest", "5s")))
    assert fix["changed"].startswith("broker.session.timeout.ms")


def test_a_small_difference_is_not_called_no_effect():
    expect = [{"metric": "commit_latency", "p50": {"below": "1ms"}}]
    scenario = {"duration": "3s", "cluster": {"brokers": {"count": 0}}, "network": {"latency": "600us"}}
    latency = candidate(explain_with(20, scenario | {"expect": expect}), "^the network's latency")
    assert latency["finding"] == "small_effect" and latency["difference"]["high"] < 0


def test_a_value_that_only_hides_the_samples_does_not_meet_a_limit():
    """A long session expires after the end of the run, and a very short one before the fault."""
    scenario = POWER_LOSS | {"duration": "14s", "workload": []} | below("fenced_after", "1ms")
    session = candidate(explain_with(4, scenario), "^broker.session.timeout.ms")
    assert (session["finding"], session["search"]["outcome"]) == ("contributes", "failed")


@pytest.mark.parametrize(
    ("scenario", "key"),
    [
        (POWER_LOSS | {"duration": "18s"} | below("unavailable_writing_longest", "12s"), "request.timeout.ms"),
        (
            PAUSE
            | {"duration": "10s", "faults": [{"at": "1s", "pause": {"node": "broker:1", "for": "6500ms"}}]}
            | below("unavailable_partitions_longest", "6s"),
            "broker.session.timeout.ms",
        ),
        (
            {
                "duration": "3s",
                "workload": [{"create_topics": {"every": "200ms"}}],
                "expect": [{"metric": "commit_latency", "p50": {"below": "15ms"}}],
            },
            "controller.quorum.append.linger.ms",
        ),
    ],
    ids=["the run ends first", "the fault ends first", "no timeout"],
)
def test_a_default_that_the_run_does_not_record_is_found(scenario, key):
    fix = candidate(explain_with(6, scenario), f"^{key} = .*default")
    assert fix["fix"] and verdict(scenario, fix["settings"]) == "passed"


def test_a_fix_that_the_scenario_warns_of_has_the_warning():
    found = explain_with(6, PAUSE | below("unavailable_partitions_longest", "3500ms"))
    session = candidate(found, "^broker.session.timeout.ms")
    assert session["fix"] and "broker.heartbeat.interval.ms" in session["search"]["warning"]


def test_a_change_that_fails_another_expectation_is_no_fix():
    faults = [*PAUSE["faults"], {"at": "17s", "pause": {"node": "broker:2", "for": "6s"}}]
    expect = [
        {"metric": "unavailable_partitions_longest", "max": {"below": "5s"}},
        {"metric": "brokers_fenced", "most": 1},
    ]
    found = explain_with(4, PAUSE | {"duration": "28s", "faults": faults, "expect": expect})
    search = candidate(found, "^broker.session.timeout.ms")["search"]
    assert (search["outcome"], search["objection"]) == ("failed_other", "brokers_fenced at most 1 fails")
    assert not fixes(found)


def test_a_limit_on_a_count_is_met_by_a_longer_timeout():
    scenario = PAUSE | {"expect": [{"metric": "brokers_fenced", "most": 0}]}
    (fix,) = fixes(explain_with(8, scenario))
    assert 14000 < int(fix["changed"].split()[-1]) <= 20000
    assert verdict(scenario, fix["settings"]) == "passed"


def test_a_lower_limit_is_met_by_a_larger_value():
    scenario = FAILOVER | {"expect": [{"metric": "active", "min": {"above": "3500ms"}}]}
    found = explain_with(8, scenario)
    fetch = candidate(found, "^controller.quorum.fetch.timeout.ms")
    assert found["symptom"]["limit"]["too_low"] and fetch["fix"] and fetch["mean"] > fetch["unchanged_mean"]
    assert verdict(scenario, fetch["settings"]) == "passed"


@pytest.mark.long
def test_a_limit_that_fails_only_with_this_seed_is_fixed_only_by_a_change_that_improves_the_metric():
    sweep = json.loads(on_scenario("sweep", FAILOVER, "--seeds", "1-60", "--format", "json", "--samples"))
    samples = [each[0] for each in sweep["configurations"][0]["metrics"]["active"]["samples"]]
    found = explain_with(
        20, FAILOVER | below("active", f"{max(samples)}ns"), "--seed", str(samples.index(max(samples)) + 1)
    )
    assert fixes(found) and all(fix["difference"]["high"] < 0 for fix in fixes(found))
    assert all(fix["search"]["unchanged_failures"] < 4 for fix in fixes(found))


def test_a_deadline_for_the_recovery_has_a_fix():
    scenario = FAILOVER | {"expect": [{"verdict": "live", "within": "1500ms"}]}
    assert {verdict(scenario, fix["settings"]) for fix in fixes(explain_with(8, scenario))} == {"passed"}


def test_the_expectation_is_found_among_those_that_a_run_does_not_check():
    expect = [{"metric": "elected", "over": "sweep", "p50": {"below": "9s"}}, *below("active", "1s")["expect"]]
    effect = explain_with(0, FAILOVER | {"expect": expect})["symptom"]
    assert (effect["quantity"]["metric"], effect["limit"]["bound"]) == ("active", SECOND)


def test_a_value_that_leaves_the_run_inconclusive_is_named_but_is_no_fix():
    slowdown = {"at": "0s", "stall_disk": {"node": "broker:3", "for": "5100ms"}}  # the page cache absorbs it
    pause = PAUSE["faults"][0] | {"at": "6s"}
    scenario = (
        PAUSE
        | {"faults": [slowdown, pause], "recovery": {"file_system": "xfs"}}
        | below("unavailable_partitions_longest", "6s")
    )
    session = candidate(explain_with(4, scenario), "^broker.session.timeout.ms")
    assert (session["search"]["outcome"], session["fix"]) == ("inconclusive", False)
    assert verdict(scenario, session["settings"]) == "inconclusive"


def test_the_search_is_the_same_for_any_number_of_jobs():
    scenario = FAILOVER | below("active", "1500ms")
    one, three = (explain_with(6, scenario, "--jobs", jobs) | {"command": None, "wall_ns": None} for jobs in "13")
    assert one == three


def generated_limit(number):
    """A scenario, the seed of a run, and a metric whose limit that run exceeds."""
    draw = random.Random(number)
    while True:
        node, metrics = draw.choice(
            (
                ("active_controller", ("unavailable_controller_longest", "active")),
                ("broker:1", ("unavailable_partitions_longest", "unavailable_acks_all_longest", "fenced_after")),
            )
        )
        length = f"{draw.randrange(5, 13)}s"
        fault = draw.choice(
            (
                {"pause": {"node": node, "for": length}},
                {"partition": {"isolate": node, "for": length}},
                {"crash": {"node": node, "machine": draw.random() < 0.5, "restart_after": length}},
            )
        )
        mode = draw.choice(("kraft", "zookeeper"))
        role, key = {"kraft": ("controllers", "broker"), "zookeeper": ("brokers", "zookeeper")}[mode]
        config = {f"{key}.session.timeout.ms": draw.choice((6000, 8000, 20000))}
        scenario = {
            "duration": "25s",
            "coordination": mode,
            "cluster": {"topics": TOPICS, role: {"config": config}},
            "faults": [{"at": "1s"} | fault],
        }
        seed, metric = draw.randrange(1, 1000), draw.choice(metrics)
        if size := sweep_mean(scenario, str(seed), metric, []):
            return scenario | below(metric, f"{int(size * draw.uniform(0.3, 0.99))}ns"), seed, metric


def sweep_side(scenario, seeds, values):
    options = ("--seeds", seeds, "--format", "json", "--quiet", *set_options(values))
    return json.loads(on_scenario("sweep", scenario, *options))["configurations"][0]


def sweep_mean(scenario, seeds, metric, values):
    return sweep_side(scenario, seeds, values)["metrics"][metric]["mean"] or 0


FIRST_CASE = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "1"))


@pytest.mark.parametrize("number", range(FIRST_CASE, FIRST_CASE + int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "3"))))
def test_each_fix_passes_and_no_effect_leaves_the_metric_unchanged(number):
    scenario, seed, metric = generated_limit(number)
    found = explain_with(20, scenario, "--seed", str(seed))
    assert found["symptom"]["quantity"]["metric"] == metric
    seeds = f"{seed}-{seed + 20}"
    unchanged = sweep_mean(scenario, seeds, metric, [])
    for each in candidates(found):
        if each["fix"]:
            assert sweep_side(scenario, seeds, each["settings"])["passed"] == 21, each
        if each["finding"] == "no_effect":
            assert sweep_mean(scenario, seeds, metric, each["settings"]) == pytest.approx(unchanged, rel=0.1), each
