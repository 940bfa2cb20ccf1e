"""`kraftsim.assess`: the same result as the command, typed rows, writers and Ctrl-C."""

from __future__ import annotations

import json
import pickle
import shutil
import signal
import subprocess
from pathlib import Path
from typing import Any

import kraftsim
import pytest
from json_results import without

QUICK: dict[str, Any] = {"seeds": [1], "only": "crash", "jobs": 1}
EXAMPLE = Path(__file__).resolve().parents[2] / "docs/examples/strimzi.yaml"


@pytest.fixture(scope="module")
def found() -> kraftsim.Assessment:
    return kraftsim.assess(EXAMPLE, **QUICK)


def test_every_format_equals_that_of_the_command(found: kraftsim.Assessment, command: Path, tmp_path: Path) -> None:
    arguments = [command, "assess", EXAMPLE, "--seeds", "1", "--only", "crash", "--jobs", "1"]
    files = ["--html", tmp_path / "a.html", "--junit", tmp_path / "a.xml"]
    assert subprocess.run([*arguments, *files], capture_output=True, text=True).stdout == str(found)
    printed = subprocess.run([*arguments, "--format", "json"], capture_output=True, text=True).stdout
    assert without(printed) == without(found)
    found.save(html=tmp_path / "b.html", junit=tmp_path / "b.xml", json=tmp_path / "b.json")
    assert (tmp_path / "a.html").read_text() == (tmp_path / "b.html").read_text() == found.to_html()
    assert (tmp_path / "a.xml").read_text() == (tmp_path / "b.xml").read_text() == found.to_junit()
    assert json.loads((tmp_path / "b.json").read_text()) == found.to_dict()


def test_rows_are_typed_and_ranked(found: kraftsim.Assessment) -> None:
    assert (found.verdict, found.passed) == ("failed", False)
    worst = found.failures[0]
    assert ([fault.kind for fault in worst.faults], worst.severity) == (["crash"], "lasting_outage")
    assert worst.worst.until_failure_ends.partitions == 4
    assert "min.insync.replicas" in worst.causes[0].text
    frame = found.to_pandas()
    assert list(frame["id"]) == [row.id for row in found.failures]
    assert frame["worst.until_failure_ends.partitions"][0] == 4
    assert found.summary in found._repr_html_()
    assert pickle.loads(pickle.dumps(found)).failures == found.failures


def test_a_suggestion_can_be_applied(found: kraftsim.Assessment) -> None:
    fix = next(one for one in found.suggestions if one.verdict == "passed")
    [effect] = [one for one in fix.improved if one.failure == found.failures[0].id]
    assert effect.before.until_failure_ends.partitions > effect.after.until_failure_ends.partitions == 0
    assert kraftsim.assess(EXAMPLE, settings=fix.settings, suggestions=False, **QUICK).passed


def test_a_scenario_keeps_its_changes_and_reports_progress(leader_killed: dict[str, Any]) -> None:
    scenario = kraftsim.load(leader_killed).with_({"/cluster/topics/0/replication": 1})
    calls = []
    found = kraftsim.assess(
        scenario, coordination="zookeeper", suggestions=False, progress=lambda *both: calls.append(both), **QUICK
    )
    assert found.verdict == "failed" and {row.coordination for row in found.failures} == {"zookeeper"}
    assert calls[-1] == (found.to_dict()["configurations"][0]["runs"],) * 2


def test_an_input_is_not_replaced(found: kraftsim.Assessment, tmp_path: Path) -> None:
    path = shutil.copy(EXAMPLE, tmp_path)
    with pytest.raises(OSError, match="strimzi.yaml"):
        kraftsim.assess(path, suggestions=False, **QUICK).save(html=path)
    assert Path(path).read_text() == EXAMPLE.read_text()


def test_ctrl_c_keeps_the_partial_result(leader_killed: dict[str, Any]) -> None:
    with pytest.raises(kraftsim.Interrupted) as raised:
        kraftsim.assess(leader_killed, seeds="1-1000", jobs=1, progress=lambda *_: signal.raise_signal(signal.SIGINT))
    partial = raised.value.result
    assert (partial.interrupted, partial.passed, partial.verdict) == (True, False, "inconclusive")
    assert partial.to_pandas().empty


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"depth": 3}, "depth"),
        ({"seeds": []}, "seeds"),
        ({"seeds": range(10**9)}, "seeds"),
        ({"only": "flood"}, "got 'flood'"),
        ({"only": []}, "at least one"),
        ({"limits": {"unavailable_acks_all_longest": "soon"}}, "soon"),
        ({"fail_on_pairs": True}, "depth=2"),
        ({"coordination": "raft"}, "coordination"),
        ({"anonymise": True}, "scenario"),
        ({"settings": {"/cluster/brokers/cuont": 1}}, "cuont"),
    ],
)
def test_invalid_arguments(arguments: dict[str, Any], message: str) -> None:
    with pytest.raises(ValueError, match=message):
        kraftsim.assess("demo", **arguments)
