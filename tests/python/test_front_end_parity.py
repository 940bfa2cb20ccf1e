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
    """Without the wall-clock times, and without the instructions for showing a run, which differ on purpose."""
    found = re.search(r'id="many">(.*?)</script>', page, re.DOTALL)
    assert found
    ignored = ("wall_ns", "see", "command", "hash", "path")
    return json.loads(found[1], object_hook=lambda item: {key: item[key] for key in item if key not in ignored})


@pytest.fixture
def path(tmp_path: Path) -> Path:
    (tmp_path / "short.json").write_text(json.dumps(SHORT))
    return tmp_path / "short.json"


@pytest.mark.parametrize("seeds", ["1-12", None])
def test_compare_with_runs_that_end_during_a_failover(command: Path, path: Path, seeds: str | None) -> None:
    page = path.with_suffix(".html")
    options = ["--seeds", seeds] if seeds else ["--find", "100%"]
    design = f"slow: {FETCH_TIMEOUT}={SLOW[FETCH_TIMEOUT]}"
    result = json.loads(
        output(command, "compare", path, "--design", design, *options, "--format", "json", "--html", page)
    )
    scenario = kraftsim.load(path)
    ours = kraftsim.compare(scenario, {"slow": scenario.with_(SLOW)}, seeds, find=0.1 if seeds else 1)
    theirs = result["comparison"]

    outcomes = [(row["failovers"], row["none"], row["unfinished"]) for row in ours.outcomes.to_dicts()]
    assert outcomes == [(row["failover"], row["none"], row["unfinished"]) for row in theirs["outcomes"]]
    assert outcomes[1][0] > 0 and outcomes[1][2] > 0
    assert [count for count, _ in ours.looks] == [look["seeds"] for look in theirs["looks"]]
    assert ours.enough == theirs["enough"]
    same = ("design", "metric", "finding", "pairs", "pairs_wanted", "baseline_open", "design_open", "low", "high")
    assert any(ours.findings["design_open"])
    for row, expected in zip(ours.findings.to_dicts(), theirs["findings"], strict=True):
        assert [row[key] for key in (*same, "difference")] == [expected[key] for key in (*same, "mean")]
    for metric in ("controller_failover", "unavailable_controller", "commit_latency"):
        difference, expected = ours[metric], result["differences"][metric]
        assert difference.pairs == expected["pairs"]
        assert difference.ks == pytest.approx(expected["ks"], abs=1e-6)
    assert not ours["controller_failover"].exact

    in_python, on_disk = page_data(pickle.loads(pickle.dumps(ours)).to_html()), page_data(page.read_text())
    assert in_python["comparison"]["findings"] == on_disk["comparison"]["findings"]
    assert in_python["comparison"]["quantiles"][1::2] == on_disk["comparison"]["quantiles"][1::2]
    assert [side["values"] for side in in_python["sides"]] == [side["values"] for side in on_disk["sides"]]


@pytest.mark.parametrize("metrics", [[], ["sessions_expired", "controller_failover", "commit_latency", "log_recovery"]])
def test_quantiles_and_notes(command: Path, path: Path, metrics: list[str]) -> None:
    writes = {"coordination": ["kraft", "zookeeper"], "workload": [{"create_topics": {"every": "200ms"}}]}
    path.write_text(json.dumps(SHORT | writes | {"cluster": {"brokers": {"count": 3}}}))
    options = [f"--metric={name}" for name in metrics]
    theirs = json.loads(output(command, "compare", path, "--seeds", "1-3", *options, "--format", "json"))["comparison"]
    ours = kraftsim.compare(path, seeds="1-3", metrics=metrics)
    assert ours.notes == theirs["notes"] and all(note in repr(ours) for note in ours.notes)
    same = ("metric", "count", "p50", "p99", "p50_at_least", "p99_at_least")
    for row, expected in zip(ours.quantiles.to_dicts(), theirs["quantiles"], strict=True):
        assert [row[key] for key in same] == [expected[key] for key in same]
        assert (row["missing"] or None) == expected["missing"]
    assert page_data(ours.to_html())["comparison"]["quantiles"] == theirs["quantiles"]
    assert ours["sessions_expired"].missing == "sessions_expired exists only in ZooKeeper mode"
    assert ours["commit_latency"].missing is None


def test_the_report_of_a_sweep_embeds_the_first_failing_run(command: Path, path: Path) -> None:
    path.write_text(json.dumps(SHORT | {"expect": [{"metric": "unavailable_controller", "max": {"below": "2500ms"}}]}))
    page = path.with_suffix(".html")
    output(command, "sweep", path, "--seeds", "1-4", "--grid", f"{FETCH_TIMEOUT}=1000,3200", "--html", page)
    data = page_data(kraftsim.sweep(path, "1-4", grid={FETCH_TIMEOUT: [1000, 3200]}).to_html())
    assert data == page_data(page.read_text())
    assert data["examples"][-1]["result"]["runs"][0]["verdict"] == "violated"
    assert [example["why"] for example in data["examples"]].count("first run that did not pass") == 1


@pytest.mark.parametrize("number", [1, 2, 3])
def test_shards_have_the_same_runs(command: Path, path: Path, number: int) -> None:
    options = ["--grid", f"{FETCH_TIMEOUT}=1000,2000", "--grid", "/cluster/brokers/count=1,2", "--table", "runs"]
    table = output(command, "sweep", path, "--seeds", "5-6", "--shard", f"{number}/3", *options)
    grid = {FETCH_TIMEOUT: [1000, 2000], "/cluster/brokers/count": [1, 2]}
    digests = list(kraftsim.sweep(path, "5-6", grid=grid, shard=(number, 3)).runs["digest"])
    assert digests and digests == re.findall(r",([0-9a-f]{16}),", table)
