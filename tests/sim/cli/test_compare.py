"""`kraftsim compare` and `kraftsim tune`."""

from __future__ import annotations

import json
import re
import shlex

import pytest
from cli_process import BOTH, GOOD, SMALL, interrupt, kraftsim

FIVE = "five: /cluster/controllers/count=5"


def result(*arguments):
    done = kraftsim(*arguments, "--format", "json")
    assert done.returncode in (0, 4), done.stderr
    return json.loads(done.stdout) | {"wall_ns": 0}


def test_compare_pairs_coordinations_files_and_settings():
    for arguments in (
        (BOTH,),
        ("scenarios/thesis_wan_same_f0.json", "scenarios/thesis_wan_same_f1.json"),
        (SMALL, "--variant", "/cluster/controllers/config/controller.quorum.fetch.timeout.ms=500"),
    ):
        done = kraftsim("compare", *arguments, "--seeds", "1-3", "--format", "json")
        assert done.returncode in (0, 4), done.stderr
        assert len(json.loads(done.stdout)["configurations"]) == 2, arguments


def test_variants_against_a_baseline():
    impatient = "impatient: /cluster/controllers/config/controller.quorum.fetch.timeout.ms=700"
    arguments = [
        "compare",
        SMALL,
        "--variant",
        "/cluster/controllers/count=5",
        "--variant",
        impatient,
        "--seeds",
        "1-30",
        "--format",
        "json",
        "--quiet",
        "--metric",
        "controller_failover",
    ]
    done = kraftsim(*arguments)
    assert done.returncode == 0, done.stderr
    found = json.loads(done.stdout)
    assert [side["configuration"] for side in found["configurations"]] == ["baseline", "count=5", "impatient"]
    assert found["other_differences"] == []
    assert found["interim_analyses"] == [{"seeds": 30, "information_fraction": 1.0}]
    [_, hasty] = found["findings"]
    assert hasty["finding"] == "better" and hasty["high"] < 0 and hasty["win_rate"] > 0.7
    for limit, code in (("controller_failover=5s", 0), ("controller_failover=-100%", 1)):
        assert kraftsim(*arguments, "--limit", limit).returncode == code, limit


def test_a_run_of_a_comparison_can_be_run_again():
    """Its command has the variant's settings, and no others."""
    compared = json.loads(
        kraftsim(
            "compare", SMALL, "--seeds", "1-3", "--format", "json", "--variant", "five:/cluster/controllers/count=5"
        ).stdout
    )
    for worst in compared["worst"]:
        [side] = [side for side in compared["configurations"] if side["configuration"] == worst["configuration"]]
        _, *again = shlex.split(worst["command"])
        assert "warm_up" not in worst["command"]
        [run] = json.loads(kraftsim(*again, "--format", "json").stdout)["runs"]
        assert run["metrics"]["unavailable_controller"] == side["metrics"]["unavailable_controller"]["max"]


def test_a_mistake_in_a_variant_names_the_option():
    done = kraftsim("compare", SMALL, "--variant", "five: /cluster/controllers/cuont=5")
    assert (
        done.returncode == 3 and "--variant /cluster/controllers/cuont=5" in done.stderr and "--set" not in done.stderr
    )


def test_it_compares_until_enough_is_known_and_says_what_else_differs():
    done = kraftsim("compare", BOTH, "--quiet")
    assert done.returncode == 0
    assert (
        "Differs controller timeout: 18s (zookeeper.session.timeout.ms) in ZooKeeper, 2s "
        "(controller.quorum.fetch.timeout.ms) in KRaft"
    ) in " ".join(done.stdout.split())
    assert int(re.search(r", seeds 1-(\d+): ", done.stdout, re.M)[1]) in (50, 100, 200, 400, 800, 1000)
    other = kraftsim("compare", "thesis_wan_same_f0", "thesis_wan_same_f1", "--seeds", "1-3", "--quiet").stdout
    assert re.search(r"Differs +/faults/", other)


@pytest.mark.long
def test_tune_finds_time_outs_that_hold_with_fresh_seeds(write):
    pauses = [
        {
            "at": "1s",
            "every": {"uniform": ["0s", "20s"]},
            "until": "1h",
            "pause": {"node": f"coordinator:{n}", "gc": "g1_128gb"},
        }
        for n in (1, 2, 3)
    ]
    path = write(GOOD | {"duration": "1h", "faults": pauses})
    found = json.loads(kraftsim("tune", path, "--false-failovers", "20/hour", "--format", "json", "--quiet").stdout)
    assert found["chosen_ns"] == found["validation"]["timeout_ns"] > found["validation_of_smaller"]["timeout_ns"]
    assert found["validation"]["upper_bound_per_hour"] < 20 <= found["validation_of_smaller"]["upper_bound_per_hour"]
    assert 2 <= found["validation"]["hours"] < 20 and found["validation_of_smaller"]["hours"] < 20
    assert all(step["runs"] == 20 for step in found["curve"])
    assert all(2 <= step["hours"] < 20 for step in found["curve"] if step["upper_bound_per_hour"] < 20)
    noticed = [step["detection_ns"]["p50"] for step in found["curve"]]
    assert len(noticed) >= 2 and noticed == sorted(noticed)
    fetch = [one for one in found["sensitivity"] if "controller.quorum.fetch.timeout.ms" in one["setting"]]
    assert found["sensitivity"][0] in fetch
    [hasty] = [one for one in fetch if one["to"] < one["from"]]
    assert hasty["false_failovers_to"] > 2 * hasty["false_failovers_from"]


def test_an_interrupted_comparison_has_runs_of_every_configuration():
    code, out, _ = interrupt(
        ["compare", SMALL, "--seeds", "1-10000000", "--variant", FIVE, "--format", "json"], after=3.0
    )
    assert code == 130 and all(side["runs"] > 0 for side in json.loads(out)["configurations"])


def test_set_applies_to_every_configuration():
    setting = ["--seeds", "1-2", "--set", "/cluster/brokers/count=4"]
    baseline, five = result("compare", SMALL, "--variant", FIVE, *setting)["configurations"]
    assert baseline["digest"] == result("sweep", SMALL, *setting)["configurations"][0]["digest"]
    assert baseline["digest"] != result("sweep", SMALL, "--seeds", "1-2")["configurations"][0]["digest"]
    [alone] = result("sweep", SMALL, *setting, "--set", "/cluster/controllers/count=5")["configurations"]
    assert five["digest"] == alone["digest"]
    modes, swept = (result(command, BOTH, *setting)["configurations"] for command in ("compare", "sweep"))
    assert len(modes) == 2 and [mode["digest"] for mode in modes] == [mode["digest"] for mode in swept]


def test_set_alone_adds_no_variant():
    done = kraftsim("compare", SMALL, "--seeds", "1-2", "--set", "/cluster/controllers/count=5")
    assert (done.returncode, done.stdout) == (2, "") and "expected at least two configurations" in done.stderr


@pytest.mark.parametrize("seeds", [["--seeds", "1-12"], ["--seeds", "1-60", "--effect-size", "50%"]], ids=" ".join)
def test_a_saved_comparison_is_resumed(tmp_path, seeds):
    path, compare = tmp_path / "saved.runs", ["compare", SMALL, "--variant", FIVE, *seeds]
    whole = result(*compare)
    assert result(*compare, "--save", path) == whole
    lines = path.read_text().splitlines(keepends=True)
    kept = "".join(lines[: len(lines) // 2])
    path.write_text(kept)
    assert result("merge", path)["interrupted"]
    assert result(*compare, "--save", path) == result("merge", path) == whole
    resumed = path.read_text()
    assert resumed.startswith(kept) and resumed.count("\n") == len(lines)  # no run was repeated
    other = kraftsim("compare", SMALL, "--variant", "/cluster/controllers/count=7", *seeds, "--save", path)
    assert other.returncode == 74 and path.read_text() == resumed


def test_the_shards_of_a_comparison_merge_to_the_whole(tmp_path):
    compare = ["compare", SMALL, "--variant", FIVE, "--seeds", "1-20,31-35", "--limit", "controller_failover=5s"]
    whole = result(*compare)
    files = [tmp_path / f"{number}.runs" for number in (1, 2, 3)]
    for number, file in enumerate(files, 1):
        result(*compare, "--shard", f"{number}/3", "--save", file)
    merged = result("merge", *reversed(files))
    assert (merged["digest"], merged["findings"]) == (whole["digest"], whole["findings"]) and whole["findings"]
    assert merged == whole and whole["verdict"] == "passed"
    part = kraftsim("merge", *files[:2])
    assert part.returncode == 4 and "missing seeds" in part.stderr


def test_a_shard_needs_fixed_seeds():
    done = kraftsim("compare", SMALL, "--variant", FIVE, "--shard", "1/2")
    assert done.returncode == 2 and "expected fixed seeds" in done.stderr
