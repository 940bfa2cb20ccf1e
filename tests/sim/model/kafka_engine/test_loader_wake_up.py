"""Kafka's MetadataLoader wakes the Raft client when it has read a commit, which must not count as an expired timer.

Otherwise the leader spends `raft.timer` between its responses to the two followers. Their fetch timeouts then expire
further apart, and they split their votes less often than on the other engines.
"""

import re
from collections.abc import Callable

import pytest
from scenario_cli import on_scenario

SCENARIO = {
    "duration": "5s",
    "kafka": "4.4.0",
    "profile": "loopback-kafka-4.1.1",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 1}, "topics": [{"replication": 1}]},
    "workload": [{"create_topics": {"every": "250ms", "replication": 1}}],
}
# A step of a controller's Raft thread after time 0 that advances the high watermark, and the delay to its next timer.
COMMIT = re.compile(r"^[\d.]+s \S+ (n[123]) note committed hw=.*; wake in (\S+)$", re.MULTILINE)


@pytest.mark.engine
def test_a_commit_does_not_make_a_timer_of_the_raft_thread_expire(kafka_engine: Callable[[str], None]) -> None:
    kafka_engine("4.4.0")
    commits = COMMIT.findall(on_scenario("run", SCENARIO, "--engine", "kafka", "--trace", "-"))
    assert {node for node, _ in commits} == {"n1", "n2", "n3"}
    assert len(commits) >= 60
    assert [node for node, delay in commits if delay == "0s"] == []
