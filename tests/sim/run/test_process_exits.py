"""Every way in which a fault ends a process honours the grace period and the wipe that the scenario states."""

from __future__ import annotations

import random
from typing import Any

import pytest
from scenario_cli import run, table

Json = dict[str, Any]
SECOND = 1e9
TOPICS = [{"partitions": 3, "replication": 3}]
FEWER_VOTERS = "1@a:9093,2@b:9093"


def texts(result: Json) -> str:
    return "\n".join(entry["text"] for entry in result["timeline"])


def stuck_shutdown(mode: str, fault: Json, supervision: Json | None) -> Json:
    """The process cannot finish its shutdown, because it is paused."""
    cluster: Json = {"topics": TOPICS, "combined": mode == "combined"}
    if supervision is not None:
        cluster["supervision"] = supervision
    faults = [{"at": "1s", "pause": {"node": "broker:1", "for": "1m"}}, {"at": "2s", **fault}]
    coordination = "zookeeper" if mode == "zookeeper" else "kraft"
    return run({"coordination": coordination, "duration": "50s", "cluster": cluster, "faults": faults})


def killed_at(result: Json) -> set[float]:
    return {entry["at_ns"] / SECOND for entry in result["timeline"] if "is killed after failing" in entry["text"]}


@pytest.mark.parametrize("mode", ["kraft", "combined", "zookeeper"])
@pytest.mark.parametrize("seed", range(6))
def test_a_stop_ends_with_sigkill_after_the_grace_period_or_at_the_restart(mode: str, seed: int) -> None:
    generator = random.Random(seed)
    grace, restart_after = generator.randint(2, 30), generator.randint(2, 30)
    supervision = {"manager": generator.choice(["kubernetes", "systemd", "docker"]), "grace": f"{grace}s"}
    kind = ("stop", "restart")[seed % 2]
    fault = {kind: {"node": "broker:1", "restart_after": f"{restart_after}s"}}
    assert killed_at(stuck_shutdown(mode, fault, supervision)) == {2 + min(grace, restart_after)}
    result = stuck_shutdown(mode, {"stop": {"node": "broker:1"}}, supervision)
    assert killed_at(result) == {2 + grace}
    assert "restarts broker 1" not in texts(result)


def test_a_process_without_supervision_is_not_killed() -> None:
    assert killed_at(stuck_shutdown("kraft", {"stop": {"node": "broker:1"}}, None)) == set()


def test_the_grace_period_does_not_kill_the_next_process() -> None:
    cluster = {"topics": TOPICS, "supervision": {"manager": "kubernetes", "grace": "20s"}}
    result = run({"cluster": cluster, "faults": [{"at": "2s", "restart": {"node": "broker:1"}}]})
    assert "killed" not in texts(result)


def refuses_voters(faults: list[Json], combined: bool, seed: int) -> bool:
    scenario = {"kafka": "3.7", "duration": "40s", "cluster": {"combined": combined}, "faults": faults}
    return "quorum-state" in texts(run(scenario, "--seed", str(seed)))


@pytest.mark.parametrize("combined", [False, True])
@pytest.mark.parametrize("earlier", [None, "crash", "pause"], ids=["clean exit", "down already", "killed"])
@pytest.mark.parametrize("seed", range(1, 4))
def test_a_rolling_restart_wipes_the_quorum_state(combined: bool, earlier: str | None, seed: int) -> None:
    roll = {"node": "controller:2", "gate": "none", "voters": FEWER_VOTERS, "down_nodes": "restart", "grace": "10s"}
    before = {"node": "controller:2"} | ({"for": "1m"} if earlier == "pause" else {})
    faults = [{"at": "1s", earlier: before}] if earlier else []
    assert refuses_voters([*faults, {"at": "5s", "rolling_restart": roll}], combined, seed)
    wiping = roll | {"wipe": "controller:2"}
    assert not refuses_voters([*faults, {"at": "5s", "rolling_restart": wiping}], combined, seed)


@pytest.mark.parametrize("seed", range(1, 4))
def test_a_voter_that_a_rolling_restart_has_wiped_no_longer_counts_in_a_dynamic_quorum(seed: int) -> None:
    faults = [
        {"at": "2s", "rolling_restart": {"node": "controller:2", "gate": "none", "wipe": "controller:2"}},
        {"at": "15s", "crash": {"node": "controller:1"}},
    ]
    cluster = {"controllers": {"kraft_version": 1}}
    scenario = {"duration": "40s", "cluster": cluster, "faults": faults}
    commits = table(scenario, "commits", "--seed", str(seed))
    assert 10 * SECOND < max(int(row["at_ns"]) for row in commits) < 16 * SECOND
