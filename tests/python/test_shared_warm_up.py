"""A grid over faults shares warm-ups, and has the results of a separate sweep for each of its points."""

from __future__ import annotations

import kraftsim

SCENARIO = {
    "version": 1,
    "description": "d",
    "duration": "4s",
    "warm_up": "1s",
    "cluster": {"brokers": {"count": 1}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller"}}],
}


def test_a_grid_over_faults_has_the_digests_of_separate_sweeps():
    times, counts = ["2s", "1s", "0s"], [3, 5]
    seeds = [*range(1, 11), *range(21, 31)]  # more than one batch
    progress = []
    grid = kraftsim.sweep(
        SCENARIO,
        seeds,
        grid={"/faults/0/at": times, "/cluster/controllers/count": counts},
        jobs=1,
        progress=lambda done, planned: progress.append((done, planned)),
    )
    separate = [kraftsim.sweep(point.scenario, seeds, jobs=1) for point in grid.configurations]
    assert list(grid.runs["digest"]) == [digest for sweep in separate for digest in sweep.runs["digest"]]
    assert progress[-1] == (120, 120)
