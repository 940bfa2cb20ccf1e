"""Applies the `changes` of a suggestion of `kraftsim assess` to a cluster."""

from .model import OFFSETS, Cluster, Probe
from .yaml_text import Tree

# The traits that a cluster needs for its files to express each kind of change.
TRAITS = dict.fromkeys(["setting", "replication", "min_isr", "brokers", "voters"], "")
TRAITS |= {kind: kind for kind in ("placement", "voter_racks", "hosts", "storage", "grace", "acks")}
TRAITS |= {"broker_racks": "racks", "startup_probe": "probes", "roll_wait": "roll", "readiness_probe": "roll"}
COUNTS = {kind: kind for kind in ("brokers", "voters", "broker_racks", "voter_racks", "grace")}
COUNTS["roll_wait"] = "ready_delay"
FIXED: dict[str, Tree] = {"hosts": {"shared_host": ""}, "storage": {"ephemeral_voters": False}}
FIXED |= {"acks": {"acks": "all"}, "readiness_probe": {"readiness": True}}


def expressible(c: Cluster, change: Tree) -> bool:
    if change["kind"] == "min_isr" and OFFSETS in change["topics"] and c.has("declared"):
        return False  # no broker key sets it for this topic alone
    if change["kind"] == "hosts" and not c.shared_host:
        return False  # the nodes only appear to share a host, because their addresses are wrong
    return change["kind"] in TRAITS and c.has(TRAITS[change["kind"]])


def apply(c: Cluster, change: Tree) -> None:
    """Raises TypeError for a change that lacks a count, and KeyError for one that names an unknown topic."""
    kind, names, by_name = change["kind"], change["topics"], {topic.name: topic for topic in c.topics}
    topics = [by_name[name] for name in names or by_name]
    vars(c).update(FIXED.get(kind, {}))
    if kind in COUNTS:
        setattr(c, COUNTS[kind], int(change["value"]))
    if kind in ("broker_racks", "voter_racks") and c.mode == "combined":
        c.broker_racks = c.voter_racks = int(change["value"])
    if kind == "startup_probe":
        c.startup = Probe(0, 10, int(change["value"]), c.liveness.port if c.liveness else None)
    if kind == "setting":
        c.settings[change["key"]] = change["value"]
        for own in c.overrides.values():
            own.pop(change["key"], None)
    if kind == "min_isr" and not names:  # the brokers' value is the only way to set it for an undeclared topic
        c.settings["min.insync.replicas"] = change["value"]
    for topic in topics:
        if kind in ("replication", "min_isr"):
            setattr(topic, kind, int(change["value"]))
        if kind in ("replication", "placement", "broker_racks", "voter_racks") or not topic.replicas:
            c.place(topic)
