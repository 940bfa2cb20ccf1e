"""`swarm --shard`, `swarm --save` and `merge` give the result of the whole swarm."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from cli_process import GOOD, SMALL, interrupt, kraftsim

# Only some seeds crash the active controller, which misses this expectation.
SOMETIMES_FAILS = GOOD | {
    "cluster": {"brokers": {"count": 3}},
    "expect": [{"metric": "unavailable_controller", "max": {"below": "1s"}}],
}


def result(*arguments: str | Path) -> tuple[int, dict[str, Any]]:
    """The exit code and the JSON, without the time and the files that only `swarm` writes."""
    done = kraftsim(*arguments, "--format", "json")
    found = json.loads(done.stdout)
    return done.returncode, found | {"wall_ns": 0, "failures": [one | {"file": None} for one in found["failures"]]}


@pytest.fixture
def saved(tmp_path: Path) -> Path:
    assert kraftsim("swarm", "--seeds", "1-6", "--shard", "1/2", "--save", tmp_path / "1.runs").returncode == 0
    return tmp_path / "1.runs"


@pytest.mark.parametrize("stop", [[], ["--fail-fast"]])
def test_shards_with_failures(write: Callable[..., Path], tmp_path: Path, stop: list[str]) -> None:
    swarm = ["swarm", write(SOMETIMES_FAILS), "--faults", "crash", "--settle", "5s", "--seeds", "1-12,20-31", *stop]
    swarm += ["--no-shrink", "--out", tmp_path / "out"]
    code, whole = result(*swarm)
    assert code == 1 and (whole["failed"] == 1 if stop else 1 < whole["failed"] < whole["runs"] == 24)
    files = [tmp_path / f"{number}.runs" for number in range(1, 5)]
    for number, file in enumerate(files, 1):
        kraftsim(*swarm, "--shard", f"{number}/4", "--save", file)
    assert result("merge", *files) == result("merge", *reversed(files), files[0]) == (code, whole)
    assert result(*swarm, "--save", files[2]) == result("merge", files[2]) == (code, whole)


def test_missing_seeds_are_named_and_do_not_pass(saved: Path, tmp_path: Path) -> None:
    done = kraftsim("merge", saved, "--junit", tmp_path / "report.xml")
    assert done.returncode == 4 and "missing seeds 4-6" in done.stderr
    assert '<error message="seeds are missing"' in (tmp_path / "report.xml").read_text()


@pytest.mark.parametrize("cut", [1, 40])
def test_a_truncated_file_is_resumed(saved: Path, cut: int) -> None:
    saved.write_bytes(saved.read_bytes()[:-cut])
    swarm = ["swarm", "--seeds", "1-6"]
    assert result(*swarm, "--save", saved) == result("merge", saved) == result(*swarm)


def test_an_interrupted_swarm_has_saved_its_runs(tmp_path: Path) -> None:
    swarm = ["swarm", "--seeds", "1-1000000", "--jobs", "2", "--no-shrink", "--out", str(tmp_path / "out")]
    _, out, _ = interrupt([*swarm, "--save", str(tmp_path / "s.runs"), "--format", "json"], after=0.5)
    _, merged = result("merge", tmp_path / "s.runs")
    assert (merged["runs"], merged["digest"]) == (json.loads(out)["runs"], json.loads(out)["digest"])
    assert merged["interrupted"] and merged["runs"] > 0


def test_other_results_are_refused_and_kept(saved: Path, tmp_path: Path) -> None:
    before, sweep = saved.read_bytes(), tmp_path / "sweep.runs"
    kraftsim("sweep", SMALL, "--seeds", "1", "--save", sweep)
    for arguments, reason in (
        (["swarm", "--seeds", "1-7", "--save", saved], "another swarm"),
        (["swarm", "--seeds", "1-6", "--coordination", "zookeeper", "--save", saved], "another swarm"),
        (["swarm", "--seeds", "1-6", "--fail-fast", "--save", saved], "another swarm"),
        (["swarm", SMALL, "--seeds", "1-6", "--save", saved], "another swarm"),
        (["sweep", SMALL, "--seeds", "1-6", "--save", saved], "results of a swarm"),
        (["swarm", "--seeds", "1-6", "--save", sweep], "results of a sweep"),
        (["merge", saved, sweep], "results of a sweep"),
        (["merge", sweep, saved], "results of a swarm"),
    ):
        done = kraftsim(*arguments)
        assert (done.returncode, done.stdout) == (74, "") and reason in done.stderr, arguments
    assert saved.read_bytes() == before


def test_the_runs_of_a_corrupt_line_are_missing(saved: Path) -> None:
    runs = result("merge", saved)[1]["runs"]
    header, first, *rest = saved.read_text().splitlines(keepends=True)
    saved.write_text("".join([header, first[:20] + first[20:].swapcase(), *rest]))
    done = kraftsim("merge", saved, "--format", "json")
    assert f"{saved}: damaged, so its runs are missing: line 2" in done.stderr
    assert done.returncode == 4 and json.loads(done.stdout)["runs"] < runs


def test_options_that_do_not_apply(saved: Path) -> None:
    assert kraftsim("merge", saved, "--samples").returncode == 2
    assert kraftsim("merge", saved, "--table", "processes").returncode == 2
    assert kraftsim("swarm", "--for", "1s", "--shard", "1/2").returncode == 2
