"""A dead disk of a broker with several, as the scenario `broker_log_dir_fails` has it, through the command."""
from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from seed_search import first_run

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))


def timeline(*settings: str) -> list[dict]:
    done = subprocess.run([BIN, "run", "scenarios/broker_log_dir_fails.json", "--format", "json", *settings], cwd=ROOT, check=True,
                          capture_output=True, text=True, timeout=300)
    run = json.loads(done.stdout)["runs"][0]
    assert run["verdict"] == "passed", run
    return run["timeline"]


def test_a_dead_disk_costs_only_what_lay_there():
    told = timeline()
    assert told[0]["text"] == "fault: a log directory of broker 1 fails"
    assert any(entry["kind"] == "producers_stalled" and entry["lower_bound"] for entry in told)
    assert not any(entry["kind"] in ("brokers_fenced", "process_ended") for entry in told)


def test_where_one_replica_in_sync_is_enough_producers_notice_nothing():
    settings = [f"--set=/cluster/{role}/config/min.insync.replicas=1" for role in ("controllers", "brokers")]
    # At some phases a follower fetches before the new leader is ready, and its backoff delays the producers.
    _, shrink, *outages = first_run(lambda seed: timeline(*settings, f"--seed={seed}"),
                                    lambda told: told[1]["count"] == 5 and
                                    all(entry["kind"] != "producers_stalled" for entry in told), 60)
    assert (shrink["kind"], shrink["nodes"], shrink["count"]) == ("isr_shrunk", ["broker 1"], 5)
    # A consumer reaches the new leader after the fetch that it has in flight there.
    assert all(entry["kind"] == "consumers_stalled" and not entry["lower_bound"] and entry["duration_ns"] < 1e9
               for entry in outages)


def test_a_broker_ends_with_its_only_disk():
    told = timeline("--set", "/cluster/brokers/log_dirs=1")
    [ended] = [entry for entry in told if entry["kind"] == "process_ended"]
    assert ended["nodes"] == ["broker 1"]
    assert [reason["error"] for reason in ended["timeouts"]] == ["KAFKA_STORAGE_ERROR"]
    assert any(entry["kind"] == "brokers_fenced" and entry["nodes"] == ["broker 1"] for entry in told)


def test_whether_the_cluster_recovers_is_judged_without_that_broker():
    assert timeline("--set", "/cluster/brokers/log_dirs=1", "--set", "/liveness={}")
