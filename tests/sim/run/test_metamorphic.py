"""Properties: two scenarios that describe the same events give the same harm, and a longer fault gives no less."""

import csv
import functools
import json
import os
import random
from dataclasses import dataclass

import pytest
from scenario_cli import on_scenario

FIRST_SEED = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "0"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "17")))
OUTAGES = ("unavailable_acks_all_longest", "unavailable_partitions_longest", "unavailable_writing_longest")
COUNTS = ("degraded_at_end", "partitions_with_loss", "records_lost")
PRODUCER = {"clients": {"producers": 1, "every": "500ms"}}
BEGINS = 10


@dataclass(frozen=True)
class Case:
    """One fault in a generated cluster."""

    base: dict
    kind: str
    seconds: int
    broker: str
    peer: str

    def scenario(self, faults=None, **more):
        faults = faults or [(0, fault_types(self.broker, self.peer, self.seconds)[self.kind])]
        return self.base | {"faults": [{"at": f"{BEGINS + after}s"} | each for after, each in faults]} | more


def fault_types(broker, peer, seconds):
    lasting = {"for": f"{seconds}s"}
    down = {"node": broker, "restart_after": f"{seconds + 20}s"}
    links = {"from": broker, "to": "brokers", "both": True} | lasting
    return {
        "crash": {"crash": down},
        "power loss": {"crash": down | {"machine": True}},
        "wipe": {"crash": down | {"wipe": True}},
        "stop": {"stop": down},
        "pause": {"pause": {"node": broker} | lasting},
        "isolation": {"partition": {"isolate": broker} | lasting},
        "cut": {"cut": links | {"to": peer}},
        "blocked port": {"block_port": {"node": broker, "from": "brokers"} | lasting},
        "loss": {"bad_link": links | {"loss": 0.15}},
        "latency": {"bad_link": links | {"latency": "400ms"}},
        "bandwidth": {"bad_link": links | {"bandwidth": "50kB/s"}},
        "stalled disk": {"stall_disk": {"node": broker} | lasting},
        "slow disk": {"slow_disk": {"node": broker, "write": "300ms"} | lasting},
        "flaky": {"flaky": links | {"down": "2s", "up": "3s"}},
        "dns": {"dns_failure": {"node": broker} | lasting},
        "roll": {"rolling_restart": {"node": "brokers", "downtime": f"{min(seconds, 10)}s"}},
        "leader crash": {"crash": {"node": "coordinator:leader", "restart_after": f"{seconds}s"}},
    }


def restated(case):
    """The same fault in other words, as pairs of a delay and a fault; None if there is no other way to state it."""
    broker, seconds = case.broker, case.seconds
    [keys] = fault_types(broker, case.peer, seconds)[case.kind].values()
    lasting = {"for": f"{seconds}s"}
    one_way = keys | {"both": False}
    each_way = [(0, {"bad_link": one_way}), (0, {"bad_link": one_way | {"from": "brokers", "to": broker}})]
    crash_and_start = [(0, {"crash": {"node": broker}}), (seconds + 20, {"start": {"node": broker}})]
    return {
        "crash": None if "supervision" in case.base["cluster"] else crash_and_start,
        "wipe": [(0, {"replace": {"node": broker, "restart_after": f"{seconds + 20}s"}})],
        "stop": [(0, {"restart": keys})],
        "pause": [(0, {"pause": keys | {"for": f"{seconds - 2}s"}}), (seconds - 2, {"pause": keys | {"for": "2s"}})],
        "isolation": [(0, {"cut": {"from": broker, "to": ["brokers", "coordinators"], "both": True} | lasting})],
        "cut": [(0, {"partition": {"links": [[broker, case.peer]]} | lasting})],
        "loss": each_way,
        "latency": each_way,
        "bandwidth": each_way,
    }.get(case.kind)


def generated(seed):
    """Consecutive seeds take the fault types in turn."""
    dice = random.Random(seed)
    brokers = dice.choice([3, 3, 4, 6])
    topics = [{"names": ["a"], "partitions": dice.choice([3, 6, 12]), "replication": 3, "min_insync_replicas": 2}]
    if dice.random() < 0.4:
        replicas = {"replication": dice.choice([2, 3]), "min_insync_replicas": dice.choice([1, 2])}
        topics.append({"names": ["b"], "partitions": dice.choice([2, 6])} | replicas)
    cluster = {"brokers": {"count": brokers, "racks": ["a", "b", "c"]}, "topics": topics}
    if dice.random() < 0.5:
        cluster["supervision"] = {"manager": dice.choice(["kubernetes", "systemd"])}
    kinds = list(fault_types("", "", 0))
    kind = kinds[seed % len(kinds)]
    base = {
        "duration": "400s" if kind == "roll" else "240s",
        "coordination": dice.choice(["kraft", "kraft", "zookeeper"]),
        "cluster": cluster,
        "workload": [PRODUCER],
    } | ({"recovery": {}} if dice.random() < 0.3 else {})
    broker, peer = (f"broker:{number}" for number in dice.sample(range(1, brokers + 1), 2))
    return Case(base, kind, dice.choice([3, 8, 25, 45]), broker, peer)


@functools.cache
def runs_of(scenario_text):
    options = ("--seeds", "1-4", "--jobs", "1", "--quiet", "--table", "runs")
    return list(csv.DictReader(on_scenario("sweep", json.loads(scenario_text), *options).splitlines()))


def assert_no_better(first, second, metrics=OUTAGES + COUNTS):
    """No limit passes every run of `first` and fails every run of `second` by a margin."""
    better, worse = runs_of(json.dumps(first)), runs_of(json.dumps(second))
    for metric in metrics:
        if any(row.get(f"{metric}_at_least") or not row[metric] for row in better):
            continue  # such a value passes no limit
        highest = max(int(row[metric]) for row in better)
        lowest = min(int(row[metric] or 0) for row in worse)
        assert lowest <= (1.3 * highest + 1e9 if metric in OUTAGES else highest), (metric, first, second)


def assert_alike(first, second):
    assert_no_better(first, second)
    assert_no_better(second, first)


@pytest.mark.parametrize("seed", SEEDS)
def test_skipping_changes_nothing(seed):
    case = generated(seed)
    assert_alike(case.scenario(), case.scenario(skip_settled=True))


@pytest.mark.parametrize("seed", SEEDS)
def test_a_longer_fault_is_no_better(seed):
    case = generated(seed)
    longer = fault_types(case.broker, case.peer, 2 * case.seconds + 5)[case.kind]
    assert_no_better(case.scenario([(0, longer)]), case.scenario(), OUTAGES)


@pytest.mark.parametrize("seed", [seed for seed in SEEDS if restated(generated(seed))])
def test_a_restated_fault_changes_nothing(seed):
    case = generated(seed)
    assert_alike(case.scenario(), case.scenario(restated(case)))


@pytest.mark.parametrize("seed", SEEDS)
def test_a_consumer_changes_nothing(seed):
    case = generated(seed)
    consumer = {"clients": {"consumers": 1, "library": "librdkafka"}}
    assert_alike(case.scenario(), case.scenario(workload=[PRODUCER, consumer]))


@pytest.mark.parametrize("seed", [seed for seed in SEEDS if generated(seed).kind not in ("roll", "slow disk")])
def test_a_producer_changes_nothing_in_the_cluster(seed):
    """Without clients, no follower meets a stale address or a slow append, so those two faults are left out."""
    case = generated(seed)
    assert_alike(case.scenario(), case.scenario(workload=[]))
