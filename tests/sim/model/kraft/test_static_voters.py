"""Restarts that rewrite controller.quorum.voters, in releases that check it against quorum-state and in later ones."""

from __future__ import annotations

import pytest
from seed_search import first_run

TWO = "1@a:9093,2@b:9093"
THREE = TWO + ",3@c:9093"
GROWING = {"controllers": {"count": 2, "observers": 1}, "nodes": {"controller:3": {"voters": THREE}}}
LOSE_ONE = {"at": "45s", "crash": {"node": "controller:1"}}


def rewrite(at: int, node: str, voters: str, **more: object) -> dict:
    return {"at": f"{at}s", "restart": {"node": node, "voters": voters, "restart_after": "6s", **more}}


def grow(**more: object) -> list[dict]:
    return [
        rewrite(5, "controller:1", THREE, **more),
        rewrite(15, "controller:2", THREE, **more),
        rewrite(25, "brokers", THREE, **more),
    ]


@pytest.mark.parametrize("seed", ["1", "2", "3"])
def test_a_third_node_that_the_voters_do_not_list_only_observes(simulate, seed):
    outcome = simulate("--seed", seed, kafka="3.6", duration="60s", cluster=GROWING, faults=[LOSE_ONE])
    assert outcome.entries("incompatible_node") == [
        "controller 3 only observes: it lists itself as a voter, but controller.quorum.voters of the leader is "
        "[1, 2], so it does not count towards a majority"
    ]
    assert not outcome.has_controller and "do not apply" not in outcome.warnings


@pytest.mark.parametrize("kafka", ["3.6", "3.7"])
def test_old_releases_refuse_a_list_that_differs_from_quorum_state(simulate, kafka):
    outcome = simulate(kafka=kafka, cluster=GROWING, faults=grow())
    refusals = [text for text in outcome.entries("incompatible_node") if "refuses to start" in text]
    assert len(refusals) == 5 and len(outcome.entries("process_ended")) == 5
    assert all("lists [1, 2, 3], but its quorum-state file lists [1, 2]" in text for text in refusals)
    assert not outcome.has_controller


def test_restoring_the_first_list_lets_the_node_start(simulate):
    scenario = {"kafka": "3.6", "cluster": {"controllers": {"count": 2, "observers": 1}}}
    faults = [rewrite(5, "controller:1", THREE)]
    stuck = simulate(**scenario, faults=faults)
    assert not stuck.has_controller
    stuck.printed_remedy("restore-voters")
    assert simulate(**scenario, faults=[*faults, rewrite(15, "controller:1", TWO)]).has_controller


@pytest.mark.parametrize(("kafka", "delete"), [("3.6", True), ("3.8", False), ("4.1", False)])
def test_a_quorum_that_has_grown_survives_a_failure(simulate, kafka, delete):
    outcome = simulate(
        kafka=kafka, duration="60s", cluster=GROWING, faults=[*grow(delete_quorum_state=delete), LOSE_ONE]
    )
    assert outcome.status == 0 and outcome.has_controller and not outcome.entries("process_ended")


def test_a_node_that_started_with_a_wrong_list_needs_its_file_deleted(simulate):
    scenario = {"kafka": "3.7", "cluster": {"nodes": {"broker:1": {"voters": TWO}}}}
    stuck = simulate(**scenario, faults=[rewrite(5, "broker:1", THREE)])
    assert stuck.entries("process_ended")
    stuck.printed_remedy("delete-quorum-state")
    fixed = simulate(**scenario, faults=[rewrite(5, "broker:1", THREE, delete_quorum_state=True)])
    assert fixed.status == 0 and not fixed.entries("process_ended")


@pytest.mark.parametrize(("kafka", "effect"), [("3.7", "halts"), ("3.8", "cannot fetch metadata"), ("3.9", None)])
def test_a_broker_with_an_old_list_follows_an_unlisted_leader_only_from_3_9_on(simulate, kafka, effect):
    faults = [rewrite(1, "broker:1", TWO, delete_quorum_state=True)]
    outcome = first_run(
        lambda seed: simulate("--seed", str(seed), kafka=kafka, faults=faults),
        lambda run: "controller 3" in {term["controller"] for term in run.result["tables"]["controllers"]},
        seeds=30,
    )
    effects = [text.split(":")[0] for text in outcome.entries("incompatible_node")]
    assert effects == ([f"broker 1 {effect}"] if effect else [])


def test_a_controller_must_list_itself(simulate):
    outcome = simulate(faults=[rewrite(5, "controller:3", TWO)])
    assert "must include its own node.id" in outcome.entries("incompatible_node")[0]


def test_corrected_addresses_need_no_other_change(simulate):
    local = "1@localhost:9093,2@localhost:9094,3@localhost:9095"
    cluster = {"nodes": {f"controller:{number}": {"voters": local} for number in (1, 2, 3)}}
    stuck = simulate(kafka="3.6", cluster=cluster)
    assert not stuck.has_controller
    stuck.printed_remedy("correct-voter-addresses")
    faults = [rewrite(8 * number, f"controller:{number}", THREE) for number in (1, 2, 3)]
    assert simulate(kafka="3.6", cluster=cluster, faults=faults).has_controller


def test_a_violation_with_different_lists_is_inconclusive(simulate):
    outcome = simulate(faults=[rewrite(5, "controller:1", "1@a:9093")])
    assert outcome.result["verdict"] == "inconclusive"
    assert outcome.result["detail"].startswith("controller 1 ran with other ids in controller.quorum.voters")


@pytest.mark.parametrize(
    ("scenario", "error"),
    [
        ({"faults": [rewrite(1, "broker:1", "a:9093")]}, "expected a voter list"),
        ({"faults": [rewrite(1, "broker:1", "4@d:9093")]}, "does not exist"),
        ({"faults": [rewrite(1, "broker:1", "1@a:9093,1@b:9093")]}, "listed twice"),
        ({"faults": [rewrite(1, "broker:1", TWO)], "coordination": "zookeeper"}, 'requires coordination "kraft"'),
    ],
)
def test_a_wrong_list_is_refused(scenario_command, scenario, error):
    done = scenario_command("check", **scenario)
    assert done.returncode != 0 and error in done.stderr
