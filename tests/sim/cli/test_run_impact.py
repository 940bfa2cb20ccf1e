"""`kraftsim run`: the impact table, the order of the report's sections, and --verbose."""

from __future__ import annotations

import json

from cli_process import kraftsim


def statuses(scenario: str, *options: str) -> dict[str, str]:
    result = json.loads(kraftsim("run", scenario, "--format", "json", "--quiet", *options).stdout)
    return {row["area"]: row["status"] for row in result["runs"][0]["impact"]}


def test_a_scenario_without_clients_does_not_claim_that_they_were_unaffected() -> None:
    assert statuses("demo", "--coordination", "kraft") == {
        "controller": "affected",
        "metadata_operations": "affected",
        "partitions": "ok",
        "producers": "not_simulated",
        "consumers": "not_simulated",
        "data_loss": "not_simulated",
    }


def test_a_paused_broker_affects_everything_but_the_controller() -> None:
    assert statuses("clients_broker_paused", "--coordination", "kraft") == {
        "controller": "ok",
        "brokers": "affected",
        "partitions": "affected",
        "producers": "affected",
        "consumers": "affected",
        "data_loss": "affected",
    }


def test_loss_is_not_ruled_out_if_any_producer_uses_acks_0() -> None:
    def data_loss(*acks: str) -> str:
        workload = json.dumps([{"clients": {"producers": 2, "acks": each}} for each in acks])
        options = ("--coordination", "kraft", "--set", f"/workload={workload}", "--set", "/duration=30s")
        return statuses("clients_broker_paused", *options)["data_loss"]

    assert data_loss("all") == "ok"
    assert data_loss("0") == "not_simulated"
    assert data_loss("all", "0") == "not_simulated"


def test_an_incomplete_migration_is_reported() -> None:
    assert statuses("migration_back_from_dual_write")["migration"] == "ok"
    assert statuses("migration_back_from_dual_write", "--set", "/duration=25s")["migration"] == "affected"


def test_the_report_starts_with_the_verdict_and_keeps_internals_for_verbose() -> None:
    command = ("run", "demo", "--coordination", "kraft", "--quiet")
    plain, verbose = kraftsim(*command).stdout, kraftsim(*command, "--verbose").stdout
    assert plain.startswith("PASS  No ")
    sections = ["Impact", "Timeline"]
    assert [line for line in plain.splitlines() if line in sections] == sections
    assert "digest" in plain
    for internal in ("pre_vote_denied", " events"):
        assert internal in verbose
        assert internal not in plain
