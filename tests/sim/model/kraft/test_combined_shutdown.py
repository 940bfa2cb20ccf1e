"""SIGTERM never stops the controller of a combined node without its broker."""

import re

from scenario_cli import NO_DATA, on_scenario, run
from seed_search import first_seed


def test_a_signal_at_the_instant_of_a_start_does_not_stop_only_the_controller():
    scenario = {
        "duration": "5s",
        "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}, "combined": True},
        "faults": [
            {"at": "1s", "crash": {"node": "controller:1"}},
            {"at": "2s", "start": {"node": "controller:1"}},
            {"at": "2s", "stop": {"node": "controller:1"}},
        ],
        "liveness": {"core": "all"},
    } | NO_DATA

    def signals_between_the_starts(seed):
        trace = on_scenario("run", scenario, "--seed", str(seed), "--shuffle-ties", "--trace", "-")
        order = re.findall(r"^2\.0+s \S+ (\S+) (?:process started|note stop controller:1)$", trace, re.MULTILINE)
        return order == ["n1", "-", "n101"]

    result = run(scenario, "--seed", str(first_seed(signals_between_the_starts, 200)), "--shuffle-ties")
    assert result["verdict"] == "passed", result["detail"]
