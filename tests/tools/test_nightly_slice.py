"""Every nightly test and mutant is in exactly one of CI's slices, and a failure in a slice fails CI."""

import random
import re
import subprocess
import sys
from importlib.machinery import SourceFileLoader
from types import ModuleType

import pytest
from cli_process import ROOT

tool = ModuleType("nightly_slice")
tool.__file__ = str(ROOT / "tools/nightly_slice")
SourceFileLoader(tool.__name__, tool.__file__).exec_module(tool)


def test_the_parts_are_complete_balanced_and_independent_of_the_order():
    for seed in range(50):
        rng = random.Random(seed)
        tests = [f"test_{number}" for number in range(rng.randint(1, 200))]
        durations = {test: int(1 + rng.paretovariate(0.6)) for test in [*tests, "deleted"] if rng.random() < 0.9}
        parts = tool.divide_tests(tests, durations)
        assert all(parts) and sorted(sum(parts, [])) == sorted(tests)
        assert parts == tool.divide_tests(rng.sample(tests, len(tests)), durations)
        for part in parts:
            assert sum(durations.get(test, tool.SECONDS_OF_A_NEW_TEST) for test in part[:-1]) <= tool.SECONDS_PER_SLICE


def test_no_mutant_patches_a_header_that_other_headers_include():
    """Such a mutant can recompile the whole program, which takes longer than a slice."""
    headers = "".join(path.read_text() for top in ("core", "sim") for path in (ROOT / top).rglob("*.hpp"))
    patches = "".join(path.read_text() for path in ROOT.glob("tests/mutants/**/[0-9]*.patch"))
    patched = set(re.findall(r"^\+\+\+ b/(\S+)", patches, re.MULTILINE))
    assert patched and not patched & set(re.findall(r'^#include "(.+)"', headers, re.MULTILINE))


def test_each_mutant_is_in_one_slice():
    commands = [command for each in tool.all_slices([]).values() for command in each]
    names = [name for command in commands if command[0] == "tools/validation/mutants" for name in command[3:]]
    patches = [path for path in ROOT.glob("tests/mutants/**/*.patch") if path.parent.name != "corpus"]
    assert names and sorted(names) == sorted(path.stem for path in patches)


@pytest.mark.parametrize(("name", "status"), [("good", 0), ("bad", 1)])
def test_a_slice_runs_all_its_commands_and_fails_if_one_does(monkeypatch, capfd, name, status):
    slices = {"good": [["true"], ["echo", "last"]], "bad": [["false"], ["echo", "last"]]}
    monkeypatch.setattr(tool, "nightly_tests", list)
    monkeypatch.setattr(tool, "all_slices", lambda tests: slices)
    monkeypatch.setattr(sys, "argv", ["slice", name])
    assert tool.main() == status
    output = capfd.readouterr()
    assert output.out == "last\n" and f"tools/test slice {name}" in output.err


def test_new_tests_are_collected_and_only_passed_ones_update_the_durations(tmp_path, monkeypatch):
    (tmp_path / "tests").mkdir()
    (tmp_path / "pytest.ini").write_text("[pytest]\nmarkers = nightly")
    (tmp_path / "tests/test_new.py").write_text(
        "import pytest\ndef test_quick(): pass\n"
        "@pytest.mark.nightly\n@pytest.mark.parametrize('case', ['4.4.0 a/b', 'bad'])\n"
        "def test_slow(case): assert case != 'bad'\n"
    )
    monkeypatch.setattr(tool, "ROOT", tmp_path)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    passed, failed = tests = tool.nightly_tests()
    subprocess.run([*tool.PYTEST, "--junitxml=report.xml", *tests], cwd=tmp_path, capture_output=True)
    durations = tool.updated_durations(tests, {failed: 99, "deleted": 5}, tmp_path / "report.xml")
    assert set(durations) == {passed, failed} and durations[failed] == 99
