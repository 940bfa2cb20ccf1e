"""kraftsim.explain: the answer of the command, as an object."""
from __future__ import annotations

import pytest

import kraftsim


def test_the_cause_is_named():
    told = kraftsim.explain("demo", 1, coordination="kraft", reruns=4)
    assert told.summary == ("controller 3, the active controller, is killed and restarts after 30 s; "
                            "controller.quorum.fetch.timeout.ms = 2000, the default (1 s shorter if set to 1000)")
    assert " ".join(str(told).split()).startswith("EXPLAINED (analysis: PASS) No active controller for 1.9 s "
                                                  "(controller.quorum.fetch.timeout.ms: 2 s). Cause controller 3")
    symptom = told.to_dict()["symptom"]
    assert (symptom["kind"], symptom["at_ns"]) == ("controller_lost", 10_000_000_000)
    assert told.to_dict()["candidates"][0]["recurrences"] == 0


def test_what_is_not_there_is_refused():
    with pytest.raises(ValueError, match="did you mean controller_lost"):
        kraftsim.explain("demo", event="controller_lots")
    with pytest.raises(ValueError, match="this run has no event of type 'records_lost'"):
        kraftsim.explain("demo", event="records_lost", coordination="kraft")
