"""Times log recovery, replica catch-up and rolling restarts on a real Kafka cluster under load.

Needs what tools/real_cluster/README.md lists, 10 GB of disk and an otherwise idle machine. A trial takes
about four minutes, and the output file is rewritten after each. The cluster is unreachable from outside its namespaces.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from kafka_harness.network import Network
from kafka_harness.node import kafka_jars
from kafka_harness.sandbox import enter_sandbox
from loaded_cluster import HERE, JVM_OPTIONS, LINK_RATE, PARTITIONS, PRODUCE_RATE, SETTINGS, Cluster, Event
from trial_steps import run_baseline, run_trial

RELEASE = "4.3.1"
METHOD = (
    "One controller and three brokers on one machine, each broker behind a link limited with tc tbf (MTU 9000). One "
    "topic with replication factor 3 and a steady acks=all producer (4,000-byte records, 16 KiB batches, "
    "linger.ms=40). Each trial uses a new cluster. At each size, broker 3 is stopped and restarted with an empty disk,"
    " then killed with SIGKILL and restarted once it is fenced, with its log still in the page cache. Two rolling "
    "restarts follow: one waits for zero under-replicated partitions, the other only for the port. Preferred leaders "
    "are restored and dirty pages written back before each step. Start-up times count from exec, ISR expansions and "
    "catch-up from unfencing. Times are those of the metadata records and of LogManager's log lines. The baseline "
    "restarts are on one more cluster, with 1 MB of data and no producer."
)


def disk_bandwidth() -> Event:
    """Sequential bandwidth of the disk that holds the logs, in bytes per second, bypassing the page cache."""
    block, count = 4_194_304, 250
    with tempfile.NamedTemporaryFile() as file:
        directions = {
            "write": ["if=/dev/zero", f"of={file.name}", "oflag=direct", "conv=fsync"],
            "read": [f"if={file.name}", "of=/dev/null", "iflag=direct"],
        }
        result = {}
        for direction, operands in directions.items():
            began = time.monotonic()
            subprocess.check_call(["dd", f"bs={block}", f"count={count}", "status=none", *operands])
            result[f"disk_{direction}_bytes_per_s"] = round(block * count / (time.monotonic() - began))
    return result


def hardware() -> Event:
    return {
        "cpu": next(iter(re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())), "unknown"),
        "cores": os.cpu_count(),
        "memory_bytes": os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"),
        "java": subprocess.check_output(["java", "--version"], text=True).splitlines()[0],
        "jvm_options": JVM_OPTIONS,
    } | disk_bandwidth()


@contextmanager
def new_cluster(network: Network, jars: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="recovery_trial_") as directory:
        with closing(Cluster(network, jars, Path(directory))) as cluster:
            yield cluster


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trials", type=int, default=5, help="default: %(default)s")
    parser.add_argument("--output", type=Path, default=HERE.parents[2] / "data/kafka_recovery.json")
    arguments = parser.parse_args()
    jars = kafka_jars(RELEASE)
    enter_sandbox()
    network = Network(hosts=4, mtu=9000)
    trials: list[Event] = []
    document = {
        "software": f"Apache Kafka {RELEASE}",
        "method": METHOD,
        "hardware": hardware(),
        "partitions": PARTITIONS,
        "produce_bytes_per_s": PRODUCE_RATE,
        "link_bytes_per_s": LINK_RATE,
        "settings": SETTINGS,
        "trials": trials,
    }
    while len(trials) < arguments.trials:
        with new_cluster(network, jars) as cluster:
            trials.append(run_trial(cluster))
        arguments.output.write_text(json.dumps(document, indent=1) + "\n")
        print(f"trial {len(trials)} of {arguments.trials} written", flush=True)
    with new_cluster(network, jars) as cluster:
        document["baseline"] = run_baseline(cluster, arguments.trials)
    arguments.output.write_text(json.dumps(document, indent=1) + "\n")


if __name__ == "__main__":
    main()
