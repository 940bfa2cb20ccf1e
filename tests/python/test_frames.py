"""Data frames, grids built by a function, and the overviews of a sweep."""

from __future__ import annotations

import pickle
from datetime import timedelta

import kraftsim
import numpy
import pandas
import pytest
from kraftsim import spec
from report_pages import charts

PAUSES = ["1500ms", timedelta(seconds=3), "500ms", "30s"]
ASCENDING = ["500ms", "1500ms", "3s", "30s"]


def paused(timeout, pause):
    controllers = spec.Controllers(config={"controller.quorum.fetch.timeout.ms": timeout})
    nodes = ["controller:1", "controller:2", "controller:3"] if pause == "30s" else "active_controller"
    faults = [spec.Pause(node=nodes, at="1s", for_=pause)]
    return kraftsim.Scenario(duration="8s", cluster=spec.Cluster(controllers=controllers), faults=faults)


@pytest.fixture(scope="module")
def sweep():
    return kraftsim.sweep(paused, "1-3", grid={"timeout": [2000, 1000], "pause": PAUSES})


@pytest.fixture(scope="module")
def tables():
    return kraftsim.run("demo", coordination="kraft").tables


def test_pandas_reads_every_table(tables):
    for table in tables.values():
        direct, converted = pandas.DataFrame(table), table.to_pandas()
        assert list(direct) == list(table) and len(direct) == table.rows
        for name in table:
            assert direct[name].dropna().tolist() == converted[name].dropna().tolist(), name


def test_every_duration_has_the_same_value_in_each_unit(tables):
    for table in tables.values():
        frames = [table.to_pandas(unit) for unit in ("nanoseconds", "milliseconds", "seconds", "timedelta")]
        for position, column in enumerate(table.values()):
            nanos, millis, seconds, deltas = (frame.iloc[:, position] for frame in frames)
            if not column.unit.endswith("ns"):
                assert nanos.equals(seconds) and nanos.name == seconds.name
                continue
            expected = numpy.array([kraftsim.seconds(value) for value in column], dtype=float)
            numpy.testing.assert_allclose(seconds, expected)
            numpy.testing.assert_allclose(millis, expected * 1000)
            numpy.testing.assert_allclose(deltas / pandas.Timedelta("1s") if column.unit == "ns" else deltas, expected)
            assert not any(each.name.endswith("_ns") for each in (millis, seconds))
            assert not deltas.name.endswith("_ns") or deltas.name.removesuffix("_ns") in table  # such as `observed`
    with pytest.raises(ValueError, match="expected one of nanoseconds, milliseconds, seconds, timedelta, got 's'"):
        tables.roles.to_pandas("s")


def test_a_table_is_read_only_and_can_be_pickled(tables):
    with pytest.raises(TypeError, match="read-only"):
        tables.roles["node"] = []
    assert pickle.loads(pickle.dumps(tables.roles)) == tables.roles


def test_grid_values_sort_numerically(sweep):
    frame = sweep.runs.to_pandas()
    assert list(frame.sort_values("param_pause").param_pause.unique()) == ASCENDING
    assert (frame.param_pause == "3s").sum() == 6
    assert sorted(set(sweep.runs.to_pandas("seconds").param_pause)) == [0.5, 1.5, 3, 30]


def test_a_function_builds_each_point(sweep):
    for row in sweep.runs.to_dicts():
        assert kraftsim.run(paused(row["param_timeout"], row["param_pause"]), row["seed"]).digest == row["digest"]
    assert pickle.loads(pickle.dumps(sweep)).digest == sweep.digest
    with pytest.raises(ValueError, match="resume"):
        kraftsim.sweep(lambda timeout, pause: paused(timeout, "1500ms"), "1-3", grid=sweep.grid, resume=sweep)


def test_a_filter_can_name_a_python_keyword():
    sweep = kraftsim.sweep(paused(1000, "1s"), "1-2", grid={"/faults/0/pause/for": ["10ms", "3s"]})
    assert [len(sweep.samples("controller_failover", for_=pause)) for pause in ("10ms", timedelta(seconds=3))] == [0, 2]


def test_the_heat_map_shows_each_point_in_its_place(sweep):
    pyplot = pytest.importorskip("matplotlib.pyplot")
    axes = sweep.heatmap("unavailable_controller")
    assert [label.get_text() for label in axes.get_xticklabels()] == ASCENDING
    texts = {text.get_position(): text.get_text() for text in axes.texts}
    for y, timeout in enumerate([1000, 2000]):
        for x, pause in enumerate(ASCENDING):
            median = sweep.interval("unavailable_controller", timeout=timeout, pause=pause)
            assert axes.images[0].get_array()[y, x] == pytest.approx(kraftsim.seconds(median.value))
            assert texts[x, y].startswith(">") == median.lower_bound == (pause == "30s")
    with pytest.raises(ValueError, match="expected two grid parameters"):
        sweep.heatmap("unavailable_controller", timeout=1000)
    pyplot.close("all")


def test_a_sweep_displays_itself(sweep):
    table = sweep._repr_html_()
    assert table.count("<tr>") == 9 and table.count(">&gt;= ") >= 2
    marked_up = kraftsim.sweep("demo", "1", grid={"/description": ["<img>"]}, coordination="kraft")
    assert "<img>" not in marked_up._repr_html_()
    assert charts(sweep.to_html())[0]["sides"][1]["label"].endswith("timeout 2000, pause 3s")


def test_a_sweep_has_the_warnings_of_its_points():
    grid = {"controller.quorum.fetch.timeout.ms": [400, 2000]}
    swept = kraftsim.sweep(kraftsim.Scenario(duration="1s"), "1", grid=grid)
    (warning,) = [text for text in swept.warnings if "fetch.timeout" in text]
    assert "400" in warning and "400" in swept._repr_html_().partition("<table>")[0]


def test_seeds_can_be_listed_but_not_counted():
    assert list(kraftsim.sweep(paused(1000, "1s"), "9,1,4-5,5").runs["seed"]) == [1, 4, 5, 9]
    with pytest.raises(TypeError, match='"1-10"'):
        kraftsim.sweep("demo", 10)


def test_empty_columns_are_not_displayed_and_can_be_selected(sweep):
    frame, empty = sweep.runs.to_pandas("seconds"), "unavailable_changes"
    for shown in (repr(sweep.runs), sweep.runs._repr_html_(), frame._repr_html_(), repr(frame[["seed", empty]].head())):
        assert "seed" in shown and empty not in shown and "engine_release" not in shown
    assert frame[empty].isna().all() and frame.groupby("coordination")[empty].count().sum() == 0
    assert set(sweep.runs[empty]) == {None}
    assert empty in repr(frame[[empty]])


def test_the_rounds_of_a_sweep_are_those_of_its_runs():
    run = kraftsim.run("election_split_vote_r5", seed=2, coordination="kraft")
    rows = kraftsim.sweep(run.scenario, "1-2", coordination="kraft").tables.rounds.to_dicts()
    rounds = [each | {"failover": row} for row, failover in enumerate(run.failovers) for each in failover["rounds"]]
    for each in rounds:
        each["votes"] = ", ".join(f"{vote['voter']}: {vote['result']}" for vote in each["votes"])
        del each["text"]
    assert len(rounds) > 2
    for table in (run.tables.rounds.to_dicts(), [row for row in rows if row["seed"] == 2]):
        assert [{name: row[name] for name in rounds[0]} for row in table] == rounds
