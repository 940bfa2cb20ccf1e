#!/usr/bin/python3
"""Measures the CPU time and peak memory of `kraftsim incident` on 1 GB of logs, and compares them with their limits.

The logs repeat a real rolling restart with later times and epochs, so they have far more events than most clusters'.
"""

from __future__ import annotations

import argparse
import datetime
import gzip
import io
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable
from pathlib import Path

ARCHIVE = Path(__file__).resolve().parents[1] / "tests/sim/incident/incidents.tar.xz"
INCIDENT = "4.1.1-combined-roll"
STAMP = re.compile(r"^\[2026-12-27 00:(?=1)", re.MULTILINE)
EPOCH = re.compile(r"(epoch[= ])(1[56])\b")
CPU_SECONDS, MEMORY_MIB = 8, 128


def as_json(text: str) -> str:
    records = (record.partition("] ") for record in text[1:].split("\n["))
    return "".join(json.dumps({"@timestamp": time, "message": message}) + "\n" for time, _, message in records)


def write_logs(folder: Path, size: int, layout: Callable[[str], str], compress: bool) -> None:
    texts: dict[str, str] = {}
    with tarfile.open(ARCHIVE) as archive:
        for member in archive:
            file = archive.extractfile(member)
            if file and member.name.startswith(INCIDENT) and member.name.endswith(".log"):
                texts[member.name] = file.read().decode()
    copies = size // sum(len(layout(text)) for text in texts.values()) + 1
    for name, text in texts.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        output: io.TextIOBase = gzip.open(path, "wt", compresslevel=1) if compress else path.open("w")  # noqa: SIM115
        with output:
            for copy in range(copies):
                hour = datetime.datetime(2026, 1, 1) + datetime.timedelta(hours=copy)
                later = STAMP.sub(f"[{hour:%Y-%m-%d %H}:", text)
                output.write(layout(EPOCH.sub(rf"\g<1>{copy + 1}\2", later)))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--bytes", type=int, default=10**9)
    arguments = parser.parse_args()
    is_within_limits = True
    for name, layout, compress in (("stock layout", str, False), ("gzip", str, True), ("JSON", as_json, False)):
        with tempfile.TemporaryDirectory() as folder:
            write_logs(Path(folder), arguments.bytes, layout, compress)
            child = subprocess.Popen([arguments.program, "incident", folder, "--quiet"], stdout=subprocess.DEVNULL)
            _, status, usage = os.wait4(child.pid, 0)
        seconds, mebibytes = usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024
        print(
            f"{name}: {seconds:.1f} CPU seconds, {mebibytes:.0f} MiB, exit code {os.waitstatus_to_exitcode(status)}",
            flush=True,
        )
        is_within_limits &= status == 0 and seconds < CPU_SECONDS and mebibytes < MEMORY_MIB
    return 0 if is_within_limits else 1


if __name__ == "__main__":
    sys.exit(main())
