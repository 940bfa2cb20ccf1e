"""A real Kafka cluster on a real ZooKeeper ensemble, that ensemble alone, and the same simulated.

Three brokers of Kafka 3.9.1, three servers of ZooKeeper 3.8 and 1,201 partitions on one 2-core machine. What was
measured is in data, trial by trial (kafka_zookeeper.json, zookeeper.json). A number is a median, held to
15 % or to the 95 % interval of the measured one where that is wider.

One profile, loopback-kafka-3.9.1, serves all cases. Its service times come from what the ensemble alone does in a
second, and from the single steps of the controller's log. The trials left 9 to 18 % of the two cores idle, so that
other programs count: with Kafka, what the cluster computes takes a fifth longer; where many writers kept the ensemble
busy, their Python program took a third.
"""
from __future__ import annotations

import json

import numpy as np

from . import plots
from .judge import Judge
from .simulate import ROOT, sweep

NAME = "kafka_zookeeper"
SEEDS = 300
MEDIAN_PERCENT = 15
NEVER_POINTS = 45  # what happened in none of five trials may still happen in so many of a hundred
KAFKA = ROOT / "data/kafka_zookeeper.json"
ALONE = ROOT / "data/zookeeper.json"
FAULTS = {
    "kill_controller": {"crash": {"node": "active_controller"}},
    "pause_broker_4s": {"pause": {"node": "broker:any", "for": "4s"}},
    "pause_broker_9s": {"pause": {"node": "broker:any", "for": "9s"}},
    "controlled_shutdown_1200_partitions": {"stop": {"node": "broker:any"}},
}
CLIENT_GONE = [{"between": ["5s", "11s"], "crash": {"node": "broker:1"}}]
WRITING_S = 10
ENSEMBLE = {
    "leader_killed": {},
    "client_gone_6s": {"/faults": CLIENT_GONE},
    "client_gone_18s": {"/faults": CLIENT_GONE, "/cluster/brokers/config": {"zookeeper.session.timeout.ms": 18_000}},
    "one_writer": {"/faults": [], "/duration": f"{WRITING_S}s"},
    "many_writers": {"/faults": [], "/duration": f"{WRITING_S}s", "/cluster/machines/0/percent": 135,
                     "/workload/0/clients/zookeeper_sessions": 20},
}


def run(judge: Judge, seeds: int, jobs: int) -> dict[str, tuple[np.ndarray, np.ndarray]]:
    pairs = {}
    for case, numbers in json.loads(KAFKA.read_text())["cases"].items():
        found = sweep("kafka_zookeeper_loopback", seeds, jobs,
                      {"/faults": [{"between": ["5s", "11s"], **FAULTS[case]}]})
        for name, trials in numbers.items():
            _judge(judge, pairs, f"{case}: {name}", trials, found.last_ms(name))
    for case, numbers in json.loads(ALONE.read_text())["cases"].items():
        found = sweep("zookeeper_loopback", seeds if "writer" not in case else max(seeds // 30, 2), jobs, ENSEMBLE[case])
        for name, trials in numbers.items():
            ours = found.last("zookeeper_writes") / WRITING_S if name == "creates_per_s" else found.last_ms(name)
            _judge(judge, pairs, f"ensemble, {case}: {name}", trials, ours)
    return pairs


def _judge(judge: Judge, pairs: dict, what: str, trials: list[float], ours: np.ndarray) -> None:
    theirs = np.array(trials, dtype=float)
    if len(theirs) == 0:
        judge.share(NAME, f"{what}, ever", 0, ~np.isnan(ours), NEVER_POINTS)
        return
    ours = ours[~np.isnan(ours)]
    pairs[what] = theirs, ours
    judge.median(NAME, f"{what} (n = {len(theirs)})", theirs, ours, MEDIAN_PERCENT)


def plot(pairs: dict[str, tuple[np.ndarray, np.ndarray]], path) -> None:
    shown = {"kill_controller: elected": "elected", "kill_controller: active": "active",
             "kill_controller: last_broker_told": "last broker told"}
    figure, axes = plots.panels(len(shown), "The controller is killed: how long until another one ...")
    for axis, (name, title) in zip(axes, shown.items(), strict=True):
        theirs, ours = pairs[name]
        plots.ecdf(axis, theirs, color=plots.COLOURS[1], label=f"Kafka 3.9.1, {len(theirs)} trials")
        plots.ecdf(axis, ours, color=plots.COLOURS[0], label=f"kraftsim, {len(ours)} seeds")
        axis.set(title=title, xlabel="ms", xlim=(0, None))
        axis.legend(loc="lower right", fontsize="small")
    plots.save(figure, path)
