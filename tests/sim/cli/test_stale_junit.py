"""A command that produces no result does not leave an earlier JUnit report in place."""

from __future__ import annotations

import json
from pathlib import Path
from xml.etree import ElementTree

import pytest
from cli_process import GOOD, SMALL, kraftsim

PASSED = '<?xml version="1.0"?>\n<testsuites><testsuite tests="1"><testcase name="old"/></testsuite></testsuites>\n'
COMMANDS = ["assess", "check", "compare", "diff", "explain", "explore", "forecast", "incident", "merge", "plan"]
COMMANDS += ["quorum", "replay", "run", "swarm", "sweep", "tune"]


def test_these_are_all_commands_with_the_option() -> None:
    groups = json.loads(kraftsim("help", "--format", "json").stdout)["groups"]
    commands = [command for group in groups for command in group["commands"]]
    assert sorted(command["name"] for command in commands if "junit" in json.dumps(command["options"])) == COMMANDS


@pytest.mark.parametrize("command", COMMANDS)
@pytest.mark.parametrize("mistake", [["missing.json"], ["README.md"], [SMALL, "--no-such-option"]])
def test_invalid_input_leaves_a_report_with_an_error(tmp_path: Path, command: str, mistake: list[str]) -> None:
    report = tmp_path / "report.xml"
    for option in (["--junit", str(report)], [f"--junit={report}"]):
        report.write_text(PASSED)
        assert kraftsim(command, *mistake, *option).returncode not in (0, 1, 4)
        outcome = "failure" if command == "check" and len(mistake) == 1 else "error"  # an invalid file is its result
        assert [case.find(outcome) is not None for case in ElementTree.parse(report).iter("testcase")] == [True]


def test_other_files_and_requests_for_help_change_nothing(tmp_path: Path) -> None:
    scenario, report = tmp_path / "scenario.json", tmp_path / "report.xml"
    text = json.dumps(GOOD | {"description": "<testsuite"})
    scenario.write_text(text)
    report.write_text(PASSED)
    assert kraftsim("sweep", scenario, "--junit", scenario).returncode == 2
    assert kraftsim("sweep", "--junit", report, "--help").returncode == 0
    assert (scenario.read_text(), report.read_text()) == (text, PASSED)
