"""Completion in real shells: each types a line into a terminal, presses Tab, and prints the result."""

from __future__ import annotations

import json
import os
import pty
import re
import select
import shutil
import subprocess
from pathlib import Path

import pytest
from cli_process import BIN, kraftsim

CASES = {
    "kraftsim mater": "materialise",
    "kraftsim run demo_like_for_l": "run demo_like_for_like",
    "kraftsim run mine": "run mine.json",
    "kraftsim sweep demo --fail-f": "sweep demo --fail-fast",
    "kraftsim sweep demo --coordination zoo": "sweep demo --coordination zookeeper",
    "kraftsim sweep --seeds 1-5 --metric controller_failo": "sweep --seeds 1-5 --metric controller_failover",
    "kraftsim run demo --set controller.quorum.fetch.ti": "run demo --set controller.quorum.fetch.timeout.ms=",
    "kraftsim run demo --html mi": "run demo --html mine.json",
    "kraftsim list kafka-b": "list kafka-bugs",
    "kraftsim engine inst": "engine install",
}
SHELLS = {
    "bash": (["--norc", "-i"], "source <(kraftsim completion bash)"),
    "zsh": (["-f", "-i"], "bindkey -e; autoload compinit; compinit -u -D; source <(kraftsim completion zsh)"),
}


@pytest.fixture
def options(tmp_path):
    (tmp_path / "mine.json").touch()
    path = f"{Path(BIN).resolve().parent}{os.pathsep}{os.environ['PATH']}"
    return {"cwd": tmp_path, "env": {"PATH": path, "HOME": str(tmp_path), "TERM": "xterm"}}


def shell_path(shell):
    return shutil.which(shell) or pytest.skip(f"{shell} is not installed")


def read_result(terminal):
    text = ""
    while not (found := re.search(r"RESULT:([^\r\n%]*):END", text)):
        assert select.select([terminal], [], [], 60)[0], text
        text += os.read(terminal, 4096).decode(errors="replace")
    return found[1]


@pytest.mark.parametrize("shell", ["bash", pytest.param("zsh", marks=pytest.mark.long)])
def test_tab_completes_a_line(shell, options):
    arguments, setup = SHELLS[shell]
    terminal, other_end = pty.openpty()
    streams = {"stdin": other_end, "stdout": other_end, "stderr": other_end}
    with subprocess.Popen([shell_path(shell), *arguments], start_new_session=True, **streams, **options) as process:
        try:
            os.write(terminal, f"{setup}; show() {{ shift; printf 'RESULT:%s:END\\n' \"$*\"; }}; show\n".encode())
            read_result(terminal)
            for typed, expected in CASES.items():
                os.write(terminal, f"{typed}\t\x01show \n".encode())  # Ctrl-A moves to the start of the line
                assert read_result(terminal) == expected
        finally:
            process.kill()
            os.close(terminal)
            os.close(other_end)


@pytest.mark.long
def test_fish_completes_a_line(options):
    for typed, expected in CASES.items():
        script = f"kraftsim completion fish | source; complete -C '{typed}'"
        done = subprocess.run([shell_path("fish"), "-c", script], capture_output=True, text=True, **options)
        assert [line.split("\t")[0] for line in done.stdout.splitlines()] == expected.split()[-1:], done.stderr


def test_every_command_and_option_is_a_candidate():
    commands = [
        each
        for group in json.loads(kraftsim("help", "--format", "json").stdout)["groups"]
        for each in group["commands"]
    ]
    assert kraftsim("completion", "--candidates").stdout.split() == sorted(command["name"] for command in commands)
    for command in commands:
        found = kraftsim("completion", "--candidates", "--", command["name"], "--").stdout.split()
        assert found == sorted(option["name"] for option in command["options"])


def test_an_unknown_shell_is_refused():
    done = kraftsim("completion", "csh")
    assert (done.returncode, done.stdout) == (2, "") and "bash, zsh and fish" in done.stderr
