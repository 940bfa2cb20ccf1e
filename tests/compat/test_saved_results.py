"""Files of `sweep --save` and replay files stay readable, and results of different simulators are never mixed."""

from __future__ import annotations

import base64
import csv
import json
import os
import random
import shutil
import subprocess
import tarfile
import zlib
from collections import Counter
from itertools import pairwise, product
from pathlib import Path
from typing import Any

import pytest

HERE = Path(__file__).resolve().parent
BIN = os.environ.get("KRAFTSIM_BIN", str(HERE.parents[1] / "build/release/sim/cli/kraftsim"))
FORMAT1 = [HERE / "b66ebc8-part1.runs", HERE / "b66ebc8-part2.runs"]
SWEEP = ["sweep", "clients_broker_paused", "--coordination", "kraft", "--seeds", "1-2", "--set", "/duration=25s"]
VALUES = {
    "held": "passed",
    "violated": "failed",
    "brokers_back": "brokers_unfenced",
    "changes_stood": "metadata_writes_unavailable",
    "fault_over": "fault_ended",
    "partitions_unserved": "partitions_offline",
    "reading_stood": "consumers_stalled",
    "writing_stood": "producers_stalled",
}
KEYS = {
    "happened": "timeline_summary",
    "label": "configuration",
    "may_be_higher": "reason",
    "most": "max",
    "point": "parameters",
    "reproduce": "command",
    "side": "configuration",
    "sides": "configurations",
    "unmet": "markers_not_hit",
}
DROPPED = {"doubts", "unavailable_commits", "wall_ns"}


def kraftsim(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BIN, *map(str, arguments)], check=False, capture_output=True, text=True, timeout=300)


def rows(*arguments: str | Path) -> list[dict[str, str]]:
    return list(csv.DictReader(kraftsim(*arguments).stdout.splitlines()))


def edit_header(path: Path, **values: Any) -> None:
    header, runs = path.read_text().split("\n", 1)
    path.write_text(json.dumps(json.loads(header) | values) + "\n" + runs)


@pytest.fixture
def kept(tmp_path: Path) -> Path:
    assert kraftsim(*SWEEP, "--save", tmp_path / "kept.runs").returncode == 0
    return tmp_path / "kept.runs"


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("released")
    with tarfile.open(HERE / "released_scenarios.tar.xz") as archive:
        archive.extractall(folder)
    return folder


def test_format_1_is_merged_with_the_values_that_it_stores() -> None:
    done = kraftsim("merge", *FORMAT1, "--format", "json", "--samples")
    result = json.loads(done.stdout)
    assert done.returncode == 0 and result["recorded_by"] == "0.1.0 b66ebc8e770b"
    stored = [json.loads(line[18:]) for path in FORMAT1 for line in path.read_text().splitlines()[1:]]
    for mode, side in enumerate(result["configurations"]):
        runs = sorted((run for run in stored if run[0] == mode), key=lambda run: run[1])
        assert side["passed"] == len(runs) == 4 and side["events"] == sum(run[8] for run in runs)
        assert side["metrics"]["unavailable_partitions_longest"]["samples"] == [[run[14][5][6]] for run in runs]
    assert result["configurations"][0]["timeline_summary"]["brokers_fenced"]["runs"] == 4


def test_what_format_1_lacks_is_not_recorded_and_never_zero() -> None:
    text, verbose = (kraftsim("merge", *FORMAT1, *more).stdout for more in ([], ["--verbose"]))
    assert "KRaft: acknowledged records lost in 4 of 4 runs, count not recorded" in text
    sides = json.loads(kraftsim("merge", *FORMAT1, "--format", "json").stdout)["configurations"]
    table, summary = rows("merge", *FORMAT1, "--table", "runs"), rows("merge", *FORMAT1, "--format", "csv")
    for metric in ("records_lost", "unavailable_writing_longest", "metadata_lost", "zookeeper_writes"):
        lines = [line for line in verbose.splitlines() if line.startswith(f"  {metric} ")]
        assert lines and all(line.endswith("not recorded") for line in lines)
        assert (sides[1]["metrics"][metric]["recorded"], sides[1]["metrics"][metric]["max"]) == (False, None)
        assert {row[metric] for row in table} == {""}
        assert {(row["recorded"], row["max"]) for row in summary if row["metric"] == metric} == {("0", "")}
    assert {row["longest_ns"] for row in rows("merge", *FORMAT1, "--table", "unavailable")} == {""}


def test_format_2_gives_the_samples_that_its_writer_printed() -> None:
    merged = kraftsim("merge", HERE / "format2.runs", "--format", "csv", "--samples").stdout
    frozen = (HERE / "format2.csv").read_text().splitlines()[1:]
    frozen = [line for line in frozen if ",unavailable_commits" not in line]  # it repeated unavailable_controller
    assert any("_at_least" in line for line in frozen)
    # The writer printed a write_gap of 0 for these runs, which have no metadata writes and thus no such sample.
    wrong = {"kraft,kraft,1,write_gap,ns,0", "zookeeper,zookeeper,1,write_gap,ns,0"}
    assert set(frozen) - set(merged.splitlines()) == wrong


def test_a_metric_that_was_added_later_is_not_recorded(kept: Path) -> None:
    recorded = json.loads(kept.read_text().split("\n", 1)[0])["recorded"]
    edit_header(kept, simulator="older", recorded=[name for name in recorded if name != "brokers_fenced"])
    assert [(row["brokers_fenced"], row["failovers"]) for row in rows("merge", kept, "--table", "runs")] == [
        ("", "0")
    ] * 2


def test_a_newer_format_is_named(kept: Path) -> None:
    edit_header(kept, format=4)
    done = kraftsim("merge", kept)
    assert done.returncode == 74 and "wrote format 4, and this kraftsim reads formats 1 to 3" in done.stderr


def test_another_simulator_is_neither_resumed_nor_mixed(kept: Path, tmp_path: Path) -> None:
    released, other = Path(shutil.copy(FORMAT1[0], tmp_path)), Path(shutil.copy(kept, tmp_path / "other.runs"))
    edit_header(other, simulator="other")
    before = released.read_bytes(), other.read_bytes()
    for done in (
        kraftsim("sweep", "clients_broker_paused", "--seeds", "1-4", "--save", released),
        kraftsim(*SWEEP, "--save", other),
        kraftsim("merge", kept, other),
    ):
        assert (done.returncode, done.stdout) == (74, "") and "different simulator" in done.stderr
    assert (released.read_bytes(), other.read_bytes()) == before


def test_another_commit_with_the_same_simulator_resumes(kept: Path) -> None:
    edit_header(kept, kraftsim="0.1.0 0123456789ab")
    before = kept.read_bytes()
    assert kraftsim(*SWEEP, "--save", kept).stdout == kraftsim(*SWEEP).stdout and kept.read_bytes() == before


def test_a_changed_profile_is_another_sweep(tmp_path: Path) -> None:
    (tmp_path / "profiles").mkdir()
    (tmp_path / "s.json").write_text(
        json.dumps({"version": 1, "description": "d", "duration": "1s", "profile": "mine"})
    )
    results = []
    for profile in ("lan", "wan"):
        shutil.copy(HERE.parents[1] / f"scenarios/profiles/{profile}.json", tmp_path / "profiles/mine.json")
        results.append(kraftsim("sweep", tmp_path / "s.json", "--seeds", "1", "--save", tmp_path / "kept.runs"))
    assert [done.returncode for done in results] == [0, 74] and "profile or checkpoint differs" in results[1].stderr


@pytest.mark.parametrize("cut", [1, 500])
def test_a_truncated_last_line_is_repaired(kept: Path, cut: int) -> None:
    whole = kraftsim("merge", kept).stdout
    kept.write_bytes(kept.read_bytes()[:-cut])
    assert kraftsim(*SWEEP, "--save", kept).stdout == whole == kraftsim("merge", kept).stdout
    assert kept.read_text().count("\n") == 3


def test_windows_line_ends_change_nothing(kept: Path) -> None:
    whole = kraftsim("merge", kept).stdout
    kept.write_bytes(kept.read_bytes().replace(b"\n", b"\r\n"))
    assert kraftsim("merge", kept).stdout == whole


@pytest.mark.parametrize("seed", range(12))
def test_a_damaged_line_costs_only_its_own_run(kept: Path, seed: int) -> None:
    whole = json.loads(kraftsim("merge", kept, "--format", "json").stdout)
    dice, lines = random.Random(seed), kept.read_bytes().splitlines()
    number = dice.choice([1, 2])
    at = dice.randrange(8, len(lines[number]) - 8)
    middle = dice.choice([b"", b"\0" * 5, b"AAAAA", "\N{EURO SIGN}".encode()])
    lines[number] = lines[number][:at] + middle + lines[number][at + 5 :] * dice.randint(0, 1)
    kept.write_bytes(b"\n".join([*lines, b""]))
    done = kraftsim("merge", kept, "--format", "json")
    assert (done.returncode, json.loads(done.stdout)["configurations"][0]["runs"]) == (4, 1)
    assert f"{kept}: damaged, so its runs are missing: line {number + 1}" in done.stderr
    resumed = kraftsim(*SWEEP, "--save", kept, "--format", "json")
    assert (resumed.returncode, json.loads(resumed.stdout)["digest"]) == (0, whole["digest"])


@pytest.mark.parametrize("source", [FORMAT1[0], HERE / "format2.runs"])
def test_so_does_one_of_an_earlier_format(source: Path, tmp_path: Path) -> None:
    header, first, *others = source.read_text().splitlines()
    (tmp_path / "old.runs").write_text("\n".join([header, first[:500] + first[501:], *others, ""]))
    done = kraftsim("merge", tmp_path / "old.runs", "--table", "runs")
    assert "damaged, so its runs are missing: line 2" in done.stderr and len(done.stdout.splitlines()) == 1 + len(
        others
    )


@pytest.mark.parametrize("member", [b"shutdown_ns", b"writing_longest", b"violated_at", b"point"])
def test_a_missing_member_is_an_error(kept: Path, member: bytes) -> None:
    header, first, last = kept.read_bytes().splitlines()
    size, text = first.split()
    renamed = zlib.decompress(base64.b64decode(text)).replace(member, member.upper())
    kept.write_bytes(b"\n".join([header, size + b" " + base64.b64encode(zlib.compress(renamed)), last, b""]))
    done = kraftsim("merge", kept)
    assert (
        done.returncode == 74 and f"{kept}:2: expected a run" in done.stderr and f"'{member.decode()}'" in done.stderr
    )


@pytest.mark.parametrize("release", ["73101d0", "c5849e73"])
def test_released_shards_are_merged_with_the_events_of_their_timelines(released: Path, release: str) -> None:
    shards = sorted((released / release / "saved").glob("*.runs"))
    stored = [json.loads(line[18:]) for path in shards for line in path.read_text().splitlines()[1:]]
    done = kraftsim("merge", *shards, "--format", "json")
    assert done.returncode == 0
    for side in json.loads(done.stdout)["configurations"]:
        runs = [run for run in stored if run["coordination"] == side["coordination"]]
        kinds = Counter(VALUES.get(entry["kind"], entry["kind"]) for run in runs for entry in run["measures"]["story"])
        assert len(runs) == 4 and kinds == {kind: each["times"] for kind, each in side["timeline_summary"].items()}
    texts = Counter(entry["text"] for run in stored for entry in run["measures"]["story"])
    assert Counter(row["text"] for row in rows("merge", *shards, "--table", "timeline")) == texts


def renamed(stored: dict[str, Any]) -> dict[str, Any]:
    """An object of a release's JSON, with the keys that the changelog gives it now."""
    keys = KEYS | ({"open": "lower_bounds"} if type(stored.get("open")) is int else {})
    new = {keys.get(key, VALUES.get(key, key)): value for key, value in stored.items() if key not in DROPPED}
    new |= {f"{name}_at_least": value for name, value in new.pop("at_least", {}).items()}
    if "clients" in new and "metric" in new:
        new["entry"] = new.pop("clients")
    return new


def assert_includes(found: Any, stored: Any, path: str = "") -> None:
    """A later release may add keys and reword sentences. It rounds a duration to whole nanoseconds."""
    if isinstance(stored, dict):
        for key, value in renamed(stored).items():
            if path.endswith("/metrics") and key not in found:  # a phase of the other metadata mode
                assert value["per"] == "failover" and not value["max"], key
            else:
                assert_includes(found[key], value, f"{path}/{key}")
    elif isinstance(stored, list):
        for pair in zip(found, stored, strict=True):
            assert_includes(*pair, path)
    elif isinstance(stored, float) and isinstance(found, int):
        assert found == pytest.approx(stored, abs=0.5), path
    elif path.endswith("/unit") and stored == "count":
        assert found in ("count", "ppm", "bytes"), path
    elif not path.startswith(("/kraftsim/", "/recorded_by")) and " " not in str(stored):
        assert found == (VALUES.get(stored, stored) or None if isinstance(stored, str) else stored), path


def with_header(kind: str, stored: dict[str, Any]) -> dict[str, Any]:
    """Those top-level keys of a release's JSON that had another shape."""
    if kind == "forecast":
        stored |= {"scenario": {"name": stored["scenario"]}, "seeds": str(stored.pop("seed"))}
        return stored
    if kind == "explore":
        stored |= {"scenario": {"name": stored.pop("name")}, "coordinations": stored.pop("coordination")}
        return stored | {"inconclusive_runs": stored["inconclusive"], "inconclusive": len(stored["inconclusive"])}
    if kind == "swarm":
        stored["inconclusive"] = sum(stored["inconclusive"].values())
    return stored | {"seeds": "{first}-{last}".format(**stored["seeds"])}


@pytest.mark.parametrize(
    ("release", "kind"),
    [*product(["b9e999cf", "f33bde75"], ["part", "swarm", "explore"]), ("f33bde75", "forecast")],
)
def test_released_shards_are_merged_as_their_release_did(
    released: Path, tmp_path: Path, release: str, kind: str
) -> None:
    saved = released / release / "saved"
    shards = [Path(shutil.copy(saved / f"{kind}{part}.runs", tmp_path)) for part in (1, 2)]
    for shard in shards:
        edit_header(shard, simulator="other")  # whether or not the simulator has changed since
    done = kraftsim("merge", *shards, "--format", "json")
    assert done.returncode == 0
    assert_includes(json.loads(done.stdout), with_header(kind, json.loads((saved / f"{kind}.merged").read_text())))


def changed_files(released: Path, pattern: str) -> list[Path]:
    """The files of the latest releases that differ from those of the release before."""
    paths = []
    for previous, release in pairwise(["c5849e73", "b9e999cf", "f33bde75"]):
        earlier = {path.read_bytes() for path in (released / previous).glob(pattern)}
        paths += [path for path in sorted((released / release).glob(pattern)) if path.read_bytes() not in earlier]
    assert paths
    return paths


def test_changed_scenarios_and_profiles_are_accepted(released: Path) -> None:
    paths = changed_files(released, "**/*.json")
    done = kraftsim("check", *paths, "--format", "json")
    assert done.returncode == 0 and {each["severity"] for each in json.loads(done.stdout)["diagnostics"]} <= {"warning"}


def test_changed_replay_files_run(released: Path) -> None:
    paths = [*changed_files(released, "tests/corpus/*.json"), released / "b9e999cf/saved/materialised.json"]
    # Its fetch timeout is too short for the quorum to keep a leader, so most seeds are inconclusive.
    unstable = [path for path in paths if path.stem == "past_read_by_a_starting_broker"]
    assert kraftsim("replay", *(path for path in paths if path not in unstable)).returncode == 0
    lines = [line for line in kraftsim("replay", *unstable).stdout.splitlines() if ", digest " in line]
    assert len(lines) == len(unstable) > 0
    assert all(": passed" in line or "cannot keep a leader" in line for line in lines)


@pytest.mark.parametrize(("name", "releases"), [("assessed", 4), ("incident", 3)])
def test_scenarios_that_released_commands_wrote_run(released: Path, name: str, releases: int) -> None:
    paths = sorted(released.glob(f"*/saved/{name}.json"))
    assert [kraftsim("run", path).returncode for path in paths] == [0] * releases


def test_a_released_replay_file_keeps_its_timer_phase(released: Path) -> None:
    path = released / "c5849e73/saved/materialised.json"

    def digest(*options: str) -> str:
        return json.loads(kraftsim("run", path, "--seed", "7", "--format", "json", *options).stdout)["runs"][0][
            "digest"
        ]

    assert "warm_up" not in path.read_text()
    assert digest() == digest("--set", "/warm_up=5s") != digest("--set", "/timer_phase=random")
    assert digest() in kraftsim("replay", path).stdout


@pytest.mark.parametrize("release", ["4140eda", "b66ebc8", "73101d0", "c5849e73"])
def test_released_replay_files_run_and_say_that_the_simulator_changed(
    released: Path, tmp_path: Path, release: str
) -> None:
    paths = sorted((released / release / "tests/corpus").glob("*.json"))[:5]
    done = kraftsim("replay", *paths)
    assert done.returncode == 0
    for path in paths:
        saved = json.loads(path.read_text())["replay"]["digest"]
        assert f"the digest differs from the saved {saved}: the simulator has changed" in done.stdout
    scenario = json.loads(paths[0].read_text())
    scenario["replay"]["digest"] = done.stdout.split("digest ")[1][:16]
    (tmp_path / "current.json").write_text(json.dumps(scenario))
    assert "differs" not in kraftsim("replay", tmp_path / "current.json").stdout


def test_the_scenario_in_a_released_playground_link_runs(tmp_path: Path) -> None:
    fragment = (HERE / "b66ebc8.link").read_text().strip().removeprefix("#run=")
    (tmp_path / "link.json").write_bytes(zlib.decompress(base64.urlsafe_b64decode(fragment + "=="), wbits=-15))
    done = kraftsim("replay", tmp_path / "link.json")
    assert done.returncode == 0 and "the simulator has changed" in done.stdout


def test_earlier_names_in_a_scenario_are_upgraded(tmp_path: Path) -> None:
    scenario = {
        "version": 1,
        "description": "d",
        "duration": "1s",
        "coordination": "kraft",
        "expect": [{"metric": "unavailable_commits", "max": {"below": "1s"}}],
        "replay": {"seed": "1", "invariant": "AcknowledgedIsKept"},
    }
    (tmp_path / "old.json").write_text(json.dumps(scenario))
    [file] = json.loads(kraftsim("replay", tmp_path / "old.json", "--format", "json").stdout)["files"]
    assert "AcknowledgedRecordsDurable" in file["outcome"]
    assert file["run"]["expect"][0]["text"].startswith("unavailable_controller")
