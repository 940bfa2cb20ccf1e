"""The commands whose results the manual shows, and their saved results in data/results."""

from __future__ import annotations

import dataclasses
import datetime
import json
import os
import shlex
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from .checks import OUTPUT_VARIABLE, RESULTS, ROOT, Check

# Each command is a tool in tools/validation that ends with `conclude`.
STUDIES: dict[str, list[str]] = {
    "generated_scenarios": ["conformance --recorded"],
    "figures": ["figures"],
    "client_stalls": [
        f"client_stalls report data/kafka_client_stalls{name}.json" for name in ("", "_second", "_settings", "_sites")
    ],
    "gray_failures": [
        f"client_stalls report data/kafka_client_gray{name}.json"
        for name in ("", "_generated", "_brokers", "_held_out", "_loads", "_overlapping")
    ],
    "leader_kills": ["leader_kills report data/kafka_leader_kills.json"],
    "recovery": ["compare_recovery.py"],
    "migration": ["migration_times"],
    "repairs": ["repairs --recorded"],
    "records": ["record_trials --recorded"],
    "engine_failover": ["engine_failover"],
    "replication": ["replication_agreement --first 12001"],
    "duplicates": ["replication_agreement --duplicates --first 5001"],
    "explain": ["explain_oracle --scenarios 100", "explained --faults 300 --settings 50 --splits 50"],
    "reasons": ["named_settings --first 200001"],
    "statistics": ["null_check", "plan_check", "forecasts coverage", "forecasts brute-force", "forecasts background"],
    "assess": [
        "assess_oracle",
        "assess_properties sound --clusters 140 --first 2001 --seeds 1",
        "assess_properties weak --per-weakness 2 --first 301 --seeds 1",
        "assess_properties suggestions --first 401 --seeds 1",
    ],
    "swarms": ["swarms"],
    "campaigns": ["campaign --seeds 2000", "migration_campaign --seeds 500", "explore_operations"],
    "determinism": ["determinism"],
    "mutants": ["mutants --save"],
    "mutant_searches": ["explore_mutants --reduction 07 12 55", "explain_chains --mutants 01 03 07 12 55"],
    "engine_swarms": [
        "swarms --kafka-engine",
        "engine_determinism --seeds 20",
        "explain_chains --known-bugs",
    ],
    "engine_detection": ["engine_coverage", "engine_mutants", "replication_mutants --no-control", "historical_fixes"],
}
# The releases of the Kafka engine that are installed before a study runs.
KAFKA_RELEASES: dict[str, list[str]] = {
    "engine_failover": ["4.4.0"],
    "replication": ["4.4.0"],
    "duplicates": ["4.4.0"],
    "engine_swarms": ["3.9.0", "3.9.2", "4.0.0", "4.0.1", "4.1.1", "4.4.0"],
    "engine_detection": ["3.9.2", "4.0.0", "4.1.1", "4.4.0"],
}
assert KAFKA_RELEASES.keys() <= STUDIES.keys()
# Any file can determine a result, except the pages and the files that the studies themselves write.
OUTPUTS = ("*.md", "docs/figures", "data/results/*.json", "tests/mutants/results.json", "sim/cli/planted_bugs.cpp")
CHANGED_SOURCES = ("status", "--porcelain", "--untracked-files=all", "--", ".", *(f":!{path}" for path in OUTPUTS))
PROGRAM = "build/release/sim/cli/kraftsim"


@dataclass(frozen=True)
class Result:
    """The checks of one complete run of a study, whose keys are unique, and the code that it ran on."""

    version: str
    commit: str
    date: str
    commands: list[str]
    checks: list[Check]

    def __post_init__(self) -> None:
        assert len({check.key for check in self.checks}) == len(self.checks) > 0, "expected checks with unique keys"


class StudyError(Exception):
    """A study gave no complete result."""


def path_of(study: str) -> Path:
    return RESULTS / f"{study}.json"


def load(study: str) -> Result:
    if not path_of(study).exists():
        raise StudyError(f"{path_of(study)}: no result is saved; run `tools/validation/evidence run {study}`")
    saved = json.loads(path_of(study).read_text())
    return Result(**saved | {"checks": [Check(**check) for check in saved["checks"]]})


def save(study: str, result: Result) -> None:
    """One line for each check, so that a diff shows the figures that changed."""
    fields = dataclasses.asdict(result)
    checks = ",\n".join(f"  {json.dumps(check)}" for check in fields.pop("checks"))
    header = "".join(f' "{name}": {json.dumps(value)},\n' for name, value in fields.items())
    path_of(study).write_text(f'{{\n{header} "checks": [\n{checks}\n ]\n}}\n')


def output_of(*command: str) -> str:
    return subprocess.check_output(command, cwd=ROOT, text=True).strip()


def run(study: str) -> Result:
    """Builds the committed sources, and runs the study's commands on that build."""
    if changes := output_of("git", *CHANGED_SOURCES):
        raise StudyError(f"a result names its commit, so expected no uncommitted change, found\n{changes}")
    commit = output_of("git", "rev-parse", "--short=8", "HEAD")
    subprocess.run([ROOT / "tools/build", "ci", "kraftsim", "_core"], check=True)
    version = output_of(PROGRAM, "version").split()[1]
    for release in KAFKA_RELEASES.get(study, []):
        subprocess.run([ROOT / PROGRAM, "engine", "install", release], check=True)
    checks: list[Check] = []
    for command in STUDIES[study]:
        with tempfile.NamedTemporaryFile("r") as output:
            environment = os.environ | {
                OUTPUT_VARIABLE: output.name,
                "KRAFTSIM_BIN": str(ROOT / PROGRAM),
                "PYTHONPATH": str(ROOT / "build/release/python"),
            }
            print(f"evidence: tools/validation/{command}", file=sys.stderr, flush=True)
            words = [sys.executable, *shlex.split(f"tools/validation/{command}")]
            status = subprocess.run(words, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL).returncode
            found = [Check(**json.loads(line)) for line in output]
        if not found:
            raise StudyError(f"tools/validation/{command} exited with {status} and gave no complete result")
        checks += found
    return Result(version, commit, datetime.date.today().isoformat(), STUDIES[study], checks)
