"""A dead disk of a broker with several, as the scenario `broker_log_dir_fails` has it, through the command."""
from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))


def story(*settings: str) -> list[str]:
    done = subprocess.run([BIN, "run", "scenarios/broker_log_dir_fails.json", "--format", "json", *settings], cwd=ROOT, check=True,
                          capture_output=True, text=True, timeout=300)
    run = json.loads(done.stdout)["runs"][0]
    assert run["verdict"] == "held", run
    return [entry["text"] for entry in run["story"]]


def test_a_dead_disk_costs_only_what_lay_there():
    told = story()
    assert told[0] == "fault: a log directory of broker 1 fails"
    assert any(text.startswith("producers cannot write to ") and " partitions until the end" in text for text in told)
    assert not any("is fenced" in text or "ends by itself" in text for text in told)


def test_where_one_replica_in_sync_is_enough_producers_notice_nothing():
    settings = [f"--set=/cluster/{role}/config/min.insync.replicas=1" for role in ("controllers", "brokers")]
    _, shrink, *outages = story(*settings)
    assert shrink == "broker 1 leaves the ISR of 5 partitions"
    # A consumer reaches the new leader after the fetch that it has in flight there.
    assert all(text.startswith("consumers ") and text.endswith(" ms") for text in outages)


def test_a_broker_ends_with_its_only_disk():
    told = story("--set", "/cluster/brokers/log_dirs=1")
    assert "the process of broker 1 ends by itself: KAFKA_STORAGE_ERROR" in told
    assert any(text.startswith("broker 1 is fenced") for text in told)


def test_whether_the_cluster_recovers_is_judged_without_that_broker():
    assert story("--set", "/cluster/brokers/log_dirs=1", "--set", "/liveness={}")
