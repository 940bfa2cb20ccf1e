"""Generates small scenarios with one incident that causes an outage or a loss, and with changes that may not matter."""

from __future__ import annotations

import random
from typing import Any

Json = dict[str, Any]

MODES = ("kraft", "zookeeper", "migration")
OLD_RELEASES = {"kraft": ("3.3", "3.6", "3.9"), "zookeeper": ("2.0", "2.4", "2.8", "3.7")}


def controller_incident(draw: random.Random, at: str) -> list[Json]:
    length = f"{draw.randrange(4, 16)}s"
    node = draw.choice(("active_controller", "active_controller", "coordinator:1"))
    incidents: list[list[Json]] = [
        [{"crash": {"node": node, "restart_after": length}}],
        [{"crash": {"node": node, "machine": True}}],
        [{"pause": {"node": node, "for": length}}],
        [{"partition": {"isolate": node, "for": length}}],
        [{"crash": {"node": "majority", "restart_after": length}}],
        [{"crash": {"node": f"coordinator:{number}", "restart_after": length}} for number in (1, 2)],
        [{"pause": {"node": f"coordinator:{number}", "for": length}} for number in (1, 2, 3)],
        [{"crash": {"node": "majority"}}],
    ]
    return [{"at": at} | fault for fault in draw.choice(incidents)]


def broker_incident(draw: random.Random, at: str) -> list[Json]:
    length = f"{draw.randrange(6, 22)}s"
    node = draw.choice(("broker:1", "broker:2", "broker:any", "partition_leader:t-0"))
    incidents: list[list[Json]] = [
        [{"crash": {"node": node, "restart_after": length}}],
        [{"crash": {"node": node, "machine": True, "restart_after": length}}],
        [{"crash": {"node": node}}],
        [{"pause": {"node": node, "for": length}}],
        [{"partition": {"isolate": node, "for": length}}],
        [{"cut": {"from": node, "to": ["brokers", "coordinators"], "both": True, "for": length}}],
        [{"stop": {"node": f"broker:{number}", "restart_after": length}} for number in (1, 2)],
    ]
    return [{"at": at} | fault for fault in draw.choice(incidents)]


def rolling_restart(draw: random.Random, at: str) -> list[Json]:
    options = draw.choice(
        (
            {"gate": "none", "downtime": "5s"},
            {"gate": "port", "grace": "5ms"},
            {"downtime": "8s", "timeout": "1s"},
            {"gate": "min_isr", "downtime": "3s", "timeout": "20s"},
            {"grace": "5ms", "order": "reverse"},
        )
    )
    return [{"at": at, "rolling_restart": {"node": "brokers"} | options}]


def distraction(draw: random.Random) -> Json:
    faults: list[Json] = [
        {"pause": {"node": "broker:3", "for": f"{draw.randrange(50, 900)}ms"}},
        {"slow_cpu": {"node": "broker:any", "percent": 150, "for": "20s"}},
        {"slow_disk": {"node": "coordinator:2", "fsync": f"{draw.randrange(2, 9)}ms", "for": "20s"}},
        {"bad_link": {"from": "brokers", "to": "brokers", "latency": f"{draw.randrange(1, 8)}ms", "for": "20s"}},
        {"clock": {"node": "coordinator:3", "drift_ppm": 200, "for": "20s"}},
    ]
    return {"at": f"{draw.randrange(500, 5000)}ms"} | draw.choice(faults)


def add_setting(draw: random.Random, scenario: Json) -> None:
    cluster = scenario["cluster"]
    settings = [("brokers", "replica.lag.time.max.ms", draw.choice((5000, 20000)))]
    if scenario["coordination"] != "zookeeper":
        settings += [
            ("controllers", "controller.quorum.fetch.timeout.ms", draw.choice((1200, 2200, 5000))),
            ("controllers", "controller.quorum.election.timeout.ms", draw.choice((500, 2000))),
            ("controllers", "broker.session.timeout.ms", draw.choice((6000, 10000, 15000))),
        ]
    if scenario["coordination"] != "kraft":
        settings += [("brokers", "zookeeper.session.timeout.ms", draw.choice((8000, 16000, 25000)))] * 2
    role, key, value = draw.choice(settings)
    cluster.setdefault(role, {}).setdefault("config", {})[key] = value


def generate(key: str, number: int) -> tuple[Json, int]:
    """Returns a scenario and the seed of the run to explain. That run need not have a symptom."""
    draw = random.Random(f"{key} {number}")
    mode = MODES[number % len(MODES)]
    replication = draw.choice((1, 2, 3, 3, 3))
    topics = {"names": ["t"], "partitions": 3, "replication": replication}
    if replication > 1 and draw.random() < 0.5:
        topics["min_insync_replicas"] = 2
    incident = draw.choice((controller_incident, broker_incident, broker_incident, rolling_restart))
    scenario: Json = {
        "version": 1,
        "description": incident.__name__,
        "duration": "45s",
        "coordination": mode,
        "cluster": {"brokers": {"count": 3}, "topics": [topics]},
        "faults": [distraction(draw) for _ in range(draw.randrange(3))]
        + incident(draw, f"{draw.randrange(5000, 9000)}ms"),
    }
    if mode == "migration":
        scenario["migration"] = {"last_step": "migrating_brokers"}
    elif draw.random() < 0.4:
        scenario["kafka"] = draw.choice(OLD_RELEASES[mode])
    if incident is not controller_incident and draw.random() < 0.7:
        clients = {"producers": 1, "consumers": draw.randrange(2), "acks": draw.choice(("1", "all")), "every": "1s"}
        scenario["workload"] = [{"clients": clients}]
    for _ in range(draw.randrange(3)):
        add_setting(draw, scenario)
    return scenario, draw.randrange(1, 1000)
