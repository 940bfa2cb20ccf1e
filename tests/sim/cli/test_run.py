"""`kraftsim run`: verdicts, reproducibility, output formats and written files."""

from __future__ import annotations

import json
import re
import shutil
import subprocess

import pytest
from cli_process import BIN, BOTH, ENDLESS, FAILING, GOOD, ROOT, SMALL, interrupt, kraftsim


def test_kafkas_metrics_show_the_outage_and_change_nothing():
    text = kraftsim("run", "demo", "--coordination", "kraft", "--format", "openmetrics", "--quiet").stdout
    assert text.endswith("\n# EOF\n")
    active: dict[str, int] = {}
    for value, at in re.findall(r"^kafka_controller_kafkacontroller_activecontrollercount{.*} (\d+) (\S+)$", text, re.M):
        active[at] = active.get(at, 0) + int(value)
    assert active["9.000"] == 1 and active["11.000"] == 0 and active["13.000"] == 1
    digests = [json.loads(kraftsim("run", "demo", "--coordination", "kraft", "--format", "json", *more).stdout)["runs"][0]["digest"]
               for more in ([], ["--set", "/jmx=700ms"])]
    assert digests[0] == digests[1]


def test_the_timestamps_of_a_series_increase_at_any_sampling_interval():
    for interval in ("300us", "999999ns", "1500us", "7ms"):
        options = ("--set", f"/jmx={interval}", "--set", "/duration=50ms", "--set", "/faults=[]", "--set", "/expect=[]")
        text = kraftsim("run", "demo", "--coordination", "kraft", "--format", "openmetrics", "--quiet", *options).stdout
        times = [float(at) for at in re.findall(r'^\w+_current_epoch{instance="controller 1".*} \d+ (\S+)$', text, re.M)]
        assert len(times) > 5 and times == sorted(set(times))


def test_a_trace_for_perfetto_names_every_node_and_nests_what_they_were():
    trace = json.loads(kraftsim("run", "demo", "--format", "perfetto", "--quiet").stdout)["traceEvents"]
    groups = {event["args"]["name"]: event["pid"] for event in trace if event["name"] == "process_name"}
    assert {"KRaft: controller 1", "KRaft: broker 1", "ZooKeeper: ZooKeeper server 1", "ZooKeeper: cluster"} <= groups.keys()
    slices: dict[tuple[int, int], float] = {}
    for event in (event for event in trace if event["ph"] == "X"):
        track = event["pid"], event["tid"]
        assert event["ts"] >= slices.get(track, 0) - 0.001, event  # one after the other
        slices[track] = event["ts"] + event["dur"]
    opened = sum({"b": 1, "e": -1}.get(event["ph"], 0) for event in trace)
    assert len(slices) > 10 and opened == 0


def test_the_asynchronous_slices_of_two_runs_are_not_joined_in_perfetto():
    trace = json.loads(kraftsim("run", "demo", "--format", "perfetto", "--quiet").stdout)["traceEvents"]
    phases: dict[tuple, list[str]] = {}
    for event in (event for event in trace if event["ph"] in "be"):
        scope = (event["pid"], event["id2"]["local"]) if "id2" in event else event["id"]  # a plain id is global
        phases.setdefault((event["cat"], scope), []).append(event["ph"])
    assert len(phases) > 100 and all(pair == ["b", "e"] for pair in phases.values())


def test_log_dirs_are_written_whole_and_never_over_others(tmp_path):
    assert kraftsim("run", SMALL, "--log-dirs", tmp_path / "disks").returncode == 0
    assert (tmp_path / "disks/controller-1/__cluster_metadata-0/quorum-state").exists()
    assert kraftsim("quorum", "describe", *(tmp_path / "disks").iterdir()).returncode == 0
    again = kraftsim("run", SMALL, "--log-dirs", tmp_path / "disks")
    assert again.returncode == 2 and "already exists and is not empty" in again.stderr
    on_zookeeper = kraftsim("run", BOTH, "--coordination", "zookeeper", "--log-dirs", tmp_path / "none")
    assert on_zookeeper.returncode == 2 and "only KRaft nodes" in on_zookeeper.stderr and not (tmp_path / "none").exists()
    moving = kraftsim("run", "migration_plain", "--log-dirs", tmp_path / "none")
    assert moving.returncode == 2 and "migrates from ZooKeeper" in moving.stderr and not (tmp_path / "none").exists()


def test_damage_on_a_disk_is_in_its_files(write, tmp_path):
    rot = {"node": "controller:1", "offsets": [1], "byte": 30, "bit": 0}
    scenario = write(GOOD | {"coordination": "kraft", "faults": [{"at": "9s", "bit_rot": rot}]})
    assert kraftsim("run", scenario, "--log-dirs", tmp_path / "disks").returncode == 0
    logs = [next((tmp_path / f"disks/controller-{node}").rglob("*.log")) for node in (1, 2)]
    damaged, whole = (kraftsim("log", "dump", log) for log in logs)
    assert damaged.returncode == 3 and "batch checksum mismatch" in damaged.stderr
    assert damaged.stdout.count("isvalid: false") == 1 and "isvalid: false" not in whole.stdout
    assert whole.returncode == 0


def test_a_page_holds_the_result_and_needs_nothing_else(tmp_path):
    page = tmp_path / "run.html"
    printed = json.loads(kraftsim("run", BOTH, "--html", page, "--format", "json").stdout)
    text = page.read_text()
    assert all(f"digest {run['digest']}" in text for run in printed["runs"]) and ">kraftsim run " in text
    assert not re.search(r'(src|href)="(?!data:)|https?://', text)


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("chromium"), reason="Chromium is not installed")
def test_a_browser_shows_the_page(tmp_path, write):
    page = tmp_path / "run.html"

    def shown(scenario):
        kraftsim("run", scenario, "--html", page)
        return subprocess.run(["chromium", "--headless=new", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=2000",
                               f"--user-data-dir={tmp_path / 'profile'}", "--dump-dom", page.as_uri()],
                              capture_output=True, text=True, timeout=60).stdout

    both = shown(BOTH)
    assert "<h2>KRaft: Timeline" in both and "<h2>ZooKeeper: Timeline" in both and 'data-verdict="passed"' in both
    assert "<svg" in both or "<canvas" in both  # the page's script has drawn the timeline
    missed = shown(write(FAILING))
    assert 'data-verdict="failed"' in missed and "Expected" in missed


def test_commands_that_are_printed_can_be_pasted(write):
    path = write(FAILING, "two words.json")
    assert f"kraftsim run '{path}' --coordination kraft --seed 5 --trace -" in kraftsim("replay", path).stdout


@pytest.mark.parametrize("jump", ["forward", "back"])
def test_a_clock_can_be_set_however_often(write, jump):
    faults = [{"at": "1s", "every": "10ms", "times": 60, "clock": {"node": "controller:1", jump: "3650d"}}]
    done = kraftsim("run", write(GOOD | {"faults": faults}))
    assert done.returncode == 0, done.stdout


def test_run_prints_the_seed_first():
    done = kraftsim("run", SMALL, "--seed", "7")
    assert done.returncode == 0, done.stderr
    assert done.stderr.splitlines()[0] == f"kraftsim run {SMALL} --seed 7"
    assert ", seed 7; " in done.stdout
    assert kraftsim("run", SMALL, "--seed", "7", "--quiet").stderr == ""


def test_the_same_seed_gives_the_same_digest():
    def digest(*more: str) -> str:
        return json.loads(kraftsim("run", SMALL, "--format", "json", *more).stdout)["runs"][0]["digest"]
    assert digest("--seed", "3") == digest("--seed", "3") != digest("--seed", "4")
    assert kraftsim("run", SMALL, "--check-determinism").returncode == 0


def test_a_violated_expectation_ends_with_the_command_that_reproduces_it(write):
    path = write(GOOD | {"faults": [{"at": "1s", "crash": {"node": "coordinator:leader"}}],
                         "expect": [{"metric": "elected", "p50": {"below": "1ns"}}]})
    done = kraftsim("run", path, "--seed", "5", "--set", "/duration=12s")
    assert done.returncode == 1
    last = re.search(r"^Repeat .*", done.stdout, re.M)[0].split()
    again = subprocess.run([BIN, *last[2:]], cwd=ROOT, capture_output=True, text=True, timeout=300)
    assert again.returncode == 1 and again.stdout == done.stdout


def test_an_expectation_without_a_sample_is_inconclusive(write):
    path = write(GOOD | {"expect": [{"metric": "elected", "p50": {"below": "1s"}}]})
    assert kraftsim("run", path).returncode == 4
    assert kraftsim("sweep", path, "--seeds", "1-2").returncode == 4


def test_trace_and_diff(tmp_path):
    trace = tmp_path / "trace.txt"
    assert kraftsim("run", SMALL, "--trace", trace).returncode == 0
    assert trace.read_text().startswith("# kraft seed 1\n") and len(trace.read_text().splitlines()) > 100
    same = kraftsim("diff", SMALL, "--seed", "1")
    assert same.returncode == 0 and same.stdout.startswith("PASS  The runs are identical.")
    other = kraftsim("diff", SMALL, "--seed", "1", "--against-seed", "2")
    assert other.returncode == 1
    assert re.search(r"^  - .*seed 1$", other.stdout, re.M) and re.search(r"^  \+ .*seed 2$", other.stdout, re.M)
    assert kraftsim("run", SMALL, "--trace", tmp_path / "no" / "folder").returncode == 2


def test_colour_is_for_terminals():
    assert "\x1b[" not in kraftsim("run", SMALL).stdout
    assert "\x1b[" in kraftsim("run", SMALL, "--color", "always").stdout


def test_interrupting_a_run_says_so(write):
    code, out, err = interrupt(["run", str(write(ENDLESS))], after=1.0)
    assert code == 130 and out.startswith("INCONCLUSIVE  Interrupted after") and out.count("Interrupted") == 1 and "interrupted" in err


def test_what_brokers_said_to_producers_is_counted():
    done = kraftsim("run", "clients_broker_killed", "--coordination", "kraft", "--verbose")
    assert re.search(r"errors retried +NETWORK_EXCEPTION \d+", done.stdout)


def test_every_process_plays_the_recorded_pauses_in_their_order_and_spacing(write):
    after, lengths = [900, 300, 2000], [9, 40, 8]
    pauses = {"after": [f"{ms}ms" for ms in after], "for": [f"{ms}ms" for ms in lengths]}
    scenario = GOOD | {"duration": "30s", "cluster": {"brokers": {"count": 2}}, "pauses": pauses}
    table = kraftsim("run", write(scenario), "--table", "processes", "--quiet").stdout.splitlines()[1:]
    nodes: dict[str, list[tuple[int, int]]] = {}
    for row in table:
        _, _, node, begin, end, state = row.split(",")
        assert state == "paused"
        nodes.setdefault(node, []).append((int(begin), int(end)))
    assert len(nodes) == 5 and len({spans[1] for spans in nodes.values()}) == 5  # each from a moment of its own
    for spans in nodes.values():
        spans = spans[1:-1]  # the first may have begun before time 0, the last may go on after the end
        place = lengths.index((spans[0][1] - spans[0][0]) // 1_000_000)
        for i, ((_, before), (begin, end)) in enumerate(zip(spans, spans[1:]), start=place + 1):
            assert (begin - before, end - begin) == (after[i % 3] * 1_000_000, lengths[i % 3] * 1_000_000)


def test_a_roll_back_says_which_topics_are_lost_with_it(write):
    """ZooKeeper is too slow for what clients create, and the KRaft controllers go before it has everything."""
    slow = {"when": {"migration": "DUAL_WRITE"}, "at": "1s", "slow_disk": {
        "node": ["zookeeper:1", "zookeeper:2", "zookeeper:3"], "fsync": "400ms", "for": "60s"}}
    scenario = GOOD | {"coordination": "migration", "duration": "2m", "faults": [slow],
                       "cluster": {"zookeeper": {"count": 3}, "brokers": {"count": 2},
                                   "topics": [{"count": 3, "replication": 2}]},
                       "workload": [{"create_topics": {"every": "200ms", "replication": 2, "keep": 50}}],
                       "migration": {"last_step": "migrating_brokers", "roll_back": "10s"}}
    def lost(what: dict) -> list[str]:
        [run] = json.loads(kraftsim("run", write(what), "--quiet", "--format", "json").stdout)["runs"]
        impact = {row["area"]: row for row in run["impact"]}
        assert impact["migration"]["status"] == "ok" and "rollback is complete" in impact["migration"]["text"]
        timeline = " ".join(entry["text"] for entry in run["timeline"])
        counts = re.findall(r"(\d+) client-created topics are lost", timeline)
        assert counts == re.findall(r"(\d+) topics? lost", impact["data_loss"]["text"])
        assert (impact["data_loss"]["status"] == "affected") == bool(counts)
        return counts
    assert lost(scenario) and not lost(scenario | {"faults": []})
