#!/usr/bin/env python3
"""Drops ZooKeeper's response to one ISR change of a real Kafka 3.9.1 cluster, and reports whether the ISR recovers.

A follower restarts, and its leader asks the controller to add it to the ISR. ZooKeeper applies the write, but the
connection breaks before the response. The script then tries a new controller as the workaround. The exit code is 1 if
the ISR did not recover by itself. See tools/real_cluster/README.md for the prerequisites.
"""

from __future__ import annotations

import argparse
import json
import re
import sys
import time
from pathlib import Path

from proxy import Proxy
from real_cluster import BROKERS, SERVERS, Cluster, broker_settings, isolate, port, server_settings

TOPIC = "orders"


def start_broker(cluster: Cluster, broker: int, proxy: Proxy) -> None:
    began = time.time() * 1000
    cluster.start(broker, broker_settings(broker, "zookeeper") + f"zookeeper.connect=127.0.0.1:{proxy.port}\n")
    cluster.wait_for((broker,), r"\[KafkaServer id=\d+\] started", began, 300)


def print_isr(cluster: Cluster, when: str) -> list[int]:
    """Returns the ISR that the brokers report."""
    reported = re.findall(r"Isr: ([\d,]+)", cluster.topics("--describe", "--topic", TOPIC))[0]
    state = cluster.zookeeper_shell("get", f"/brokers/topics/{TOPIC}/partitions/0/state").strip().splitlines()[-1]
    print(f"{when}: the brokers report the ISR {reported}, and ZooKeeper has {json.loads(state)['isr']}")
    return [int(broker) for broker in reported.split(",")]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--folder", type=Path, default=Path("/tmp/kraftsim-lost-isr"), help="for data and logs")
    parser.add_argument("--wait", type=float, default=120, help="seconds for the ISR to recover")
    arguments = parser.parse_args()
    jars = isolate()
    proxy = Proxy(port(900), ("127.0.0.1", port(SERVERS[0])))
    _, leader, follower = BROKERS  # the first broker to start becomes the controller
    with Cluster(arguments.folder, jars) as cluster:
        for server in SERVERS:
            cluster.start(server, server_settings(server))
        for broker in BROKERS:
            start_broker(cluster, broker, proxy)
        cluster.topics("--create", "--topic", TOPIC, "--replica-assignment", f"{leader}:{follower}")
        cluster.stop(follower)
        print_isr(cluster, "while the follower is down")
        proxy.lose("isr")
        start_broker(cluster, follower, proxy)
        if not proxy.lost.wait(60):
            raise RuntimeError("the controller did not write the ISR")
        time.sleep(arguments.wait)
        has_recovered = follower in print_isr(cluster, f"{arguments.wait:g} s after the lost response")
        print(f"the controller logged {len(cluster.lines(BROKERS, 'bad ZK version'))} version conflicts")
        cluster.zookeeper_shell("delete", "/controller")
        time.sleep(15)
        print_isr(cluster, "after a controller election")
    return 0 if has_recovered else 1


if __name__ == "__main__":
    sys.exit(main())
