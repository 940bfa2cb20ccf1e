"""The built-in scenarios of the known Kafka bugs, and the swarm's search for the stale voter set."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass
from typing import Any

import pytest
from cli_process import ROOT, kraftsim

Json = dict[str, Any]


@dataclass(frozen=True)
class Case:
    affected: tuple[str, ...]
    setup: tuple[str, ...]  # patterns for entries of the timeline, in order, which show that the trigger occurred
    unaffected: tuple[str, ...] = ()
    ends_run: bool = False
    also_needs: tuple[str, ...] = ()  # the other releases of an upgrade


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
            "controllers 3 to 5 are healed",
        ),
        unaffected=("3.9.2",),
    ),
    "KAFKA-19354": Case(
        ("4.1.1",),
        (ADDED, "controller 4 becomes the active controller", "controller 5 is isolated"),
        unaffected=("4.2.0",),
    ),
    "KAFKA-19522": Case(("4.0.1",), ("broker 1 is killed", "broker 1 .*fenced"), unaffected=("4.1.1",), ends_run=True),
    "KAFKA-19605": Case(("4.1.1",), (), unaffected=("4.2.0",)),  # every election in a static quorum triggers it
    "stale_elr_index": Case(("4.4.0",), (), ends_run=True),
    "stale_directory_index": Case(("4.4.0",), (), ends_run=True),
    "removed_replica_in_elr": Case(("4.4.0",), (), ends_run=True),
    "padded_min_isr": Case(("4.4.0",), (), ends_run=True),
    "lost_scram_credentials": Case(("4.4.0",), (), ends_run=True),
    "failed_directory_leads": Case(("4.4.0",), (), ends_run=True),
    "voter_set_pruned": Case(("4.4.0",), (), ends_run=True),
    "KAFKA-19383": Case(("4.0.0",), (), unaffected=("4.0.1",), ends_run=True),
    "KAFKA-19497": Case(("4.1.1",), (), ends_run=True),
    "unclean_cancellation": Case(("4.4.0",), ()),
    "second_fetch_in_flight": Case(("4.0.0",), (), unaffected=("4.1.1",)),
    "snapshot_fetch_stalls": Case(("4.4.0",), ()),
    "auto_join_stalls": Case(("4.4.0",), ()),
    "two_voter_deadlock": Case(("4.4.0",), (), ends_run=True),
    "new_voter_rejects_pre_votes": Case(("4.4.0", "4.1.1"), (), unaffected=("3.9.0",), ends_run=True),
    "KAFKA-18106": Case(("3.9.0",), (), unaffected=("4.0.0",), ends_run=True),
    "deleted_topic_keeps_config": Case(("4.4.0",), (), ends_run=True),
    "lost_bootstrap_records": Case(("3.9.0", "4.0.0"), (), unaffected=("4.1.1",), ends_run=True),
    "unbounded_partition_count": Case(("4.1.1",), (), unaffected=("4.3.2",), ends_run=True),
    "partition_count_overflow": Case(("3.9.0",), (), ends_run=True),
    "unknown_type_in_snapshot": Case(("3.9.2",), (), ends_run=True, also_needs=("4.1.1",)),
    "KAFKA-20247": Case(("4.1.1",), ("controller 3 is isolated",), unaffected=("4.2.1",)),
}
# The Kafka engine does not run the code of these bugs. tests/sim/migration has their cases.
NATIVE_SCENARIOS = {"migration_znode_overwritten": "migration_znode_overwritten"}


def scenario_of(bug: str) -> str:
    return "kafka_bug_" + bug.removeprefix("KAFKA-")


def documented_options(bug: str) -> list[str]:
    """The seed and the settings in the manual's command for the bug."""
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    return re.search(rf"kraftsim run {scenario_of(bug)} --engine kafka([^#\n]*)", page)[1].split()


def run(bug: str, *options: str) -> tuple[int, Json]:
    """Runs the bug's scenario, and checks that its set-up took place."""
    done = kraftsim("run", f"scenarios/{scenario_of(bug)}.json", *options, "--format", "json")
    assert done.returncode in (0, 1), done.stderr + done.stdout[:2000]
    (result,) = json.loads(done.stdout)["runs"]
    timeline = [entry["text"] for entry in result["story"]]
    remaining = iter(timeline)
    for pattern in CASES[bug].setup:
        assert any(re.search(pattern, text) for text in remaining), (pattern, timeline)
    # This bug ends the run before the first commit.
    assert result["commit_latency_ns"]["count"] > 0 or "lost_bootstrap_records" in hits(result)
    return done.returncode, result


def hits(result: Json) -> dict[str, Json]:
    return {hit["name"]: hit for hit in result.get("known_bugs", [])}


def test_every_known_bug_has_a_case_and_documentation() -> None:
    table = json.loads(kraftsim("list", "kafka-bugs", "--format", "json").stdout)
    scenarios = {bug: scenario_of(bug) for bug in CASES} | NATIVE_SCENARIOS
    assert {row["name"]: row["scenario"] for row in table} == scenarios
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    assert [bug for bug, scenario in scenarios.items() if f"kraftsim run {scenario} " not in page] == []


def test_the_table_for_operators_lists_the_tested_releases() -> None:
    page = (ROOT / "docs/kafka_bugs.md").read_text()
    tested = dict(re.findall(r"^\| \[`?([\w-]+)`?\][^|]*\|[^|]*\|[^|]*\| ([^|]*) \|", page, re.MULTILINE))
    expected = {bug: ", ".join(sorted(case.affected)) for bug, case in CASES.items()}
    assert tested == expected | dict.fromkeys(NATIVE_SCENARIOS, "None")


@pytest.mark.parametrize("bug", CASES)
def test_the_native_engine_has_only_the_bug_of_the_protocol(bug: str) -> None:
    status, result = run(bug)
    assert (status, hits(result)) == (int(bug == "two_voter_deadlock"), {})
    assert status == 0 or result["detail"].endswith(f"(known Kafka bug {bug})")


@pytest.mark.engine
def test_the_stale_voter_set_occurs_for_every_seed(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    options = ("--grid", "/engine=kafka,kafka-raft", "--seeds", "1-2", "--jobs", "1", "--format", "json")
    done = kraftsim("sweep", scenario_of("stale_voter_set"), *options)
    assert done.returncode == 1, done.stderr
    sides = json.loads(done.stdout)["sides"]
    assert [hits(side)["stale_voter_set"]["violations"] for side in sides] == [2, 2]
    assert all(side["markers"]["truncation"] and side["markers"]["voters_changed"] for side in sides)


@pytest.mark.nightly
@pytest.mark.parametrize(("bug", "release"), [(bug, r) for bug, case in CASES.items() for r in case.affected])
def test_an_affected_release_shows_the_bug(kafka_engine: Any, bug: str, release: str) -> None:
    for needed in (release, *CASES[bug].also_needs):
        kafka_engine(needed)
    status, result = run(bug, "--engine", "kafka", "--kafka", release, *documented_options(bug))
    assert bug in hits(result), result["detail"]
    assert (status, hits(result)[bug]["affects_safety"]) == (int(CASES[bug].ends_run), CASES[bug].ends_run)


@pytest.mark.nightly
@pytest.mark.parametrize(("bug", "release"), [(bug, r) for bug, case in CASES.items() for r in case.unaffected])
def test_an_unaffected_release_passes(kafka_engine: Any, bug: str, release: str) -> None:
    """On such a release no signature applies, so the same behaviour would be a violation."""
    kafka_engine(release)
    status, result = run(bug, "--engine", "kafka", "--kafka", release, *documented_options(bug))
    assert status == 0 and bug not in hits(result), result["detail"]


@pytest.mark.engine
def test_the_liveness_check_ends_although_a_node_halts_at_every_start(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    status, result = run("removed_voter_cannot_start", "--engine", "kafka", "--set", '/liveness={"core": "all"}')
    assert status == 0 and hits(result)["removed_voter_cannot_start"]["count"] > 1


@pytest.mark.nightly
def test_a_halt_is_reported_with_its_exception(kafka_engine: Any) -> None:
    kafka_engine("4.4.0")
    _, result = run("removed_voter_ack_halts", "--engine", "kafka")
    assert any(entry["text"].endswith("exits: IllegalArgumentException") for entry in result["story"])


@pytest.mark.nightly
def test_a_swarm_finds_and_shrinks_the_stale_voter_set(kafka_engine: Any, tmp_path: Any) -> None:
    kafka_engine("4.4.0")
    options = ("--engine", "kafka", "--seeds", "1-60", "--no-shrink", "--out", tmp_path, "--format", "json")
    failures = json.loads(kraftsim("swarm", *options).stdout)["failures"]
    found = next(failure for failure in failures if failure["known_bug"] == "stale_voter_set")

    small = tmp_path / "small.json"
    assert kraftsim("shrink", found["scenario"], "--out", small, "--for", "2m").returncode == 1
    before, after = (json.loads((tmp_path / path).read_text()) for path in (found["scenario"], small))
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


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("seed", "bug"),
    [
        (702252, "stale_elr_index"),
        (705204, None),  # the Raft client appends a voter change that the controller does not know of yet
        (706346, None),  # a ClearElrRecord clears a last known leader of -1
        (707955, "failed_directory_leads"),
        (900327, None),  # a topic is deleted between the lookup of its name and a second deletion
    ],
)
def test_a_rare_run_is_classified(kafka_engine: Any, tmp_path: Any, seed: int, bug: str | None) -> None:
    kafka_engine("4.4.0")
    options = ("--engine", "kafka", "--seeds", str(seed), "--no-shrink", "--out", tmp_path, "--format", "json")
    failures = json.loads(kraftsim("swarm", *options).stdout)["failures"]
    assert [failure["known_bug"] for failure in failures] == ([bug] if bug else [])


@pytest.mark.nightly
@pytest.mark.parametrize(
    ("generated_by", "seed", "bug"),
    [(701770, 74, "new_voter_rejects_pre_votes"), (702932, 1, "lost_scram_credentials")],
)
def test_a_rare_run_of_a_generated_scenario_is_classified(
    kafka_engine: Any, tmp_path: Any, generated_by: int, seed: int, bug: str
) -> None:
    kafka_engine("4.4.0")
    scenario = tmp_path / "generated.json"
    scenario.write_text(kraftsim("swarm", "--engine", "kafka", "--seeds", str(generated_by), "--print").stdout)
    [run] = json.loads(kraftsim("run", scenario, "--seed", str(seed), "--format", "json").stdout)["runs"]
    assert run["verdict"] == "violated" and f"known Kafka bug {bug}" in run["detail"]
