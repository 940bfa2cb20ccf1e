"""tools/validation/engine_failover tells a difference between two engines from sampling error."""

import runpy
from collections.abc import Iterator
from typing import Any

import numpy as np
import pytest
from evidence.checks import ROOT
from figures.judge import Judge

TOOL = runpy.run_path(str(ROOT / "tools/validation/engine_failover"))
TRIALS = 50


def draw(rng: np.random.Generator, runs: int, repeated: float, scale: float = 1) -> Any:
    """A repeated election adds a second. All commits of a run are slow if its leader is remote."""
    is_repeated = rng.random(runs) < repeated
    failovers = scale * (rng.normal(2000, 20, (runs, 1)) + 1000 * is_repeated[:, None])
    commits = rng.normal(60, 1, (runs, 10)) + 30 * (rng.random((runs, 1)) < 0.1)
    return TOOL["Samples"]({"failover": list(failovers), "commit latency": list(commits)}, is_repeated)


def misses(seeds: int, native: float, kafka: float, scale: float = 1) -> Iterator[set[str]]:
    """The metrics that miss in each trial, given the engines' probabilities of a repeated election."""
    rng = np.random.default_rng(1)
    reference = draw(rng, TOOL["NATIVE_FACTOR"] * seeds, native)
    for _ in range(TRIALS):
        judge = Judge()
        TOOL["compare"](judge, TOOL["CASES"][0], reference, draw(rng, seeds, kafka, scale))
        yield {check.metric for check in judge.missed}


@pytest.mark.parametrize(("seeds", "repeated"), [(40, 0.04), (200, 0.1), (200, 0.5)])
def test_equal_engines_pass_although_a_percentile_lies_between_two_modes(seeds: int, repeated: float) -> None:
    assert sum(map(bool, misses(seeds, repeated, repeated))) <= 1


def test_a_difference_of_sixteen_points_in_repeated_elections_is_a_miss() -> None:
    assert sum("repeated elections" in missed for missed in misses(200, 0.8, 0.64)) >= 45


def test_a_failover_that_takes_an_eighth_longer_is_a_miss() -> None:
    assert all("failover, p50" in missed for missed in misses(200, 0.1, 0.1, scale=1.125))
