"""The supervision of engine processes, with a mock engine. Every command is also checked for leftover processes."""

import csv
import os
import signal
import subprocess
import sys

import pytest
from engine_sandbox import Sandbox, is_running, wait_until

ENGINE_ERROR = 69
VERDICTS = (0, 1, 4)


@pytest.fixture
def box(tmp_path):
    box = Sandbox(tmp_path)
    box.environment["KRAFTSIM_ENGINE_COMMAND"] = str(box.bin / "engine")
    return box


@pytest.mark.parametrize("jobs", [1, 2])
def test_runs_share_one_process_per_worker(box, jobs):
    done = box.run("sweep", box.scenario, "--seeds", "1-12", "--jobs", str(jobs), "--kafka", "4.1")
    assert done.returncode in VERDICTS, done.stderr
    assert 1 <= len(box.calls("engine")) <= jobs
    assert box.calls("engine")[0]["release"] == "4.1.0"


def test_a_response_larger_than_the_pipe(box):
    done = box.run("run", box.scenario, MOCK_FAULT="run1:large")
    assert done.returncode in VERDICTS, done.stderr


@pytest.mark.parametrize(
    ("fault", "messages"),
    [
        ("hello:exit", ["exited with status 7", "the last words"]),
        ("run1:exit", ["exited with status 7", "the last words"]),
        ("run1:orphan", ["exited with status 7"]),
        ("run1:crash", ["killed by signal 9"]),
        ("run1:out-of-memory", ["ran out of memory", "-Xmx"]),
        ("hello:text", ["something other than a response", "Picked up an agent"]),
        ("hello:binary", ["something other than a response", "\\x7f"]),
        ("run1:twice", ["more than one response"]),
        ("run1:cut", ["protocol"]),
        ("hello:version", ["expected engine protocol version 1, found 99"]),
    ],
)
def test_a_failing_engine_is_an_error_and_not_a_verdict(box, fault, messages):
    done = box.run("run", box.scenario, MOCK_FAULT=fault)
    assert done.returncode == ENGINE_ERROR, done.stdout + done.stderr
    assert all(message in done.stderr for message in messages), done.stderr
    assert len(done.stderr) < 2000


def test_a_hung_engine_is_killed(box):
    done = box.run("run", box.scenario, MOCK_FAULT="run1:hang", KRAFTSIM_ENGINE_TIMEOUT="1")
    assert done.returncode == ENGINE_ERROR
    assert "did not respond within 1 s" in done.stderr


@pytest.mark.parametrize(
    ("variable", "value"),
    [("KRAFTSIM_ENGINE_TIMEOUT", "5s"), ("KRAFTSIM_ENGINE_TIMEOUT", "0"), ("KRAFTSIM_ENGINE_COMMAND", "./absent")],
)
def test_a_bad_variable_is_named(box, variable, value):
    done = box.run("run", box.scenario, **{variable: value})
    assert done.returncode == ENGINE_ERROR
    assert f"{variable}: expected" in done.stderr


@pytest.mark.parametrize(
    ("sent", "status"), [(signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -signal.SIGKILL)]
)
def test_a_signal_ends_the_wait_and_the_hung_engine(box, sent, status):
    process = box.start("run", box.scenario, MOCK_FAULT="run1:hang")
    wait_until(lambda: box.calls("hang"))
    assert box.calls("engine")[0]["group"] != process.pid, "Ctrl-C at a terminal would reach the engine"
    os.killpg(process.pid, sent)
    done = box.finish(process)
    assert done.returncode == status, done.stderr
    assert "killed" not in done.stderr


def test_a_sweep_keeps_the_runs_that_finished(box):
    sweep = ("sweep", box.scenario, "--seeds", "1-6", "--jobs", "1", "--save", "saved.runs")
    done = box.run(*sweep, MOCK_FAULT="run4:exit")
    assert done.returncode == ENGINE_ERROR
    assert "exited with status 7" in done.stderr
    saved = csv.DictReader(box.run("merge", "saved.runs", "--table", "runs").stdout.splitlines())
    assert [row["seed"] for row in saved] == ["1", "2", "3"]
    assert box.run(*sweep, MOCK_FAULT="run4:exit").returncode in VERDICTS, "only three runs remain"


FORKING_PROGRAM = """
import os, signal, sys, threading, kraftsim
run = lambda: kraftsim.run(sys.argv[1], seed=1)
thread = threading.Thread(target=run)
thread.start()
thread.join()
if os.fork() == 0:
    run()
    sys.exit()
assert os.wait()[1] == 0
run()
if os.fork() == 0:
    sys.stdin.read()
    os._exit(0)
os.kill(os.getpid(), signal.SIGKILL)
"""


def test_a_forked_child_neither_shares_nor_keeps_the_parents_engine(box):
    command = [sys.executable, "-c", FORKING_PROGRAM, box.scenario]
    with subprocess.Popen(command, env=os.environ | box.environment, stdin=subprocess.PIPE) as parent:
        assert parent.wait(timeout=60) == -signal.SIGKILL
        assert len(box.calls("engine")) == 2, "one for the parent's two runs, and one for the child's"
        wait_until(lambda: not any(is_running(call["pid"]) for call in box.calls()))
