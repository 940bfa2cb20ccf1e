"""Stand-ins for an engine, `java` and `mvn`, selected by the first argument. engine_sandbox.py installs them.

Each call is appended to $MOCK_DIR/calls. $MOCK_FAULT is "<step>:<fault>", and a step is `fetch`, `build`, `hello`, or
`runN` for the first Start of the Nth run that the process serves.
"""

import json
import os
import re
import signal
import struct
import subprocess
import sys
import time
from pathlib import Path

STATE = Path(os.environ["MOCK_DIR"])
MODULES = ("kafka-clients", "kafka-metadata", "kafka-raft", "kafka-server-common")
NEVER = 2**63 - 1


def note(step, **details):
    with open(STATE / "calls", "a") as calls:
        calls.write(json.dumps({"step": step, "pid": os.getpid()} | details) + "\n")


def misbehave(step):
    """Returns the name of a fault that the caller has to act on."""
    at, _, fault = os.environ.get("MOCK_FAULT", "").partition(":")
    if at != step:
        return None
    if fault == "exit":
        print("noise\n" * 30_000 + "the last words", file=sys.stderr)
        sys.exit(7)
    if fault == "out-of-memory":
        print("Terminating due to java.lang.OutOfMemoryError: Java heap space", file=sys.stderr)
        sys.exit(3)
    if fault == "crash":
        os.kill(os.getpid(), signal.SIGKILL)
    if fault in ("hang", "orphan"):
        note("descendant", pid=subprocess.Popen([sys.executable, "-c", "import time; time.sleep(600)"]).pid)
        if fault == "orphan":
            sys.exit(7)
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        note("hang")
        time.sleep(600)
    if fault == "slow":
        time.sleep(0.7)
    if fault == "text":
        os.write(1, b"Picked up an agent\n")
    if fault == "binary":
        os.write(1, (b"\x7f" * 200 + b"\n") * 10)
    return fault


def sized(data):
    return struct.pack(">i", len(data)) + data


def effect(kind, body):
    return bytes([kind]) + sized(body)


def engine(release):
    """Its nodes stay unattached and send nothing."""
    note("engine", release=release, group=os.getpgrp(), environment=sorted(os.environ))
    runs, is_started = 0, False
    while length := sys.stdin.buffer.read(4):
        operation = sys.stdin.buffer.read(struct.unpack(">i", length)[0])[0]
        response, fault = effect(13, struct.pack(">qq??", -1, NEVER, False, False)), None
        if operation == 1:
            runs, is_started, fault = runs + 1, False, misbehave("hello")
            apis = [struct.pack(">hhh", key, 0, 20) for key in range(100)]
            version = struct.pack(">h", 99 if fault == "version" else 1)
            response = effect(1, version + sized(release.encode()) + struct.pack(">i", len(apis)) + b"".join(apis))
        elif operation == 2:
            fault, is_started = None if is_started else misbehave(f"run{runs}"), True
            response = effect(11, struct.pack(">bii", 0, 0, -1)) + response
        if fault == "large":
            response = effect(15, b"\3" + sized(b"mock") + sized(b"x" * 1_000_000)) + response
        sys.stdout.buffer.write(sized(b"\1\2" if fault == "cut" else response) * (2 if fault == "twice" else 1))
        sys.stdout.buffer.flush()


def java(*arguments):
    if "-version" in arguments:
        version = os.environ.get("MOCK_JAVA_VERSION", "25.0.3")
        print(f"Property settings:\n    java.home = {STATE}/jdk\n    java.version = {version}", file=sys.stderr)
    elif "-cp" in arguments:
        class_path = arguments[arguments.index("-cp") + 1].split(":")
        options = [argument[1:] for argument in arguments if argument.startswith("@")]
        assert all(Path(path).exists() for path in class_path + options), arguments
        note("java", arguments=arguments, jars=class_path[1:])
        engine(next(Path(jar).read_text().split()[0] for jar in class_path if "kafka-raft-" in jar))
    else:
        script, sources, classes, *jars = (argument for argument in arguments if not argument.startswith("-"))
        assert "class Build" in Path(script).read_text() and Path(sources, "src").is_dir()
        note("build", jars=jars)
        misbehave("build")
        Path(classes, "Main.class").touch()


def mvn(*arguments):
    project = Path(arguments[arguments.index("--file") + 1])
    pattern = r"(kafka-metadata|kafka_2.13)</artifactId>\s*<version>(.*?)<"
    requested, release = re.search(pattern, project.read_text()).groups()
    note("fetch", release=release)
    jars = project.parent / "jars"
    jars.mkdir()
    for module in (*MODULES, requested, "slf4j-api"):
        (jars / f"{module}-{release}.jar").write_text(release)
    fault = misbehave("fetch")
    if fault == "checksum" and "--strict-checksums" in arguments:
        print("[ERROR] Could not transfer artifact: Checksum validation failed")
        sys.exit(1)
    if fault == "unresolved" or (fault == "cached_miss" and "--update-snapshots" not in arguments):
        print("[INFO] Scanning\n[ERROR] Could not resolve dependencies\n[ERROR] Re-run Maven using the -X switch")
        sys.exit(1)


if __name__ == "__main__":
    {"engine": engine, "java": java, "mvn": mvn}[sys.argv[1]](*sys.argv[2:])
