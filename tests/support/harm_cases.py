"""Generates scenarios in which something is lost or unavailable, and changes of one of their settings.

KRAFTSIM_PROPERTY_SEEDS sets the number of cases of a property, and KRAFTSIM_PROPERTY_FIRST_SEED the first one.
"""

import os


def property_seeds(default):
    first = int(os.environ.get("KRAFTSIM_PROPERTY_FIRST_SEED", "1"))
    return range(first, first + int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", default)))


def outage_fault(draw):
    node = draw.choice(["broker:1", "broker:1", "broker:2", "active_controller"])
    length = f"{draw.randint(1, 14)}s"
    return draw.choice(
        [
            {"crash": {"node": node, "machine": draw.random() < 0.5}},
            {"crash": {"node": node, "restart_after": length}},
            {"crash": {"node": "broker:1", "wipe": True, "restart_after": length}},
            {"pause": {"node": node, "for": length}},
            {"partition": {"isolate": node, "for": length}},
        ]
    )


def unmodelled_fault(draw):
    """Its effect on some subject is not simulated."""
    lasting = {"node": draw.choice(["broker:1", "broker:1", "active_controller"]), "for": f"{draw.randint(2, 9)}s"}
    return draw.choice(
        [
            {"bit_rot": {"node": "broker:1"}},
            {"slow_disk": lasting | {"fsync": "3s"}},
            {"stall_disk": lasting},
            {"slow_cpu": lasting | {"percent": 100000}},
            {"bad_link": {"from": "broker:1", "to": "brokers", "loss": 0.4, "for": lasting["for"]}},
        ]
    )


def scenario(draw, faults=(outage_fault,), seconds=(20, 40)):
    replication = draw.randint(1, 3)
    topic = {"partitions": 3, "replication": replication, "min_insync_replicas": draw.randint(1, replication)}
    if draw.random() < 0.3:
        topic["size"] = "2GB"
    clients = {"producers": 1, "consumers": 1, "acks": draw.choice(["1", "all"])}
    if draw.random() < 0.3:
        clients["commit"] = "auto"
    if draw.random() < 0.7:
        clients["config"] = {"request.timeout.ms": 2000, "delivery.timeout.ms": draw.choice([3000, 120000])}
    operations = {"create_topics": {"every": "2s", "replication": 1}}
    injected = [draw.choice(faults)(draw) for _ in range(draw.randint(1, 2))]
    needs_disk_contents = any("bit_rot" in fault or "wipe" in fault.get("crash", {}) for fault in injected)
    return {
        "version": 1,
        "description": "Generated.",
        "duration": f"{draw.randint(*seconds)}s",
        "coordination": "kraft" if needs_disk_contents else draw.choice(["kraft", "kraft", "zookeeper"]),
        "cluster": {"brokers": {"count": 3}, "topics": [topic]},
        "workload": [{"clients": clients}] * (draw.random() < 0.7) + [operations] * (draw.random() < 0.3),
        "faults": [{"at": f"{draw.randint(1000, 4000)}ms"} | fault for fault in injected],
    }


def change(draw, case):
    """A pointer and another value for it. Many of them change little or nothing."""
    changes = [
        ("/cluster/brokers/config/num.replica.fetchers", 2),
        ("/cluster/brokers/config/num.recovery.threads.per.data.dir", 4),
        ("/cluster/brokers/config/replica.lag.time.max.ms", 10000),
        ("/cluster/brokers/config/zookeeper.session.timeout.ms", 12000),
        ("/cluster/topics/0/min_insync_replicas", 1),
    ]
    clients = case["workload"][0].get("clients") if case["workload"] else None
    if clients and "config" in clients:
        changes += [("/workload/0/clients/config/delivery.timeout.ms", 4000)] * 10
    return draw.choice(changes)
