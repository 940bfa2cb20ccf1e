"""Scenarios with producers and consumers in racks, and access to their stalls."""

from scenario_cli import INSTANT_START, run, table

MODES = ("kraft", "zookeeper")
SECOND = 1_000_000_000
RACKS = ["a", "b", "c"]


def scenario(clients, faults, seconds=60, replication=3, **more):
    """Three racks with one broker each, which leads two of the six partitions."""
    topic = {"names": ["orders"], "partitions": 6, "replication": replication}
    return (
        {
            "duration": f"{seconds}s",
            "timer_phase": "fixed",
            "cluster": {
                "controllers": {"racks": RACKS},
                "zookeeper": {"racks": RACKS},
                "brokers": {"racks": RACKS},
                "topics": [topic | {"min_insync_replicas": min(2, replication)}],
            },
            "workload": [{"clients": {"producers": 1, "consumers": 2} | entry} for entry in clients],
            "faults": faults,
        }
        | INSTANT_START
        | more
    )


def stalls(case, *options):
    """By entry and role: the longest stall of each partition, as its length in seconds and its leader."""
    found = {}
    for row in table(case, "client_stalls", *options):
        of_clients = found.setdefault((row["entry"], row["role"]), {})
        stall = int(row["duration_ns"]) / SECOND, int(row["leader"])
        of_clients[row["partition"]] = max(stall, of_clients.get(row["partition"], stall))
    return {clients: sorted(by_partition.values()) for clients, by_partition in found.items()}


def lengths(found, entry, role):
    return [length for length, _ in found.get((entry, role), [])]


def report(case, *options):
    """The impact rows by area, and the text of the timeline."""
    result = run(case, *options)
    return {row["area"]: row for row in result["impact"]}, "\n".join(entry["text"] for entry in result["timeline"])
