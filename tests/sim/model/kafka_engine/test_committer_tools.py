"""What a committer uses on a failure: stack traces, a debugger, the coverage of a change, and JUnit."""

from __future__ import annotations

import json
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path

import pytest
from cli_process import BIN, ROOT, kraftsim

pytestmark = pytest.mark.nightly

NOTHING_EXECUTED = 4
HALT = ("scenarios/kafka_bug_wiped_leader_halts.json", "--engine", "kafka")
JUNIT = "org.junit.platform:junit-platform-console-standalone:1.11.4"


@pytest.fixture
def home(kafka_engine):
    kafka_engine("4.4.0")
    return Path(os.environ["KRAFTSIM_ENGINE_DIR"], "engine-4.4.0", "jars")


@pytest.fixture
def saved_failure(home, tmp_path):
    """The shrunk file of a failure that the jars of `home` have."""
    failure = tmp_path / "failures" / "commit.json"
    failure.parent.mkdir()
    scenario = "scenarios/kafka_bug_commit_before_fsync.json"
    done = kraftsim("shrink", scenario, "--engine", "kafka", "--kafka-home", home, "--out", failure, "--for", "10s")
    assert done.returncode == 1, done.stderr
    return failure


def test_the_log_has_the_stack_trace_of_a_fatal_fault(home, tmp_path):
    log = tmp_path / "kafka.log"
    options = ("--kafka-home", home, "--fixed-bug", "wiped_leader_halts", "--kafka-log", log, "--verbose")
    done = kraftsim("replay", *HALT, *options)
    assert done.returncode == 1 and re.search(r"thrown\s+at\s+KafkaRaftClient\.java:\d+", done.stdout), done.stdout
    trace = log.read_text().partition("Encountered fatal fault")[2]
    assert re.search(r"\tat org\.apache\.kafka\.raft\.KafkaRaftClient\.poll\(KafkaRaftClient\.java:\d+\)", trace)


def read_until(stream, text):
    seen = ""
    while text not in seen:
        character = stream.read(1)
        assert character, f"expected {text!r}, got {seen!r}"
        seen += character
    return seen


def test_a_debugger_stops_in_kafka_and_does_not_change_the_run(home, saved_failure):
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command = [BIN, "replay", saved_failure, "--kafka-home", home, "--kafka-debugger", str(port)]
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, stderr=subprocess.PIPE, **pipes) as replay:
        try:
            read_until(replay.stderr, str(port))
            attach = f"until jdb -attach 127.0.0.1:{port} 2>/dev/null; do sleep 1; done"
            with subprocess.Popen(["timeout", "100", "sh", "-c", attach], **pipes) as jdb:

                def enter(line, reply):
                    print(line, file=jdb.stdin, flush=True)
                    return read_until(jdb.stdout, reply)

                read_until(jdb.stdout, "main[1]")
                method = "org.apache.kafka.raft.QuorumState.transitionToLeader"
                enter(f"stop in {method}", "main[1]")
                enter("run", "Breakpoint hit")
                enter("print this.localId", "OptionalInt[1]")
                enter(f"clear {method}", "Removed")
                enter("cont", "The application")
            assert "again, with the same digest" in replay.communicate(timeout=60)[0]
        finally:
            replay.kill()


def diff_of(line, path="raft/src/main/java/org/apache/kafka/raft/QuorumState.java"):
    return f"--- a/{path}\n+++ b/{path}\n@@ -{line} +{line} @@\n-old\n+new\n"


def first_line_of(home, method):
    listing = subprocess.check_output(
        ["javap", "-c", "-l", "-p", "-cp", f"{home}/*", "org.apache.kafka.raft.QuorumState"], text=True
    )
    return re.search(rf" {method}\(.*?\bline (\d+):", listing, re.DOTALL)[1]


def test_coverage_tells_executed_from_unexecuted_changes(home, kafka_engine, tmp_path):
    data, patch = tmp_path / "swarm.exec", tmp_path / "my.patch"
    assert kraftsim("engine", "install", "--coverage").returncode == 0
    options = ("--engine", "kafka", "--kafka-home", home, "--allow-known-bugs", "--out", tmp_path)
    assert kraftsim("swarm", *options, "--seeds", "1-2", "--coverage", data).returncode == 0

    def report(*change):
        return kraftsim("engine", "coverage", data, "--kafka-home", home, *change)

    line = first_line_of(home, "transitionToLeader")
    patch.write_text(diff_of(line))
    executed = report("--diff", patch)
    assert executed.returncode == 0 and re.search(rf"executed +{line}\n", executed.stdout), executed.stdout
    patch.write_text(diff_of(1))
    assert report("--diff", patch).returncode == NOTHING_EXECUTED
    patch.write_text("not a diff\n")
    assert "expected a unified diff" in report("--diff", patch).stderr

    assert report("--baseline", "4.4.0").returncode == NOTHING_EXECUTED
    kafka_engine("4.1.1")
    changed = report("--baseline", "4.1.1")
    assert changed.returncode == 0 and "org/apache/kafka/raft/KafkaRaftClient.java\n  executed " in changed.stdout
    assert "  not executed " in changed.stdout


def test_junit_replays_saved_failures(home, saved_failure, tmp_path):
    subprocess.run(["mvn", "-q", "dependency:copy", f"-Dartifact={JUNIT}", f"-DoutputDirectory={tmp_path}"], check=True)
    (junit,) = tmp_path.glob("junit*.jar")
    (tmp_path / "KraftsimReplayTest.java").write_text(kraftsim("engine", "junit").stdout)
    subprocess.run(["javac", "-cp", junit, tmp_path / "KraftsimReplayTest.java"], check=True)
    shutil.copy(ROOT / "scenarios/operation_failover.json", saved_failure.parent / "passes.json")
    passing = json.loads((saved_failure.parent / "passes.json").read_text()) | {"engine": "kafka"}
    (saved_failure.parent / "passes.json").write_text(json.dumps(passing))
    properties = {"failures": saved_failure.parent, "kafka.home": home, "command": BIN}
    command = ["java", *(f"-Dkraftsim.{key}={value}" for key, value in properties.items()), "-jar", junit, "execute"]
    done = subprocess.run(
        [*command, "-cp", tmp_path, "-c", "KraftsimReplayTest"], capture_output=True, text=True, check=False
    )
    assert re.search(r"1 tests successful[^[]*\[ +1 tests failed", done.stdout), done.stdout
    assert "commit_before_fsync" in done.stdout
