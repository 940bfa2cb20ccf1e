"""An event in a migration can change several nodes, and the invariants see each of them."""

import json
import re

import pytest
from scenario_cli import ROOT, on_scenario, run


@pytest.mark.parametrize("seed", range(1, 5))
def test_a_broker_crashes_at_the_instant_of_an_append(seed):
    scenario = json.loads((ROOT / "tests/corpus/broker_crashes_as_leader_appends.json").read_text())
    scenario |= {"faults": [], "duration": "13s"}
    trace = on_scenario("run", scenario, "--seed", str(seed), "--trace", "-")
    appends = re.findall(r"(?m)^([\d.]+s) .* n\d note appended .*->10\d FetchResponse", trace)
    assert len(appends) >= 5
    for at in appends[-5:]:
        result = run(scenario | {"faults": [{"at": at, "crash": {"node": "broker:2"}}]}, "--seed", str(seed))
        assert result["verdict"] == "passed", (at, result["detail"])
