"""Starts the command as a process, and the scenarios that its tests share."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
SMALL = "scenarios/crash_leader_60s_r3.json"
BOTH = "scenarios/election_leader_stopped_cleanly.json"
GOOD = {"version": 1, "description": "d", "duration": "10s", "cluster": {"brokers": {"count": 0}}}
ENDLESS = GOOD | {"duration": "20000h"}
FAILING = GOOD | {"cluster": {"brokers": {"count": 1}}, "replay": {"seed": "5"},
                  "faults": [{"at": "1s", "pause": {"node": "broker:1", "for": "1s"}},
                             {"at": "2s", "crash": {"node": "coordinator:leader"}}],
                  "expect": [{"metric": "unavailable_controller", "max": {"below": "1500ms"}}]}


def kraftsim(*arguments: str | Path, **environment: str) -> subprocess.CompletedProcess:
    return subprocess.run([BIN, *map(str, arguments)], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          env=os.environ | environment, timeout=300)


def cpu_seconds(pid: int) -> float:
    if sys.platform == "darwin":
        shown = subprocess.run(["ps", "-o", "time=", "-p", str(pid)], capture_output=True, text=True).stdout
        minutes, seconds = (shown or "0:0").split(":")
        return 60 * int(minutes) + float(seconds)
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def interrupt(arguments: list[str], after: float) -> tuple[int, str, str]:
    """Sends Ctrl-C after so many seconds of CPU time, which a busy machine does not shorten."""
    process = subprocess.Popen([BIN, *arguments], cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    while process.poll() is None and cpu_seconds(process.pid) < after:
        time.sleep(0.05)
    process.send_signal(signal.SIGINT)
    out, err = process.communicate(timeout=120)
    return process.returncode, out, err
