"""The commands, flags, JSON keys, CSV columns and Python names of the releases still exist."""

from __future__ import annotations

import json
import pickle
import runpy
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import kraftsim
import numpy
import pytest

HERE = Path(__file__).resolve().parent
RELEASES = json.loads((HERE / "released_interfaces.json").read_text())
each_release = pytest.mark.parametrize("release", RELEASES.values(), ids=RELEASES)
build = SimpleNamespace(**runpy.run_path(str(HERE / "interfaces.py")))
output = build.output


def recorded(section: str) -> list[tuple[str, list[str]]]:
    """The entries of all releases that have this section."""
    return [entry for release in RELEASES.values() for entry in release.get(section, {}).items()]


@pytest.fixture(scope="module")
def sweep() -> kraftsim.Sweep:
    return kraftsim.sweep("demo", "1-2")


@each_release
def test_commands_and_flags(release: dict[str, Any]) -> None:
    for command, flags in release["commands"].items():
        assert set(flags) <= build.flags(command), command


@pytest.mark.parametrize("command", dict(recorded("json_keys")))
def test_json_keys(command: str) -> None:
    released = {key for name, keys in recorded("json_keys") if name == command for key in keys}
    # In a run, the keys of "errors" are the error codes that occurred.
    assert released and [key for key in released - build.json_keys(command) if "/errors/" not in key[1:]] == []


def test_tables_keep_their_columns() -> None:
    tables = build.tables()
    for name, columns in recorded("tables"):
        assert set(columns) <= set(tables[name]), name


def test_no_new_column_is_named_like_a_released_scenario_key() -> None:
    """It would rename or duplicate the column of a grid over that key. Give the new column another name."""
    current = build.pointer_columns()
    for naming, keys in recorded("pointer_columns"):
        assert set(keys) - set(current[naming]) == set(), naming
    added = set(build.csv_rows("sweep")[0]) - set(RELEASES["b9e999cf"]["csv_header"]["sweep"])
    assert added & build.scenario_keys() == set()


def test_both_modes_have_every_metric_of_the_first_release() -> None:
    for side in json.loads(output("sweep", "demo", "--seeds", "1", "--format", "json"))["sides"]:
        assert set(RELEASES["4140eda"]["metrics"]) <= set(side["metrics"])


@each_release
@pytest.mark.parametrize("command", ["sweep", "compare"])
def test_csv_columns_keep_their_places_and_metrics_their_rows(release: dict[str, Any], command: str) -> None:
    header, *rows = build.csv_rows(command)
    assert header[: len(release["csv_header"][command])] == release["csv_header"][command]
    migration_only = {"zookeeper_behind", "topics_lost"}
    assert set(release["metrics"]) - migration_only <= {row[header.index("metric")] for row in rows}
    assert set(release["metrics"]) <= {metric.name for metric in kraftsim.metrics()}


@each_release
@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_python_names_and_arguments(release: dict[str, Any]) -> None:
    for name, members in release["python"].items():
        assert set(members) <= set(build.python_members(name)), name
    for name, arguments in release.get("positional", {}).items():
        assert build.positional_arguments(name)[: len(arguments)] == arguments, name


def test_a_released_pickle_of_a_sweep_is_read() -> None:
    old = pickle.loads((build.inputs() / "sweep.pickle").read_bytes())
    assert list(old.runs["count"]) == [3, 5] and old.verdict == "held"
    assert [old.interval("active", count=count).value for count in (3, 5)] == list(old.failovers["active"])


def test_unavailable_commits_is_unavailable_controller(sweep: kraftsim.Sweep) -> None:
    assert list(sweep.samples("unavailable_commits")) == list(sweep.runs["unavailable_controller"])
    outages = kraftsim.run("demo").unavailable_ns
    assert outages["commits"] == outages["controller"] > 0
    options = ["compare", "demo", "--seeds", "1-2", "--metric"]
    assert output(*options, "unavailable_commits") == output(*options, "unavailable_controller") != ""


def test_a_deprecated_column_marks_missing_values(sweep: kraftsim.Sweep) -> None:
    with pytest.deprecated_call():
        column = sweep.column("pre_vote")
        values, valid, missing = numpy.asarray(column), numpy.asarray(column.valid), kraftsim.MISSING
        assert sweep.runs["events"].valid is None
        assert list(kraftsim.run("demo").column("active")) == list(kraftsim.run("demo").samples("active"))
    assert list(valid) == [mode == "kraft" for mode in sweep.failovers["coordination"]]
    assert list(values[valid]) == list(values[values != missing]) == list(sweep.samples("pre_vote"))
    assert column[list(valid).index(False)] is None


def test_deprecated_tables_number_their_runs(sweep: kraftsim.Sweep) -> None:
    with pytest.deprecated_call():
        batches, operations, runs = sweep.batches, sweep.operations, sweep.failovers["run"]
    assert list(batches["commit_latency"]) == list(sweep.samples("commit_latency"))
    assert list(operations["operation_latency"]) == list(sweep.samples("operation_latency"))
    assert [sweep.runs["seed"][run] for run in batches["run"]] == list(sweep.timeline.commits["seed"])
    assert [sweep.runs["coordination"][run] for run in runs] == list(sweep.failovers["coordination"])


def test_a_tuple_of_two_seeds_is_two_seeds_with_a_warning() -> None:
    with pytest.warns(UserWarning, match='write "1-5" for the range'):
        assert list(kraftsim.sweep("demo", (1, 5), coordination="kraft").runs["seed"]) == [1, 5]
    with pytest.warns(UserWarning, match="two seeds"):
        kraftsim.compare("demo", seeds=(1, 5))


def test_a_pickled_sweep_of_another_simulator_is_not_mixed() -> None:
    first, second = (kraftsim.sweep("demo", "1-2", coordination="kraft", shard=(part, 2)) for part in (1, 2))
    old = pickle.loads(pickle.dumps(first))
    del old.plan.simulator
    with pytest.raises(ValueError, match="different versions of the simulator"):
        kraftsim.merge([old, second])
    with pytest.raises(ValueError, match="different versions of the simulator"):
        kraftsim.sweep("demo", "1-2", coordination="kraft", resume=old)
