"""The command line and Python give the same comparison, the same HTML report and the same shards."""

from __future__ import annotations

import json
import pickle
import re
import subprocess
from pathlib import Path
from typing import Any

import kraftsim
import pytest
from json_results import without
from report_pages import charts

FETCH_TIMEOUT = "/cluster/controllers/config/controller.quorum.fetch.timeout.ms"
# With the longer timeout, only some of the runs complete their failover.
SHORT: dict[str, Any] = {
    "version": 1,
    "description": "The active controller is killed.",
    "name": "short",
    "duration": "4100ms",
    "cluster": {"brokers": {"count": 1}},
    "faults": [{"at": "1s", "crash": {"node": "active_controller"}}],
}
SLOW = {FETCH_TIMEOUT: 3200}


def output(command: Path, *arguments: str | Path) -> str:
    done = subprocess.run([command, *arguments], check=False, capture_output=True, text=True, timeout=600)
    assert done.returncode in (0, 1, 4), done.stderr
    return done.stdout


def page_data(page: str) -> Any:
    """Without the instructions for showing a run, which differ on purpose."""
    found = charts(page)
    for side in found[0]["sides"]:
        del side["command"]
    return found


@pytest.fixture
def path(tmp_path: Path) -> Path:
    (tmp_path / "short.json").write_text(json.dumps(SHORT))
    return tmp_path / "short.json"


@pytest.mark.parametrize("seeds", ["1-12", None])
def test_compare_with_runs_that_end_during_a_failover(command: Path, path: Path, seeds: str | None) -> None:
    page = path.with_suffix(".html")
    options = ["--seeds", seeds] if seeds else ["--effect-size", "100%"]
    variant = f"slow: {FETCH_TIMEOUT}={SLOW[FETCH_TIMEOUT]}"
    theirs = output(command, "compare", path, "--variant", variant, *options, "--format", "json", "--html", page)
    scenario = kraftsim.load(path)
    ours = kraftsim.compare(scenario, {"slow": scenario.with_(SLOW)}, seeds, effect_size=None if seeds else 1)
    assert without(ours) == without(theirs)
    assert ours.outcomes["failovers"][1] > 0 and ours.outcomes["unfinished"][1] > 0
    assert any(ours.findings["variant_lower_bounds"]) and ours["controller_failover"].lower_bounds
    assert page_data(pickle.loads(pickle.dumps(ours)).to_html()) == page_data(page.read_text())


@pytest.mark.parametrize("metrics", [[], ["sessions_expired", "controller_failover", "commit_latency", "log_recovery"]])
def test_quantiles_and_notes(command: Path, path: Path, metrics: list[str]) -> None:
    writes = {"coordination": ["kraft", "zookeeper"], "workload": [{"create_topics": {"every": "200ms"}}]}
    path.write_text(json.dumps(SHORT | writes | {"cluster": {"brokers": {"count": 3}}}))
    options = [f"--metric={name}" for name in metrics]
    theirs = output(command, "compare", path, "--seeds", "1-3", *options, "--format", "json")
    ours = kraftsim.compare(path, seeds="1-3", metrics=metrics)
    assert without(ours) == without(theirs) and all(
        note in " ".join(ours.to_text(verbose=True).split()) for note in ours.notes
    )
    assert ours["sessions_expired"].missing == "sessions_expired exists only in ZooKeeper mode"
    assert ours["commit_latency"].missing is None


def test_the_report_of_a_sweep_embeds_the_first_failing_run(command: Path, path: Path) -> None:
    path.write_text(json.dumps(SHORT | {"expect": [{"metric": "unavailable_controller", "max": {"below": "2500ms"}}]}))
    page = path.with_suffix(".html")
    output(command, "sweep", path, "--seeds", "1-4", "--grid", f"{FETCH_TIMEOUT}=1000,3200", "--html", page)
    data = page_data(kraftsim.sweep(path, "1-4", grid={FETCH_TIMEOUT: [1000, 3200]}).to_html())
    assert data == page_data(page.read_text())
    slow = data[0]["sides"][-1]
    assert min(slow["failed"]) in slow["embedded"] and page.read_text().count("the first that did not pass") == 1


@pytest.mark.parametrize("number", [1, 2, 3])
def test_shards_have_the_same_runs(command: Path, path: Path, number: int) -> None:
    options = ["--grid", f"{FETCH_TIMEOUT}=1000,2000", "--grid", "/cluster/brokers/count=1,2", "--table", "runs"]
    table = output(command, "sweep", path, "--seeds", "5-6", "--shard", f"{number}/3", *options)
    grid = {FETCH_TIMEOUT: [1000, 2000], "/cluster/brokers/count": [1, 2]}
    digests = list(kraftsim.sweep(path, "5-6", grid=grid, shard=(number, 3)).runs["digest"])
    assert digests and digests == re.findall(r",([0-9a-f]{16}),", table)
