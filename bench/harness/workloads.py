"""Runs a sweep or a swarm on one thread, and reads the amount of work from its JSON result."""

from __future__ import annotations

import json
import shutil
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .process import ROOT, BenchError, measure
from .programs import Program

PASSED, VIOLATED, INCONCLUSIVE = 0, 1, 4  # kraftsim's exit codes


@dataclass(frozen=True)
class Sample:
    """The work done in one measurement, and its cost."""

    runs: int
    events: int
    cpu_seconds: float
    peak_bytes: int
    violations: int = 0
    digest: str | None = None
    simulated_seconds: float | None = None


@dataclass(frozen=True)
class Workload:
    """A sweep of a scenario file of this checkout, or a swarm if there is no file."""

    scenario: str | None
    options: tuple[str, ...]

    def run(
        self, program: Program, seeds: range, wrapper: Sequence[str] = (), env: Mapping[str, str] | None = None
    ) -> Sample:
        verb = "sweep" if self.scenario else "swarm"
        command = [*wrapper, program.path, verb, *self.options, "--seeds", f"{seeds[0]}-{seeds[-1]}"]
        command += ["--jobs", "1", "--quiet", "--format", "json"]
        with tempfile.TemporaryDirectory() as folder:
            if self.scenario:
                # The copy has no profiles/ beside it, so each program uses its built-in profile. An older program
                # would reject the keys that were added to this checkout's.
                usage = measure([*command, shutil.copy(ROOT / self.scenario, folder)], (PASSED, INCONCLUSIVE), env)
            else:
                # A swarm may find a real bug in any commit. That must not prevent a comparison with the commit.
                usage = measure([*command, "--no-shrink", "--out", folder], (PASSED, VIOLATED, INCONCLUSIVE), env)
        try:
            document = json.loads(usage.stdout)
            # A base commit may be older than the keys "configurations" and "failed".
            [result] = (document.get("configurations") or document["sides"]) if self.scenario else [document]
            violations = int(result["failed" if "failed" in result else "violated"])
            runs, events, digest = int(result["runs"]), int(result["events"]), str(result["digest"])
        except ValueError, LookupError, TypeError:
            raise BenchError(
                f"expected the JSON result of a {verb} from {program.path}, got {usage.stdout[:80]!r}"
            ) from None
        if runs != len(seeds):
            raise BenchError(f"expected {len(seeds)} runs from {program.path}, got {runs}")
        return Sample(runs, events, usage.cpu_seconds, usage.peak_bytes, violations, digest)


def sweep(scenario: str, mode: str = "kraft", overrides: Mapping[str, object] | None = None) -> Workload:
    settings = [f"--set={pointer}={json.dumps(value)}" for pointer, value in (overrides or {}).items()]
    return Workload(scenario, ("--coordination", mode, *settings))


def swarm(mode: str) -> Workload:
    return Workload(None, ("--coordination", mode))


def seed_block(index: int, size: int) -> range:
    """Consecutive blocks of seeds, starting at seed 1."""
    return range(index * size + 1, (index + 1) * size + 1)
