"""The result of a validation tool as a list of checks, and the exit code that follows from it."""

from __future__ import annotations

import dataclasses
import json
import os
import sys
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
RESULTS = ROOT / "data/results"
KNOWN_MISSES = RESULTS / "known_misses.toml"
OUTPUT_VARIABLE = "KRAFTSIM_CHECKS"  # names a file to which `conclude` appends each check as a line of JSON


@dataclass(frozen=True)
class Check:
    """One figure and its criterion. A figure without a criterion is only reported, and always passes."""

    case: str
    metric: str
    result: str
    reference: str = ""
    deviation: str = ""
    criterion: str = ""
    passed: bool = True
    error: float | None = None  # grows with the disagreement: percent, percentage points or a number of cases

    def __post_init__(self) -> None:
        assert self.passed or self.criterion, f"{self.key} failed without a criterion"

    @property
    def key(self) -> str:
        return f"{self.case}: {self.metric}"


@dataclass(frozen=True)
class KnownMiss:
    """A check that is expected to fail. It is a regression if its error exceeds `at_most`."""

    at_most: float
    reason: str

    def covers(self, check: Check) -> bool:
        return check.error is not None and check.error <= self.at_most


def known_misses() -> dict[str, KnownMiss]:
    """By the key of the check."""
    return {key: KnownMiss(**entry) for key, entry in tomllib.loads(KNOWN_MISSES.read_text()).items()}


def at_least(case: str, metric: str, count: int, total: int, fraction: float = 1) -> Check:
    """Passes if there is a case, and `count` is at least this fraction of `total`."""
    criterion = "All" if fraction == 1 else f"At least {fraction:.0%}"
    passed = total > 0 and count / total >= fraction
    return Check(case, metric, f"{count:,} of {total:,}", criterion=criterion, passed=passed, error=total - count)


def at_most(case: str, metric: str, count: int, total: int, fraction: float = 0) -> Check:
    """Passes if there is a case, and `count` is at most this fraction of `total`."""
    criterion = "None" if fraction == 0 else f"At most {fraction:.0%}"
    passed = total > 0 and count / total <= fraction
    return Check(case, metric, f"{count:,} of {total:,}", criterion=criterion, passed=passed, error=count)


def regressions(checks: Iterable[Check]) -> list[Check]:
    known = known_misses()
    return [
        check for check in checks if not check.passed and not (check.key in known and known[check.key].covers(check))
    ]


def conclude(checks: Iterable[Check]) -> int:
    """Prints the checks that failed. Returns the exit code, which is 1 unless each of them is a known miss."""
    checks = list(checks)
    assert checks, "a tool that checked nothing cannot pass"
    if output := os.environ.get(OUTPUT_VARIABLE):
        with open(output, "a") as file:
            file.writelines(json.dumps(dataclasses.asdict(check)) + "\n" for check in checks)
    unexpected = regressions(checks)
    for check in checks:
        if not check.passed:
            against = f" against {check.reference}" if check.reference else ""
            label = "MISSED" if check in unexpected else "known miss"
            print(f"{label}: {check.key}: {check.result}{against}; criterion: {check.criterion}", file=sys.stderr)
    return 1 if unexpected else 0
