"""What a release of Kafka changed can be seen: for every row of `kraftsim list versions` a scenario that is otherwise without that
one change, as its ticket says."""
from __future__ import annotations

import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
PLACES = {"controllers": "/cluster/controllers", "brokers": "/cluster/brokers", "ZooKeeper servers": "/cluster/zookeeper",
          "clients": "/workload/0/clients"}


def kraftsim(*arguments: str) -> dict | list:
    done = subprocess.run([BIN, *arguments, "--format", "json"], cwd=ROOT, capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stderr + done.stdout[-1000:]
    return json.loads(done.stdout)


CHANGES = kraftsim("list", "versions")


@dataclass(frozen=True)
class Shown:
    """By which scenario, in which metric. Its mean over the seeds, in seconds or in number, is larger on one side by at least
    `by`."""
    scenario: str
    metric: str
    by: float
    seeds: str = "1-3"
    larger: str = "before"


SHOWN = {
    ("KAFKA-5642", "controller.sequential"): Shown("upgrade_1_1_async_controller", "shutdown", 0.5),
    ("KIP-91", "retries"): Shown("upgrade_2_1_producer_retries", "records_failed", 1, seeds="1-6"),
    ("KIP-91", "delivery.timeout.ms"): Shown("upgrade_2_1_producer_retries", "records_failed", 1),
    ("KIP-537", "zookeeper.session.timeout.ms"): Shown("upgrade_2_5_session", "brokers_fenced", 1),
    ("KIP-537", "replica.lag.time.max.ms"):
        Shown("upgrade_2_5_replica_lag", "unavailable_writing_longest", 5, seeds="1-6", larger="since"),
    ("KAFKA-9189", "controlled.shutdown.reads.zookeeper"):
        Shown("upgrade_3_0_shutdown_without_zookeeper", "shutdown", 20, seeds="1-1"),
    ("KAFKA-14392", "broker.heartbeat.timeout.ms"): Shown("upgrade_3_4_silent_controller", "brokers_fenced", 2),
    ("KAFKA-15019", "controller.sessions.prolonged.by.late.heartbeats"):
        Shown("upgrade_3_5_overloaded_controller", "brokers_fenced", 3),
    ("KAFKA-15489", "controller.quorum.check.quorum"): Shown("upgrade_3_7_check_quorum", "unavailable_changes_longest", 20),
    ("KAFKA-15583", "replica.strict.min.isr"):
        Shown("upgrade_3_7_min_isr", "unavailable_reading_longest", 15, larger="since"),
    ("KIP-580", "retry.backoff.max.ms"):
        Shown("upgrade_3_7_client_retries", "unavailable_writing_longest", 0.1, seeds="1-20", larger="since"),
    ("KAFKA-17793", "controller.periodic.tasks"):
        Shown("upgrade_3_7_client_retries", "fenced_after", 0.3, seeds="1-20", larger="since"),
    ("KAFKA-12670", "controller.heeds.unclean.election"):
        Shown("upgrade_3_9_unclean_election", "unavailable_partitions_longest", 20),
    ("KIP-996", "controller.quorum.pre.vote"): Shown("upgrade_4_0_pre_vote", "failovers", 1),
    ("KIP-1102", "metadata.recovery.strategy"): Shown("upgrade_4_0_rebootstrap", "unavailable_writing_longest", 30),
    ("KAFKA-17793", "controller.sessions.outlive.fencing"):
        Shown("upgrade_4_0_quick_restart", "unavailable_writing_longest", 5, larger="since"),
    ("KAFKA-19130", "controller.sessions.begin.for.fenced"):
        Shown("upgrade_4_1_single_node", "unavailable_writing_longest", 5),
    ("KIP-966", "eligible.leader.replicas.version"):
        Shown("upgrade_4_1_eligible_leaders", "unavailable_partitions_longest", 20),
    ("KAFKA-18345", "controller.quorum.candidate.backoff"):
        Shown("election_split_vote_r5", "controller_failover", 0.1, seeds="1-20", larger="since"),
    ("KAFKA-19294", "broker.heartbeat.timeout.ms"): Shown("upgrade_3_4_silent_controller", "heartbeats_found", 1),
    ("KIP-1166", "controller.quorum.fetch.high.watermark"):
        Shown("upgrade_4_1_high_watermark", "unavailable_writing_longest", 0.1, seeds="1-10"),
}
# These change which requests are sent, but no metric: see tests/sim/model/kraft/test_kafka_behaviour.py.
SHOWN_IN_TRACES = {("KIP-951", "client.leader.discovery"), ("KAFKA-16926", "controller.quorum.begin.epoch.silent.only")}
# See test_patch_releases.py, tests/sim/run/test_recovery.py, tests/sim/run/test_old_releases.py, and
# tests/core/metadata/partition_control_test.cpp for reassignments.
SHOWN_ELSEWHERE = {("KIP-601", "socket.connection.setup.timeout.ms"), ("KIP-601", "socket.connection.setup.timeout.max.ms"),
                   ("KAFKA-19541", "controller.quorum.fetch.max.bytes"),
                   ("KAFKA-19541", "controller.quorum.fetch.snapshot.max.bytes"),
                   ("KAFKA-14393", "metadata.max.retention.bytes"),  # test_impossible_input.py, as is the next
                   ("apache/kafka#10306", "socket.connection.setup.timeout.max.ms"),
                   ("KAFKA-14658", "broker.binds.when.ready"),  # tests/sim/run/test_probe_kills.py
                   ("KIP-735", "session.timeout.ms"),  # tests/sim/model/data/test_consumer_groups.py
                   ("KIP-1102", "metadata.recovery.rebootstrap.trigger.ms"),  # test_client_libraries.py
                   ("KIP-1030", "linger.ms"),  # tests/sim/model/data/test_write_outcomes.py
                   ("KIP-794", "partitioner.adaptive.partitioning.enable"),  # test_client_settings.py
                   ("KAFKA-13598", "enable.idempotence"),  # likewise
                   ("KAFKA-15665", "controller.reassignment.checks.remaining.replicas"),  # test_operator_actions.py
                   ("KIP-1030", "num.recovery.threads.per.data.dir"),
                   ("KAFKA-19975", "controller.reassignment.waits.for.all.replicas")}


def mean(shown: Shown, settings: dict[str, int | str]) -> float:
    values = [word for pointer, value in settings.items() for word in ("--set", f"{pointer}={value}")]
    result = kraftsim("sweep", f"scenarios/{shown.scenario}.json", "--seeds", shown.seeds, "--quiet", *values)
    metric = result["configurations"][0]["metrics"][shown.metric]
    return metric["mean"] / (1e9 if metric["unit"] == "ns" else 1)


@pytest.mark.parametrize("ticket, key", SHOWN, ids=lambda value: value)
def test_a_change_shows_what_its_ticket_says(ticket, key):
    shown = SHOWN[ticket, key]
    changes = [each for each in CHANGES if (each["ticket"], each["key"]) == (ticket, key)]
    since = {"/kafka": changes[0]["since"]}
    before = since | {f"{PLACES[each['of']]}/config/{key}": each["before"] for each in changes}
    means = {"since": mean(shown, since), "before": mean(shown, before)}
    smaller = "since" if shown.larger == "before" else "before"
    assert means[shown.larger] >= means[smaller] + shown.by, means


def test_every_change_is_shown():
    assert {(each["ticket"], each["key"]) for each in CHANGES} == set(SHOWN) | SHOWN_IN_TRACES | SHOWN_ELSEWHERE


def test_a_release_is_the_sum_of_the_changes_after_it():
    scenario = "scenarios/upgrade_4_1_single_node.json"
    changed = {f"{PLACES[each['of']]}/config/{each['key']}": each["before"]
               for each in reversed(CHANGES) if each["coordination"] == "kraft" and each["since"] > "3.6"}

    def digest(*settings: str) -> str:
        return kraftsim("run", scenario, *(word for each in settings for word in ("--set", each)))["runs"][0]["digest"]
    assert digest("/kafka=3.6") == digest(*(f"{pointer}={value}" for pointer, value in changed.items()))
    assert digest("/kafka=4.4") == digest()
    assert digest("/kafka=3.6") != digest()


def test_a_release_without_that_coordination_is_refused():
    for release, coordination in (("4.0", "zookeeper"), ("2.8", "kraft")):
        done = subprocess.run([BIN, "run", "demo", "--coordination", coordination, "--set", f"/kafka={release}"], cwd=ROOT,
                              capture_output=True, text=True, timeout=60)
        assert done.returncode == 3 and "/kafka: " in done.stderr, done.stderr
