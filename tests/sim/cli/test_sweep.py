"""`kraftsim sweep`."""

from __future__ import annotations

import json
import re

from cli_process import GOOD, SMALL, interrupt, kraftsim


def test_a_sweep_that_never_met_what_it_is_about_is_inconclusive(write):
    crash = {"faults": [{"at": "1s", "crash": {"node": "coordinator:leader", "restart_after": "1s"}}]}
    path = write(GOOD | crash | {"sometimes": ["restart_as_resigned"]})
    met = kraftsim("sweep", path, "--seeds", "1-3", "--verbose")
    assert met.returncode == 0 and "restart_as_resigned 3" in " ".join(met.stdout.split()), met.stdout
    path = write(GOOD | crash | {"sometimes": ["restart_as_resigned", "truncation"]})
    unmet = kraftsim("sweep", path, "--seeds", "1-3")
    assert unmet.returncode == 4 and "Truncation: no run hit this coverage marker" in unmet.stdout
    [found] = json.loads(kraftsim("sweep", path, "--seeds", "1-3", "--format", "json").stdout)["configurations"]
    assert found["markers_not_hit"] == ["truncation"]


def test_a_sweep_does_not_depend_on_jobs():
    one, two = (kraftsim("sweep", SMALL, "--seeds", "1-8", "--jobs", jobs, "--format", "json", "--samples").stdout
                for jobs in ("1", "2"))

    def timeless(text: str) -> str:
        return re.sub(r'"wall_ns": ?\d+', "", text)
    assert timeless(one) == timeless(two) and json.loads(one)["seeds"]


def test_fail_fast_ends_with_the_first_violated_seed(write):
    path = write(GOOD | {"faults": [{"at": "1s", "crash": {"node": "coordinator:leader"}}],
                         "expect": [{"metric": "elected", "p50": {"below": "1ns"}}]})
    done = kraftsim("sweep", path, "--seeds", "3-50", "--jobs", "2", "--fail-fast", "--format", "json")
    assert done.returncode == 1
    (side,) = json.loads(done.stdout)["configurations"]
    assert side["failed"] == 1 and side["runs"] == 1


def test_interrupting_a_sweep_keeps_what_has_ended():
    code, out, err = interrupt(["sweep", SMALL, "--seeds", "1-10000000", "--format", "json"], after=2.0)
    result = json.loads(out)
    assert code == 130 and re.search(r"interrupted after \d+ of 10000000 runs", err)
    assert result["interrupted"] is True
    assert 0 < result["configurations"][0]["runs"] < 10_000_000
