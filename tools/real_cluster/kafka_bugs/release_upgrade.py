"""Compares the rolling upgrade of the scenario upgrade_rolling with the same upgrade of ordinary Kafka processes.

Both have a dynamic quorum. The finalized levels of metadata.version must be equal, and some seed must have the real
sequence of the leaders' releases. The exit code is 1 if they differ, and 2 if the experiment could not be completed.
It takes about ten minutes, and needs a JDK, Maven, and the scenario's releases in the cache of the Kafka engine.
"""

from __future__ import annotations

import itertools
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from kafka_bugs.reproduce import EXIT_CODES, HERE, INCOMPLETE, experiment_command, jars_of

RELEASES = ("3.9.2", "4.1.1", "4.4.0")
SEEDS = range(1, 9)
KRAFTSIM = os.environ.get("KRAFTSIM_BIN") or str(HERE.parents[2] / "build/release/sim/cli/kraftsim")


class Upgrade(NamedTuple):
    """What an upgrade has done, in order."""

    leaders: list[str]  # the leader's release, whenever it changes
    features: list[tuple[str, int]]  # the FeatureLevelRecords of the log


def changes(values: list[str]) -> list[str]:
    return [value for value, _ in itertools.groupby(values)]


def simulated(seed: int, directory: Path) -> Upgrade:
    """Reads Kafka's log. Each restart of a controller moves it to the next release."""
    log = directory / f"simulated-{seed}.log"
    options = ["--engine", "kafka", "--seed", str(seed), "--set", "/cluster/controllers/kraft_version=1"]
    subprocess.run([KRAFTSIM, "run", "upgrade_rolling", *options, "--kafka-log", log], check=True, capture_output=True)
    starts: dict[str, int] = {}
    leaders: list[str] = []
    features: list[tuple[str, int]] = []
    for node, text in re.findall(r"^ *\S+ controller (\d) (.*)", log.read_text(), re.MULTILINE):
        if "Creating new QuorumController" in text:
            starts[node] = starts.get(node, -1) + 1
        if "Becoming the active controller" in text:
            leaders.append(RELEASES[starts[node]])
        record = re.search(r"FeatureLevelRecord setting (?:feature )?(\S+) to (\S+)", text)
        if record and (feature := (record[1], level_of(record[2]))) not in features:
            features.append(feature)
    return Upgrade(changes(leaders), features)


def level_of(name: str) -> int:
    """Kafka logs a metadata.version by its name."""
    if name.isdigit():
        return int(name)
    source = "org.apache.kafka.server.common.MetadataVersion"
    listing = subprocess.check_output(["javap", "-cp", f"{jars_of(RELEASES[-1])}/*", source], text=True)
    names = re.findall(r"MetadataVersion IBP_(\w+);", listing)
    oldest_level = 7  # of 3.3-IV3, the first constant
    return oldest_level + names.index(re.sub("[.-]", "_", name))


def real(levels: list[int], directory: Path) -> Upgrade:
    rolls = [(release, jars_of(release), str(level)) for release, level in zip(RELEASES[1:], levels, strict=True)]
    command = [*experiment_command("ReleaseUpgrade", RELEASES[0], directory), RELEASES[0], *itertools.chain(*rolls)]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    if not EXIT_CODES.get(done.returncode):
        sys.exit(INCOMPLETE)
    features = [(name, int(level)) for name, level in re.findall(r"^feature (\S+) (\d+)", done.stdout, re.MULTILINE)]
    return Upgrade(changes(re.findall(r"^leader (\S+)", done.stdout, re.MULTILINE)), features)


def main() -> int:
    directory = Path(tempfile.mkdtemp(prefix="release_upgrade_"))
    runs = (simulated(seed, directory) for seed in SEEDS)
    first = next(runs)
    measured = real([level for name, level in first.features if name == "metadata.version"][1:], directory)
    print(f"ordinary processes: {measured}", flush=True)
    for seed, run in zip(SEEDS, itertools.chain([first], runs), strict=True):
        print(f"seed {seed}: {run}", flush=True)
        if run == measured:
            return 0
    return 1


if __name__ == "__main__":
    sys.exit(main())
