"""As in Kafka, acks=-1 means all."""

from __future__ import annotations

import json

import pytest
from cli_process import kraftsim


def digest(acks: str) -> str:
    settings = ["--set", f"/workload/0/clients/acks={acks}"]
    done = kraftsim("run", "clients_broker_killed", "--coordination", "kraft", "--format", "json", *settings)
    [run] = json.loads(done.stdout)["runs"]
    return str(run["digest"])


@pytest.mark.parametrize("acks", ["-1", '"-1"'])
def test_minus_one_means_all(acks: str) -> None:
    assert digest(acks) == digest("all") != digest("1")
