"""No command destroys a file: outputs never replace inputs or each other, and are written atomically."""

from __future__ import annotations

import json
import os
import re
import resource
import shutil
import signal
import stat
import subprocess
import threading
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
SCENARIO = {
    "version": 1,
    "description": "d",
    "duration": "5s",
    "profile": "mine",
    "cluster": {"brokers": {"count": 3}, "topics": [{"partitions": 3, "replication": 3}]},
}
COMPOSE = """services:
  kafka:
    image: apache/kafka:4.0.0
    env_file: [variables.json]
    environment: {KAFKA_NODE_ID: "${ID}", KAFKA_PROCESS_ROLES: "broker,controller"}
"""
LOG = "disks/controller-1/__cluster_metadata-0"
ENDLESS = "--set /duration=20000h"  # a refusal must come before the work


def kraftsim(command: str, **options: Any) -> subprocess.CompletedProcess[str]:
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    return subprocess.run([BIN, *command.split()], check=False, text=True, timeout=120, **(streams | options))


def contents() -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("profiles").mkdir()
    shutil.copy(ROOT / "scenarios/profiles/lan.json", "profiles/mine.json")
    Path("s.json").write_text(json.dumps(SCENARIO))
    Path("link.json").symlink_to("s.json")
    Path("here").symlink_to(".")
    os.link("s.json", "hard.json")
    Path("compose.yaml").write_text(COMPOSE)
    Path(".env").write_text("ID=1\n")
    Path("variables.json").write_text("KAFKA_NUM_PARTITIONS=2\n")
    Path("ping.json").write_text("0.2ms\n0.3ms\n" * 50)


@pytest.fixture
def imported() -> None:
    """Log directories, and the scenario mine.json with the checkpoint of their topics."""
    assert kraftsim("run s.json --log-dirs disks").returncode == 0
    assert kraftsim("import disks/controller-1 --out mine.json").returncode == 0
    assert Path("mine.checkpoint").is_file()


def assert_refused(command: str, reason: str) -> None:
    before = contents()
    done = kraftsim(command)
    assert done.returncode == 2 and reason in done.stderr, done.stderr
    assert contents() == before


@pytest.mark.parametrize(
    "path", ["s.json", "./profiles/../s.json", "link.json", "here/s.json", "hard.json", "profiles/mine.json"]
)
@pytest.mark.parametrize(
    "command",
    [
        f"run s.json {ENDLESS} --html",
        f"run link.json {ENDLESS} --trace",
        f"sweep s.json {ENDLESS} --html",
        f"sweep s.json {ENDLESS} --save",
        f"compare demo s.json {ENDLESS} --html",
        "replay s.json --html",
        "shrink s.json --out",
    ],
)
def test_a_scenario_and_its_profile_are_not_replaced(command: str, path: str) -> None:
    assert_refused(f"{command} {path}", "would overwrite the input")


@pytest.mark.parametrize(
    "command",
    [
        "import compose.yaml --out .env",
        "import compose.yaml --out variables.json",
        "calibrate --rtt ping.json --out ping.json",
        "run mine.json --html mine.checkpoint",
        "import mine.checkpoint --out mine.json",
        "import disks/controller-1 --out disks/controller-1/meta.json",
    ],
)
@pytest.mark.usefixtures("imported")
def test_side_files_are_not_replaced(command: str) -> None:
    Path("disks/controller-1/server.properties").write_text("process.roles=controller\nnode.id=1\n")
    Path("disks/controller-1/meta.json").symlink_to("server.properties")
    assert_refused(command, "would overwrite the input")


@pytest.mark.parametrize("path", ["disks/controller-1/orders-0/notes", f"{LOG}/new.json"])
@pytest.mark.usefixtures("imported")
def test_an_input_directory_is_not_damaged(path: str) -> None:
    Path("disks/controller-1/orders-0").mkdir()
    Path("disks/controller-1/orders-0/notes").write_text("never read")
    assert_refused(f"import disks --out {path}", "inside the input directory")


@pytest.mark.parametrize(
    "outputs",
    [
        "run s.json --trace out --html ./out",
        "run s.json --trace dangling --html out",
        "run s.json --html out --log-dirs out/disks",
        "sweep s.json --save out --html here/out",
        "swarm --seeds 1 --junit out --out out",
    ],
)
def test_two_outputs_need_two_paths(outputs: str) -> None:
    Path("dangling").symlink_to("out")
    assert_refused(outputs, "it is also the output")
    assert not Path("out").exists()


def test_an_output_is_not_the_file_that_stdout_goes_to() -> None:
    with open("out", "w") as out:
        done = kraftsim("run s.json --html out", stdout=out)
    assert done.returncode == 2 and "redirected to the same file" in done.stderr


def test_a_read_only_file_is_not_replaced() -> None:
    Path("out").write_text("mine")
    Path("out").chmod(0o444)
    assert_refused("run s.json --html out", "read-only")


def test_a_file_that_holds_no_runs_is_not_appended_to() -> None:
    Path("notes").write_text("one line without a line break")
    before = contents()
    done = kraftsim("sweep s.json --seeds 1 --save notes")
    assert done.returncode == 74 and "notes:1: expected a header" in done.stderr and contents() == before


def test_a_replaced_file_keeps_its_permissions_its_link_and_its_neighbours() -> None:
    Path("real").write_text("old")
    Path("real").chmod(0o640)
    Path("out").symlink_to("real")
    Path("out.tmp").write_text("mine")
    before = contents()
    assert kraftsim("run s.json --html out").returncode == 0
    assert Path("out").is_symlink() and stat.S_IMODE(Path("real").stat().st_mode) == 0o640
    page = Path("real").read_bytes()
    assert b"</html>" in page and contents() == before | {Path("real"): page, Path("out"): page}


@pytest.mark.parametrize("option", ["--html", "--trace"])
def test_a_failed_write_leaves_the_old_content(option: str) -> None:
    def limit_file_size() -> None:
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))

    Path("out").write_text("old")
    before = contents()
    done = kraftsim(f"run s.json {option} out", preexec_fn=limit_file_size)
    assert done.returncode == 74 and "'out' cannot be written" in done.stderr and contents() == before


def test_streams_are_written_in_place() -> None:
    assert kraftsim("run s.json --html /dev/null --trace /dev/null").returncode == 0
    assert "</html>" in kraftsim("run s.json --html /dev/stdout").stdout
    with open("both", "w") as both:
        assert kraftsim("run s.json --html /dev/stdout", stdout=both).returncode == 0
    report, page = Path("both").read_text().lower().split("<!doctype html>")
    assert report.startswith("pass ") and "digest" in report and "</html>" in page
    os.mkfifo("pipe")
    received: list[str] = []
    reader = threading.Thread(target=lambda: received.append(Path("pipe").read_text()), daemon=True)
    reader.start()
    assert kraftsim("run s.json --html pipe").returncode == 0
    reader.join(10)
    assert "</html>" in received[0] and Path("pipe").is_fifo()


@pytest.mark.usefixtures("imported")
def test_import_keeps_every_scenario_and_checkpoint_that_it_replaces() -> None:
    for number in (1, 2):
        Path("mine.json").write_text(f"edit {number}")
        Path("mine.checkpoint").write_text(f"snapshot {number}")
        done = kraftsim("import disks/controller-1 --out mine.json")
        assert done.returncode == 0 and f"mine.json.{number}.bak" in done.stderr
        assert f"mine.checkpoint.{number}.bak" in done.stderr
    assert {path.name: path.read_text() for path in Path().glob("*.bak")} == {
        "mine.json.1.bak": "edit 1",
        "mine.json.2.bak": "edit 2",
        "mine.checkpoint.1.bak": "snapshot 1",
        "mine.checkpoint.2.bak": "snapshot 2",
    }
    assert kraftsim("check mine.json").returncode == 0


@pytest.mark.usefixtures("imported")
def test_the_backup_of_an_imported_scenario_keeps_its_topics() -> None:
    def digest(path: str) -> str:
        return json.loads(kraftsim(f"run {path} --set /duration=12s --format json").stdout)["runs"][0]["digest"]

    before = digest("mine.json")
    assert kraftsim("run s.json --set /cluster/topics/0/partitions=9 --log-dirs other").returncode == 0
    assert "refers to mine.checkpoint.1.bak" in kraftsim("import other/controller-1 --out mine.json").stderr
    assert digest("mine.json.1.bak") == before != digest("mine.json")


def write_failing(path: str, scenario: dict[str, Any]) -> None:
    faults = [{"at": "1s", "crash": {"node": "active_controller"}}]
    expect = [{"metric": "controller_failover", "max": {"below": "1ms"}}]
    Path(path).write_text(json.dumps(scenario | {"duration": "8s", "faults": faults, "expect": expect}))


@pytest.mark.parametrize(
    "content",
    [json.dumps(SCENARIO), '{"version": 1, unfinished', '{"format":2,"kraftsim":"0.1.0"}\n0 run\n', "\0" * 8 + "batch"],
    ids=["scenario", "invalid", "results", "checkpoint"],
)
@pytest.mark.parametrize(
    "command", ["run s.json --html", "run s.json --trace", "swarm --seeds 1 --junit", "calibrate --rtt ping.json --out"]
)
def test_a_file_that_cannot_be_generated_again_is_backed_up(command: str, content: str) -> None:
    Path("out.json").write_text(content)
    assert "backup in out.json.1.bak" in kraftsim(f"{command} out.json").stderr
    assert "backup" not in kraftsim(f"{command} out.json").stderr
    assert {path.name: path.read_text() for path in Path().glob("*.bak")} == {"out.json.1.bak": content}


@pytest.mark.parametrize("option", ["--html", "--trace"])
def test_an_earlier_report_is_replaced_silently(option: str) -> None:
    for seed in (1, 2):
        assert "backup" not in kraftsim(f"run s.json --seed {seed} {option} out").stderr
    assert not list(Path().glob("*.bak"))


def test_an_edited_result_of_shrink_is_backed_up() -> None:
    write_failing("bad.json", SCENARIO)
    Path("bad.shrunk.json").write_text('{"description": "edited"}')
    assert "backup in bad.shrunk.json.1.bak" in kraftsim("shrink bad.json").stderr


@pytest.mark.parametrize("name", [f"{LOG}/{0:020}.log", f"{LOG}/quorum-state", "disks/controller-1/meta.properties"])
@pytest.mark.parametrize("command", ["run s.json --trace", "sweep s.json --seeds 1 --save"])
@pytest.mark.usefixtures("imported")
def test_the_data_of_a_node_is_not_replaced(command: str, name: str) -> None:
    assert_refused(f"{command} {name}", "Kafka or ZooKeeper data file")


@pytest.mark.parametrize("other_profile", [False, True])
@pytest.mark.usefixtures("imported")
def test_a_shrunk_scenario_finds_its_side_files_from_another_directory(other_profile: bool) -> None:
    write_failing("bad.json", json.loads(Path("mine.json").read_text()) | {"profile": "mine"})
    Path("sub/profiles").mkdir(parents=True)
    if other_profile:
        shutil.copy(ROOT / "scenarios/profiles/wan.json", "sub/profiles/mine.json")
    before = contents()
    assert kraftsim("shrink bad.json --out sub/x.json").returncode == 1
    assert "with the same digest" in " ".join(kraftsim("replay sub/x.json").stdout.split())
    assert before.items() <= contents().items()


@pytest.mark.usefixtures("imported")
def test_side_files_are_compared_on_resuming_and_not_needed_for_merging() -> None:
    sweep = "sweep mine.json --set /profile=mine --set /duration=12s --seeds 1-2"

    def report(command: str, name: str) -> str:
        return re.sub(r'"wall_ns": \d+', "", kraftsim(f"{command} --format {name}").stdout)

    whole = {name: report(sweep, name) for name in ("text", "json")}
    for part in (1, 2):
        assert kraftsim(f"{sweep} --shard {part}/2 --save {part}.runs").returncode == 0
    kraftsim("run s.json --set /cluster/topics/0/partitions=9 --log-dirs other")
    kraftsim("import other/controller-1 --out other.json")
    Path("other.checkpoint").replace("mine.checkpoint")
    assert "profile or checkpoint differs" in kraftsim(f"{sweep} --save 1.runs").stderr
    for name in ("mine.json", "mine.checkpoint", "profiles/mine.json"):
        Path(name).unlink()
    for name, expected in whole.items():
        assert report("merge 1.runs 2.runs", name) == expected != ""


def test_a_sweep_has_the_jmx_table_of_its_runs() -> None:
    table = kraftsim("run s.json --table jmx").stdout
    assert table.count("\n") > 1 and kraftsim("sweep s.json --seeds 1 --table jmx").stdout == table
    for command in ("sweep s.json --seeds 1 --save plain.runs", "merge plain.runs"):
        assert "--set /jmx=1s" in kraftsim(f"{command} --table jmx").stderr
    kraftsim("sweep s.json --seeds 1 --set /jmx=1s --save sampled.runs")
    assert kraftsim("merge sampled.runs --table jmx").stdout == table
