"""Logs of real Kafka and ZooKeeper processes with known faults, and the means to rewrite and read them.

Each trial has one folder per node and truth.json, whose faults and leaders were recorded without the logs.
"""

import datetime
import json
import re
import subprocess
import tarfile

from scenario_cli import BIN, ROOT

ARCHIVE = ROOT / "tests/sim/ops/incident/incidents.tar.xz"
RECORD = re.compile(r"\[(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3})\] ([A-Z]+) (.*?)(?: \(([\w.$]+)\))?")
OVERLAPPING = "4.4.0-dedicated-overlapping"  # a failover hides one of its faults, so it has a test of its own
GRAY_ARCHIVE = ROOT / "tests/sim/ops/incident/gray_failures.tar.xz"  # also has repairs


def names_in(path):
    with tarfile.open(path) as archive:
        return sorted({name.split("/")[0] for name in archive.getnames()} - {OVERLAPPING})


NAMES, GRAY_NAMES = names_in(ARCHIVE), names_in(GRAY_ARCHIVE)


def extract(folder, source=ARCHIVE):
    with tarfile.open(source) as archive:
        for member in archive:
            if member.isfile():
                path = folder / member.name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(archive.extractfile(member).read())
    return folder


def command(*arguments, **options):
    return subprocess.run(
        [BIN, "incident", *map(str, arguments)], capture_output=True, text=True, timeout=300, **options
    )


def read(*arguments):
    done = command(*arguments, "--format", "json")
    assert done.returncode in (0, 4), done.stderr
    result = json.loads(done.stdout)
    assert (done.returncode == 4) == (result["finding"] in ("inconclusive", "inconsistent"))
    assert result["verdict"] == ("inconclusive" if done.returncode == 4 else "passed")
    return result


def printable_text(draw):
    """A message that kraftsim does not know, of words that it prints."""
    return " ".join(draw.sample(["audit", "bucket", "chain", "delta", "engine", "filter", "image", "monitor"], 4))


def moment(text):
    return datetime.datetime.fromisoformat(text)


def records(node):
    """(time, level, message, logger, further lines) of all of a node's logs, in order of time."""
    found = []
    for path in sorted(node.glob("*.log")):
        for line in path.read_text().splitlines():
            if match := RECORD.fullmatch(line):
                found.append((moment(match[1]), match[2], match[3], match[4] or "root", []))
            else:
                found[-1][4].append(line)
    return sorted(found, key=lambda record: record[0])


def stamp(time):
    return f"{time:%Y-%m-%d %H:%M:%S},{time.microsecond // 1000:03}"


def stock(time, level, message, logger, more):
    return [f"[{stamp(time)}] {level} {message} ({logger})", *more]


def nodes(incident):
    return [node for node in sorted(incident.iterdir()) if node.is_dir()]


def rewrite(incident, target, lines_of):
    """Writes one file per node, with `lines_of(node name, record)` for each record."""
    for node in nodes(incident):
        (target / node.name).mkdir(parents=True)
        lines = [line for record in records(node) for line in lines_of(node.name, record)]
        (target / node.name / "server.log").write_text("".join(line + "\n" for line in lines))
    return target


def conclusions(result):
    faults = [(fault["type"], fault["node_id"], fault["wipe"]) for fault in result["faults"]]
    return faults, [(each["epoch"], each["node_id"]) for each in result["leaders"] + result["ensemble_leaders"]]
