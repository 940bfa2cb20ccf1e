"""An outage that is open at the end of a run is a lower bound in every report of many runs."""

from __future__ import annotations

import csv
import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import kraftsim
import pytest
from report_pages import charts, prose

WRITING = "unavailable_writing_longest"
NODES = "/faults/0/crash/node"
# Each partition has a replica in each rack, and brokers 1 and 4 share a rack.
FOR_GOOD, RECOVERS = '["broker:1","broker:2"]', '["broker:1","broker:4"]'
SCENARIO: dict[str, Any] = {
    "version": 1,
    "description": "Two brokers are lost, so that some partitions stay below min.insync.replicas.",
    "duration": "40s",
    "cluster": {
        "brokers": {"count": 6, "racks": ["a", "b", "c"], "config": {"min.insync.replicas": 2}},
        "topics": [{"count": 2, "partitions": 6, "replication": 3}],
    },
    "workload": [{"clients": {"producers": 1, "consumers": 1}}],
    "faults": [{"at": "2s", "crash": {"node": json.loads(FOR_GOOD)}}],
}
NO_QUORUM = SCENARIO | {"duration": "12s", "faults": [{"at": "2s", "crash": {"node": "coordinators"}}]}
Cli = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def cli(command: Path, tmp_path: Path) -> Cli:
    def run(verb: str, *options: str, scenario: dict[str, Any] = SCENARIO) -> subprocess.CompletedProcess[str]:
        (tmp_path / "s.json").write_text(json.dumps(scenario))
        return subprocess.run(
            [command, verb, "s.json", *options], cwd=tmp_path, check=False, capture_output=True, text=True
        )

    return run


def test_a_sweep_marks_it_in_every_format(cli: Cli, tmp_path: Path) -> None:
    text = cli("sweep", "--seeds", "1-2", "--html", "page.html").stdout
    assert re.search(rf"( +>= 3[78][.\d]* s){{4}} +{WRITING}$", text, re.MULTILINE)
    assert re.search(r"outage( +[\d.]+ s){4} +unavailable_partitions_longest$", text, re.MULTILINE)
    metrics = json.loads(cli("sweep", "--seeds", "1-2", "--format", "json").stdout)["configurations"][0]["metrics"]
    assert metrics[WRITING]["lower_bounds"] == 2 and metrics[WRITING]["max_at_least"] == metrics[WRITING]["max"]
    assert metrics["unavailable_partitions_longest"]["lower_bounds"] == 0
    [row] = csv.DictReader(cli("sweep", "--seeds", "1-2", "--format", "csv", "--metric", WRITING).stdout.splitlines())
    assert (row["lower_bounds"], row["max_at_least"]) == ("2", str(metrics[WRITING]["max"]))
    for page in ((tmp_path / "page.html").read_text(), kraftsim.sweep(SCENARIO, "1-2").to_html()):
        assert [is_open for _, _, is_open in charts(page)[0]["sides"][0]["dots"][WRITING]] == [1, 1]


def test_a_failover_that_never_ends_is_not_left_out(cli: Cli) -> None:
    text = cli("sweep", "--seeds", "1-2", "--verbose", scenario=NO_QUORUM).stdout
    assert re.search(r"^  active( +>= 10 s){4} .*\(0 of 2\)$", text, re.MULTILINE)
    sweep = kraftsim.sweep(NO_QUORUM, "1-2")
    assert list(sweep.failovers["active"]) == [None] * 2 and list(sweep.failovers["active_at_least"]) == [10**10] * 2
    assert "> 10.000000 s" in sweep.failovers._repr_html_().replace("&gt;", ">")
    assert "median > 10 s" in " ".join(text.get_text() for text in sweep.plot("active").texts)


def test_xarray_has_the_lower_bounds() -> None:
    pytest.importorskip("xarray")
    dataset = kraftsim.sweep(NO_QUORUM, "1-2").to_xarray()
    assert dataset["active"].isnull().all() and (dataset["active_at_least"] == 10**10).all()
    assert "commit_latency_at_least" not in dataset


def test_a_grid_shows_clients_and_labels_its_markers(cli: Cli) -> None:
    grid = ["--seeds", "1", "--grid", f"{NODES}={FOR_GOOD},{RECOVERS}"]
    text = cli("sweep", *grid).stdout
    assert re.search(r"longest produce outage.*longest consume outage", text, re.DOTALL)
    lost, recovered = (
        " ".join(row for row in text.splitlines() if row.startswith(f"  {nodes}")) for nodes in (FOR_GOOD, RECOVERS)
    )
    assert re.search(r">= 3[78]", lost) and ">" not in recovered
    chosen = cli("sweep", *grid, "--metric", "brokers_fenced").stdout
    assert "produce outage" not in chosen and re.search(rf"^  {re.escape(RECOVERS)} .* 2 \(2\)$", chosen, re.MULTILINE)
    markers = cli(
        "sweep", *grid, "--verbose", "--set", '/faults/1={"at": "1s", "restart": {"node": "active_controller"}}'
    ).stdout
    assert re.findall(r"^  - (.*): coverage markers hit", markers, re.MULTILINE) == [
        f"KRaft, node {nodes}" for nodes in (FOR_GOOD, RECOVERS)
    ]


def test_python_says_that_a_value_is_a_lower_bound() -> None:
    sweep = kraftsim.sweep(SCENARIO, "1-8")
    with pytest.warns(UserWarning, match=f"[5-8] of 8 values of {WRITING} are only lower bounds"):
        sweep.samples(WRITING)
    median = sweep.interval(WRITING)
    assert median.lower_bound and median.high is None and median.value in list(sweep.runs[f"{WRITING}_at_least"])
    assert not sweep.interval("unavailable_partitions_longest").lower_bound and sweep.seeds_for(WRITING) is None
    with pytest.warns(UserWarning, match="only a lower bound"):
        stopped = kraftsim.sweep(NO_QUORUM | {"workload": []}, "1-200", until={"unavailable_controller": 0.05})
    assert (len(stopped), stopped.precision_reached) == (50, False)


@pytest.mark.parametrize(
    ("baseline", "variant", "finding", "passed"),
    [
        ((RECOVERS, "40s"), (RECOVERS, "6s"), "inconclusive", None),  # shorter only because the run ended
        ((RECOVERS, "6s"), (RECOVERS, "40s"), "inconclusive", None),
        ((FOR_GOOD, "20s"), (FOR_GOOD, "20s"), "inconclusive", None),
        ((RECOVERS, "20s"), (FOR_GOOD, "20s"), "worse", False),  # already longer than the baseline
        ((FOR_GOOD, "20s"), (RECOVERS, "20s"), "better", True),
    ],
)
def test_compare_concludes_only_what_holds_for_every_true_value(
    cli: Cli, baseline: tuple[str, str], variant: tuple[str, str], finding: str, passed: bool | None
) -> None:
    first, second = (
        kraftsim.load(SCENARIO).with_({NODES: json.loads(nodes), "/duration": duration})
        for nodes, duration in (baseline, variant)
    )
    options = ["--seeds", "1-20", "--variant", f"b: {NODES}={variant[0]},/duration={variant[1]}"]
    done = cli("compare", *options, "--limit", f"{WRITING}=10%", "--format", "json", scenario=first.to_dict())
    result = json.loads(done.stdout)
    assert [row["finding"] for row in result["findings"] if row["metric"] == WRITING] == [finding]
    assert result["limits"][0]["passed"] is passed
    assert done.returncode == {True: 0, False: 1, None: 4}[passed]
    comparison = kraftsim.compare(first, second, "1-20")
    assert comparison.within(WRITING, 0.1) is passed and comparison[WRITING].lower_bounds
    assert list(comparison.findings["finding"]) == [row["finding"] for row in result["findings"]]


def test_a_difference_of_two_lower_bounds_is_missing() -> None:
    scenario = kraftsim.load(NO_QUORUM)
    findings = kraftsim.compare(scenario, scenario.with_({"/duration": "20s"}), "1-2").findings.to_dicts()
    [row] = [row for row in findings if row["metric"] == "unavailable_controller"]
    assert [row[key] for key in ("difference", "low", "high", "win_rate")] == [None] * 4


def test_the_text_of_a_comparison_shows_the_bound(cli: Cli) -> None:
    done = cli(
        "compare", "--seeds", "1-2", "--variant=/duration=20s", "--metric=unavailable_controller", scenario=NO_QUORUM
    )
    assert re.search(r"^  no active controller +>= 10 s +>= 18 s +unknown +inconclusive$", done.stdout, re.MULTILINE)


@pytest.mark.parametrize(
    ("seeds", "conclusion", "finding"), [("1-4", "too few", "inconclusive"), ("1-20", "no effect", "equivalent")]
)
def test_identical_designs_have_one_conclusion(cli: Cli, seeds: str, conclusion: str, finding: str) -> None:
    scenario = NO_QUORUM | {"faults": [{"at": "2s", "crash": {"node": "active_controller"}}], "workload": []}
    options = ("--seeds", seeds, "--variant", "/cluster/brokers/count=6", "--verbose")
    text = " ".join(cli("compare", *options, scenario=scenario).stdout.split())
    assert [words for words in ("too few", "no effect") if words in text] == [conclusion]
    assert set(re.findall(r"\] (inconclusive|equivalent)", text)) == {finding}


def test_losses_lead_the_reports(cli: Cli, tmp_path: Path) -> None:
    scenario = kraftsim.load("clients_broker_paused").to_dict()
    sweep = kraftsim.sweep(scenario, "1-2")
    most = max(sweep.runs["records_lost"])
    assert sweep.caveats[0].startswith(f"KRaft: acknowledged records lost in 2 of 2 runs, up to {most:,} (seed")
    assert repr(sweep).startswith("DATA LOSS") and sweep.caveats[0] in " ".join(repr(sweep).split())
    for verb in ("sweep", "compare"):
        text = cli(verb, "--seeds", "1-2", "--html", "page.html", scenario=scenario).stdout
        assert text.startswith("DATA LOSS") and "acknowledged records lost" in text
        assert prose((tmp_path / "page.html").read_text()).startswith("DATA LOSS")
    assert "records lost" in kraftsim.compare(scenario, seeds="1-2").caveats[0]
