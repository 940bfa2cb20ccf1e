"""A scenario that is shrunk for an invariant has no optional key or node that it can do without."""

from __future__ import annotations

import copy
import json
import random
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from scenario_cli import BIN

Json = dict[str, Any]
KeyPath = tuple[str | int, ...]

# These identify the file or its run.
KEPT = {"name", "$schema", "coordination", "replay", "cluster", "faults"}
NO_LEADER_IN_TIME = {
    "duration": "2s",
    "faults": [{"at": "1900ms", "crash": {"node": "coordinator:leader", "restart_after": "10s"}}],
    "liveness": {"bound": "1ms"},
}
OPTIONAL = {
    ("availability",): True,
    ("skip_settled",): False,
    ("failure_rates",): [{"rate": "4/year", "each": "brokers", "crash": {"restart_after": "1m"}}],
    ("recovery",): {"log_load": "1ms"},
    ("liveness", "after"): "duration",
    ("network", "dns", "ttl"): "5s",
    ("cluster", "uptime"): "48h",
    ("cluster", "supervision"): {"manager": "systemd", "liveness_probe": {"period": "20s"}},
    ("cluster", "brokers", "racks"): ["a", "b"],
    ("cluster", "brokers", "log_dirs"): 2,
    ("cluster", "controllers", "disk", "fsync"): "1ms",
    ("cluster", "zookeeper", "config"): {"maxSessionTimeout": 50000},
}


def command(folder: Path, name: str, scenario: Json, *options: str | Path) -> subprocess.CompletedProcess[str]:
    path = folder / "scenario.json"
    path.write_text(json.dumps({"version": 1, "description": "d"} | scenario))
    return subprocess.run([BIN, name, path, *options], capture_output=True, check=False, text=True)


def shrink(folder: Path, scenario: Json) -> tuple[Json, str]:
    out = folder / "small.json"
    done = command(folder, "shrink", scenario, "--out", out, "--for", "1h")
    assert done.returncode == 1, done.stdout + done.stderr
    assert "1-minimal" in done.stdout
    return json.loads(out.read_text()), done.stdout


def key_paths(value: Any, at: KeyPath = ()) -> Iterator[KeyPath]:
    parts = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, part in parts:
        yield (*at, key)
        if (*at, key) != ("replay",):
            yield from key_paths(part, (*at, key))


def without(scenario: Json, path: KeyPath) -> Json:
    result = parent = copy.deepcopy(scenario)
    for key in path[:-1]:
        parent = parent[key]
    del parent[path[-1]]
    return result


def counts(scenario: Json) -> int:
    return sum(scenario["cluster"].get(role, {}).get("count", 3) for role in ("controllers", "brokers"))


@pytest.mark.parametrize("seed", range(3))
def test_no_optional_key_can_be_removed_from_a_shrunk_scenario(tmp_path: Path, seed: int) -> None:
    scenario: Json = copy.deepcopy(NO_LEADER_IN_TIME) | {"replay": {"seed": str(seed + 1)}}
    for path in random.Random(seed).sample(sorted(OPTIONAL), 7):
        parent = scenario
        for key in path[:-1]:
            parent = parent.setdefault(key, {})
        parent[path[-1]] = OPTIONAL[path]
    small, _ = shrink(tmp_path, scenario)
    for path in key_paths(small):
        if len(path) == 1 and path[0] in KEPT | {"version", "description"}:
            continue
        smaller = without(small, path)
        if counts(smaller) > counts(small):  # a default count can be higher
            continue
        done = command(tmp_path, "run", smaller, "--seed", small["replay"]["seed"], "--format", "json")
        if done.returncode == 1:
            assert json.loads(done.stdout)["runs"][0]["invariant"] != small["replay"]["invariant"], path


def test_zookeeper_servers_are_counted_and_reduced(tmp_path: Path) -> None:
    servers = [f"zookeeper:{number}" for number in range(1, 6)]
    when = {"migration": "BECOME_CONTROLLER"}
    scenario = {
        "duration": "2m",
        "coordination": "migration",
        "cluster": {"zookeeper": {"count": 5}, "brokers": {"count": 1}, "topics": [{}]},
        "migration": {"controllers": "1s", "brokers": "1s", "kraft_brokers": "5m"},
        "faults": [
            {"when": when, "at": "0s", "stall_disk": {"node": servers, "for": "500ms"}},
            {"when": when, "at": "250ms", "pause": {"node": "coordinator:leader", "for": "10s"}},
        ],
    }
    small, report = shrink(tmp_path, scenario)
    assert "2 faults, 9 nodes ->" in report
    assert small["cluster"].get("zookeeper", {}).get("count", 3) < 5
