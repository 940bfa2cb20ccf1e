"""The same migration, simulated: how long the driver was in each state there, beside the real trials."""
from __future__ import annotations

import copy
import csv
import io
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
STATES = ("BECOME_CONTROLLER", "ZK_MIGRATION", "SYNC_KRAFT_TO_ZK", "KRAFT_CONTROLLER_TO_BROKER_COMM")

# The cluster of this tool: everything on one machine with two cores. A node starts as fast as there. It runs until
# everything is copied.
SCENARIO = {"version": 1, "name": "real_migration", "description": "What tools/real_cluster/migration does to a real cluster.",
            "duration": "120s", "coordination": "migration", "profile": "loopback-kafka-3.9.1",
            "migration": {"last_step": "migrating_brokers", "restart": {"uniform": ["10s", "13s"]}},
            "cluster": {"uptime": "0s", "machines": [{"nodes": ["*"], "cores": 2}],
                        "controllers": {"count": 3, "kraft_version": 1}, "zookeeper": {"count": 3}, "brokers": {"count": 3},
                        "topics": [{"count": 300, "partitions": 4, "replication": 3}, {"replication": 3}]}}


def scenario(partitions: int) -> dict:
    changed = copy.deepcopy(SCENARIO)
    many = changed["cluster"]["topics"][0]
    many["count"] = partitions // many["partitions"]
    changed["duration"] = f"{max(120, partitions // 20)}s"
    return changed


def states(partitions: int, seeds: int) -> dict[str, list[float]]:
    """In ms, run by run."""
    program = os.environ.get("KRAFTSIM_BIN", ROOT / "build/release/sim/cli/kraftsim")
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "scenario.json"
        file.write_text(json.dumps(scenario(partitions)))
        done = subprocess.run([program, "sweep", file, "--seeds", f"1-{seeds}", "--table", "migration"],
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    if done.returncode not in (0, 4):
        print(f"migration: exit code {done.returncode}: a simulated run did not pass; its states are counted as far as "
              "they go", file=sys.stderr)
    found: dict[str, list[float]] = {state: [] for state in STATES}
    for row in csv.DictReader(io.StringIO(done.stdout)):
        if row["state"] in found and row["to_ns"]:
            found[row["state"]].append((int(row["to_ns"]) - int(row["from_ns"])) / 1e6)
    return found
