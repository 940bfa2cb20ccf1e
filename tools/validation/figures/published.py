"""Published times of Kafka's controllers, and the same simulated.

How long a controller needs was published when Kafka 1.1 made the ZooKeeper-mode controller asynchronous, by LinkedIn of
a cluster of 275,000 partitions, and by Confluent of 2,000,000 under both coordinations. Clusters and machines are known
in part only. One profile of costs serves all rows, the default one, and one set of disks and network, the scenario's:
such that a clean stop comes out with one request in flight. Three rows have set costs of Kafka 1.0
(sim/model/zookeeper/service_costs.cpp says which) and are marked so. A number is held to a factor of 1.5, the ratios to 2.

The old controller dies among fifty brokers, not among the five of the tests: of these it is not said how the controller
went, and here the partitions of the dead one must count for little.
"""
from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path

import numpy as np

from . import plots
from .judge import Judge
from .simulate import sweep, sweeps

NAME = "published"
SEEDS = 3
FACTOR = 1.5
RATIO_FACTOR = 2
NOTE = """   Absolute times of the clusters of 2,000,000 partitions say little: brokers, replicas and machines are not published.
   KAFKA-6082 has 7.4 s from another machine for the same failover as its 14.9 s."""

SESSION = {"zookeeper.session.timeout.ms": 6_000, "controller.socket.timeout.ms": 600_000}
SEQUENTIAL = {"controller.sequential": 1}
CONTROLLER_DIES = {"/faults": [{"at": "5s", "crash": {"node": "active_controller"}}], "/cluster/brokers/count": 50}
# What was published of a clean stop ends with the controller's consent.
CONSENT = {"broker.close_log": "0ms", "broker.stop": "0ms", "broker.exit": "0ms"}


def topics(*kinds: tuple[int, int, int]) -> dict:
    return {"/cluster/topics": [{"count": count, "partitions": partitions, "replication": replication}
                                for count, partitions, replication in kinds]}


@dataclass(frozen=True)
class Row:
    what: str
    source: str
    seconds: float
    config: dict = field(default_factory=dict)
    settings: dict = field(default_factory=dict)
    service: dict = field(default_factory=dict)
    calibrated: bool = False


RAO, ASYNC, IN_FLIGHT, FENCED, LINKEDIN = "Rao 2018", "KAFKA-5642", "KAFKA-5894", "KAFKA-6082", "linkedin/kafka#373"
ROWS = [
    Row("clean stop, Kafka 1.0", RAO, 390, SEQUENTIAL, calibrated=True),
    Row("clean stop, Kafka 1.0 without its log", RAO, 30, SEQUENTIAL, service={"controller.log_partition": "0ms"},
        calibrated=True),
    Row("clean stop, Kafka 1.1", RAO, 3),
    Row("clean stop, 1 request in flight", IN_FLIGHT, 9.73, {"zookeeper.max.in.flight.requests": 1}, calibrated=True),
    Row("clean stop, 2 requests in flight", IN_FLIGHT, 6.18, {"zookeeper.max.in.flight.requests": 2}),
    Row("failover, 100,000 partitions, Kafka 1.0", RAO, 28, SEQUENTIAL, CONTROLLER_DIES | topics((2_000, 50, 1))),
    Row("failover, 100,000 partitions, Kafka 1.1", RAO, 14, {}, CONTROLLER_DIES | topics((2_000, 50, 1))),
    Row("failover, 100,000 topics, synchronous", ASYNC, 63, SEQUENTIAL, CONTROLLER_DIES | topics((100_000, 1, 1))),
    Row("failover, 100,000 topics, asynchronous", ASYNC, 17, {}, CONTROLLER_DIES | topics((100_000, 1, 1))),
    Row("failover, 140,000 partitions", FENCED, 14.9, {},
        CONTROLLER_DIES | topics((2_000, 50, 1), (10_000, 1, 1), (10_000, 3, 2))),
    Row("failover, 275,000 partitions", LINKEDIN, 64.8, {}, CONTROLLER_DIES | topics((11_000, 25, 3))),
]
GROWTH = (20_000, 200_000, 2_000_000)  # partitions
CALIBRATED = json.loads((Path(__file__).parents[3] / "scenarios/kafka_published.json").read_text())
LARGE = {"/duration": "25m", "/cluster/zookeeper/config": {"initLimit": 60},  # or no server could lead so many
         "/network": CALIBRATED["network"], "/disk": CALIBRATED["disk"],
         "/workload": [{"clients": {"producers": 1, "acks": "1", "partitions": 100}}]}


def run(judge: Judge, seeds: int, jobs: int) -> dict[str, tuple[float, float]]:
    """Seconds by row: theirs, ours."""
    pairs = {}
    for row in ROWS:
        found = sweep("kafka_published", min(seeds, SEEDS), jobs, {
            **row.settings, "/duration": "20m", "/cluster/brokers/config": SESSION | row.config,
            "/cluster/brokers/service": CONSENT | row.service})
        stops = not row.settings
        ours = found.last_ms("shutdown") if stops else found.last_ms("active") - found.last_ms("elected")
        pairs[row.what] = row.seconds, float(np.median(ours)) / 1e3
        mark = ", calibrated" if row.calibrated else ""
        _judge(judge, f"{row.what} ({row.source}{mark}), s", *pairs[row.what], FACTOR)
    if not judge.reduced:
        _large(judge, jobs)
    return pairs


def _large(judge: Judge, jobs: int) -> None:
    """Two million partitions take minutes of CPU, so that only a whole run has them."""
    def two_million(coordination: str, fault: dict, metric: str) -> float:
        found = sweep("../bench/two_million_partitions", 1, jobs, {
            **LARGE, "/coordination": coordination, "/faults": [{"at": "10s", **fault}],
            "/cluster/brokers/service": CONSENT})
        return float(found.last_ms(metric)[0]) / 1e3

    # In a ZooKeeper-mode cluster the controller is a broker, and what is felt of its end is felt by producers.
    felt = "unavailable_writing_longest"
    for what, ratio, zookeeper, kraft in (
            ("clean stop", 135 / 32, two_million("zookeeper", {"stop": {"node": "broker:1"}}, "shutdown"),
             two_million("kraft", {"stop": {"node": "broker:1"}}, "shutdown")),
            ("a broker is killed", 503 / 37, two_million("zookeeper", {"crash": {"node": "active_controller"}}, felt),
             two_million("kraft", {"crash": {"node": "broker:1"}}, felt))):
        _judge(judge, f"2,000,000 partitions, {what}: {zookeeper:.0f} s with ZooKeeper by {kraft:.0f} s", ratio,
               zookeeper / kraft, RATIO_FACTOR)
    times = []
    for partitions in GROWTH:
        found = sweep("kafka_published", 1, jobs, {
            **CONTROLLER_DIES, **topics((partitions // 100, 100, 3)), "/duration": "30m",
            "/cluster/zookeeper/config": {"initLimit": 60}})
        times.append(float((found.last_ms("active") - found.last_ms("elected"))[0]) / 1e3)
    judge.fact(NAME, f"failover at {' / '.join(f'{count:,}' for count in GROWTH)} partitions, s", "linear",
               " / ".join(f"{seconds:.1f}" for seconds in times), f"factor {FACTOR:g}", "",
               all(1 / FACTOR < later / (10 * earlier) < FACTOR
                   for earlier, later in zip(times, times[1:], strict=False)))


def _judge(judge: Judge, what: str, theirs: float, ours: float, factor: float) -> None:
    judge.fact(NAME, what, f"{theirs:.1f}", f"{ours:.1f}", f"factor {factor:g}", f"x {ours / theirs:.2f}",
               bool(1 / factor <= ours / theirs <= factor))


def plot(pairs: dict[str, tuple[float, float]], path) -> None:
    figure, (axis,) = plots.panels(1, "Published times of ZooKeeper-mode controllers, and ours")
    theirs, ours = np.array(list(pairs.values())).T
    axis.loglog(theirs, ours, "o", color=plots.COLOURS[0])
    ends = np.array([1, 1_000])
    axis.loglog(ends, ends, color="black", linewidth=0.8)
    for factor in (1 / FACTOR, FACTOR):
        axis.loglog(ends, ends * factor, color="black", linewidth=0.5, linestyle=":")
    axis.set(xlabel="published, s", ylabel="simulated, s", xlim=ends, ylim=ends)
    plots.save(figure, path)
