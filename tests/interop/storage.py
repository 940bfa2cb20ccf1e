#!/usr/bin/env python3
"""`kraftsim storage` beside Kafka 4.1.1's own StorageTool: the same settings and options make the same files.

Each case is a node's settings and some commands, one after the other. Both tools must succeed or fail alike, print the
same on standard output, and leave the same files, but for times and for the ids that they draw. At the end a real
controller starts on a directory that ours formatted.
"""
from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from kafka import Kafka, eventually, port
from kafka_reads_ours import KRAFTSIM, dumps_are_equal

CONTROLLER = f"""process.roles=controller
node.id=1
listeners=CONTROLLER://127.0.0.1:{port(1)}
controller.listener.names=CONTROLLER
"""
STATIC = CONTROLLER + f"controller.quorum.voters=1@127.0.0.1:{port(1)}\n"
DYNAMIC = CONTROLLER + f"controller.quorum.bootstrap.servers=127.0.0.1:{port(1)}\n"
BROKER = f"""process.roles=broker
node.id=4
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:{port(1)}
metadata.log.dir=DISK/metadata
"""
BOTH = DYNAMIC.replace("=controller\n", "=broker,controller\n").replace("listeners=C", "listeners=PLAINTEXT://:9092,C")
FORMAT = "format -t 5L6g3nShT-eMCtK--X86sw"
THREE = ",".join(f"{node}@10.0.0.{node}:9093:{name}AAAAAAAAAAAAAAAAAAAA" for node, name in ((1, "QA"), (2, "Qg"), (3, "Qw")))
CASES = {
    "one controller": (DYNAMIC, [f"{FORMAT} --standalone", "info", f"{FORMAT} --standalone"]),
    "one node for all": (BOTH, [f"{FORMAT} -s -f share.version=1"]),
    "one of three controllers": (DYNAMIC, [f"{FORMAT} --initial-controllers {THREE}"]),
    "a controller more": (DYNAMIC.replace("id=1", "id=4"), [f"{FORMAT} -I {THREE}"]),
    "a controller that joins": (DYNAMIC, [f"{FORMAT} --no-initial-controllers"]),
    "nobody is named": (DYNAMIC, ["info", FORMAT, f"{FORMAT} -I 1@10.0.0.1:9093", f"{FORMAT} -s -N"]),
    "configured voters": (STATIC, [f"{FORMAT} --standalone", f"{FORMAT} -f kraft.version=1", FORMAT, f"{FORMAT} -g"]),
    "an older release": (STATIC, [f"{FORMAT} -r 4.9", f"{FORMAT} -r 3.9.1"]),
    "a very old one": (STATIC, [f"{FORMAT} -r 3.2", f"{FORMAT} -r 3.3", "info"]),
    "features": (STATIC, [f"{FORMAT} -f group.version=2", f"{FORMAT} -f groups=1", f"{FORMAT} -f group.version",
                          f"{FORMAT} -r 4.0-IV0 -f eligible.leader.replicas.version=1",
                          f"{FORMAT} -f streams.version=1", f"{FORMAT} -f metadata.version=23 -f transaction.version=1 "
                          "-f group.version=0 -f eligible.leader.replicas.version=1"]),
    "users": (STATIC, [f"{FORMAT} -S SCRAM-SHA-1=[name=a,password=b]", f"{FORMAT} -S SCRAM-SHA-256=[name=a]",
                       f"{FORMAT} -S SCRAM-SHA-256=[name=a,password=b,iterations=4095]",
                       f"{FORMAT} -r 3.4 -S SCRAM-SHA-256=[name=a,password=b]",
                       f'{FORMAT} -S SCRAM-SHA-256=[name=alice,password="secret",salt=c2FsdA==] '
                       "-S SCRAM-SHA-512=[name=alice,password=secret,salt=c2FsdA==,iterations=8192] "
                       "-S SCRAM-SHA-512=[name=bob,saltedpassword=c2VjcmV0,salt=c2FsdA==]"]),
    "features to try out": (STATIC + "unstable.feature.versions.enable=true\n", [FORMAT]),
    "directories of others": (BROKER + "log.dirs=DISK/a,DISK/b,DISK/c", [
        "put a/meta.properties version=1 cluster.id=c node.id=5", "format -t c -g",
        "put a/meta.properties version=0 cluster.id=c broker.id=4 directory.id=QAAAAAAAAAAAAAAAAAAAAA",
        "put b/meta.properties version=1 cluster.id=c node.id=4 directory.id=QAAAAAAAAAAAAAAAAAAAAA", "format -t c -g",
        "put b/meta.properties version=7", "format -t c -g"]),
    "another cluster": (BROKER + "log.dirs=DISK/a", [FORMAT, "format -t other", "format -t other -g"]),
    "a disk more": (BROKER + "log.dirs=DISK/a,DISK/b", [FORMAT, "info"]),
    "no id": (STATIC.replace("node.id=1\n", ""), [FORMAT]),
    "no voter": (STATIC.replace("=1@", "=2@"), [FORMAT]),
    "no listener": (DYNAMIC.replace("listeners=CONTROLLER", "listeners=PLAINTEXT"), [f"{FORMAT} -s"]),
}


def files(folder: Path) -> dict[str, str]:
    """What each says, without times, and with a name for the directory's own id."""
    found = {}
    for path in sorted(folder.rglob("*")):
        if path.suffix == ".checkpoint":
            dumped = subprocess.run([KRAFTSIM, "log", "dump", path], check=True, capture_output=True, text=True).stdout
            dumped = re.sub(r'(CreateTime: |crc: |imestamp"?: ?)\d+', r"\1", dumped.replace(str(folder), ""))
            found[str(path.relative_to(folder))] = dumped
        elif path.is_file():
            lines = [line for line in path.read_text().splitlines() if not line.startswith("#")]
            found[str(path.relative_to(folder))] = "\n".join(sorted(lines))
    return {name: without_ids(text, found) for name, text in found.items()}


def without_ids(text: str, found: dict[str, str]) -> str:
    for directory in re.findall(r"directory.id=(.*)", "\n".join(found.values())):
        text = text.replace(directory, "ID")
    return text


def act(tool, folder: Path, settings: str, commands: list[str]) -> list[tuple]:
    """Of each command: whether it succeeded, what it printed, and what the files are then."""
    disk = folder / "disk"
    disk.mkdir(parents=True)
    config = folder / "server.properties"
    config.write_text(settings.replace("DISK", str(disk)) + ("" if "DISK" in settings else f"log.dirs={disk}/a\n"))
    seen = []
    for command in commands:
        verb, *options = command.split()
        if verb == "put":  # a file that is there already
            file = disk / options[0]
            file.parent.mkdir(exist_ok=True)
            file.write_text("\n".join(options[1:]))
            continue
        done = tool(verb, "-c", config, *options)
        printed = re.sub(r"(directory.id=)[\w-]+", r"\1ID", done.stdout.replace(str(folder), ""))
        seen.append((f"{command}: {'good' if done.returncode == 0 else 'refused'}", sorted(printed.splitlines()), files(disk)))
    return seen


def compare(kafka: Kafka, name: str, settings: str, commands: list[str]) -> bool:
    def theirs(*arguments):
        return kafka.call("kafka.tools.StorageTool", *arguments)

    def ours(*arguments):
        return subprocess.run([KRAFTSIM, "storage", *map(str, arguments)], capture_output=True, text=True)

    folder = kafka.folder / name.replace(" ", "-")
    expected = act(theirs, folder / "theirs", settings, commands)
    found = act(ours, folder / "ours", settings, commands)
    print(f"{'ok' if expected == found else 'NOT OK'}  {name}", flush=True)
    for their, our in zip(expected, found):
        if their != our:
            print(f"    theirs: {their}\n    ours:   {our}")
    return expected == found


def leads(kafka: Kafka) -> bool:
    status = kafka.run("org.apache.kafka.tools.MetadataQuorumCommand", "--bootstrap-controller", f"127.0.0.1:{port(1)}",
                       "describe", "--status")
    return re.search(r"LeaderId:\s+1$", status, re.M) is not None


def main() -> int:
    with tempfile.TemporaryDirectory() as name, Kafka(Path(name), (1,)) as kafka:
        good = all([compare(kafka, case, *what) for case, what in CASES.items()])
        good &= dumps_are_equal(kafka, sorted(kafka.folder.glob("*/ours/**/*.checkpoint")))
        kafka.start(1, kafka.folder / "one-controller/ours/server.properties")
        good &= eventually("Kafka's controller leads on a directory that ours formatted", lambda: leads(kafka))
        if not good:
            kafka.show_logs()
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
