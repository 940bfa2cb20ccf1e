"""The command line, by running it: exit codes, what it says of mistakes, Ctrl-C, formats."""
from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import tarfile
import time
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
SMALL = "scenarios/crash_leader_60s_r3.json"
BOTH = "scenarios/election_leader_stopped_cleanly.json"
VERBS = ("run", "init", "sweep", "merge", "compare", "tune", "explain", "swarm", "shrink", "replay", "materialise", "check", "diff",
         "list", "schema", "version", "import", "calibrate", "log", "quorum", "metadata", "storage", "plan")

GOOD = {"version": 1, "description": "d", "duration": "10s", "cluster": {"brokers": {"count": 0}}}
ENDLESS = GOOD | {"duration": "20000h"}


def kraftsim(*arguments: str | Path, **environment: str) -> subprocess.CompletedProcess:
    return subprocess.run([BIN, *map(str, arguments)], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          env=os.environ | environment, timeout=300)


@pytest.fixture
def write(tmp_path):
    def write(scenario: dict, name: str = "scenario.json") -> Path:
        path = tmp_path / name
        path.write_text(json.dumps(scenario))
        return path
    return write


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


def test_a_trace_for_perfetto_names_every_node_and_nests_what_they_were():
    trace = json.loads(kraftsim("run", "demo", "--format", "perfetto", "--quiet").stdout)["traceEvents"]
    groups = {event["args"]["name"]: event["pid"] for event in trace if event["name"] == "process_name"}
    assert {"KRaft: controller 1", "KRaft: broker 1", "ZooKeeper: ZooKeeper server 1", "ZooKeeper: the cluster"} <= groups.keys()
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
    assert again.returncode == 2 and "is there already and not empty" in again.stderr
    on_zookeeper = kraftsim("run", BOTH, "--coordination", "zookeeper", "--log-dirs", tmp_path / "none")
    assert on_zookeeper.returncode == 2 and "only KRaft's nodes" in on_zookeeper.stderr and not (tmp_path / "none").exists()
    moving = kraftsim("run", "migration_plain", "--log-dirs", tmp_path / "none")
    assert moving.returncode == 2 and "moves there from ZooKeeper" in moving.stderr and not (tmp_path / "none").exists()


def test_damage_on_a_disk_is_in_its_files(write, tmp_path):
    rot = {"node": "controller:1", "offsets": [1], "byte": 30, "bit": 0}
    scenario = write(GOOD | {"coordination": "kraft", "faults": [{"at": "9s", "bit_rot": rot}]})
    assert kraftsim("run", scenario, "--log-dirs", tmp_path / "disks").returncode == 0
    logs = [next((tmp_path / f"disks/controller-{node}").rglob("*.log")) for node in (1, 2)]
    damaged, whole = (kraftsim("log", "dump", log) for log in logs)
    assert damaged.returncode == 3 and "the batch's checksum is wrong" in damaged.stderr
    assert damaged.stdout.count("isvalid: false") == 1 and "isvalid: false" not in whole.stdout
    assert whole.returncode == 0


def test_metadata_with_a_gap_is_shown_by_no_tool(tmp_path):
    with tarfile.open(ROOT / "tests/interop/kafka_metadata.tar.xz") as files:
        files.extractall(tmp_path, [file for file in files if file.name.startswith("./controller-1/")])
    node = tmp_path / "controller-1"
    log = node / "__cluster_metadata-0"
    topics = "ls", "/image/topics/byName"
    whole = kraftsim("metadata", "shell", node, *topics)
    assert whole.returncode == 0 and "orders" in whole.stdout
    last = kraftsim("metadata", "shell", log / "00000000000000004493.log", *topics)
    assert last.returncode == 3 and "offsets 0 to 4492 are missing: name the folder" in last.stderr and not last.stdout
    for name, said in (("server.properties", "neither a log directory nor"), ("none.log", "no record of a metadata log")):
        (node / "none.log").write_text("[2026-12-23 10:00:00,000] INFO started")
        other = kraftsim("metadata", "shell", node / name, *topics)
        assert other.returncode == 3 and said in other.stderr and not other.stdout
    for snapshot in log.glob("*.checkpoint"):
        snapshot.unlink()
    assert kraftsim("metadata", "shell", node, *topics).stdout == whole.stdout
    (log / "00000000000000001984.log").unlink()
    for command, code in ((("metadata", "shell"), 3), (("quorum", "describe"), 1), (("import",), 3)):
        done = kraftsim(*command, node)
        assert done.returncode == code and "offsets 1984 to 3279 are missing" in done.stderr, done.stderr


def test_what_is_no_scenario_or_no_log_is_named_with_the_command_that_reads_it(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("node.id=1")
    for verb in ("check", "run"):
        done = kraftsim(verb, settings)
        assert done.returncode == 3 and f"kraftsim quorum describe {settings}" in done.stderr
    (tmp_path / "quorum-state").write_text("{}")
    done = kraftsim("log", "dump", tmp_path / "quorum-state", settings)
    assert done.returncode == 3 and "kraftsim quorum describe" in done.stderr and "no file of a metadata log" in done.stderr


def test_a_directory_that_cannot_be_read_is_passed_over_as_by_kafka(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("process.roles=controller\nnode.id=1\ncontroller.quorum.bootstrap.servers=localhost:9093\n"
                        f"listeners=CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\nlog.dirs={tmp_path}/a,{tmp_path}/b\n")
    (tmp_path / "b").write_text("a file")
    done = kraftsim("storage", "format", "-c", settings, "-s", "-t", "one")
    assert done.returncode == 0 and (tmp_path / "a/meta.properties").exists()
    assert f"{tmp_path}/b is not a directory" in done.stderr and f"log directory {tmp_path}/b. Ignoring..." in done.stdout


def test_either_all_directories_are_formatted_or_none(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("process.roles=controller\nnode.id=1\ncontroller.quorum.bootstrap.servers=localhost:9093\n"
                        "listeners=CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\n"
                        f"log.dirs={tmp_path}/a, \\\n  {tmp_path}/b")
    command = ("storage", "format", "-c", settings, "-s", "-t", kraftsim("storage", "random-uuid").stdout.strip())
    (tmp_path / "b/bootstrap.checkpoint/in_the_way").mkdir(parents=True)
    done = kraftsim(*command)
    assert done.returncode == 74 and "cannot be written" in done.stderr and not list(tmp_path.glob("*/meta.properties"))
    info = kraftsim("storage", "info", "-c", settings)
    assert info.returncode == 1 and f"{tmp_path}/a does not exist" in info.stdout  # nothing was written
    shutil.rmtree(tmp_path / "b")
    assert kraftsim(*command).returncode == 0 and len(list(tmp_path.glob("*/meta.properties"))) == 2
    assert kraftsim("storage", "info", "-c", settings).returncode == 0
    again = kraftsim(*command)
    assert again.returncode == 3 and "it is formatted already" in again.stderr


def test_a_plan_says_what_does_not_hold_before_a_migration(write, tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=3001\nzookeeper.connect=zk:2181/kafka\ninter.broker.protocol.version=3.5\n")
    done = kraftsim("plan", "migration", settings, "--no-runs", "--format", "markdown")
    assert done.returncode == 1 and "- [problem] inter.broker.protocol.version is 3.9 on every broker. It is 3.5" in done.stdout
    assert "node.id=4001" in done.stdout and "not simulated" in done.stdout  # 3001 is taken
    assert "bin/zookeeper-shell.sh zk:2181/kafka delete /controller" in done.stdout
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\ninter.broker.protocol.version=3.9 # new\n")
    done = kraftsim("plan", "migration", settings, "--no-runs", "--controllers", "2", "--format", "markdown")
    assert "a comment needs a line of its own" in done.stdout and "Of 2 controllers none may fail" in done.stdout
    settings.write_text("process.roles=broker\nnode.id=1\n")
    for with_kraft in (settings, write(GOOD), write(GOOD | {"coordination": ["kraft"]})):
        done = kraftsim("plan", "migration", with_kraft)
        assert done.returncode == 3 and "runs with KRaft already" in done.stderr


SECURED = """broker.id=1
listeners=INTERNAL://b1:9094,CLIENT://b1:9092
listener.security.protocol.map=INTERNAL:SASL_SSL,CLIENT:SASL_SSL
inter.broker.listener.name=INTERNAL
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.internal.plain.sasl.jaas.config=PlainLoginModule required username="kafka" password="hunter2";
ssl.keystore.location=/etc/kafka/b1.jks
ssl.keystore.password=hunter2
authorizer.class.name=kafka.security.authorizer.AclAuthorizer
super.users=User:admin
zookeeper.connect=zk1:2182
zookeeper.ssl.client.enable=true
zookeeper.ssl.truststore.password=hunter2
"""


def test_planned_controllers_are_secured_as_the_brokers_are_and_no_secret_is_said(tmp_path):
    settings = tmp_path / "server.properties"

    def plan(text: str) -> tuple[list[str], str]:
        settings.write_text(text)
        printed = kraftsim("plan", "migration", settings, "--no-runs", "--format", "json").stdout
        assert "hunter2" not in printed
        result = json.loads(printed)
        files = {step["id"]: "".join(step["files"].values()).split("\n") for step in result["steps"]}
        for line in files["brokers_migrating"]:  # brokers reach the controllers as the controllers do
            assert line in files["controllers"] or line.startswith(("#", "inter.broker.protocol.version")), line
        return files["controllers"], "\n".join(f"[{check['state']}] {check['what']}" for check in result["checks"])

    controllers, checks = plan(SECURED)
    assert {"listener.security.protocol.map=INTERNAL:SASL_SSL,CLIENT:SASL_SSL,CONTROLLER:SASL_SSL",
            "sasl.mechanism.controller.protocol=PLAIN", "listener.name.controller.plain.sasl.jaas.config=...",
            "ssl.keystore.location=/etc/kafka/b1.jks", "ssl.keystore.password=...", "zookeeper.ssl.client.enable=true",
            "super.users=User:admin;User:kafka"} <= set(controllers)
    assert "[check] The controllers have the brokers' secrets." in checks
    assert "[check] Controllers and brokers are super users" in checks  # one broker's file proves nothing about all
    controllers, checks = plan(SECURED.replace("protocol=PLAIN", "protocol=SCRAM-SHA-512").replace("plain", "scram-sha-512"))
    assert "sasl.mechanism.controller.protocol=PLAIN" in controllers and "[check] The controllers' listener has a login other" in checks
    controllers, _ = plan(SECURED.replace("CLIENT", "CONTROLLER"))  # a broker's listener has that name already
    assert {"controller.listener.names=KRAFT_CONTROLLER", "listener.name.kraft_controller.plain.sasl.jaas.config=..."} <= set(controllers)
    controllers, checks = plan(SECURED.replace("INTERNAL:SASL_SSL", "INTERNAL:PLAINTEXT"))
    assert "[problem] Controllers and brokers are super users" in checks  # User:ANONYMOUS is none


def test_a_plan_makes_up_no_brokers_and_topics_that_nobody_told_it_of(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=7\nzookeeper.connect=zk1:2181,zk2:2181\n")
    text = kraftsim("plan", "migration", settings).stdout
    assert "2 ZooKeeper servers.\nNot known: how many brokers, topics and partitions there are." in text
    assert "of these. Known are [7]." in " ".join(text.split())
    plan = json.loads(kraftsim("plan", "migration", settings, "--format", "json").stdout)
    assert [plan[key] for key in ("brokers", "topics", "partitions", "metadata_bytes")] == [None] * 4
    assert not any(step["length"] for step in plan["steps"])


def test_a_plan_uses_the_addresses_that_it_knows_and_names_its_stand_ins(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text(SECURED.replace("listeners=", "advertised.listeners=", 1))
    known = " ".join(kraftsim("plan", "migration", settings, "--no-runs").stdout.split())
    assert "These names stand for yours: controller-1 to controller-3, CLUSTER_ID." in known
    assert "--bootstrap-server b1:9094 --command-config" in known and "broker-1" not in known and "zookeeper-1" not in known
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\nlisteners=PLAINTEXT://:9092\n")
    assert "controller-3, broker-1, CLUSTER_ID." in kraftsim("plan", "migration", settings, "--no-runs").stdout


def test_a_profile_in_the_wrong_place_is_called_one(tmp_path):
    (tmp_path / "mine.json").write_text('{"description": "Ours.", "network": {"latency": "1ms"}}')
    checked = kraftsim("check", tmp_path / "mine.json")
    assert checked.returncode == 3 and "this is a profile" in checked.stderr and "'profiles'" in checked.stderr


def test_a_way_back_names_the_old_settings_and_raises_the_epoch_before_a_broker_takes_control(tmp_path):
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\n")
    plan = json.loads(kraftsim("plan", "migration", settings, "--no-runs", "--format", "json").stdout)
    ways = {step["id"]: "\n".join(step["back"]) for step in plan["steps"]}
    for way in (ways["metadata"], ways["brokers_kraft"]):  # KAFKA-20488
        assert way.startswith("See that ZooKeeper still gets") and "kraft_metadata_offset must rise" in way
        assert 'before "Restart the brokers, ready to migrate": without controller.quorum.bootstrap.servers' in way
        assert 0 < way.index("Stop all controllers") < way.index("set /controller_epoch") < way.index("delete /controller")


def test_each_step_of_a_planned_migration_has_the_length_that_runs_gave(write):
    topics = [{"count": 3, "replication": 2}, {"count": 1}]
    cluster = {"brokers": {"count": 2}, "zookeeper": {"count": 3}, "topics": topics}
    scenario = write(GOOD | {"coordination": "zookeeper", "cluster": cluster})
    plan = json.loads(kraftsim("plan", "migration", scenario, "--seeds", "1-3", "--format", "json", "--quiet").stdout)
    lengths = {step["id"]: step["length"] for step in plan["steps"]}
    assert plan["runs"] == 3 and lengths.pop("prepare") is None and lengths.pop("afterwards") is None
    assert list(lengths) == ["controllers", "brokers_migrating", "metadata", "brokers_kraft", "finalised"]
    for length in lengths.values():
        assert 0 < length["p05_ns"] <= length["p50_ns"] <= length["p95_ns"] < 300e9
    stood = {step["id"]: step["no_writes_ns"] for step in plan["steps"]}
    assert all(10e9 < stood[roll] < 60e9 for roll in ("brokers_migrating", "brokers_kraft"))  # a partition has one replica
    assert [size["partitions"] for size in plan["real_trials"]] == [40, 1200, 5000]
    for size in plan["real_trials"]:
        assert size["real_ns"] == sorted(size["real_ns"]) and 0 < size["simulated_ns"] < 60e9


def test_a_page_holds_the_result_and_needs_nothing_else(tmp_path):
    page = tmp_path / "run.html"
    printed = json.loads(kraftsim("run", BOTH, "--html", page, "--format", "json").stdout)
    text = page.read_text()
    held = json.loads(re.search(r'id="result">(.*?)</script>', text, re.S)[1])
    assert [run["digest"] for run in held["runs"]] == [run["digest"] for run in printed["runs"]]
    assert json.loads(re.search(r'id="about">(.*?)</script>', text, re.S)[1])["command"].startswith("kraftsim run ")
    assert not re.search(r"(src|href)=|https?://", text)


@pytest.mark.skipif(not shutil.which("chromium"), reason="Chromium is not installed")
def test_a_browser_shows_the_page(tmp_path, write):
    page = tmp_path / "run.html"

    def shown(scenario):
        kraftsim("run", scenario, "--html", page)
        return subprocess.run(["chromium", "--headless=new", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=2000",
                               f"--user-data-dir={tmp_path / 'profile'}", "--dump-dom", page.as_uri()],
                              capture_output=True, text=True, timeout=60).stdout

    both = shown(BOTH)
    assert "<h2>KRaft</h2>" in both and "<h2>ZooKeeper</h2>" in both and '"verdict">' not in both
    assert both.count("<li>") >= 2 and re.search(r'id="shown"[^>]*>[\d.]+ s to [\d.]+ s<', both)
    missed = shown(write(FAILING))
    assert '"verdict">Expectation missed</span>: unavailable_controller' in missed


# ---- usage ----

def test_without_arguments_it_teaches():
    done = kraftsim()
    assert done.returncode == 2 and done.stdout == "" and "usage: kraftsim <command>" in done.stderr
    assert kraftsim("help").stdout == kraftsim("--help").stdout == done.stderr


@pytest.mark.parametrize("verb", VERBS)
def test_help_has_examples_that_are_commands(verb):
    done = kraftsim("help", verb)
    assert done.returncode == 0 and done.stdout == kraftsim(verb, "--help").stdout
    assert done.stdout.startswith(f"usage: kraftsim {verb}")
    examples = re.findall(rf"^  kraftsim {verb}\b.*$", done.stdout, re.M)
    assert examples
    for option in re.findall(r"--[a-z-]+", " ".join(examples)):
        assert re.search(rf"^  .*{option}\b", done.stdout[done.stdout.index("Options:"):], re.M), option


@pytest.mark.parametrize(("arguments", "said"), [
    (["rnu", SMALL], "there is no command 'rnu'; did you mean run?"),
    (["--seed", "7", "run", SMALL], "the command comes first"),
    (["run"], "'run' needs FILE"),
    (["storage", "format"], "--config FILE"),
    (["storage", "info", "-s"], "--standalone is for 'storage format'"),
    (["run", SMALL, SMALL], "'run' takes no further argument: "),
    (["run", SMALL, "--sede=1"], "there is no option '--sede'; did you mean --seed?"),
    (["run", SMALL, "--se=7"], "there is no option '--se'"),
    (["run", SMALL, "--seed=-1"], "'-1' is no seed"),
    (["run", SMALL, "--seed=1.5"], "'1.5' is no seed"),
    (["run", SMALL, "--seed=18446744073709551616"], "is no seed"),
    (["run", SMALL, "--seed=1", "--seed=2"], "more than once"),
    (["run", SMALL, "--format", "xml"], "--format xml: it is one of text, json, csv"),
    (["run", SMALL, "--coordination", "raft"], "--coordination raft: it is one of kraft, zookeeper"),
    (["run", SMALL, "--set", "/duration"], "--set /duration: write a JSON pointer and a value"),
    (["run", SMALL, "--color", "yes"], "--color yes: it is one of auto, always, never"),
    (["run", SMALL, "--trace", "/nowhere/trace"], "--trace /nowhere/trace: there is no folder '/nowhere'"),
    (["diff", SMALL, "--format", "csv"], "there is no option '--format'"),
    (["check", SMALL, "--format", "csv"], "--format csv: it is one of text, json"),
    (["sweep", SMALL, "--seeds", "9-1"], "'9-1': the first seed is larger than the last"),
    (["sweep", SMALL, "--seeds", "1-x"], "'1-x' is no range of seeds"),
    (["sweep", SMALL, "--jobs", "-3"], "kraftsim: "),
    (["explain", SMALL, "--what", "controller_lots"], "did you mean controller_lost?"),
    (["explain", SMALL, "--what", "records_lost"], "this run has no 'records_lost'"),
    (["explain", SMALL, "--metric", "speed"], "--metric speed: there is none"),
    (["explain", "sweeps", SMALL], "'sweeps': write FILE, or sweep FILE"),
    (["swarm", SMALL], "'swarm' takes no further argument: "),
    (["swarm", "--for", "10"], "--for 10: "),
    (["swarm", "--for", "0s"], "--for 0s: it must be more than 0"),
    (["swarm", "--seeds", "1", "--shrink-for", "soon"], "--shrink-for soon: "),
    (["swarm", "--seeds", "1", "--junit", "/nowhere/x.xml"], "--junit /nowhere/x.xml: there is no folder"),
    (["shrink", SMALL, "--out", "scenarios"], "--out scenarios: this is a folder"),
    (["help", "run", "sweep"], "'help' takes no further argument: 'sweep'"),
    (["compare", SMALL], "there is nothing to compare with"),
    (["compare", SMALL, "--design", "count=5"], "--design count=5: write settings"),
    (["compare", SMALL, "--design", "five:count=5"], "--design five:count=5: write settings"),
    (["compare", SMALL, BOTH, "--design", "/duration=10s"], "--design changes one scenario"),
    (["compare", BOTH, "--limit", "elected"], "--limit elected: say by how much a design may be worse"),
    (["compare", BOTH, "--limit", "elected=fast"], "elected=10% or elected=500ms"),
    (["compare", BOTH, "--metric", "speed"], "--metric speed: there is no such metric"),
    (["compare", BOTH, "--find", "0.1"], "--find 0.1: write a share"),
    (["tune", SMALL], "ends a process, and a failover after it is no false one"),
    (["tune", "gc_mixture"], "does not go on to the end"),
    (["tune", "controllers_with_gc", "--false-failovers", "never"], "from 1/week to 60/hour"),
    (["list", "metricks"], "did you mean metrics?"),
    (["schema", "scenarios"], "did you mean scenario?"),
])
def test_usage_errors(arguments, said):
    done = kraftsim(*arguments)
    assert done.returncode == 2, done.stderr
    assert said in done.stderr and done.stdout == ""


def test_an_explanation_depends_on_no_number_of_jobs():
    told = [kraftsim("explain", SMALL, "--lucks", "6", "--jobs", jobs, "--format", "json").stdout for jobs in "13"]
    assert told[0] == told[1]
    found = json.loads(told[0])
    assert [one["verdict"] for one in found["tried"]] == ["needed"] and found["luck"]["runs"] == 6
    trace = kraftsim("run", SMALL, "--trace", "-", "--quiet").stdout
    assert all(re.search(rf" #{step['event']}<-", trace) for step in found["steps"])


def test_what_the_slowest_have_in_common():
    found = json.loads(kraftsim("explain", "sweep", SMALL, "--seeds", "1-60", "--format", "json").stdout)
    assert found["metric"] == "unavailable_controller_longest" and found["runs"] == 60 and len(found["worst_seeds"]) == 3
    assert found["traits"][0]["worst"] == 3 > found["traits"][0]["others"] / 57 * 3


def test_commit_hashes_and_hexadecimal_are_seeds():
    commit = "0123456789abcdef0123456789abcdef01234567"
    shown = [json.loads(kraftsim("run", SMALL, "--seed", seed, "--format", "json").stdout)["seed"]
             for seed in (commit, "0x123456789abcdef", str(0x123456789ABCDEF))]
    assert shown == [str(0x123456789ABCDEF)] * 3


# ---- scenarios with mistakes ----

def test_ten_mistakes_are_ten_messages(tmp_path):
    path = tmp_path / "ten.json"
    path.write_text("""{
  "version": 2,
  "descripton": "ten mistakes",
  "duration": 60,
  "coordination": "kraftt",
  "cluster": {"brokers": {"count": -3}, "controllers": {"config": {"controller.quorum.fetch.timeout": 1}}},
  "network": {"latency": "0.25"},
  "faults": [
    {"at": "1s", "crash": {"node": "controller:4"}},
    {"at": "2s", "pause": {"node": "broker:1", "for": "8 s"}},
    {"at": "2s", "at": "3s", "stop": {"node": "active_controller"}}
  ]
}""")
    done = kraftsim("run", path)
    assert done.returncode == 3 and done.stdout == ""
    lines = done.stderr.splitlines()
    assert len(lines) == 11  # the misspelt description is a missing one, too
    assert all(re.match(rf"{re.escape(str(path))}:\d+:\d+: error: ", line) for line in lines)
    assert f"{path}:3:3: error: /descripton: unknown key" in done.stderr
    assert "(did you mean 'description'?)" in done.stderr
    assert kraftsim("check", path).stderr == done.stderr


def test_check_reports_as_json(write):
    done = kraftsim("check", SMALL, write(GOOD | {"warm_up": 3}), "--format", "json")
    assert done.returncode == 3
    (mistake,) = json.loads(done.stdout)
    assert mistake["pointer"] == "/warm_up" and mistake["line"] == 1 and mistake["column"] > 1


def test_warnings_are_said_and_change_no_exit_code(write):
    path = write(GOOD | {"cluster": {"controllers": {"config": {"controller.quorum.fetch.timeout.ms": 400}},
                                     "brokers": {"count": 0}}, "duration": "1s"})
    said = f"{path}:1:"
    checked, run = kraftsim("check", path), kraftsim("run", path)
    assert checked.returncode == 0 and f"{path}: good" in checked.stdout and checked.stderr.startswith(said)
    assert run.stderr.splitlines()[0].startswith("kraftsim run") and run.stderr.splitlines()[1].startswith(said)
    assert kraftsim("run", path, "--quiet").stderr == ""
    (warning,) = json.loads(kraftsim("check", path, "--format", "json").stdout)
    assert warning["severity"] == "warning" and warning["pointer"].endswith("fetch.timeout.ms")


def test_check_takes_folders(tmp_path):
    done = kraftsim("check", "scenarios")
    assert done.returncode == 0 and len(done.stdout.splitlines()) >= 12
    assert all(line.startswith("scenarios/mistake_") for line in done.stderr.splitlines())  # these show what is warned of
    empty = kraftsim("check", tmp_path)
    assert empty.returncode == 3 and "there is no .json file in this folder" in empty.stderr


def test_one_bad_file_hides_no_other(write, tmp_path):
    write(GOOD | {"version": 7}, "bad.json")
    violated = write(FAILING, "violated.json")
    done = kraftsim("replay", tmp_path / "bad.json", violated)
    assert done.returncode == 1 and "breaks Expectation" in done.stdout and "bad.json:1:" in done.stderr
    listed = kraftsim("list", "scenarios", tmp_path)
    assert listed.returncode == 3 and "violated" in listed.stdout and "bad.json:1:" in listed.stderr


def test_what_cannot_be_written_is_said():
    with open("/dev/full", "w") as full:
        done = subprocess.run([BIN, "run", SMALL, "--quiet"], cwd=ROOT, stdout=full, stderr=subprocess.PIPE, text=True)
    assert done.returncode == 74 and done.stderr == "kraftsim: stdout cannot be written: No space left on device\n"
    assert kraftsim("run", SMALL, "--quiet", "--trace", "/dev/full").returncode == 74


def test_commands_that_are_printed_can_be_pasted(write):
    path = write(FAILING, "two words.json")
    assert f"kraftsim run '{path}' --coordination kraft --seed 5 --trace -" in kraftsim("replay", path).stdout


@pytest.mark.parametrize("jump", ["forward", "back"])
def test_a_clock_can_be_set_however_often(write, jump):
    faults = [{"at": "1s", "every": "10ms", "times": 60, "clock": {"node": "controller:1", jump: "3650d"}}]
    done = kraftsim("run", write(GOOD | {"faults": faults}))
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize(("change", "said"), [
    ({"network": {"loss": 1}}, "/network/loss: a link that loses everything is cut"),
    ({"cluster": {"controllers": {"observers": 97}}}, "/cluster/controllers/observers: there can be at most 99"),
    ({"coordination": "zookeeper", "cluster": {"brokers": {"count": 0}}}, "/cluster/brokers/count: without brokers"),
    ({"raft_paper": {"timeout": ["1ns", "1ns"]}}, "with so short a time-out no leader lasts"),
    ({"cluster": {"topics": [{"count": 2_000_000, "partitions": 9_999}]}}, "these are more than 10000000 replicas"),
    ({"cluster": {"topics": [{"partitions": 10_000}]}}, "10000 is out of range; the range is 1 to 9999"),
    ({"coordination": "zookeeper", "cluster": {}, "workload": [{"clients": {"zookeeper_sessions": 6_000_000}}] * 2},
     "/workload/1/clients/zookeeper_sessions: there can be at most 10000000 sessions in all"),
    ({"replay": {"seed": 7}}, "the number 7 is no text"),
    ({"name": "a\x1b[31m"}, "has a control character in it"),
])
def test_what_could_only_fail_later_is_a_mistake(write, change, said):
    done = kraftsim("check", write(GOOD | change))
    assert done.returncode == 3 and said in done.stderr and len(done.stderr.splitlines()) == 1, done.stderr


def test_set_is_checked_too():
    done = kraftsim("run", SMALL, "--set", "/cluster/controllers/count=0")
    assert done.returncode == 3
    assert done.stderr.startswith("--set /cluster/controllers/count=0: error: /cluster/controllers/count: 0 is out of")


# ---- results ----

def test_run_prints_the_seed_first():
    done = kraftsim("run", SMALL, "--seed", "7")
    assert done.returncode == 0, done.stderr
    assert done.stderr.splitlines()[0] == f"kraftsim run {SMALL} --seed 7"
    assert done.stdout.splitlines()[0] == "seed 7"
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
    last = done.stdout.strip().splitlines()[-1].split()
    assert last[0] == "reproduce"
    again = subprocess.run([BIN, *last[2:]], cwd=ROOT, capture_output=True, text=True, timeout=300)
    assert again.returncode == 1 and again.stdout == done.stdout


def test_an_expectation_without_a_sample_is_inconclusive(write):
    path = write(GOOD | {"expect": [{"metric": "elected", "p50": {"below": "1s"}}]})
    assert kraftsim("run", path).returncode == 4
    assert kraftsim("sweep", path, "--seeds", "1-2").returncode == 4


def test_a_sweep_that_never_met_what_it_is_about_is_inconclusive(write):
    crash = {"faults": [{"at": "1s", "crash": {"node": "coordinator:leader", "restart_after": "1s"}}]}
    path = write(GOOD | crash | {"sometimes": ["restart_as_resigned"]})
    met = kraftsim("sweep", path, "--seeds", "1-3")
    assert met.returncode == 0 and "restart_as_resigned 3" in met.stdout, met.stdout
    path = write(GOOD | crash | {"sometimes": ["restart_as_resigned", "truncation"]})
    unmet = kraftsim("sweep", path, "--seeds", "1-3")
    assert unmet.returncode == 4 and "markers that the scenario asks for and no run met: truncation" in unmet.stdout
    assert json.loads(kraftsim("sweep", path, "--seeds", "1-3", "--format", "json").stdout)["sides"][0]["unmet"] == ["truncation"]


def test_a_sweep_does_not_depend_on_jobs():
    one, two = (kraftsim("sweep", SMALL, "--seeds", "1-8", "--jobs", jobs, "--format", "json", "--samples").stdout
                for jobs in ("1", "2"))

    def timeless(text: str) -> str:
        return re.sub(r'"wall_ns": ?\d+', "", text)
    assert timeless(one) == timeless(two) and json.loads(one)["seeds"]


def test_fail_fast_ends_with_the_first_violated_seed(write):
    path = write(GOOD | {"faults": [{"at": "1s", "crash": {"node": "coordinator:leader"}}],
                         "expect": [{"metric": "elected", "p50": {"below": "1ns"}}]})
    done = kraftsim("sweep", path, "--seeds", "3-50", "--jobs", "2", "--fail-fast", "--format", "json")
    assert done.returncode == 1
    (side,) = json.loads(done.stdout)["sides"]
    assert side["violated"] == 1 and side["runs"] == 1


def test_compare_pairs_coordinations_files_and_settings():
    for arguments in ((BOTH,), ("scenarios/thesis_wan_same_f0.json", "scenarios/thesis_wan_same_f1.json"),
                      (SMALL, "--set", "/cluster/controllers/config/controller.quorum.fetch.timeout.ms=500")):
        done = kraftsim("compare", *arguments, "--seeds", "1-3", "--format", "json")
        assert done.returncode in (0, 4), done.stderr
        assert len(json.loads(done.stdout)["sides"]) == 2, arguments


def test_designs_against_a_baseline():
    impatient = "impatient: /cluster/controllers/config/controller.quorum.fetch.timeout.ms=700"
    arguments = ["compare", SMALL, "--design", "/cluster/controllers/count=5", "--design", impatient, "--seeds", "1-30", "--format",
                 "json", "--quiet", "--metric", "controller_failover"]
    done = kraftsim(*arguments)
    assert done.returncode == 0, done.stderr
    found = json.loads(done.stdout)
    assert [side["label"] for side in found["sides"]] == ["as it is", "count=5", "impatient"]
    assert found["comparison"]["also_different"] == [] and found["comparison"]["looks"] == [{"seeds": 30, "known": 1.0}]
    [_, hasty] = found["comparison"]["findings"]
    assert hasty["finding"] == "better" and hasty["high"] < 0 and hasty["wins"] > 0.7
    for limit, code in (("controller_failover=5s", 0), ("controller_failover=-100%", 1)):
        assert kraftsim(*arguments, "--limit", limit).returncode == code, limit


def test_a_run_of_a_comparison_can_be_run_again():
    """Its command has the random start, and the design's settings."""
    compared = json.loads(kraftsim("compare", SMALL, "--seeds", "1-3", "--format", "json", "--design",
                                   "five:/cluster/controllers/count=5").stdout)
    for worst in compared["comparison"]["worst"]:
        [side] = [side for side in compared["sides"] if side["label"] == worst["design"]]
        _, *again = shlex.split(worst["reproduce"])
        [run] = json.loads(kraftsim(*again, "--format", "json").stdout)["runs"]
        assert run["unavailable_ns"]["controller"] == side["metrics"]["unavailable_controller"]["max"]


def test_a_mistake_in_a_design_names_the_option():
    done = kraftsim("compare", SMALL, "--design", "five: /cluster/controllers/cuont=5")
    assert done.returncode == 3 and "--design /cluster/controllers/cuont=5" in done.stderr and "--set" not in done.stderr


def test_it_compares_until_enough_is_known_and_says_what_else_differs():
    done = kraftsim("compare", BOTH, "--quiet")
    assert done.returncode == 0 and "ZooKeeper also differs from KRaft: a silent controller" in done.stdout
    assert int(re.search(r"^seeds 1 to (\d+)$", done.stdout, re.M)[1]) in (50, 100, 200, 400, 800, 1000)
    other = kraftsim("compare", "thesis_wan_same_f0", "thesis_wan_same_f1", "--seeds", "1-3", "--quiet").stdout
    assert re.search(r"also\s+differs\s+from\s+\S+\s/faults/", other)


def test_tune_finds_time_outs_that_hold_with_fresh_seeds(write):
    pauses = [{"at": "1s", "every": {"uniform": ["0s", "20s"]}, "until": "1h", "pause": {"node": f"coordinator:{n}", "gc": "g1_128gb"}}
              for n in (1, 2, 3)]
    path = write(GOOD | {"duration": "1h", "faults": pauses})
    found = json.loads(kraftsim("tune", path, "--false-failovers", "20/hour", "--format", "json", "--quiet").stdout)
    assert found["chosen_ns"] == found["fresh"]["timeout_ns"] > found["fresh_smaller"]["timeout_ns"]
    assert found["fresh"]["most_per_hour"] < 20 <= found["fresh_smaller"]["most_per_hour"]
    noticed = [step["noticed_ns"]["p50"] for step in found["curve"]]
    assert len(noticed) >= 2 and noticed == sorted(noticed)
    fetch = [one for one in found["influences"] if "controller.quorum.fetch.timeout.ms" in one["setting"]]
    assert found["influences"][0] in fetch
    [hasty] = [one for one in fetch if one["to"] < one["from"]]
    assert hasty["false_failovers_to"] > 2 * hasty["false_failovers_from"]


def test_trace_and_diff(tmp_path):
    trace = tmp_path / "trace.txt"
    assert kraftsim("run", SMALL, "--trace", trace).returncode == 0
    assert trace.read_text().startswith("# kraft seed 1\n") and len(trace.read_text().splitlines()) > 100
    same = kraftsim("diff", SMALL, "--seed", "1")
    assert same.returncode == 0 and same.stdout.startswith("the same: ")
    other = kraftsim("diff", SMALL, "--seed", "1", "--against-seed", "2")
    assert other.returncode == 1
    assert re.search(r"^- .*seed 1$", other.stdout, re.M) and re.search(r"^\+ .*seed 2$", other.stdout, re.M)
    assert kraftsim("run", SMALL, "--trace", tmp_path / "no" / "folder").returncode == 2


def test_colour_is_for_terminals():
    assert "\x1b[" not in kraftsim("run", SMALL).stdout
    assert "\x1b[" in kraftsim("run", SMALL, "--color", "always").stdout


def test_lists():
    for what in ("scenarios", "faults", "invariants", "targets", "config", "services", "metrics", "profiles"):
        rows = json.loads(kraftsim("list", what, "--format", "json").stdout)
        assert len(rows) >= 3, what
        text = kraftsim("list", what).stdout
        assert all(next(iter(row.values())) in text for row in rows)


def test_the_list_of_invariants_shows_what_each_has_caught():
    listed = {row["name"]: row["caught"] for row in json.loads(kraftsim("list", "invariants", "--format", "json").stdout)}
    for bug in json.loads((ROOT / "docs/mutants.json").read_text()):
        holders = {name for name, caught in listed.items() if bug["name"] in caught.split(", ")}
        assert holders == ({bug["killed_by"]} if bug["killed_by"] else set()), bug["name"]


def test_built_in_profiles_are_those_of_the_repository(tmp_path):
    shipped = {path.stem for path in (ROOT / "scenarios/profiles").glob("*.json")}
    elsewhere = json.loads(kraftsim("list", "profiles", tmp_path, "--format", "json").stdout)
    assert {row["name"] for row in elsewhere} == shipped


def test_built_in_scenarios_run_in_any_folder(tmp_path):
    shipped = {path.stem for path in (ROOT / "scenarios").glob("*.json")}
    listed = subprocess.run([BIN, "list", "scenarios", "--format", "json"], cwd=tmp_path, capture_output=True, text=True)
    assert {row["name"] for row in json.loads(listed.stdout)} == shipped
    here = kraftsim("run", SMALL)

    def elsewhere(*arguments):
        return subprocess.run([BIN, *arguments, "--quiet"], cwd=tmp_path, capture_output=True, text=True, timeout=300)

    (tmp_path / "profiles").mkdir()
    (tmp_path / "profiles/lan.json").write_text("{}")  # a built-in scenario does not look here
    there = elsewhere("run", Path(SMALL).stem)
    assert there.returncode == 0 and there.stdout == here.stdout.replace(SMALL, Path(SMALL).stem)
    assert elsewhere("run", SMALL).stderr == (
        f"{SMALL}: error: there is no such file or built-in scenario (did you mean '{Path(SMALL).stem}'?)\n")
    (tmp_path / "profiles/lan.json").unlink()
    (tmp_path / Path(SMALL).stem).write_text(json.dumps(GOOD))  # a person's own file comes first
    assert "d" in elsewhere("run", Path(SMALL).stem).stdout.splitlines()


def test_init_writes_a_project_and_keeps_what_is_there(tmp_path):
    example = ROOT / "python/examples/property_tests"
    ours = tmp_path / "a b/test_cluster.py"
    ours.parent.mkdir()
    ours.write_text("# ours")
    done = kraftsim("init", ours.parent)
    assert done.returncode == 0 and f"kept   {ours}" in done.stdout and ours.read_text() == "# ours"
    for name in ("cluster.kraftsim.json", ".github/workflows/cluster.yml"):
        assert (ours.parent / name).read_text() == (example / name).read_text()
    assert not (ours.parent / ".gitlab-ci.yml").exists()
    assert kraftsim("init", tmp_path / "other", "--gitlab").returncode == 0
    assert (tmp_path / "other/.gitlab-ci.yml").exists() and not (tmp_path / "other/.github").exists()
    command = re.search(r"^  kraftsim (run .*?)   #", done.stdout, re.M)[1]
    assert subprocess.run(f"{BIN} {command} --quiet", shell=True, capture_output=True, timeout=300).returncode == 0
    assert kraftsim("init", ours).returncode == 74  # a file is no folder


def test_version():
    assert re.match(r"kraftsim \d+\.\d+\.\d+ \(", kraftsim("version").stdout)
    assert kraftsim("--version").stdout == kraftsim("version").stdout
    assert json.loads(kraftsim("version", "--json").stdout)["scenario_version"] == 1


# ---- swarm, shrink, replay ----

FAILING = GOOD | {"cluster": {"brokers": {"count": 1}}, "replay": {"seed": "5"},
                  "faults": [{"at": "1s", "pause": {"node": "broker:1", "for": "1s"}},
                             {"at": "2s", "crash": {"node": "coordinator:leader"}}],
                  "expect": [{"metric": "unavailable_controller", "max": {"below": "1500ms"}}]}


def test_a_swarm_holds_whatever_the_number_of_jobs(tmp_path):
    xml = tmp_path / "swarm.xml"
    one, two = (json.loads(kraftsim("swarm", "--seeds", "5-24", "--jobs", jobs, "--format", "json", "--out", tmp_path,
                                    "--junit", xml).stdout) for jobs in ("1", "2"))
    assert (one["runs"], one["violated"], one["failures"]) == (20, 0, [])
    assert one | {"wall_ns": 0} == two | {"wall_ns": 0}
    assert '<testsuite name="swarm" tests="1" failures="0"' in xml.read_text()


def test_a_swarm_can_be_given_a_time():
    done = kraftsim("swarm", "--for", "1s", "--jobs", "1")
    assert done.returncode == 0 and re.search(r"^seeds 1-\d+: ", done.stdout, re.M), done.stdout + done.stderr


def test_what_a_swarm_draws_is_a_scenario(tmp_path):
    path = tmp_path / "drawn.json"
    path.write_text(kraftsim("swarm", "--seeds", "9", "--print").stdout)
    assert kraftsim("check", path).returncode == 0
    swarm = json.loads(kraftsim("swarm", "--seeds", "9", "--format", "json").stdout)
    replay = kraftsim("replay", path)
    assert replay.returncode == 0 and swarm["runs"] == 1 and "seed 9, " in replay.stdout


def test_shrinking_and_replaying(write, tmp_path):
    path, small = write(FAILING), tmp_path / "small.json"
    done = kraftsim("shrink", path, "--out", small)
    assert done.returncode == 1 and "2 faults, 4 nodes -> 1 fault, " in done.stdout, done.stdout + done.stderr
    again = kraftsim("replay", small)
    assert again.returncode == 1 and "breaks Expectation again, in the same run to the byte" in again.stdout
    document = json.loads(small.read_text())
    assert kraftsim("replay", write(document | {"expect": []}, "held.json")).returncode == 0
    assert "it no longer breaks Expectation" in kraftsim("replay", tmp_path / "held.json").stdout
    assert kraftsim("shrink", tmp_path / "held.json").stdout.endswith("held; there is nothing to shrink\n")
    # What is shrunk can be compared, in the run that it was written for.
    same = kraftsim("diff", small)
    assert same.returncode == 0 and document["replay"]["digest"] in same.stdout
    assert f'seed {document["replay"]["seed"]}' in kraftsim("diff", path, "--against", small).stdout


def test_a_real_cluster_is_imported_and_run_and_its_secrets_stay_where_they_are(tmp_path):
    with tarfile.open(ROOT / "tests/interop/kafka_metadata.tar.xz") as files:
        files.extractall(tmp_path, [file for file in files if file.name.startswith("./controller-1/")])
    real = tmp_path / "controller-1"
    secrets = [line.split("=", 1)[1] for line in (real / "server.properties").read_text().splitlines() if "secret" in line]
    for more in ([], ["--anonymise"]):
        done = kraftsim("import", real, real / "server.properties", "--out", tmp_path / "mine.json", *more)
        assert done.returncode == 0, done.stderr
        written = [done.stdout.encode(), done.stderr.encode(), *(file.read_bytes() for file in tmp_path.glob("mine.*"))]
        assert len(written) == (6 if more else 4) and secrets  # the second import keeps two backups
        assert not [secret for secret in secrets for text in written if secret.encode() in text]
    run = kraftsim("run", tmp_path / "mine.json")
    assert run.returncode == 0, run.stdout + run.stderr


# ---- Ctrl-C ----

def interrupt(arguments: list[str], after: float) -> tuple[int, str, str]:
    process = subprocess.Popen([BIN, *arguments], cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    time.sleep(after)
    process.send_signal(signal.SIGINT)
    out, err = process.communicate(timeout=120)
    return process.returncode, out, err


def test_interrupting_a_run_says_so(write):
    code, out, err = interrupt(["run", str(write(ENDLESS))], after=1.0)
    assert code == 130 and out.startswith("seed 1") and "interrupted" in err


def test_interrupting_a_sweep_keeps_what_has_ended():
    code, out, err = interrupt(["sweep", SMALL, "--seeds", "1-10000000", "--format", "json"], after=2.0)
    result = json.loads(out)
    assert code == 130 and re.search(r"interrupted after \d+ of 10000000 runs", err)
    assert result["interrupted"] is True
    assert 0 < result["sides"][0]["runs"] < 10_000_000


def test_an_interrupted_comparison_has_runs_of_every_design():
    code, out, _ = interrupt(["compare", SMALL, "--seeds", "1-10000000", "--design", "/cluster/controllers/count=5", "--format", "json"],
                             after=3.0)
    assert code == 130 and all(side["runs"] > 0 for side in json.loads(out)["sides"])


def test_what_brokers_said_to_producers_is_counted():
    done = kraftsim("run", "clients_broker_killed", "--coordination", "kraft")
    assert re.search(r"errors after which clients tried again: NETWORK_EXCEPTION \d+", done.stdout)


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


def test_calibrate_writes_a_profile_that_checks_and_runs(tmp_path):
    pings = "".join(f"64 bytes from 10.0.0.2: icmp_seq={i} ttl=64 time={0.2 + i % 50 / 500:.3f} ms\n" for i in range(500))
    (tmp_path / "ping.txt").write_text(pings)
    (tmp_path / "profiles").mkdir()
    profile = tmp_path / "profiles/mine.json"
    done = kraftsim("calibrate", "--rtt", tmp_path / "ping.txt", "--out", profile)
    assert done.returncode == 0 and "warning: ping.txt: 500 samples say nothing of what is rarer" in done.stderr
    assert kraftsim("check", profile).stdout == f"{profile}: good\n"
    (tmp_path / "scenario.json").write_text(json.dumps(GOOD | {"profile": "mine"}))
    assert kraftsim("run", tmp_path / "scenario.json", "--quiet").returncode == 0
    profile.write_text(profile.read_text().replace('"p0"', '"p200"'))
    assert re.match(rf"{profile}:\d+:\d+: error: /network/latency", kraftsim("check", profile).stderr)
    assert kraftsim("calibrate", "--rtt", profile).returncode == 3
    assert kraftsim("calibrate").returncode == 2


def test_a_plan_names_what_is_wrong_with_brokers_and_passes_their_decisions_on(tmp_path):
    """Ids that stand twice, a release that cannot migrate; and settings by which KRaft's controllers make topics."""
    for number in (1, 2):
        (tmp_path / f"{number}.properties").write_text(
            "broker.id=7\nzookeeper.connect=zk:2181\nnum.partitions=20\ndefault.replication.factor=3\n")
    files = [str(tmp_path / f"{number}.properties") for number in (1, 2)]
    plan = json.loads(kraftsim("plan", "migration", *files, "--no-runs", "--format", "json").stdout)
    problems = {check["what"]: check["how"] for check in plan["checks"] if check["state"] == "problem"}
    assert "7" in problems["Every broker has an id of its own."]
    settings = next(step["files"]["controller.properties"] for step in plan["steps"] if step["id"] == "controllers")
    assert {"num.partitions=20", "default.replication.factor=3"} <= set(settings.splitlines())


def test_a_plan_tells_where_brokers_differ_in_what_controllers_take_over(tmp_path):
    def problems(**odd: str) -> tuple[dict[str, str], str]:
        """Of three brokers, the first of which has other settings."""
        same = {"zookeeper.connect": "a:2181,b:2181/kafka", "min.insync.replicas": "2", "log.retention.hours": "1"}
        for number in (1, 2, 3):
            settings = {"broker.id": str(number), **same, **(odd if number == 1 else {})}
            (tmp_path / f"{number}.properties").write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        files = [tmp_path / f"{number}.properties" for number in (1, 2, 3)]
        plan = json.loads(kraftsim("plan", "migration", *files, "--no-runs", "--format", "json").stdout)
        found = {check["what"]: check["how"] for check in plan["checks"] if check["state"] == "problem"}
        return found, next(step["files"]["controller.properties"] for step in plan["steps"] if step["id"] == "controllers")

    assert not problems(**{"zookeeper.connect": "b:2181,a:2181/kafka", "log.retention.hours": "9"})[0]
    found, settings = problems(**{"zookeeper.connect": "a:2181,b:2181", "min.insync.replicas": "1", "super.users": "User:x"})
    assert "min.insync.replicas=...\n" in settings and "zookeeper.connect=...\n" in settings
    assert list(found) == [f"All brokers have the same {key}." for key in ("min.insync.replicas", "super.users", "zookeeper.connect")]
    assert f"1 in {tmp_path}/1.properties; the other brokers have 2." in found["All brokers have the same min.insync.replicas."]


def test_a_plan_takes_the_brokers_settings_beside_a_scenario(write, tmp_path):
    cluster = {"brokers": {"count": 2}, "zookeeper": {"count": 3}, "topics": [{"count": 3, "replication": 2}]}
    scenario = write(GOOD | {"coordination": "zookeeper", "cluster": cluster})
    settings = tmp_path / "server.properties"
    settings.write_text("broker.id=1\nzookeeper.connect=zk:2181\nnum.partitions=20\n")
    text = kraftsim("plan", "migration", settings, scenario, "--no-runs").stdout
    assert "2 brokers, 3 ZooKeeper servers, 3 topics, 3 partitions." in text and "num.partitions=20" in text
    two = kraftsim("plan", "migration", scenario, "migration_plain")
    assert two.returncode == 2 and "are both scenarios" in two.stderr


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
        told = " ".join(kraftsim("run", write(what), "--quiet").stdout.split())
        assert "the cluster is back with ZooKeeper alone" in told
        return re.findall(r"(\d+) topics are lost that clients had created", told)
    assert lost(scenario) and not lost(scenario | {"faults": []})
