"""Property: once a fault has ended and the cluster has settled, it is as it was before, in both metadata modes."""

import os
import random
from statistics import median

import kraftsim
import pytest

SEEDS = int(os.environ.get("KRAFTSIM_PROPERTY_SEEDS", "40"))
FAULTS_BEGIN_S = 20
# The faults end by 220 s. Kubernetes then delays a restart by up to 5 minutes.
SETTLED_S = 560
DURATION_S = 600
SECOND = 1e9


def generate_fault(rng, mode):
    coordinator = "controller" if mode == "kraft" else "zookeeper"
    one = rng.choice(["active_controller", "coordinator:leader", "broker:1", "broker:3", f"{coordinator}:1"])
    node = rng.choice([one, one, one, "brokers", "coordinators", "*"])
    length = f"{rng.choice([1, 3, 8, 15, 25, 45, 90, 150])}s"
    fault = rng.choice(
        [
            {"crash": {"node": node}},  # the supervisor restarts it
            {"crash": {"node": node, "restart_after": length}},
            {"crash": {"node": node, "machine": True, "restart_after": length}},
            {"stop": {"node": node, "restart_after": length}},
            {"pause": {"node": node, "for": length}},
            {"partition": {"isolate": one, "for": length}},
            {"cut": {"from": one, "to": "*", "for": length}},
            {"cut": {"from": "*", "to": one, "for": length}},
            {"stall_disk": {"node": node, "for": length}},
            {"dns_failure": {"node": node, "for": length}},
        ]
    )
    return {"at": f"{rng.randrange(FAULTS_BEGIN_S * 1000, 70_000)}ms"} | fault


def generate(seed, mode):
    rng = random.Random(seed)
    cluster = {
        "uptime": rng.choice(["0s", "24h"]),
        "brokers": {"count": rng.choice([3, 4])},
        "topics": [{"count": 2, "partitions": 4, "replication": 3, "min_insync_replicas": 2}],
        "supervision": {"manager": rng.choice(["kubernetes", "systemd"])},
    }
    if mode == "kraft":
        cluster |= {"combined": rng.random() < 0.5, "controllers": {"kraft_version": rng.randrange(2)}}
    return {
        "coordination": mode,
        "duration": f"{DURATION_S}s",
        "jmx": f"{SETTLED_S}s",
        "cluster": cluster,
        "workload": [
            {"clients": {"producers": 1, "consumers": 1, "every": "1s"}},
            # Not a multiple of the NoOpRecord interval: a request that always joins that batch would linger less.
            {"create_topics": {"every": "1930ms", "replication": 3, "keep": 3}},
        ],
        "faults": [generate_fault(rng, mode) for _ in range(rng.choice([1, 1, 2]))],
    }


@pytest.mark.parametrize("seed", range(1, SEEDS + 1))
@pytest.mark.parametrize("mode", ["kraft", "zookeeper"])
def test_a_fault_that_ends_leaves_no_trace(mode, seed):
    scenario = generate(seed, mode)
    scenario["expect"] = [{"metric": "voters_behind", "most": 0}] if mode == "kraft" else []
    run = kraftsim.run(kraftsim.Scenario(**scenario), seed=seed)
    [result] = run.to_dict()["runs"]
    assert result["verdict"] == "passed", result["detail"]
    # A process that is down, a broker that is not registered and a client that waits are lower bounds.
    assert [entry["text"] for entry in result["timeline"] if entry["lower_bound"]] == []
    assert [row for row in result["tables"]["processes"] if row["to_ns"] is None] == []
    assert [row for row in run.tables["fencings"].to_dicts() if not row["to_ns"]] == []
    under_replicated = [
        row["value"]
        for row in run.tables["jmx"].to_dicts()
        if row["at_ns"] == SETTLED_S * SECOND and row["metric"].endswith("UnderReplicatedPartitions")
    ]
    assert under_replicated == [0] * scenario["cluster"]["brokers"]["count"]

    operations = run.tables["operations"].to_dicts()
    before = [row for row in operations if row["requested_at_ns"] < FAULTS_BEGIN_S * SECOND]
    after = [row for row in operations if SETTLED_S < row["requested_at_ns"] / SECOND < DURATION_S - 1]
    assert len(after) >= len(before) > 0
    assert [row for row in after if row["error"] or not row["duration_ns"]] == []
    normal = max(row["duration_ns"] for row in before)
    assert median(row["duration_ns"] for row in after) <= 1.25 * normal
    assert max(row["duration_ns"] for row in after) < normal + SECOND / 10
