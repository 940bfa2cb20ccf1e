"""A leader that loses its records with its power, and returns before any controller has replaced it."""

import json
from pathlib import Path

from scenario_cli import NO_DATA, run
from seed_search import first_run


def test_logs_that_diverge_within_an_epoch_are_not_modelled():
    scenario = json.loads(Path(__file__).with_name("leader_reuses_its_epoch.json").read_text()) | NO_DATA
    result = first_run(lambda seed: run(scenario, "--seed", str(seed)), lambda each: each["verdict"] != "passed", 60)
    assert result["verdict"] == "inconclusive"
    assert result["detail"].startswith("not modelled: replicas have diverged, because broker 2 lost records")
