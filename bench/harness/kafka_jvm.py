"""Fetches, instruments and runs Kafka's RaftEventSimulationTest. Kafka's code is only ever written to build/."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import subprocess
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from .output import progress
from .process import ROOT, WORK, BenchError, failure, measure, peak_bytes_of, require
from .workloads import Sample

POM = ROOT / "bench/kafka_simulation/pom.xml"
DRIVER = ROOT / "bench/kafka_simulation/SimulationDriver.java"
TEST_SOURCE = "org/apache/kafka/raft/RaftEventSimulationTest.java"
FOLDER = WORK / "kafka"
CLASS_PATH = f"{FOLDER}/classes{os.pathsep}{FOLDER}/jars/*"
JDK_PACKAGE = "default-jdk-headless, 17 or later"
JVM_OPTIONS = ("-Xmx2g", "-XX:+UseSerialGC")  # a parallel collector would add CPU time


def release() -> str:
    return POM.read_text().partition("<kafka.version>")[2].partition("<")[0]


def instrument(source: str) -> str:
    """Makes the test's members accessible to the driver, and reports each event of its scheduler."""
    dispatch = "event.execute(this);"
    if (count := source.count(dispatch)) != 1:
        raise BenchError(f"expected '{dispatch}' once in {TEST_SOURCE}, found it {count} times")
    source = source.replace(dispatch, f"SimulationDriver.onEvent(delayMs); {dispatch}")
    return re.sub(r"^( +)private ", r"\1", source, flags=re.MULTILINE)


def build() -> None:
    """Does nothing if the previous build had the same inputs."""
    inputs = hashlib.sha256(b"".join(path.read_bytes() for path in (POM, DRIVER, Path(__file__)))).hexdigest()
    marker = FOLDER / f"built-{inputs[:12]}"
    if marker.exists():
        return
    javac, maven = require("javac", JDK_PACKAGE), require("mvn", "maven")
    shutil.rmtree(FOLDER, ignore_errors=True)
    progress(f"fetching the tests of Kafka {release()} with Maven")
    jars = FOLDER / "jars"
    measure([maven, "-q", "-B", "-f", str(POM), "dependency:copy-dependencies", f"-DoutputDirectory={jars}"])
    sources = jars / f"kafka-raft-{release()}-test-sources.jar"
    test = FOLDER / Path(TEST_SOURCE).name
    with zipfile.ZipFile(sources) as archive:
        test.write_text(instrument(archive.read(TEST_SOURCE).decode()))
    sources.unlink()  # javac would compile other tests from it
    progress("compiling Kafka's simulation")
    measure([javac, "-proc:none", "-nowarn", "-cp", CLASS_PATH, "-d", f"{FOLDER}/classes", str(test), str(DRIVER)])
    marker.touch()


class Simulation:
    """One JVM serves all measurements, so that they do not include class loading and JIT compilation."""

    def __init__(self, jvm: subprocess.Popen[str], log: Path) -> None:
        self.jvm = jvm
        self.log = log

    def failovers(self, count: int, observers: int) -> Sample:
        return self.request(f"failovers {count} {observers}", runs=count)

    def idle(self, seconds: int) -> Sample:
        return self.request(f"idle {seconds * 1000}", runs=1)

    def request(self, line: str, runs: int) -> Sample:
        assert self.jvm.stdin and self.jvm.stdout
        with suppress(BrokenPipeError):  # reported below
            os.write(self.jvm.stdin.fileno(), f"{line}\n".encode())
        # The JVM prints some of its own warnings on stdout.
        response = next((text for text in self.jvm.stdout if text.startswith("{")), None)
        if response is None:
            raise failure(["java", DRIVER.stem], self.jvm.wait(), self.log.read_text(errors="replace"))
        cost = json.loads(response)
        if cost["cpu_ms"] == 0:
            raise BenchError(f"'{line}' is too short for the JVM's CPU clock; increase --scale")
        cpu_seconds, simulated_seconds = cost["cpu_ms"] / 1000, cost["simulated_ms"] / 1000
        return Sample(
            runs, cost["events"], cpu_seconds, peak_bytes_of(self.jvm.pid), simulated_seconds=simulated_seconds
        )


@contextmanager
def start() -> Iterator[Simulation]:
    java = require("java", JDK_PACKAGE)
    build()
    command = [java, *JVM_OPTIONS, "-cp", CLASS_PATH, f"org.apache.kafka.raft.{DRIVER.stem}"]
    log = FOLDER / "jvm.log"
    with (
        log.open("w") as stderr,
        subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stderr, text=True) as jvm,
    ):
        try:
            yield Simulation(jvm, log)
        finally:
            jvm.kill()
