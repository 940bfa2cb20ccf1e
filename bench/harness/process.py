"""Runs child processes and measures their CPU time and peak memory."""

from __future__ import annotations

import os
import re
import resource
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import IO

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build/bench"
POLL_SECONDS = 0.01
INTERRUPTS = (signal.SIGINT, signal.SIGTERM)
KIB, MIB, GIB = 2**10, 2**20, 2**30


class BenchError(Exception):
    """A failure that is reported with its message and without a traceback."""


@dataclass(frozen=True)
class Usage:
    """The output and the cost of a process. CPU time is user and system time."""

    stdout: str
    cpu_seconds: float
    elapsed_seconds: float
    peak_bytes: int


def require(tool: str, package: str) -> str:
    """Returns the path of a tool."""
    path = shutil.which(tool)
    if path is None:
        raise BenchError(f"'{tool}' is not in PATH; install it (Debian package: {package})")
    return path


def peak_bytes_of(pid: int) -> int:
    """The peak resident memory of a running process, or 0 if it has exited."""
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except OSError:
        return 0
    match = re.search(r"^VmHWM:\s*(\d+) kB", status, re.MULTILINE)
    return int(match[1]) * KIB if match else 0


def failure(command: Sequence[str], code: int, output: str = "") -> BenchError:
    cause = f"signal {-code}" if code < 0 else f"exit code {code}"
    return BenchError("\n".join([f"{cause} from {shlex.join(command)}", *output.splitlines()[-15:]]))


@contextmanager
def spawn(
    command: Sequence[str], env: Mapping[str, str] | None, stdout: IO[bytes], stderr: IO[bytes]
) -> Iterator[subprocess.Popen[bytes]]:
    """Kills the child when the block ends. Interrupts are deferred during its start, when it could not be killed."""
    unblock = partial(signal.pthread_sigmask, signal.SIG_SETMASK, signal.pthread_sigmask(signal.SIG_BLOCK, INTERRUPTS))
    with ExitStack() as cleanup:
        try:
            child = subprocess.Popen(
                command, cwd=ROOT, env=env, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr, preexec_fn=unblock
            )
            cleanup.callback(child.wait)
            cleanup.callback(child.kill)
        finally:
            unblock()
        yield child


def measure(command: Sequence[str], accept: Collection[int] = (0,), env: Mapping[str, str] | None = None) -> Usage:
    """Runs a command in the repository's root. An exit code that `accept` does not contain is an error."""
    with tempfile.TemporaryFile() as stdout, tempfile.TemporaryFile() as stderr:
        start = time.monotonic()
        sampled_peak = 0
        with spawn(command, env, stdout, stderr) as child:
            while not (ended := os.wait4(child.pid, os.WNOHANG))[0]:
                sampled_peak = max(sampled_peak, peak_bytes_of(child.pid))
                time.sleep(POLL_SECONDS)
            _, status, used = ended
            child.returncode = os.waitstatus_to_exitcode(status)
        elapsed = time.monotonic() - start
        stdout.seek(0)
        stderr.seek(0)
        output = stdout.read().decode(errors="replace")
        if child.returncode not in accept:
            raise failure(command, child.returncode, stderr.read().decode(errors="replace") or output)
    # A child inherits ru_maxrss from its parent, so the figure is the child's own only if it exceeds the parent's.
    is_exact = used.ru_maxrss > resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    peak = used.ru_maxrss * KIB if is_exact or not sampled_peak else sampled_peak
    return Usage(output, used.ru_utime + used.ru_stime, elapsed, peak)


def run_visibly(command: Sequence[str]) -> None:
    """Runs a command in the repository's root without capturing its output."""
    code = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL).returncode
    if code != 0:
        raise failure(command, code)
