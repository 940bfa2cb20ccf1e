"""A run continues after a loss that its settings allow, and after a liveness violation."""

from __future__ import annotations

import pytest
from scenario_cli import entries, run

UNCLEAN = {"config": {"unclean.leader.election.enable": True}}


@pytest.mark.parametrize(
    ("mode", "role"), [("kraft", "controllers"), ("zookeeper", "brokers"), ("migration", "controllers")]
)
def test_an_enabled_unclean_election_is_data_loss(mode, role):
    topics = [{"partitions": 1, "replication": 3}, {"count": 2, "partitions": 3, "replication": 2}]
    scenario = {
        "coordination": mode,
        "duration": "130s",
        "cluster": {role: UNCLEAN, "topics": topics},
        "workload": [{"clients": {"producers": 1, "consumers": 1}}],
        "faults": [
            {"at": "80s", "stop": {"node": "broker:1", "restart_after": "15s"}},
            {"at": "90s", "crash": {"node": "broker:2", "restart_after": "30s"}},
        ],
    }
    result = run(scenario)
    assert result["verdict"] == "passed", result["detail"]
    assert entries(result, "records_lost")
    assert result["simulated_ns"] > 130e9


def test_a_stalled_migration_does_not_hide_the_deletion_of_topics():
    scenario = {
        "coordination": "migration",
        "duration": "10m",
        "cluster": {"topics": [{"count": 5}]},
        "migration": {"last_step": "migrating_brokers", "roll_back": "90s", "forget_migration": True, "again": "5s"},
    }
    result = run(scenario)
    assert result["verdict"] == "inconclusive"
    assert result["detail"].count("then ZookeeperCatchesUp") == 1
    assert "then MigrationKeepsTopics: 5 topics" in result["detail"]
