"""The built-in scenarios of the known Kafka bugs, and the swarm's search for the stale voter set."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

import pytest
from cli_process import ROOT, kraftsim
from kraftsim import Run, load
from kraftsim import run as simulate
from seed_search import first_run

Json = dict[str, Any]


@dataclass(frozen=True)
class Case:
    affected: tuple[str, ...]
    setup: tuple[str, ...]  # patterns for entries of the timeline, in order, which show that the trigger occurred
    unaffected: tuple[str, ...] = ()
    ends_run: bool = False
    also_needs: tuple[str, ...] = ()  # the other releases of an upgrade
    trace: str = ""  # a pattern for a part of the trigger that only the trace or Kafka's log shows
    engine: str = "kafka"
    shared_scenario: str = ""  # it has requests from Kafka's schemas, which trigger several bugs


ALL = ("4.4.0", "4.1.1", "3.9.0")
LEADER_ISOLATED = "controller 1, the active controller, is isolated"
ADDED = "^controller 4 is added to the voter set"
CASES = {
    "stale_voter_set": Case(ALL, (LEADER_ISOLATED, ADDED, "partition heals"), ends_run=True),
    "stale_voter_set_after_snapshot": Case(ALL, (LEADER_ISOLATED, ADDED, "partition heals"), ends_run=True),
    "commit_before_fsync": Case(ALL, ("the disk of controller 1, .* is slow", "fault: .*controller 1"), ends_run=True),
    "observer_busy_loop": Case(ALL, ("controller 4 is isolated",)),
    "fetch_timeout_busy_loop": Case(("4.4.0", "4.2.0"), ("controller 4 is isolated",), unaffected=("4.1.1",)),
    "wiped_leader_halts": Case(ALL, ("the active controller, is killed",)),
    "unknown_leader_endpoint_halts": Case(ALL, ("controller 2 is killed", "controller 1, the active controller, ")),
    "removed_voter_ack_halts": Case(("4.4.0", "4.1.1"), ("controller 2 pauses", "controller 2 is removed")),
    "removed_voter_cannot_start": Case(
        ("4.4.0", "4.1.1"), ("controller 3, the active controller, is killed", "controller 2 is removed")
    ),
    "removed_leader_keeps_leading": Case(ALL, ("controllers 2 and 3 are paused",)),
    "stale_topic_deletion": Case(("4.4.0", "4.1.1"), ("the active controller, is killed",)),
    "unattached_fetch_halts": Case(("4.4.0",), ()),
    "KAFKA-17030": Case(
        ("3.9.0",),
        (
            "controller 3 is killed",
            *(f"controller {node}.* is removed from the voter set" for node in (3, 1, 2)),
            "controller 3 is started",
            "controllers 3 to 6 are healed",
        ),
        unaffected=("3.9.2",),
    ),
    "KAFKA-19354": Case(
        ("4.1.1",),
        (ADDED, "controller 4 becomes the active controller", "controller 5 is isolated"),
        unaffected=("4.2.0",),
    ),
    "KAFKA-19522": Case(
        ("4.0.1",),
        ("broker 1 is killed", "broker 1 is fenced", "broker 1 restarts"),
        unaffected=("4.1.1",),
        ends_run=True,
    ),
    "KAFKA-19605": Case(("4.1.1",), (), unaffected=("4.2.0",), trace="UpdateRaftVoterResponse"),
    "stale_elr_index": Case(("4.4.0",), (), ends_run=True),
    "stale_directory_index": Case(("4.4.0",), (), ends_run=True),
    "removed_replica_in_elr": Case(("4.4.0",), (), ends_run=True),
    "padded_min_isr": Case(("4.4.0",), (), ends_run=True),
    "lost_scram_credentials": Case(("4.4.0",), (), ends_run=True),
    "failed_directory_leads": Case(("4.4.0",), (), ends_run=True),
    "voter_set_pruned": Case(("4.4.0",), (), ends_run=True),
    "KAFKA-19383": Case(
        ("4.0.0",),
        (),
        unaffected=("4.0.1",),
        ends_run=True,
        # The observer replays both records at one instant.
        trace=r"(?m)^(\d+ controller 4) .*Replayed RemoveTopicRecord.*\n(?:\1 .*\n)*\1 .*Removed ELRs .* all topics",
    ),
    "KAFKA-19497": Case(("4.1.1",), (), ends_run=True),
    "unclean_cancellation": Case(("4.4.0",), ()),
    "second_fetch_in_flight": Case(
        ("4.0.0",),
        ("controller 1, the active controller, is killed",),
        unaffected=("4.1.1",),
        trace=r"(?m)^\d+ controller . (2->3|3->2) Fetch e1 ",
    ),
    "snapshot_fetch_stalls": Case(("4.4.0",), ()),
    "auto_join_stalls": Case(("4.4.0",), ()),
    "two_voter_deadlock": Case(("4.4.0",), (), ends_run=True),
    "new_voter_rejects_pre_votes": Case(
        ("4.4.0", "4.1.1"),
        (ADDED, "the active controller, is killed"),
        unaffected=("3.9.0",),
        ends_run=True,
        trace=r"(?m)^\d+ controller 4 .*4->\d VoteResponse",
    ),
    "KAFKA-18106": Case(
        ("3.9.0",),
        ("broker 1 is killed", "is isolated", "becomes the active controller"),
        unaffected=("4.0.0",),
        ends_run=True,
    ),
    "deleted_topic_keeps_config": Case(("4.4.0",), (), ends_run=True),
    "lost_bootstrap_records": Case(
        ("3.9.0", "4.0.0"),
        (),
        unaffected=("4.1.1",),
        ends_run=True,
        trace=r"(?s)id=1\] Becoming the active controller at epoch 1,"
        r".*id=1\] Becoming the active controller at epoch \d+, next write offset [1-3]\.",
    ),
    "unbounded_partition_count": Case(
        ("4.1.1",),
        (),
        unaffected=("4.3.2",),
        ends_run=True,
        trace=r"controller 1 .*CreatePartitions\(topics=\[.*\{name=[a-f] count=214748364\d\}",
    ),
    "partition_count_overflow": Case(("3.9.0",), (), ends_run=True),
    "unknown_type_in_snapshot": Case(("3.9.2",), (), ends_run=True, also_needs=("4.1.1",)),
    "empty_replica_elected": Case(("4.4.0",), (), ends_run=True, engine="kafka-full"),
    "removed_replica_blocks_election": Case(("4.4.0",), (), ends_run=True, engine="kafka-full"),
    "cleared_elr_blocks_election": Case(("4.4.0",), (), ends_run=True, engine="kafka-full"),
    "replaced_disk_not_elected": Case(("4.4.0",), (), ends_run=True, engine="kafka-full"),
    "follower_stuck_after_delete_records": Case(
        ("4.4.0",), (), ends_run=True, engine="kafka-full", shared_scenario="delete_records"
    ),
    "timestamp_not_found_after_delete_records": Case(
        ("4.4.0",), (), engine="kafka-full", shared_scenario="delete_records"
    ),
    "KAFKA-18061": Case(("4.1.1",), (ADDED,), unaffected=("4.2.0",)),
    "KAFKA-19212": Case(("4.0.0",), ()),
    "KAFKA-19347": Case(("4.0.0",), (), ends_run=True, shared_scenario="generated_requests"),
    "KAFKA-19350": Case(("4.0.0",), (), ends_run=True, shared_scenario="generated_requests"),
    "KAFKA-20247": Case(
        ("4.1.1",),
        ("controller 3 is isolated",),
        unaffected=("4.2.1",),
        trace="controller 3 .*channel manager timed out",
    ),
}
# The Kafka engine does not run the code of these bugs. tests/sim/model/migration has their cases.
NATIVE_SCENARIOS = {"migration_znode_overwritten": "migration_znode_overwritten"}
ONLY_IN_SWARMS = (
    "isr_expansion_forgotten",
    "deleted_records_return",
    "high_watermark_inside_batch",
    "high_watermark_stops_follower",
    "large_index_prevents_start",
    "stale_leader_at_start",
    "late_heartbeat_unfences",
    "controller_metrics_drift",
    "late_registration_locks_out",
    "full_index_stops_follower",
    "raised_min_isr_unknown_to_leader",
    "follower_misses_high_watermark",
    "recreated_topic_keeps_start_offset",
)


def scenario_of(bug: str) -> str:
    return "kafka_bug_" + (CASES[bug].shared_scenario or bug.removeprefix("KAFKA-"))


def documented_seeds(bug: str) -> int:
    """The number of seeds in the manual's command for the bug."""
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    return int(re.search(rf"kraftsim sweep {scenario_of(bug)} --engine {CASES[bug].engine} --seeds 1-(\d+)", page)[1])


def run(bug: str, seed: int, release: str | None = None, changes: Json | None = None) -> Run:
    """Runs the bug's scenario on a release of Kafka, where only a known bug may end it, or on the native engine."""
    scenario = load(ROOT / f"scenarios/{scenario_of(bug)}.json").with_(changes or {})
    if release is None:
        return simulate(scenario, seed)
    tracing = {"trace": True, "engine_log": "info"} if CASES[bug].trace else {}
    scenario = scenario.with_engine(CASES[bug].engine, kafka=release)
    if CASES[bug].shared_scenario:
        scenario = scenario.with_({"/workload/0/administration/requests": "schema"})
    result = simulate(scenario, seed, **tracing)
    assert result.passed or any(hit.affects_safety for hit in result.known_bugs), (seed, result.detail)
    return result


def has_setup(bug: str, result: Run) -> bool:
    remaining = (entry["text"] for entry in result.timeline)
    return all(any(re.search(pattern, text) for text in remaining) for pattern in CASES[bug].setup)


def has_trigger(bug: str, result: Run) -> bool:
    if pattern := CASES[bug].trace:
        events = zip(result.trace["at_ns"], result.trace["node"], result.trace["text"], strict=True)
        if not re.search(pattern, "\n".join(f"{at} {node} {text}" for at, node, text in events)):
            return False
    return has_setup(bug, result)


def occurrences(bug: str, result: Run) -> int:
    return sum(hit.occurrences for hit in result.known_bugs if hit.name == bug)


def first_hit(bug: str, release: str, changes: Json | None = None) -> Run:
    return first_run(
        lambda seed: run(bug, seed, release, changes), lambda result: occurrences(bug, result), documented_seeds(bug)
    )


def hits(result: Json) -> dict[str, Json]:
    return {hit["name"]: hit for hit in result["known_bugs"]}


def test_every_known_bug_has_a_case_and_documentation() -> None:
    table = json.loads(kraftsim("list", "kafka-bugs", "--format", "json").stdout)
    scenarios = {bug: scenario_of(bug) for bug in CASES} | NATIVE_SCENARIOS
    assert {row["name"]: row["scenario"] for row in table} == scenarios | dict.fromkeys(ONLY_IN_SWARMS, "")
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    assert [
        bug for bug, scenario in scenarios.items() if not re.search(f"kraftsim (run|sweep) {scenario} ", page)
    ] == []
    assert [bug for bug, case in CASES.items() if case.unaffected and not (case.setup or case.trace)] == []


def test_the_table_for_operators_lists_the_tested_releases() -> None:
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    tested = dict(re.findall(r"^\| \[`?([\w-]+)`?\][^|]*\|[^|]*\|[^|]*\| ([^|]*) \|", page, re.MULTILINE))
    expected = {bug: ", ".join(sorted(case.affected)) for bug, case in CASES.items()}
    assert tested == expected | dict.fromkeys([*NATIVE_SCENARIOS, *ONLY_IN_SWARMS], "None")


@pytest.mark.parametrize("bug", CASES)
def test_the_native_engine_has_only_the_bug_of_the_protocol(bug: str) -> None:
    result = first_run(lambda seed: run(bug, seed), lambda each: has_setup(bug, each) or not each.passed, 10)
    expected = (False, [bug]) if bug == "two_voter_deadlock" else (True, [])
    assert (result.passed, [hit.name for hit in result.known_bugs]) == expected
    assert result.passed or result.detail.endswith(f"(known Kafka bug {bug})")
    assert result.to_dict()["runs"][0]["latencies"]["commit_latency"]["count"] > 0


@pytest.mark.parametrize("engine", ["native", pytest.param("kafka", marks=pytest.mark.engine)])
@pytest.mark.parametrize("nodes", [1, 3])
def test_both_engines_name_a_late_heartbeat_that_unfences(request: Any, engine: str, nodes: int) -> None:
    if engine == "kafka":
        request.getfixturevalue("kafka_engine")("4.4.0")
    scenario = {
        "version": 1,
        "description": "A broker stops while TCP waits to retransmit one of its heartbeats.",
        "kafka": "4.4.0",
        "duration": "20s",
        "cluster": {
            "controllers": {"count": nodes},
            "brokers": {"count": nodes},
            "topics": [{"partitions": nodes, "replication": 1}],
        },
        "faults": [
            {"at": "3s", "cut": {"from": "broker:1", "to": "coordinators", "for": "7s"}},
            {"at": "10s", "stop": {"node": "broker:1"}},
        ],
    }
    result = first_run(lambda seed: simulate(scenario, seed, engine=engine), lambda each: not each.passed, 100)
    assert result.detail.endswith("(known Kafka bug late_heartbeat_unfences)")


@pytest.mark.engine
def test_the_stale_voter_set_occurs_for_every_seed(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    options = ("--grid", "/engine=kafka,kafka-raft", "--seeds", "1-2", "--jobs", "1", "--format", "json")
    done = kraftsim("sweep", scenario_of("stale_voter_set"), *options)
    assert done.returncode == 1, done.stderr
    configurations = json.loads(done.stdout)["configurations"]
    assert [hits(each)["stale_voter_set"]["violations"] for each in configurations] == [2, 2]
    assert all(each["markers"]["truncation"] and each["markers"]["voters_changed"] for each in configurations)


@pytest.mark.nightly
@pytest.mark.parametrize(("bug", "release"), [(bug, r) for bug, case in CASES.items() for r in case.affected])
def test_an_affected_release_shows_the_bug(kafka_engine: Any, bug: str, release: str) -> None:
    for needed in (release, *CASES[bug].also_needs):
        kafka_engine(needed)
    result = first_hit(bug, release)
    assert has_trigger(bug, result)
    assert (bug in [hit.name for hit in result.known_bugs if hit.affects_safety]) == CASES[bug].ends_run


@pytest.mark.nightly
@pytest.mark.parametrize(("bug", "release"), [(bug, r) for bug, case in CASES.items() for r in case.unaffected])
def test_an_unaffected_release_passes(kafka_engine: Any, bug: str, release: str) -> None:
    """On such a release no signature applies, so the same behaviour would be a violation."""
    kafka_engine(release)
    result = first_run(
        lambda seed: run(bug, seed, release),
        lambda each: occurrences(bug, each) or (each.passed and has_trigger(bug, each)),
        3 * documented_seeds(bug),  # other bugs end some runs after the trigger
    )
    assert not occurrences(bug, result), result.detail


@pytest.mark.engine
def test_the_liveness_check_ends_although_a_node_halts_at_every_start(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    result = first_hit("removed_voter_cannot_start", "4.4.0", {"/liveness": {"core": "all"}})
    assert result.passed and occurrences("removed_voter_cannot_start", result) > 1


@pytest.mark.nightly
def test_a_broker_cannot_register_with_a_removed_leader(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    bug = "removed_leader_keeps_leading"
    changes = {
        "/engine": "kafka",
        "/cluster/brokers/count": 1,
        "/cluster/nodes/broker:1": {"engine": "kafka"},
        "/faults/-": {"at": "5s", "crash": {"node": "broker:1", "unsynced": "kept", "restart_after": "1s"}},
        "/liveness": {"core": "all", "bound": "20s"},
    }
    scenario = load(ROOT / f"scenarios/{scenario_of(bug)}.json").with_(changes | {"/kafka": "4.4.0"})
    result = first_run(lambda seed: simulate(scenario, seed), lambda each: occurrences(bug, each), 10)
    assert not result.passed
    assert re.match(rf".*broker 1 is .* and fenced.*\(known Kafka bug {bug}\)$", result.detail)


@pytest.mark.nightly
def test_a_halt_is_reported_with_its_exception(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    result = first_hit("removed_voter_ack_halts", "4.4.0")
    assert any(entry["text"].endswith("exits: IllegalArgumentException") for entry in result.timeline)


@pytest.mark.nightly
def test_a_swarm_finds_and_shrinks_the_stale_voter_set(kafka_engine: Any, tmp_path: Any) -> None:
    kafka_engine("4.4.0")

    def search(batch: int) -> list[Json]:
        options = ("--seeds", f"{20 * batch - 19}-{20 * batch}", "--jobs", "1", "--no-shrink", "--out", tmp_path)
        failures = json.loads(kraftsim("swarm", "--engine", "kafka", *options, "--format", "json").stdout)["failures"]
        return [failure for failure in failures if failure["known_bug"] == "stale_voter_set"]

    found = first_run(search, bool, 15)[0]

    small = tmp_path / "small.json"
    assert kraftsim("shrink", found["file"], "--out", small, "--for", "2m").returncode == 1
    before, after = (json.loads((tmp_path / path).read_text()) for path in (found["file"], small))
    assert len(after["faults"]) < len(before["faults"])
    assert (after["engine"], after["kafka"]) == ("kafka", "4.4.0")
    replayed = kraftsim("replay", small)
    assert replayed.returncode == 1 and "known Kafka bug stale_voter_set" in replayed.stdout


@pytest.mark.nightly
def test_shrinking_keeps_a_quorum_mixed(kafka_engine: Any, tmp_path: Any) -> None:
    """The bug needs only controller 1 on Kafka, so dropping the native controller's entry would preserve it."""
    kafka_engine("4.4.0")
    scenario = json.loads((ROOT / "scenarios/kafka_bug_stale_voter_set.json").read_text())
    scenario |= {"engine": "kafka-raft", "kafka": "4.4.0"}
    scenario["cluster"]["nodes"]["controller:2"] = {"engine": "native"}
    mixed, small = tmp_path / "mixed.json", tmp_path / "small.json"
    mixed.write_text(json.dumps(scenario))
    done = kraftsim("shrink", mixed, "--out", small, "--for", "2m")
    assert done.returncode == 1 and "known Kafka bug stale_voter_set" in done.stdout
    shrunk = json.loads(small.read_text())
    assert (shrunk["engine"], shrunk["kafka"]) == ("kafka-raft", "4.4.0")
    assert {"engine": "native"} in shrunk["cluster"]["nodes"].values()
