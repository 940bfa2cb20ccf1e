"""Files of `sweep --keep` and replay files stay readable, and results of different simulators are never mixed."""

from __future__ import annotations

import base64
import csv
import json
import os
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


def kraftsim(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([BIN, *map(str, arguments)], check=False, capture_output=True, text=True, timeout=300)


def rows(*arguments: str | Path) -> list[dict[str, str]]:
    return list(csv.DictReader(kraftsim(*arguments).stdout.splitlines()))


def edit_header(path: Path, **values: Any) -> None:
    header, runs = path.read_text().split("\n", 1)
    path.write_text(json.dumps(json.loads(header) | values) + "\n" + runs)


@pytest.fixture
def kept(tmp_path: Path) -> Path:
    assert kraftsim(*SWEEP, "--keep", tmp_path / "kept.runs").returncode == 0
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
    for mode, side in enumerate(result["sides"]):
        runs = sorted((run for run in stored if run[0] == mode), key=lambda run: run[1])
        assert side["held"] == len(runs) == 4 and side["events"] == sum(run[8] for run in runs)
        assert side["metrics"]["unavailable_partitions_longest"]["samples"] == [[run[14][5][6]] for run in runs]
    assert result["sides"][0]["happened"]["brokers_fenced"]["runs"] == 4


def test_what_format_1_lacks_is_not_recorded_and_never_zero() -> None:
    text = kraftsim("merge", *FORMAT1).stdout
    assert "KRaft: acknowledged records lost in 4 of 4 runs, count not recorded" in text
    sides = json.loads(kraftsim("merge", *FORMAT1, "--format", "json").stdout)["sides"]
    table, summary = rows("merge", *FORMAT1, "--table", "runs"), rows("merge", *FORMAT1, "--format", "csv")
    for metric in ("records_lost", "unavailable_writing_longest", "metadata_lost", "zookeeper_writes"):
        assert {line.split(None, 5)[5] for line in text.splitlines() if line.startswith(metric)} == {"not recorded"}
        assert (sides[1]["metrics"][metric]["recorded"], sides[1]["metrics"][metric]["max"]) == (False, None)
        assert {row[metric] for row in table} == {""}
        assert {(row["status"], row["max"]) for row in summary if row["metric"] == metric} == {("not recorded", "")}
    assert {row["longest_ns"] for row in rows("merge", *FORMAT1, "--table", "unavailable")} == {""}


def test_format_2_gives_the_samples_that_its_writer_printed() -> None:
    merged = kraftsim("merge", HERE / "format2.runs", "--format", "csv", "--samples").stdout
    frozen = (HERE / "format2.csv").read_text().splitlines()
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
    edit_header(kept, format=3)
    done = kraftsim("merge", kept)
    assert done.returncode == 74 and "wrote format 3, and this kraftsim reads formats 1 to 2" in done.stderr


def test_another_simulator_is_neither_resumed_nor_mixed(kept: Path, tmp_path: Path) -> None:
    released, other = Path(shutil.copy(FORMAT1[0], tmp_path)), Path(shutil.copy(kept, tmp_path / "other.runs"))
    edit_header(other, simulator="other")
    before = released.read_bytes(), other.read_bytes()
    for done in (
        kraftsim("sweep", "clients_broker_paused", "--seeds", "1-4", "--keep", released),
        kraftsim(*SWEEP, "--keep", other),
        kraftsim("merge", kept, other),
    ):
        assert (done.returncode, done.stdout) == (74, "") and "different simulator" in done.stderr
    assert (released.read_bytes(), other.read_bytes()) == before


def test_another_commit_with_the_same_simulator_resumes(kept: Path) -> None:
    edit_header(kept, kraftsim="0.1.0 0123456789ab")
    before = kept.read_bytes()
    assert kraftsim(*SWEEP, "--keep", kept).stdout == kraftsim(*SWEEP).stdout and kept.read_bytes() == before


def test_a_changed_profile_is_another_sweep(tmp_path: Path) -> None:
    (tmp_path / "profiles").mkdir()
    (tmp_path / "s.json").write_text(
        json.dumps({"version": 1, "description": "d", "duration": "1s", "profile": "mine"})
    )
    results = []
    for profile in ("lan", "wan"):
        shutil.copy(HERE.parents[1] / f"scenarios/profiles/{profile}.json", tmp_path / "profiles/mine.json")
        results.append(kraftsim("sweep", tmp_path / "s.json", "--seeds", "1", "--keep", tmp_path / "kept.runs"))
    assert [done.returncode for done in results] == [0, 74] and "profile or checkpoint differs" in results[1].stderr


@pytest.mark.parametrize("cut", [1, 500])
def test_a_truncated_last_line_is_repaired(kept: Path, cut: int) -> None:
    whole = kraftsim("merge", kept).stdout
    kept.write_bytes(kept.read_bytes()[:-cut])
    assert kraftsim(*SWEEP, "--keep", kept).stdout == whole == kraftsim("merge", kept).stdout
    assert kept.read_text().count("\n") == 3


def test_an_edited_line_is_an_error_and_windows_line_ends_are_not(kept: Path) -> None:
    whole, text = kraftsim("merge", kept).stdout, kept.read_bytes()
    kept.write_bytes(text.replace(b"\n", b"\r\n"))
    assert kraftsim("merge", kept).stdout == whole
    kept.write_bytes(text.replace(b'"lost":', b'"lost":1', 1))
    done = kraftsim("merge", kept)
    assert done.returncode == 74 and f"{kept}:2: expected a run" in done.stderr and "checksum" in done.stderr


@pytest.mark.parametrize("release", ["73101d0", "c5849e73"])
def test_released_shards_are_merged_with_the_events_of_their_timelines(released: Path, release: str) -> None:
    shards = sorted((released / release / "saved").glob("*.runs"))
    stored = [json.loads(line[18:]) for path in shards for line in path.read_text().splitlines()[1:]]
    done = kraftsim("merge", *shards, "--format", "json")
    assert done.returncode == 0
    for side in json.loads(done.stdout)["sides"]:
        runs = [run for run in stored if run["coordination"] == side["coordination"]]
        kinds = Counter(entry["kind"] for run in runs for entry in run["measures"]["story"])
        assert len(runs) == 4 and kinds == {kind: each["times"] for kind, each in side["happened"].items()}
    texts = Counter(entry["text"] for run in stored for entry in run["measures"]["story"])
    assert Counter(row["text"] for row in rows("merge", *shards, "--table", "story")) == texts


def assert_includes(found: Any, stored: Any, path: str = "") -> None:
    """A later release may add keys and reword sentences."""
    if isinstance(stored, dict):
        for key, value in stored.items():
            assert_includes(found[key], value, f"{path}/{key}")
    elif isinstance(stored, list):
        for pair in zip(found, stored, strict=True):
            assert_includes(*pair, path)
    elif not path.startswith(("/kraftsim/", "/recorded_by")) and " " not in str(stored):
        assert found == stored, path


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
    assert_includes(json.loads(done.stdout), json.loads((saved / f"{kind}.merged").read_text()))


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
    assert done.returncode == 0 and {each["severity"] for each in json.loads(done.stdout)} <= {"warning"}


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
