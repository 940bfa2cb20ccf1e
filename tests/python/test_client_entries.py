"""`compare` and `sweep` evaluate each `clients` entry on its own, in the command and in Python."""

from __future__ import annotations

import copy
import functools
import json
import pickle
import subprocess
from pathlib import Path
from typing import Any

import kraftsim
import pytest

Json = dict[str, Any]
SEEDS = "1-20"
LATENCY = "/network/links/0/latency"
NAMES = ["orders", "batch1", "batch2"]
SCENARIO: Json = {
    "version": 1,
    "description": "One busy application, and two idle ones that linger.",
    "duration": "3s",
    "cluster": {"topics": [{"partitions": 3, "replication": 3}]},
    "workload": [
        {"clients": {"producers": 1, "name": "orders", "rack": "x", "rate": "3MB/s"}},
        *({"clients": {"producers": 1, "name": name, "config": {"linger.ms": 100}}} for name in NAMES[1:]),
    ],
    "network": {"links": [{"from": "clients:orders", "to": "brokers", "both": True, "latency": "1ms"}]},
}


def with_latency(latency: str) -> Json:
    scenario = copy.deepcopy(SCENARIO)
    scenario["network"]["links"][0]["latency"] = latency
    return scenario


def output(command: Path, folder: Path, scenario: Json, *arguments: str, code: int = 0) -> str:
    (folder / "s.json").write_text(json.dumps(scenario))
    line = [str(command), arguments[0], "s.json", "--seeds", SEEDS, "--jobs", "1", *arguments[1:]]
    done = subprocess.run(line, cwd=folder, capture_output=True, check=False, text=True, timeout=300)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def compared() -> kraftsim.Comparison:
    return kraftsim.compare(SCENARIO, with_latency("6ms"), seeds=SEEDS, limits=["produce_latency=10%"], jobs=1)


def test_other_entries_do_not_hide_a_slower_one(command: Path, tmp_path: Path, compared: kraftsim.Comparison) -> None:
    options = ("compare", "--variant", f"{LATENCY}=6ms", "--limit", "produce_latency=10%")
    assert "exceeded for clients:orders\n" in output(command, tmp_path, SCENARIO, *options, code=1)
    result = json.loads(output(command, tmp_path, SCENARIO, *options, "--format", "json", code=1))
    assert [limit["entries"] for limit in result["limits"]] == [["orders"]]
    expected = [("orders", "worse"), ("batch1", "equivalent"), ("batch2", "equivalent")]
    for findings in (result["findings"], compared.findings.to_dicts()):
        assert [(row["entry"], row["finding"]) for row in findings if row["metric"] == "produce_latency"] == expected


def test_python_names_the_entry(compared: kraftsim.Comparison) -> None:
    restored = pickle.loads(pickle.dumps(compared))
    assert (restored.verdict, restored.within("produce_latency", 0.1)) == ("failed", False)
    difference = restored["produce_latency"]
    assert (difference.entry, difference.mean) == ("orders", pytest.approx(10e6, rel=0.1))
    assert "exceeded for clients:orders" in str(restored)
    assert set(NAMES) <= set(restored.findings["entry"]) & set(restored.quantiles["entry"])


def test_a_longer_outage_of_another_entry_hides_nothing(command: Path, tmp_path: Path) -> None:
    def cut(entry: str, length: str) -> Json:
        return {"at": "1s", "cut": {"from": f"clients:{entry}", "to": "brokers", "both": True, "for": length}}

    scenario = SCENARIO | {"duration": "12s", "faults": [cut("orders", "500ms"), cut("batch1", "5s")]}
    options = ("--variant", "/faults/0/cut/for=2s", "--limit", "unavailable_writing_longest=10%")
    assert "exceeded for clients:orders\n" in output(command, tmp_path, scenario, "compare", *options, code=1)


def test_an_entry_that_a_variant_lacks_passes_no_limit(command: Path, tmp_path: Path) -> None:
    options = ("--variant", "/workload/2/clients/name=other", "--limit", "produce_latency=10%")
    assert "for clients:batch2 " in " ".join(output(command, tmp_path, SCENARIO, "compare", *options, code=4).split())


@pytest.mark.long
def test_a_sweep_has_the_quantiles_of_each_entry(command: Path, tmp_path: Path, compared: kraftsim.Comparison) -> None:
    options = ("sweep", "--metric", "produce_latency")
    text = output(command, tmp_path, SCENARIO, *options, "--save", "a.runs")
    assert all(f"produce latency of clients:{name}" in text for name in NAMES)
    result = json.loads(output(command, tmp_path, SCENARIO, *options, "--save", "a.runs", "--format", "json"))
    [configuration] = result["configurations"]
    metric = configuration["metrics"]["produce_latency"]
    medians = {name: each["p50"] for name, each in metric["entries"].items()}
    assert medians["orders"] < 20e6 < medians["batch1"] <= metric["p50"]
    baseline = functools.partial(compared.interval, "produce_latency", configuration="baseline")
    assert medians == {name: baseline(entry=name).value for name in NAMES}
    assert metric["p50"] == baseline().value
    with pytest.raises(ValueError, match="entry: expected 'orders'"):
        baseline(entry="order")
