"""Pages of runs and of sweeps: what is in them, and how they behave in a browser (once `tools/web --test` has installed what
drives one)."""

from __future__ import annotations

import csv
import json
import os
import re
import shlex
import shutil
import subprocess
from decimal import Decimal
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))


def kraftsim(*arguments: str | Path) -> subprocess.CompletedProcess:
    return subprocess.run(
        [BIN, *map(str, arguments)], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300
    )


def held(page: Path, place: str) -> object:
    """The data that a page holds in one of its places."""
    return json.loads(re.search(rf'id="{place}">(.*?)</script>', page.read_text(), re.S)[1])


@pytest.mark.skipif(not shutil.which("node"), reason="Node is not installed")
@pytest.mark.parametrize("coordination", ["kraft", "zookeeper"])
def test_a_page_has_every_event_as_the_trace_has_it(tmp_path, coordination):
    trace, page = tmp_path / "trace.txt", tmp_path / "run.html"
    command = ("run", "scenarios/demo.json", "--coordination", coordination, "--set", "/duration=15s")
    done = kraftsim(*command, "--trace", trace, "--html", page, "--events", "--format", "json")
    assert done.returncode == 4, done.stderr  # the run is too short for what the scenario expects
    read = subprocess.run(
        ["node", "tests/sim/report/events.mjs", page], cwd=ROOT, capture_output=True, text=True, check=True
    )
    events = [line.split("\t") for line in read.stdout.splitlines()]

    places: dict[str, int] = {}  # of an event among them, by its number
    lines = [
        re.fullmatch(r"(-?[\d.]+)s #(\d+)<-(\d+) (\S+) (\S+) (.*)", line).groups()
        for line in trace.read_text().splitlines()
        if not line.startswith("# ")
    ]
    expected = []
    notes: dict[int, list[str]] = {}
    for at, event, cause, node, kind, text in lines:
        if kind == "note" and expected and expected[-1][0] == event:
            notes.setdefault(len(expected) - 1, []).extend(
                part for part in text.split("; ") if not re.match(r"wake |(then )?\d+->\d+ ", part)
            )
            continue
        places[event] = len(expected)
        expected.append((event, cause, at, kind, text))
    assert len(events) == len(expected) > 5000
    assert abs(len(events) - json.loads(done.stdout)["runs"][0]["events"]) <= 1
    for i, (event, cause, at, kind, text) in enumerate(expected):
        found_cause, node, ns, found_kind, sender, found_text, did = events[i]
        assert int(ns) == round(Decimal(at) * 10**9)
        assert int(found_cause) == (places.get(cause, -1) if cause != event else -1)
        assert found_kind == kind and text.endswith(found_text)
        assert (sender != "-") == (kind == "message")
        assert did == "; ".join(notes.get(i, []))


def area(points: list[list[int]], end: int) -> int:
    """The integral of a step function."""
    return sum(value * (until - at) for (at, value), (until, _) in zip(points, [*points[1:], [end, 0]], strict=True))


@pytest.mark.parametrize("options", [("--coordination", "kraft", "--shuffle-ties"), ("--coordination", "zookeeper")])
def test_the_series_agree_with_the_metrics_of_the_run(tmp_path, options):
    page = tmp_path / "run.html"
    table = kraftsim(
        "run",
        "clients_broker_paused",
        *options,
        "--set",
        "/duration=21s",
        "--html",
        page,
        "--table",
        "jmx",
        "--format",
        "csv",
    )
    [run], [details] = held(page, "result")["runs"], held(page, "about")["details"]
    assert (details["cluster"]["brokers"], details["cluster"]["partitions"]) == (5, 300)
    series = details["series"]
    offline = series["offline"]["points"]
    assert area(offline, run["ended_ns"]) == run["metrics"]["unavailable_partitions"] > 0
    assert max(count for _, count in offline) == run["metrics"]["unavailable_partitions_most"]
    commits = series["commit_latency"]["points"]
    assert sum(point[3] for point in commits) == run["latencies"]["commit_latency"]["count"]
    assert max((point[2] for point in commits), default=None) == run["latencies"]["commit_latency"]["max"]
    # The broker is still paused at the end, and several groups of producers wait for the same partitions.
    assert 0 < series["unwritable"]["points"][-1][1] <= series["unwritable"]["of"] == 300
    reported = sum(
        int(row["value"])
        for row in csv.DictReader(table.stdout.splitlines())
        if row["metric"].endswith("=UnderReplicatedPartitions")
        and int(row["at_ns"]) == 20 * 10**9
        and row["node"] != "broker 1"
    )
    assert series["under_replicated"]["points"][-1][1] == reported


def test_many_runs_are_a_page(tmp_path):
    swept, compared = tmp_path / "sweep.html", tmp_path / "compared.html"
    grid = "/cluster/controllers/config/controller.quorum.fetch.timeout.ms=1000,2000"
    done = kraftsim(
        "sweep",
        "scenarios/demo.json",
        "--coordination",
        "kraft",
        "--seeds",
        "1-4",
        "--grid",
        grid,
        "--html",
        swept,
        "--samples",
        "--format",
        "json",
    )
    sides = held(swept, "many")["sides"]
    assert [side["seeds"] for side in sides] == [["1", "2", "3", "4"]] * 2 and len(
        {side["label"] for side in sides}
    ) == 2
    for side, printed in zip(sides, json.loads(done.stdout)["configurations"], strict=True):
        samples = printed["metrics"]["controller_failover"]["samples"]
        assert side["values"]["controller_failover"] == [sum(run) // len(run) for run in samples if len(run) == 1]
    kraftsim("compare", "scenarios/demo.json", "--seeds", "1-3", "--html", compared)
    many = held(compared, "many")
    assert [side["label"] for side in many["sides"]] == ["KRaft", "ZooKeeper"]
    assert {found["configuration"] for found in many["comparison"]["findings"]} == {"ZooKeeper"}
    for found, (baseline, variant) in zip(many["comparison"]["findings"], many["means"], strict=True):
        assert variant - baseline == pytest.approx(found["difference"], abs=2)
    for example in many["examples"]:
        series = example["details"][0]["series"]
        assert series["offline"] is not None and series["unwritable"] is None  # the scenario has no producers
    for example in many["examples"]:  # what the page says of another run, and what it holds, are the same
        side = next(side for side in many["sides"] if side["label"] == example["side"])
        again = kraftsim(*shlex.split(side["command"])[1:], "--seed", example["seed"], "--format", "json")
        assert json.loads(again.stdout)["runs"][0]["digest"] == example["result"]["runs"][0]["digest"]
    assert not re.search(r"(src|href)=|https?://", compared.read_text())


def test_a_short_run_is_a_sequence_diagram():
    drawn = kraftsim("run", "scenarios/election_leader_killed.json", "--coordination", "kraft", "--format", "mermaid")
    assert drawn.returncode == 0, drawn.stderr
    lines = drawn.stdout.splitlines()
    assert lines[0] == "sequenceDiagram" and "  participant n3 as controller 3" in lines
    assert all(
        re.match(r"  (participant n\d+ as |Note over n\d+(,n\d+)?: |n\d+(->>|-x)n\d+: )[^;#]+$", line)
        for line in lines[1:]
    )
    assert any("fault: crash" in line for line in lines) and any("Vote e2" in line for line in lines)
    whole = kraftsim("run", "scenarios/election_split_vote_r5.json", "--format", "mermaid")
    assert (
        whole.returncode == 2 and whole.stdout == "" and "limit is 400" in whole.stderr and "/duration=" in whole.stderr
    )
    assert "--coordination" in kraftsim("run", "scenarios/demo.json", "--format", "mermaid").stderr


@pytest.mark.parametrize("seed", range(1, 9))
def test_a_sequence_diagram_shows_a_role_after_the_message_that_caused_it(seed):
    drawn = kraftsim(
        "run",
        "scenarios/election_leader_killed.json",
        "--coordination",
        "kraft",
        "--seed",
        str(seed),
        "--format",
        "mermaid",
    ).stdout
    changes = re.findall(r"(.*)\n  Note over (n\d+): .*: (?:leader|follower), epoch (?!1\n)", drawn)
    assert len(changes) >= 2
    assert [(before, node) for before, node in changes if f"->>{node}: " not in before] == []


def test_what_a_file_was_saved_for_is_a_page(tmp_path):
    """As `swarm` writes it for each failure that it shrank."""
    page, scenario = (
        tmp_path / "run.html",
        "tests/corpus/" + min(path.name for path in (ROOT / "tests/corpus").glob("*.json")),
    )
    done = kraftsim("replay", scenario, "--html", page)
    [run], [events] = held(page, "result")["runs"], held(page, "events")
    assert f"digest {run['digest']}" in done.stdout and abs(events["count"] - run["events"]) <= 1
    kraftsim("replay", scenario, scenario, "--html", page)  # several files have their text report
    assert page.read_text().count(f"digest {run['digest']}") == 2


@pytest.mark.parametrize(
    "browser",
    [pytest.param("chromium", marks=pytest.mark.long), pytest.param("firefox-esr", marks=pytest.mark.nightly)],
)
def test_pages_in_a_browser(tmp_path, browser):
    path = shutil.which(browser)
    if path is None or not (ROOT / "build/web-tools/node_modules").exists():
        pytest.skip(f"there is no {browser}, or what drives it is missing: run tools/web --test")
    run, sweep = tmp_path / "run.html", tmp_path / "sweep.html"
    markup = "</script><img src=x>"
    kraftsim("run", "scenarios/demo.json", "--html", run, "--events", "--set", f"/description={json.dumps(markup)}")
    kraftsim("compare", "scenarios/demo.json", "--seeds", "1-12", "--html", sweep)
    grid, single = tmp_path / "grid.html", tmp_path / "single.html"
    kraftsim("run", "scenarios/clients_broker_paused.json", "--coordination", "kraft", "--html", single)
    kraftsim(
        "sweep",
        "scenarios/demo.json",
        "--seeds",
        "1-3",
        "--html",
        grid,
        "--set",
        "/expect=[]",
        "--set",
        "/duration=15s",
        "--set",
        '/faults=[{"at": "2s", "pause": {"node": "active_controller"}}]',
        "--grid",
        "controller.quorum.fetch.timeout.ms=2000,1000",
        "--grid",
        "/faults/0/pause/for=3s,500ms,1500ms,20s",
    )
    test = subprocess.run(
        ["node", "tests/sim/report/pages.mjs", run, sweep, grid, single, path, ROOT / f"build/web-pictures/{browser}"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=600,
    )
    assert test.returncode == 0, test.stdout + test.stderr
