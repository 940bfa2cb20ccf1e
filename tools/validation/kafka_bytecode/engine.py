"""Locates an installed engine, fetches the Java tools, and runs swarms for the measurements."""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
WORK = ROOT / "build/kafka_bytecode"


class MeasurementError(Exception):
    """The measurement cannot be completed."""


@dataclass(frozen=True)
class Engine:
    """A kraftsim program and one release in its cache."""

    program: Path
    cache: Path
    release: str
    name: str  # the value of --engine

    @property
    def directory(self) -> Path:
        return self.cache / f"engine-{self.release}"

    @property
    def jars(self) -> list[Path]:
        return sorted((self.directory / "jars").glob("*.jar"))

    @property
    def tested_jars(self) -> list[Path]:
        return [self.directory / f"jars/kafka-{module}-{self.release}.jar" for module in ("raft", "metadata")]

    @property
    def host(self) -> Path:
        """The host that `install` has used last."""
        hosts = (classes.parent for classes in self.directory.glob("host-*/classes"))
        return max(hosts, key=lambda host: host.stat().st_mtime)

    def call(self, *arguments: object, **environment: str) -> subprocess.CompletedProcess[str]:
        variables = {**os.environ, "KRAFTSIM_ENGINE_DIR": str(self.cache), **environment}
        command = [str(self.program), *map(str, arguments)]
        return subprocess.run(command, env=variables, capture_output=True, text=True, check=False)

    def install(self) -> None:
        if (done := self.call("engine", "install", self.release)).returncode != 0:
            raise MeasurementError(done.stderr)

    def swarm(
        self, seeds: str, *options: object, out: Path = WORK, **environment: str
    ) -> tuple[int, dict[str, Any], str]:
        """The exit code, the JSON result, which is empty if the engine did not start, and the error output."""
        fixed = ("--engine", self.name, "--kafka", self.release, "--allow-known-bugs", "--no-shrink", "--quiet")
        output = ("--format", "json", "--out", out / "failures")
        done = self.call("swarm", "--seeds", seeds, *fixed, *output, *options, **environment)
        return done.returncode, json.loads(done.stdout or "{}"), done.stderr

    def swarm_with(self, directory: Path, seeds: str) -> tuple[int, dict[str, Any], str]:
        """Runs a swarm whose JVM finds the classes in `directory` before Kafka's own, and saves failures there."""
        jars = (jar for jar in self.jars if not re.match("log4j-(?!api-)", jar.name))  # as kraftsim selects them
        class_path = os.pathsep.join(map(str, [directory, self.host / "classes", *jars]))
        java = ["java", f"@{self.host}/source/jvm.options", "-cp", class_path, "org.kraftsim.engine.Main"]
        directory.mkdir(parents=True, exist_ok=True)
        launcher = directory / "launch"
        launcher.write_text(f"#!/bin/sh\nexec {shlex.join(java)}\n")
        launcher.chmod(0o755)
        variables = {"KRAFTSIM_ENGINE_COMMAND": str(launcher), "KRAFTSIM_ENGINE_TIMEOUT": "30"}
        return self.swarm(seeds, "--jobs", 1, "--fail-fast", out=directory, **variables)

    def control(self, directory: Path, seeds: str) -> dict[str, Any]:
        """The result of `swarm_with` for a directory without classes. The swarm must pass."""
        status, result, errors = self.swarm_with(directory, seeds)
        if status != 0:
            reason = f"see {directory / 'failures'}" if status == 1 else errors.strip()
            raise MeasurementError(f"expected seeds {seeds} to pass without a mutant, got exit code {status}: {reason}")
        return result


def first_failure(result: dict[str, Any]) -> dict[str, Any]:
    """The first failure of a failed swarm that is not a known bug."""
    failures: list[dict[str, Any]] = [each for each in result.get("failures", []) if not each["known_bug"]]
    if not failures:
        raise MeasurementError("expected the failed swarm to report a failure other than a known bug, got none")
    return failures[0]


def add_engine_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--kafka", default="4.4.0", metavar="RELEASE", help="default: %(default)s")
    parser.add_argument("--program", type=Path, default=ROOT / "build/release/sim/cli/kraftsim")
    cache = os.environ.get("KRAFTSIM_ENGINE_DIR") or ROOT / "build/engines"
    parser.add_argument("--cache", type=Path, default=cache, help="the engine cache of that program")


def engine_of(arguments: argparse.Namespace, name: str = "kafka") -> Engine:
    engine = Engine(arguments.program.resolve(), arguments.cache.resolve(), arguments.kafka, name)
    engine.install()
    return engine


def maven_jar(coordinates: str) -> Path:
    """Fetches group:artifact:version[:jar:classifier] once."""
    directory = WORK / "tools" / coordinates.replace(":", "_")
    if not any(directory.glob("*.jar")):
        options = (f"-Dartifact={coordinates}", f"-DoutputDirectory={directory}")
        command = ["mvn", "--quiet", "--batch-mode", "--strict-checksums", "dependency:copy", *options]
        subprocess.run(command, check=True)
    return next(directory.glob("*.jar"))
