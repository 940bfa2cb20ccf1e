"""What tools/real_cluster/migration reads from the controllers' logs. The cluster itself takes a quiet machine and minutes: not here."""
from __future__ import annotations

import importlib.util
import sys
from pathlib import Path

PATH = Path(__file__).resolve().parents[2] / "tools/real_cluster/migration/__main__.py"
spec = importlib.util.spec_from_file_location("migration", PATH)
migration = importlib.util.module_from_spec(spec)
sys.modules["migration"] = migration
spec.loader.exec_module(migration)


def test_states_are_those_of_the_controller_that_copied():
    def move(node: int, before: str, after: str) -> str:
        return f"[KRaftMigrationDriver id={node}] {node} transitioning from {before} to {after} state"

    lines = [(0, move(3001, "UNINITIALIZED", "INACTIVE")), (5, move(3002, "UNINITIALIZED", "INACTIVE")),
             (9, move(3002, "INACTIVE", "WAIT_FOR_BROKERS")), (100, move(3002, "WAIT_FOR_BROKERS", "ZK_MIGRATION")),
             (340, "Completed migration of metadata from ZooKeeper to KRaft. 59 records were generated in 230 ms across 2 "
                   "batches. The average time spent waiting on a batch was 3.00 ms. The record types were {TOPIC_RECORD=11}"),
             (350, move(3002, "ZK_MIGRATION", "DUAL_WRITE"))]
    assert migration.copied(lines) == {"states": {"INACTIVE": 4, "WAIT_FOR_BROKERS": 91, "ZK_MIGRATION": 250},
                                       "records": 59, "copied_in": 230, "batches": 2}


def test_settings_of_a_migrating_broker_keep_zookeeper_and_those_with_kraft_do_not():
    migrating, kraft = (migration.broker_settings(101, mode) for mode in ("migrating", "kraft"))
    assert "zookeeper.connect=" in migrating and "zookeeper.metadata.migration.enable=true" in migrating
    assert "zookeeper" not in kraft and "process.roles=broker" in kraft and "node.id=101" in kraft
