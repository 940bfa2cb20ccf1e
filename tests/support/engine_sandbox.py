"""Runs the command with a private cache and the stand-ins of mock_programs.py, below a path that contains a space."""

from __future__ import annotations

import json
import shlex
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

from cli_process import BIN

MOCKS = Path(__file__).with_name("mock_programs.py")
# Two native controllers form a majority without the third, whose mock engine is silent.
SCENARIO = {
    "version": 1,
    "description": "one controller on an external engine",
    "duration": "3s",
    "cluster": {"brokers": {"count": 0}, "nodes": {"controller:3": {"engine": "kafka-raft"}}},
}


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.02)


def is_running(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


class Sandbox:
    def __init__(self, parent: Path) -> None:
        self.root = parent / "with space"
        self.bin = self.root / "jdk/bin"
        self.cache = self.root / "cache"
        self.scenario = self.root / "scenario.json"
        self.bin.mkdir(parents=True)
        self.scenario.write_text(json.dumps(SCENARIO))
        for name in ("engine", "java", "javac", "mvn"):
            (self.bin / name).write_text(
                f'#!/bin/sh\nexec {shlex.join([sys.executable, "-IS", str(MOCKS), name])} "$@"\n'
            )
            (self.bin / name).chmod(0o755)
        self.environment = {"PATH": str(self.bin), "MOCK_DIR": str(self.root), "KRAFTSIM_ENGINE_DIR": str(self.cache)}

    def start(self, *arguments: str | Path, **environment: str) -> subprocess.Popen[str]:
        """In a process group of its own, as a shell starts it."""
        return subprocess.Popen(
            [BIN, *arguments],
            cwd=self.root,
            env=self.environment | environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            process_group=0,
        )

    def run(self, *arguments: str | Path, **environment: str) -> subprocess.CompletedProcess[str]:
        return self.finish(self.start(*arguments, **environment))

    def finish(self, process: subprocess.Popen[str]) -> subprocess.CompletedProcess[str]:
        """Also checks that the command has left no process behind."""
        try:
            out, err = process.communicate(timeout=45)
        finally:
            process.kill()
        wait_until(lambda: not any(is_running(call["pid"]) for call in self.calls()))
        return subprocess.CompletedProcess(process.args, process.returncode, out, err)

    def calls(self, step: str | None = None) -> list[dict]:
        log = self.root / "calls"
        lines = log.read_text().split("\n")[:-1] if log.exists() else []
        return [call for call in map(json.loads, lines) if step in (None, call["step"])]

    def installed(self) -> list[str]:
        listed = json.loads(self.run("engine", "list", "--format", "json").stdout)
        return [entry["release"] for entry in listed["installed"]]
