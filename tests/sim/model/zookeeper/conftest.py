"""The `run` fixture simulates a ZooKeeper-mode cluster and returns its trace."""

import pytest
from scenario_cli import NO_DATA
from traces import trace


@pytest.fixture
def run(tmp_path):
    def simulate(seconds, *faults, servers=None, brokers=None, topic=None, manager=None, seed=1, codes=(0, 4), **rest):
        cluster = {
            "zookeeper": {"count": 3, "config": servers or {}},
            "brokers": {"count": 3, "config": brokers or {}},
            "topics": [{"count": 2, "partitions": 3, "replication": 3} | (topic or {})],
        }
        if manager:
            cluster["supervision"] = {"manager": manager}
        return trace(
            tmp_path, seconds, faults, seed, codes, cluster=cluster, **({"coordination": "zookeeper"} | NO_DATA | rest)
        )

    return simulate
