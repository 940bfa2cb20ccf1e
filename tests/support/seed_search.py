"""Finds a run that reaches a race, so that a test does not depend on the timing of one seed."""

from __future__ import annotations

from collections.abc import Callable


def first_run[Result](run: Callable[[int], Result], reached: Callable[[Result], object], seeds: int) -> Result:
    """The first result of `run(seed)` that satisfies `reached`. Choose `seeds` so that about ten of them do."""
    for seed in range(1, seeds + 1):
        result = run(seed)
        if reached(result):
            return result
    raise AssertionError(f"none of seeds 1-{seeds} reached the situation under test")


def first_seed(reached: Callable[[int], object], seeds: int) -> int:
    return first_run(lambda seed: seed, reached, seeds)
