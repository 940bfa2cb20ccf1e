"""Measures with JaCoCo which lines of Kafka's Raft client and controller a swarm executes."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from .engine import WORK, Engine, MeasurementError, maven_jar

JACOCO = "0.8.13"
AREAS = {"raft": "org/apache/kafka/raft", "controller": "org/apache/kafka/controller"}
REPORT = WORK / "coverage.xml"


class Line(NamedTuple):
    area: str
    source: str  # such as "org/apache/kafka/raft/QuorumState.java"
    number: int
    is_covered: bool


def measure(engine: Engine, seeds: str) -> None:
    """Writes REPORT."""
    agent = maven_jar(f"org.jacoco:org.jacoco.agent:{JACOCO}:jar:runtime")
    data = WORK / "coverage.exec"
    data.unlink(missing_ok=True)
    included = ":".join(package.replace("/", ".") + ".*" for package in AREAS.values())
    option = f"-javaagent:{agent}=destfile={data},includes={included}"
    status, _, errors = engine.swarm(seeds, KRAFTSIM_ENGINE_JAVA_OPTIONS=option)
    if status not in (0, 1):
        raise MeasurementError(errors)
    classes = [word for jar in engine.tested_jars for word in ("--classfiles", str(jar))]
    program = maven_jar(f"org.jacoco:org.jacoco.cli:{JACOCO}:jar:nodeps")
    subprocess.run(["java", "-jar", program, "report", data, *classes, "--xml", REPORT, "--quiet"], check=True)


def lines(report: Path = REPORT) -> Iterator[Line]:
    """The lines of both packages and their subpackages, without generated code."""
    for package in ElementTree.parse(report).iterfind("package"):
        name = package.attrib["name"]
        area = next((area for area, root in AREAS.items() if f"{name}/".startswith(f"{root}/")), None)
        if area is None or name.endswith("/generated"):
            continue
        for source in package.iterfind("sourcefile"):
            for line in source.iterfind("line"):
                yield Line(area, f"{name}/{source.attrib['name']}", int(line.attrib["nr"]), line.attrib["ci"] != "0")
