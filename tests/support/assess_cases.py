"""Scenarios for the tests of `assess`, and readers of its result."""

import pytest

ZONES = ["a", "b", "c"]
CLIENT_OUTAGES = ["unavailable_writing_longest", "unavailable_reading_longest"]
both_modes = pytest.mark.parametrize("mode", ["kraft", "zookeeper"])


def zoned(replication=3, min_isr=2, brokers=3, voter_racks=ZONES, cluster=None, **more):
    quorum = {"count": 3, "racks": voter_racks}
    topics = [{"partitions": 2 * brokers, "replication": replication, "min_insync_replicas": min_isr}]
    nodes = {"controllers": quorum, "zookeeper": quorum, "brokers": {"count": brokers, "racks": ZONES}}
    return {"cluster": nodes | {"topics": topics} | (cluster or {})} | more


def failing(mode):
    return [row for row in mode["failures"] if row["verdict"] == "failed"]


def classes(mode):
    return {tuple(trial["covers"]) for row in mode["failures"] for trial in row["trials"]}


def causes(row):
    return {cause["kind"]: cause["text"] for cause in row["causes"]}


def row_of(mode, kind, role):
    return next(row for row in mode["failures"] if (row["faults"][0]["kind"], row["faults"][0]["role"]) == (kind, role))


def client_outage(row):
    return max(row["worst"][metric] for metric in CLIENT_OUTAGES)


def client_limits(duration):
    return [f"--limit={metric}={duration}" for metric in CLIENT_OUTAGES]


def set_options(suggestion):
    return [word for setting in suggestion["settings"] for word in ("--set", setting)]
