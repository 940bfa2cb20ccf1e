"""Node names, durations, NumPy values and coordinations are accepted in the same forms throughout the package."""

from __future__ import annotations

import json
import subprocess
from datetime import timedelta
from pathlib import Path
from typing import Any

import kraftsim
import numpy
import pytest

COUNT = "/cluster/controllers/count"
SMALL: dict[str, Any] = {
    "version": 1,
    "description": "The active controller is killed.",
    "duration": "6s",
    "cluster": {"brokers": {"count": 2, "config": {"zookeeper.session.timeout.ms": 4000}}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller"}}],
}
BOTH = SMALL | {"coordination": ["kraft", "zookeeper"], "duration": "9s"}


def test_a_side_has_one_colour_in_all_plots() -> None:
    sweep = kraftsim.sweep(BOTH, "1-2")
    colours = {line.get_label(): line.get_color() for line in sweep.plot("controller_failover").lines}
    zookeeper = colours["ZooKeeper"]
    assert colours["KRaft"] != zookeeper
    assert {line.get_color() for line in sweep.plot("session_expired").lines} == {zookeeper}
    alone = sweep.plot("controller_failover", coordination="zookeeper")
    assert {line.get_color() for line in alone.lines} == {zookeeper}


def test_a_plot_warns_of_a_setting_without_effect() -> None:
    sweep = kraftsim.sweep(BOTH, "1", grid={COUNT: numpy.array([3, 5])})
    assert sweep.grid == {COUNT: [3, 5]} and list(sweep.runs["param_count"]) == [3, 3, 5, 5]
    with pytest.warns(UserWarning, match="'3, ZooKeeper' and '5, ZooKeeper' have identical runs") as caught:
        sweep.plot_distributions("controller_failover")
    assert len(caught) == 1
    with pytest.warns(UserWarning, match="count has no effect on 'ZooKeeper'"):
        sweep.plot("controller_failover")
    chosen = sweep.samples("controller_failover", coordination="kraft", count=5)
    assert list(chosen) == [sweep.failovers["controller_failover"][2]] and chosen.unit == "ns"
    with pytest.raises(ValueError, match="count: .*3 or 5, got 4"):
        sweep.samples("controller_failover", count=4)


@pytest.mark.parametrize(
    ("coordination", "name", "target"),
    [("kraft", "controller 3", "controller:3"), ("zookeeper", "ZooKeeper server 2", "zookeeper:2")],
)
def test_both_spellings_of_a_node(coordination: str, name: str, target: str) -> None:
    simulation = kraftsim.Simulation(SMALL, coordination=coordination)
    simulation.inject({"pause": {"node": name, "for": "1s"}})
    assert simulation.nodes[target] == simulation.nodes[name] and simulation.nodes[name].process == "paused"
    assert "broker:1" in simulation.nodes and "broker:9" not in simulation.nodes
    with pytest.raises(KeyError, match="broker:9"):
        simulation.nodes["broker:9"]


def test_durations_of_a_simulation() -> None:
    simulation = kraftsim.Simulation(SMALL)
    assert not simulation.run_until(lambda _: False, timeout=0.001) and simulation.time_ns <= 1_000_000
    ends: list[tuple[Any, int]] = [("2ms", 2_000_000), (timedelta(seconds=0.5), 500_000_000), (1.5, 1_500_000_000)]
    ends.append((2, 2_000_000_000))
    for end, expected in ends:
        simulation.run_until(end)
        assert simulation.time_ns == expected
    with pytest.raises(TypeError, match="end: expected a duration"):
        simulation.run_until([1])  # type: ignore[arg-type]


def test_durations_whose_numbers_are_seconds() -> None:
    times: list[Any] = [1.5, "1500ms", timedelta(seconds=1.5)]
    assert len({str(kraftsim.explain(SMALL, at=at, reruns=0)) for at in times}) == 1
    run = kraftsim.run(SMALL)
    assert {run.plot(start, "4s").get_xlim() for start in times} == {(1.5, 4)}


@pytest.mark.parametrize("coordination", ["zookeeper", "migration"])
def test_a_coordination_that_the_scenario_does_not_name(command: Path, tmp_path: Path, coordination: str) -> None:
    path = tmp_path / "small.json"
    path.write_text(json.dumps(SMALL))
    options = ["--coordination", coordination, "--format", "json"]
    done = subprocess.run([command, "run", path, *options], check=False, capture_output=True, text=True)
    digest = json.loads(done.stdout)["runs"][0]["digest"]
    assert kraftsim.run(path, coordination=coordination).digest == digest
    assert list(kraftsim.sweep(path, "1", coordination=coordination).runs["digest"]) == [digest]


def test_with_appends_and_accepts_numpy() -> None:
    load, fault = {"create_topics": {"every": "1s"}}, {"at": "2s", "crash": {"node": "broker:1"}}
    scenario = kraftsim.load(SMALL).with_({"/workload/-": load, "/faults/-": fault, COUNT: numpy.int64(5)})
    changed = scenario.with_({"/workload/-": load}).to_dict()
    assert changed["workload"] == [load, load] and changed["faults"] == [*SMALL["faults"], fault]
    assert changed["cluster"]["controllers"]["count"] == 5
    with pytest.raises(kraftsim.ScenarioError, match="with_ /duration/-") as raised:
        scenario.with_({"/duration/-": 1})
    assert "--set" not in str(raised.value)


def test_declared_tables_and_arrays() -> None:
    tables = kraftsim.run(SMALL, trace=True).tables
    assert set(kraftsim.Tables.__annotations__) == {*kraftsim._core.run_table_names(), "trace"} <= set(tables)
    assert tables.runs["events"].__array__().tolist() == list(tables.runs["events"])
    assert numpy.asarray(tables.runs["verdict"]).tolist() == ["passed"]


@pytest.mark.parametrize("duration", [timedelta(milliseconds=2500), numpy.timedelta64(2500, "ms")])
def test_a_timedelta_is_a_duration_in_scenarios_and_faults(duration) -> None:
    assert kraftsim.load(SMALL).with_({"/duration": duration}).duration_ns == 2_500_000_000
    assert kraftsim.sweep(SMALL, "1", grid={"/duration": numpy.array([duration])}).grid == {"/duration": ["2500ms"]}
    simulation = kraftsim.Simulation(SMALL)
    simulation.inject({"pause": {"node": "broker 1", "for": duration}})
    assert simulation.scenario.to_dict()["faults"][-1]["pause"]["for"] == "2500ms"
    assert simulation.run_until(duration) and simulation.time_ns == 2_500_000_000
    with pytest.raises(ValueError, match="negative"):
        simulation.run_until(-duration)


@pytest.mark.filterwarnings("error")
def test_a_short_numpy_timedelta_is_not_mistaken_for_a_bare_number() -> None:
    simulation = kraftsim.Simulation(SMALL)
    assert simulation.run_until(numpy.timedelta64(5, "ms")) and simulation.time_ns == 5_000_000
    assert not simulation.run_until(lambda _: False, timeout=numpy.timedelta64(5, "ms"))


def test_a_grid_accepts_whole_floats_from_numpy() -> None:
    assert list(kraftsim.sweep(SMALL, "1", grid={COUNT: numpy.linspace(3, 5, 2)}).runs["param_count"]) == [3, 5]


@pytest.mark.parametrize(
    ("call", "error", "text"),
    [
        (lambda: kraftsim.sweep(SMALL, "1", grid={COUNT: numpy.int64(3)}), ValueError, "expected a list"),
        (lambda: kraftsim.sweep(SMALL, "1").samples("commit_latency", count=3), KeyError, "coordination, got 'count'"),
        (lambda: kraftsim.sweep(SMALL, "1").plot("latency"), KeyError, "did you mean"),
        (lambda: kraftsim.explain_sweep(SMALL, "1", metric="absent"), KeyError, "unknown metric"),
        (lambda: kraftsim.Simulation(SMALL).nodes["broker 9"], KeyError, "broker 2"),
        (lambda: kraftsim.run(SMALL, "3"), TypeError, "expected an integer"),
        (lambda: kraftsim.run(SMALL, coordination=["kraft"]), TypeError, "coordination: expected"),
        (lambda: kraftsim.compare(SMALL, {}), ValueError, "empty mapping"),
        (lambda: kraftsim.compare(BOTH, effect_size=0), ValueError, "effect_size: expected a percentage from 0.1%"),
        (lambda: kraftsim.compare(BOTH, effect_size=-1), ValueError, "effect_size: expected a fraction"),
    ],
)
def test_an_invalid_argument_is_explained(call, error, text) -> None:
    with pytest.raises(error, match=text):
        call()


def test_a_name_has_the_real_id_and_a_target_the_position() -> None:
    simulation = kraftsim.Simulation(kraftsim.load(SMALL).with_({"/cluster/brokers/ids": [0, 1]}), coordination="kraft")
    simulation.inject({"pause": {"node": "broker 1", "for": "1s"}})
    keys = ("broker 0", "broker:1", "broker 1", "broker:2", "broker:id=1")
    paused = [key for key in keys if simulation.nodes[key].process == "paused"]
    assert paused == ["broker 1", "broker:2", "broker:id=1"]
