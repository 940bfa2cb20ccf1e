"""The form that a simulated run and a real trial share."""

import re
from collections import Counter
from collections.abc import Iterable
from typing import Any, NamedTuple

Json = dict[str, Any]
ROLES = ("producers", "consumers")
PERCENTILES = (50, 90, 99)  # of the produce latency


class Stall(NamedTuple):
    entry: str
    role: str
    partition: int
    seconds: float
    is_open: bool


def entries(scenario: Json) -> dict[str, Json]:
    loads = [load["clients"] for load in scenario["workload"] if "clients" in load]
    return {str(load.get("name", number)): load for number, load in enumerate(loads, 1)}


def is_gray(scenario: Json) -> bool:
    """Whether a link or a disk is degraded, or a link flaps, so that no fixed set of partitions stalls."""
    return any(fault.keys() & {"bad_link", "slow_disk", "every"} for fault in scenario["faults"])


def _separated_brokers(scenario: Json) -> list[int]:
    """A partition of `links` has no failed side. The brokers that most of its links name count as failed."""
    separated: list[int] = []
    for fault in scenario["faults"]:
        ends = [end for link in fault.get("partition", {}).get("links", []) for end in link]
        named = Counter(int(broker[1]) for end in ends if (broker := re.fullmatch(r"broker:(\d+)", end)))
        separated += [broker for broker, links in named.items() if links == max(named.values())]
    return separated


def outcome(scenario: Json, failed: Iterable[int], leaders: dict[int, int], stalls: Iterable[Stall]) -> Json:
    """Brokers are numbers from 1. `stalls` has the longest stall of each partition in seconds, by "ENTRY/ROLE"."""
    count = sum(topic.get("partitions", 1) for topic in scenario["cluster"]["topics"])
    longest = {
        f"{name}/{role}": [0.0] * count for name, load in entries(scenario).items() for role in ROLES if load.get(role)
    }
    still_open: dict[str, set[int]] = {}
    for stall in stalls:
        lengths = longest[key := f"{stall.entry}/{stall.role}"]
        lengths[stall.partition] = max(lengths[stall.partition], round(stall.seconds, 2))
        if stall.is_open:
            still_open.setdefault(key, set()).add(stall.partition)
    return {
        "failed": sorted(set(_separated_brokers(scenario) or failed)),
        "leaders": [leaders.get(partition) for partition in range(count)],
        "stalls": longest,
        "open": {key: sorted(partitions) for key, partitions in still_open.items()},
    }
