"""The conformance campaign's scenarios and criteria, and the simulator against its recorded trials."""

import json
import runpy
import statistics
from collections import Counter
from pathlib import Path
from types import SimpleNamespace

import pytest

ROOT = Path(__file__).resolve().parents[2]
tool = SimpleNamespace(**runpy.run_path(str(ROOT / "tools/validation/conformance")))
RECORDED = json.loads((ROOT / "data/kafka_conformance.json").read_text())["trials"]


def tally_of(runs, trials):
    tally = Counter()
    lines = tool.judge(runs, trials, tally, [])
    return tally, lines


def test_a_trial_is_predicted_with_the_latency_of_the_harness_and_of_the_loopback_interface():
    assert tool.latency_options({"profile": "loopback-cold"}) == []
    option, setting = tool.latency_options({"profile": "loopback-cold", "network": {"latency": "10ms"}})
    pointer, value = setting.split("=")
    assert (option, pointer, json.loads(value)["p50"]) == ("--set", "/network/latency", "11.800ms")


@pytest.mark.parametrize("first", [1, 101, 1000])
def test_half_of_the_scenarios_use_zookeeper_and_a_third_have_delay(first):
    scenarios = [tool.generate(first + i) for i in range(24)]
    assert sum(each["coordination"] == "zookeeper" for each in scenarios) == 12
    assert sum("network" in each for each in scenarios) == 8
    assert len({(each["coordination"], each["description"]) for each in scenarios}) == 17


def test_a_duration_agrees_within_the_widened_percentiles():
    runs = [{"broker fenced": float(value)} for value in range(100)]
    tally, [line] = tally_of(runs, [{"broker fenced": value} for value in (4.4, 4.6, 104.4, 104.6)])
    assert line.endswith("4.40 MISS, 4.60, 104.40, 104.60 MISS")
    assert (tally["durations agree"], tally["durations"]) == (2, 4)


def test_an_outcome_that_no_run_has_is_a_miss():
    tally, _ = tally_of([{"broker fenced": 9}], [{}, {"broker fenced": 9, "loss": 0}])
    assert (tally["outcomes agree"], tally["outcomes"]) == (2, 4)


def test_a_stall_that_no_run_has_is_a_missed_duration():
    tally, _ = tally_of([{}], [{"producer stall": 2}])
    assert (tally["durations agree"], tally["durations"], tally["outcomes"]) == (0, 1, 0)


def predict(folder, number, seeds):
    (folder / "scenario.json").write_text(json.dumps(tool.generate(number)))
    return tool.predict(folder / "scenario.json", seeds)


@pytest.mark.parametrize("number", [2, 7, 12, 14, 18])
def test_the_median_trial_agrees_where_processing_time_dominates_an_election(tmp_path, number):
    [name] = [name for name in RECORDED[str(number)][0] if name.endswith("elected")]
    median = statistics.median(trial[name] for trial in RECORDED[str(number)])
    tally, lines = tally_of(predict(tmp_path, number, 40), [{name: median}])
    assert tally["durations agree"] == 1, lines


def test_a_slow_first_election_can_leave_a_broker_fenced_without_forcing_a_split_vote(tmp_path):
    """In the real trials of this scenario, two of three fenced a broker, and two of three had no split vote."""
    runs = predict(tmp_path, 23, 300)
    assert sum("broker fenced" in run for run in runs) >= 30
    assert sum(run["controller elected"] < 2.6 for run in runs) >= 45
