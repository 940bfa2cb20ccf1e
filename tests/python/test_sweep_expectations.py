"""Expectations with "over": "sweep" are evaluated on all seeds together, and an incomplete sweep cannot pass them."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import kraftsim
import pytest

SCENARIO: dict[str, Any] = {
    "version": 1,
    "description": "The active controller is killed.",
    "duration": "10s",
    "faults": [{"at": "2s", "crash": {"node": "active_controller"}}],
}
SEEDS = "1-9"


@pytest.fixture(scope="module")
def median() -> int:
    failovers = sorted(kraftsim.sweep(SCENARIO, SEEDS).samples("controller_failover"))
    assert len(failovers) == 9 and failovers[4] + 1 < failovers[-1]  # a limit on each run would fail
    return failovers[4]


def expecting(folder: Path, quantile: str, below: int, **changes: Any) -> Path:
    expect = [{"metric": "controller_failover", quantile: {"below": f"{below}ns"}, "over": "sweep"}]
    path = folder / "s.kraftsim.json"
    path.write_text(json.dumps(SCENARIO | {"expect": expect} | changes))
    return path


def execute(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(list(map(str, arguments)), check=False, capture_output=True, text=True, timeout=300)


def plugin(path: Path, *options: str) -> subprocess.CompletedProcess[str]:
    where = ["--rootdir", str(path.parent), "-p", "kraftsim.pytest_plugin", "-p", "no:cacheprovider"]
    return execute(sys.executable, "-m", "pytest", path, *where, "--kraftsim-seeds", SEEDS, *options)


@pytest.mark.parametrize(("margin", "code"), [(1, 0), (0, 1)])
def test_the_limit_applies_to_the_quantile_of_all_seeds(
    command: Path, tmp_path: Path, median: int, margin: int, code: int
) -> None:
    path, parts = expecting(tmp_path, "p50", median + margin), [tmp_path / "1.runs", tmp_path / "2.runs"]
    done = execute(command, "sweep", path, "--seeds", SEEDS, "--format", "json")
    [result] = json.loads(done.stdout)["configurations"][0]["expect"]
    assert (done.returncode, result["passed"], result["observed_ns"]) == (code, code == 0, median)
    for number, part in enumerate(parts, 1):
        assert (
            execute(command, "sweep", path, "--seeds", SEEDS, "--shard", f"{number}/2", "--save", part).returncode == 4
        )
    assert execute(command, "merge", parts[0]).returncode == 4
    merged = execute(command, "merge", *parts)
    sweep = kraftsim.merge(kraftsim.sweep(path, SEEDS, shard=(number, 2)) for number in (1, 2))
    [expectation] = sweep.expectations
    assert (expectation.passed, expectation.observed_ns) == (code == 0, median)
    assert merged.returncode == code and expectation.text in " ".join(merged.stdout.split())
    tested = plugin(path, "--kraftsim-per-test", "1")
    assert tested.returncode == code and ("1 failed" if code else "1 passed") in tested.stdout
    assert (f"Expectation failed: {expectation.text}" in tested.stdout) == bool(code)


def test_a_shard_cannot_pass(tmp_path: Path) -> None:
    path = expecting(tmp_path, "p99", 10**10)
    kraftsim.check(kraftsim.sweep(path, SEEDS))
    with pytest.raises(kraftsim.CheckFailed, match="Inconclusive.*the sweep is incomplete"):
        kraftsim.check(kraftsim.sweep(path, SEEDS, shard=(1, 2)))
    tested = plugin(path, "--kraftsim-shard", "1/2")
    assert tested.returncode == 1 and "the sweep is incomplete" in tested.stdout


def test_a_shard_fails_a_limit_that_no_further_run_can_restore(command: Path, tmp_path: Path) -> None:
    assert execute(command, "sweep", expecting(tmp_path, "max", 1), "--seeds", SEEDS, "--shard", "1/2").returncode == 1


def test_a_lower_bound_is_inconclusive_and_compare_evaluates_too(command: Path, tmp_path: Path) -> None:
    path = expecting(tmp_path, "p50", 10**10, duration="2500ms")
    assert execute(command, "sweep", path, "--seeds", SEEDS).returncode == 4
    path = expecting(tmp_path, "p50", 1)
    assert execute(command, "compare", path, "--seeds", SEEDS, "--variant", "/jmx=1s").returncode == 1
