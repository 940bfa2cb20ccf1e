"""Scenarios that leave a cluster degraded, and a generator of more."""

import random

MODES = ("kraft", "zookeeper")
MIN_ISR = "min.insync.replicas"
UNCLEAN = "unclean.leader.election.enable"


def fault(at, kind, node, **keys):
    return {"at": f"{at}s", kind: {"node": node, **keys}}


def action(at, kind, **keys):
    return {kind: {"at": f"{at}s", **keys}}


def cluster(mode="kraft", faults=(), actions=(), brokers=3, replication=3, min_isr=1, seconds=80, **more):
    """One producer writes to the topic orders. `more` has further keys of the cluster, and `kafka`."""
    release = {"kafka": more.pop("kafka")} if "kafka" in more else {}
    topic = {"names": ["orders"], "partitions": brokers, "replication": replication}
    return release | {
        "coordination": mode,
        "duration": f"{seconds}s",
        "cluster": {
            "brokers": {"count": brokers},
            "topics": [topic | ({"min_insync_replicas": min_isr} if min_isr else {})],
        }
        | more,
        "workload": [{"clients": {"producers": 1, "every": "1s"}}, *actions],
        "faults": list(faults),
    }


def offline(mode="kraft", actions=(), **more):
    """The last in-sync replica is dead, and the other one lacks the records of 20 s."""
    faults = [fault(5, "stop", "broker:2", restart_after="30s"), fault(25, "crash", "broker:1")]
    return cluster(mode, faults, actions, brokers=2, replication=2, **more)


def emptied_ensemble(*more_faults):
    faults = [fault(2, "crash", "zookeeper:1"), fault(3, "replace", ["zookeeper:2", "zookeeper:3"], restart_after="3s")]
    return cluster("zookeeper", [*faults, *more_faults])


def generated(seed):
    """One to three faults, most of which do not end."""
    dice = random.Random(seed)
    mode, brokers = MODES[seed % 2], dice.randint(2, 4)
    replication = dice.randint(1, min(3, brokers))
    faults = []
    for _ in range(dice.randint(1, 3)):
        at, broker = dice.randint(1, 55), f"broker:{dice.randint(1, brokers)}"
        node = dice.choice([broker, broker, f"coordinator:{dice.randint(1, 3)}"])
        choices = [
            fault(at, "crash", node, machine=dice.random() < 0.3),
            fault(at, "stop", node),
            fault(at, "stop", node, restart_after="30s"),
            fault(at, "replace", node),
            fault(at, "pause", node, **{"for": "200s"}),
            fault(at, "pause", node, **{"for": "12s"}) | {"every": "20s"},
            fault(at, "block_port", node),
            {"at": f"{at}s", "partition": {"isolate": node}},
        ]
        faults.append(dice.choice(choices))
    more = {"controllers": {"kraft_version": dice.randint(0, 1)}, "kafka": dice.choice(["3.9", "4.4"])}
    more = more if mode == "kraft" else {}
    return cluster(mode, faults, [], brokers, replication, dice.randint(1, replication), seconds=60, **more)


def degraded(result):
    """The items of a run's final state, by kind."""
    return {item["kind"]: item for item in result["tables"]["degraded"]}


def timeline(result):
    return "\n".join(entry["text"] for entry in result["timeline"])
