"""Predicts a scenario's stalls with a sweep."""

import csv
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from harness_latency import latency_options

from .outcome import PERCENTILES, Json, Stall, is_gray, outcome

KRAFTSIM = os.environ.get("KRAFTSIM_BIN", str(Path(__file__).resolve().parents[3] / "build/release/sim/cli/kraftsim"))


def _table(file: Path, seeds: int, name: str) -> dict[int, list[Json]]:
    """The rows of each seed. The runs are saved, so a second table does not repeat them."""
    sweep = [KRAFTSIM, "sweep", str(file), "--seeds", f"1-{seeds}", "--save", f"{file}.runs", "--quiet"]
    sweep += latency_options(json.loads(file.read_text()))
    done = subprocess.run([*sweep, "--table", name], capture_output=True, text=True)
    reader = csv.DictReader(done.stdout.splitlines())
    if "seed" not in (reader.fieldnames or ()):
        raise RuntimeError(f"cannot simulate {file.stem}: {done.stderr.strip()}")
    if done.returncode != 0:
        print(f"{file.stem}: the sweep exited with {done.returncode}", done.stderr.strip(), file=sys.stderr)
    rows: dict[int, list[Json]] = {seed: [] for seed in range(1, seeds + 1)}
    for row in reader:
        rows[int(row["seed"])].append(row)
    return rows


def outcome_of_seed(scenario: Json, faults: list[Json], rows: list[Json]) -> Json:
    """A partition's leader at time 0 is its leader when the first stall of any client began."""
    failed = [int(number) for fault in faults for number in re.findall(r"broker (\d+)", fault["nodes"])]
    leaders: dict[int, int] = {}
    for row in sorted(rows, key=lambda row: int(row["from_ns"])):
        if leader := re.fullmatch(r"(?:broker )?([1-9]\d*)", row["leader"]):
            leaders.setdefault(int(row["partition"]), int(leader[1]))
    stalls = [
        Stall(
            row["entry"],
            row["role"],
            int(row["partition"]),
            int(row["duration_ns"]) / 1e9,
            row["lower_bound"].lower() in ("1", "true", "yes"),
        )
        for row in rows
    ]
    return outcome(scenario, failed, leaders, stalls)


def _produce_latencies(clients: list[Json]) -> Json:
    """In milliseconds. A percentile is missing if its record was not acknowledged."""
    return {
        row["entry"]: {f"p{each}": int(ns) / 1e6 for each in PERCENTILES if (ns := row[f"latency_p{each}_ns"])}
        for row in clients
        if row["role"] == "producers"
    }


def predict(name: str, scenario: Json, seeds: int) -> Json:
    with tempfile.TemporaryDirectory() as folder:
        (file := Path(folder, f"{name}.json")).write_text(json.dumps(scenario))
        stalls, faults = _table(file, seeds, "client_stalls"), _table(file, seeds, "faults")
        outcomes = [outcome_of_seed(scenario, faults[seed], stalls[seed]) for seed in stalls]
        if is_gray(scenario):
            for each, clients in zip(outcomes, _table(file, seeds, "clients").values(), strict=True):
                each["produce_latency_ms"] = _produce_latencies(clients)
    return {"scenario": scenario, "seeds": outcomes}
