"""The regression cases pass and have mutants. tools/validation/corpus checks that they reach their races."""

import runpy
import shutil
from pathlib import Path

import pytest
from scenario_cli import BIN, ROOT

TOOL = runpy.run_path(str(ROOT / "tools/validation/corpus"))
FILES = sorted(Path(__file__).parent.glob("*.json"))

PASSED = {"seed": "1", "verdict": "passed", "invariant": "", "detail": "", "digest": "a"}
DETECTED = PASSED | {"verdict": "failed", "invariant": "CheckQuorum"}


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_a_case_has_a_mutant_and_no_violation(path):
    runs = TOOL["Case"](path).sweep(Path(BIN), range(1, 4), jobs=1)
    assert [TOOL["describe"](run) for run in runs if run["verdict"] == "failed"] == []


def test_every_corpus_mutant_has_a_case():
    assert {path.stem for path in (ROOT / "tests/mutants/corpus").glob("*.patch")} <= {path.stem for path in FILES}


def test_a_case_without_a_guarded_mutant_is_rejected():
    with pytest.raises(SystemExit, match="found 0"):
        TOOL["Case"](Path("no_mutant.json"))
    with pytest.raises(SystemExit, match="must guard"):
        TOOL["Case"](Path("15_votes_twice.json"))


def test_the_mutants_apply_together(tmp_path):
    for name in {name for case in TOOL["cases"]() for name in case.mutant.files()}:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(ROOT / name, tmp_path / name)
    TOOL["apply_mutants"](tmp_path)
    with pytest.raises(SystemExit, match="does not apply"):
        TOOL["apply_mutants"](tmp_path)


@pytest.mark.parametrize(
    ("unmodified", "inactive", "active", "error"),
    [
        (PASSED, PASSED, DETECTED, None),
        (PASSED, PASSED, PASSED, "STALE: 2 of 3"),
        (PASSED, PASSED, DETECTED | {"invariant": "VoteOnce"}, "with the mutant, seed 1 violates VoteOnce"),
        (PASSED | {"verdict": "inconclusive"}, PASSED, DETECTED, "inconclusive"),
        (DETECTED, PASSED, DETECTED, "FAILED on the unmodified code"),
        (PASSED, PASSED | {"digest": "b"}, DETECTED, "lacks a MUTANT guard"),
    ],
)
def test_a_case_needs_three_detections_that_only_its_mutant_explains(unmodified, inactive, active, error):
    case = TOOL["Case"](ROOT / "tests/corpus/40_no_check_quorum.json")
    passed, message = TOOL["evaluate"](case, [PASSED, PASSED, unmodified], inactive, [DETECTED, DETECTED, active])
    assert passed == (error is None)
    assert (error or "3 of 3") in message
