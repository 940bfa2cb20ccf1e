"""The commands, flags, JSON keys, CSV columns and Python names of the releases still exist."""

from __future__ import annotations

import inspect
import json
import os
import pickle
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import kraftsim
import numpy
import pytest

HERE = Path(__file__).resolve().parent
BIN = os.environ.get("KRAFTSIM_BIN", str(HERE.parents[1] / "build/release/sim/cli/kraftsim"))
RELEASES = json.loads((HERE / "released_interfaces.json").read_text())
each_release = pytest.mark.parametrize("release", RELEASES.values(), ids=RELEASES)


def output(*arguments: str) -> str:
    return subprocess.run([BIN, *arguments], check=False, capture_output=True, text=True, timeout=300).stdout


def keys(value: Any, prefix: str = "") -> Iterator[str]:
    """JSON pointers without list indices."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{prefix}/{key}"
            yield from keys(inner, f"{prefix}/{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from keys(inner, prefix)


@pytest.fixture(scope="module")
def sweep() -> kraftsim.Sweep:
    return kraftsim.sweep("demo", "1-2")


@each_release
def test_commands_and_flags(release: dict[str, Any]) -> None:
    for command, flags in release["commands"].items():
        usage, options = output("help", command).split("\nOptions:")
        assert usage.startswith(f"usage: kraftsim {command}")
        declared = re.findall(r"^  (-\S+)(?: \[ (--\S+))?", options, re.MULTILINE)
        assert set(flags) <= {flag for pair in declared for flag in pair}, command


@each_release
@pytest.mark.parametrize("command", ["run", "sweep", "compare"])
def test_json_keys(release: dict[str, Any], command: str) -> None:
    failing = '/expect=[{"metric": "unavailable_controller", "max": {"below": "1ms"}}]'
    options = [] if command == "run" else ["--seeds", "1-2", "--samples"]
    found = set(keys(json.loads(output(command, "demo", "--format", "json", "--set", failing, *options))))
    # The keys of "errors" are the error codes that occurred.
    assert [key for key in release["json_keys"][command] if key not in found and "/errors/" not in key] == []


def test_both_modes_have_every_metric_of_the_first_release() -> None:
    for side in json.loads(output("sweep", "demo", "--seeds", "1", "--format", "json"))["sides"]:
        assert set(RELEASES["4140eda"]["metrics"]) <= set(side["metrics"])


@each_release
@pytest.mark.parametrize("command", ["sweep", "compare"])
def test_csv_columns_keep_their_places_and_metrics_their_rows(release: dict[str, Any], command: str) -> None:
    text = output(command, "demo", "--seeds", "1", "--format", "csv")
    header, *rows = (line.split(",") for line in text.splitlines())
    assert header[: len(release["csv_header"][command])] == release["csv_header"][command]
    migration_only = {"zookeeper_behind", "topics_lost"}
    assert set(release["metrics"]) - migration_only <= {row[header.index("metric")] for row in rows}
    assert set(release["metrics"]) <= {metric.name for metric in kraftsim.metrics()}


@each_release
@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_python_names_and_arguments(release: dict[str, Any]) -> None:
    for name, members in release["python"].items():
        found = getattr(kraftsim, name)
        if inspect.isfunction(found):
            assert set(members) <= set(inspect.signature(found).parameters), name
        else:
            known = kraftsim.run("demo") if name == "Run" else found
            assert set(members) <= {*dir(known), *getattr(known, "__annotations__", ())}, name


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
