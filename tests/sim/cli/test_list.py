"""`kraftsim list`, and the built-in scenarios and profiles."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

from cli_process import BIN, GOOD, ROOT, SMALL, kraftsim


def test_lists():
    for what in ("scenarios", "faults", "invariants", "targets", "config", "services", "metrics", "profiles"):
        rows = json.loads(kraftsim("list", what, "--format", "json").stdout)
        assert len(rows) >= 3, what
        text = kraftsim("list", what).stdout
        assert all(next(iter(row.values())) in text for row in rows)


def test_the_list_of_invariants_shows_what_each_has_caught():
    listed = {row["name"]: row["caught"] for row in json.loads(kraftsim("list", "invariants", "--format", "json").stdout)}
    for bug in json.loads((ROOT / "tests/mutants/results.json").read_text()):
        holders = {name for name, caught in listed.items() if bug["name"] in caught.split(", ")}
        assert holders == ({bug["killed_by"]} if bug["killed_by"] else set()), bug["name"]


def test_built_in_profiles_are_those_of_the_repository(tmp_path):
    shipped = {path.stem for path in (ROOT / "scenarios/profiles").glob("*.json")}
    elsewhere = json.loads(kraftsim("list", "profiles", tmp_path, "--format", "json").stdout)
    assert {row["name"] for row in elsewhere} == shipped


def test_built_in_scenarios_run_in_any_folder(tmp_path):
    shipped = {path.stem for path in (ROOT / "scenarios").glob("*.json")}
    listed = subprocess.run([BIN, "list", "scenarios", "--format", "json"], cwd=tmp_path, capture_output=True, text=True)
    assert {row["name"] for row in json.loads(listed.stdout)} == shipped
    here = kraftsim("run", SMALL)

    def elsewhere(*arguments):
        return subprocess.run([BIN, *arguments, "--quiet"], cwd=tmp_path, capture_output=True, text=True, timeout=300)

    (tmp_path / "profiles").mkdir()
    (tmp_path / "profiles/lan.json").write_text("{}")  # a built-in scenario does not look here
    there = elsewhere("run", Path(SMALL).stem)
    assert there.returncode == 0 and there.stdout == here.stdout.replace(SMALL, Path(SMALL).stem)
    assert elsewhere("run", SMALL).stderr == (
        f"{SMALL}: error: no such file or built-in scenario (did you mean '{Path(SMALL).stem}'?)\n")
    (tmp_path / "profiles/lan.json").unlink()
    (tmp_path / Path(SMALL).stem).write_text(json.dumps(GOOD))  # a person's own file comes first
    assert "Scenario  d" in elsewhere("run", Path(SMALL).stem, "--verbose").stdout.splitlines()


def test_scenarios_are_grouped_by_area_with_the_validation_inputs_last():
    blocks = [block.splitlines() for block in kraftsim("list", "scenarios").stdout.split("\n\n")[1:]]
    areas = {title: [line.split()[0] for line in lines if not line.startswith(" ")] for title, *lines in blocks}
    names = [row["name"] for row in json.loads(kraftsim("list", "scenarios", "--format", "json").stdout)]
    assert sorted(name for area in areas.values() for name in area) == names
    assert "Other:" not in areas and list(areas)[-1] == "Validation inputs:"
    validation = ("kafka_", "outcome_", "raft_", "thesis_", "zookeeper_loopback")
    bugs = areas["Known Kafka bugs (run with --engine kafka):"]
    assert bugs == [name for name in names if name.startswith("kafka_bug_")]
    assert areas["Validation inputs:"] == [name for name in names if name.startswith(validation) and name not in bugs]


def test_scenarios_of_no_known_area_are_listed_without_headings(write, tmp_path):
    write(GOOD, "mine.json")
    lines = kraftsim("list", "scenarios", tmp_path, "--verbose").stdout.splitlines()
    assert [line.split()[0] for line in lines] == ["name", "mine", GOOD["description"]]


def test_an_invariant_lists_only_its_own_assumptions():
    rows = json.loads(kraftsim("list", "invariants", "--format", "json").stdout)
    assumes = {row["name"]: row["assumes"] for row in rows}
    assert "clean leader elections" in assumes["ConsumedRecordsDurable"]
    assert "clean leader elections" not in assumes["Assertion"]
