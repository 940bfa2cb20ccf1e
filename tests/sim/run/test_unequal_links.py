"""Connections follow the round trip of their own link, whatever the profile's default link is."""

from __future__ import annotations

import itertools
import json
import random
from pathlib import Path
from statistics import mean
from typing import Any

import pytest
from scenario_cli import ROOT, kraftsim, on_scenario, samples

Json = dict[str, Any]
MILLISECOND = 1e6
RACKS = ["a", "b", "c"]


def regions(voters: int, round_trips_ms: list[int]) -> Json:
    links = [
        {"from": f"rack:{one}", "to": f"rack:{other}", "both": True, "latency": f"{round_trip / 2}ms"}
        for (one, other), round_trip in zip(itertools.combinations(RACKS, 2), round_trips_ms, strict=True)
    ]
    return {
        "duration": "12s",
        "warm_up": "5s",
        "cluster": {"controllers": {"count": voters, "racks": RACKS}, "brokers": {"count": 0}},
        "network": {"links": links},
        "faults": [{"between": ["1s", "2s"], "crash": {"node": "active_controller", "machine": True}}],
    }


@pytest.mark.parametrize("voters", [3, 5])
@pytest.mark.parametrize("seed", range(3))
def test_with_the_same_links_lan_and_wan_give_the_same_failovers(voters: int, seed: int) -> None:
    generator = random.Random(seed)
    scenario = regions(voters, [generator.randint(10, 120) for _ in RACKS])
    lan, wan = (samples(scenario | {"profile": name}, 20, "controller_failover") for name in ("lan", "wan"))
    assert lan == wan
    assert all(lan[0])


def connection_setup_ms(mode: str, network: Json) -> float:
    """The latency that the connections of a first call add to it."""
    established = network | {"connection": {"handshake": False}}
    return first_call_ms(mode, network) - first_call_ms(mode, established)


def first_call_ms(mode: str, network: Json) -> float:
    scenario = {
        "coordination": mode,
        "duration": "5s",
        "cluster": {
            "brokers": {"count": 1},
            "controllers": {"count": 1, "config": {"controller.quorum.append.linger.ms": 0}},
            "zookeeper": {"count": 1},
        },
        "network": network,
        "workload": [{"administration": {"every": "2s", "requests": "configs"}}],
    }
    [runs] = samples(scenario, 5, "operation_latency")
    return float(mean(run[0] for run in runs) / MILLISECOND)


@pytest.mark.parametrize(("mode", "connections"), [("kraft", 2), ("zookeeper", 1)])
@pytest.mark.parametrize("round_trip_ms", [20, 70, 150])
def test_a_new_connection_costs_two_round_trips(mode: str, connections: int, round_trip_ms: int) -> None:
    network = {"latency": f"{round_trip_ms / 2}ms", "connection": {"negotiation_processing": "1ms"}}
    assert connection_setup_ms(mode, network) == pytest.approx(connections * (2 * round_trip_ms + 1), abs=10)


@pytest.mark.parametrize("round_trip_ms", [20, 70, 150])
def test_negotiation_includes_the_round_trip_of_the_same_file(round_trip_ms: int) -> None:
    network = {"latency": f"{round_trip_ms / 2}ms", "connection": {"negotiation": "200ms"}}
    assert connection_setup_ms("zookeeper", network) == pytest.approx(round_trip_ms + 200, abs=10)


def test_a_profiles_negotiation_is_not_counted_twice_or_applied_to_other_links(tmp_path: Path) -> None:
    profile = json.loads((ROOT / "scenarios/profiles/lan.json").read_text())
    profile["network"] |= {"latency": "40ms", "connection": {"negotiation": "83ms"}}
    (tmp_path / "profiles").mkdir()
    (tmp_path / "profiles/own.json").write_text(json.dumps(profile))
    scenario = {"version": 1, "description": "test"} | regions(3, [30, 90, 70])
    (tmp_path / "test.json").write_text(json.dumps(scenario | {"profile": "own"}))
    own = kraftsim("run", str(tmp_path / "test.json"), "--format", "json")
    processing = '/network/connection={"negotiation_processing": "3ms"}'
    lan = on_scenario("run", scenario, "--set", processing, "--format", "json")
    assert json.loads(own)["runs"][0]["digest"] == json.loads(lan)["runs"][0]["digest"]


def test_a_scenarios_latency_also_applies_within_racks() -> None:
    scenario = regions(5, [30, 90, 70])
    scenario["network"]["latency"] = "10ms"
    lan, wan = (samples(scenario | {"profile": name}, 5, "controller_failover") for name in ("lan", "wan"))
    assert lan == wan
