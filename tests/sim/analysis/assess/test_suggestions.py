"""Suggestions: derived from causes, confirmed by a rerun, and ranked by verdict, durability and cost."""

import random

import pytest
from assess_cases import ZONES, set_options, zoned

SLOW_FAILOVER = ["--limit", "unavailable_acks_all_longest=8s"]


def titles(result):
    return [each["title"] for each in result["suggestions"]]


def test_more_replicas_rank_above_a_lower_min_isr(assess):
    two_sites = {"brokers": {"count": 4, "racks": ["a", "b"]}}
    result = assess(zoned(replication=2, cluster=two_sites), "rack_loss", suggest=True)
    assert titles(result) == ["raise the replication factor to 4"]
    result = assess(zoned(replication=4, min_isr=3, cluster=two_sites), "rack_loss", suggest=True)
    assert "raise the replication factor to 6" in titles(result)[0]
    assert titles(result)[-1] == "lower min.insync.replicas to 2"
    assert all(each["trade_off"] and each["verdict"] == "passed" for each in result["suggestions"])


def test_a_timeout_is_not_shortened_below_the_stated_pauses(assess):
    assert titles(assess(zoned(), "power_loss", options=SLOW_FAILOVER, suggest=True)) == [
        "set broker.session.timeout.ms=6000"
    ]
    pausing = zoned(pauses={"after": ["180s"], "for": ["7s"]})
    assert titles(assess(pausing, "power_loss", options=SLOW_FAILOVER, suggest=True)) == []


def test_a_setting_that_the_deployment_discards_is_not_suggested(assess):
    fixed = zoned(deployment={"fixed_settings": ["broker.session.timeout.ms"]})
    assert titles(assess(fixed, "power_loss", options=SLOW_FAILOVER, suggest=True)) == []


def test_a_weakness_is_fixed_in_the_terms_of_the_input(assess):
    weaknesses = [{"text": "one replica", "fix": ["offsets.topic.replication.factor=3"]}]
    deployment = {"format": "compose", "variable_prefix": "KAFKA_CFG_", "weaknesses": weaknesses}
    [fix] = assess(zoned(deployment=deployment), "crash", suggest=True)["suggestions"]
    assert fix["verdict"] == "passed"
    assert fix["changes"][0]["text"].startswith("set KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=3")
    weaknesses.append({"text": "no known fix"})
    [fix] = assess(zoned(deployment=deployment), "crash", suggest=True)["suggestions"]
    assert fix["verdict"] == "inconclusive"


@pytest.mark.long
@pytest.mark.parametrize("seed", range(6))
def test_a_suggestion_gives_the_verdict_that_it_states(assess, seed):
    draw = random.Random(seed)
    replication = draw.randint(1, 3)
    voters = {"count": draw.randint(1, 4), "racks": ZONES[: draw.randint(2, 3)]}
    brokers = {"count": draw.randint(3, 4), "racks": ZONES[: draw.randint(2, 3)]}
    scenario = zoned(replication, replication, cluster={"controllers": voters, "zookeeper": voters, "brokers": brokers})
    scenario["coordination"] = draw.choice(["kraft", "zookeeper"])
    suggestions = assess(scenario, "crash", "rack_loss", suggest=True)["suggestions"]
    assert suggestions[0]["verdict"] == "passed"
    for each in suggestions:
        assert assess(scenario, "crash", "rack_loss", options=set_options(each))["verdict"] == each["verdict"]
