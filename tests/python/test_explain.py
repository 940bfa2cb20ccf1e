"""kraftsim.explain: the answer of the command, as an object."""
from __future__ import annotations

import pytest

import kraftsim


def test_the_cause_is_named():
    told = kraftsim.explain("demo", 1, coordination="kraft", lucks=4)
    assert told.answer == ("controller 3, the active controller, is killed and restarts after 30 s; "
                           "controller.quorum.fetch.timeout.ms = 2000, the default (1 s shorter if set to 1000)")
    assert str(told).startswith("Symptom: no active controller for 1.9 s (controller.quorum.fetch.timeout.ms: 2 s)\n"
                                "Causes:\n  - controller 3")
    effect = told.to_dict()["effect"]
    assert (effect["kind"], effect["at_ns"]) == ("controller_lost", 10_000_000_000)
    assert told.to_dict()["tried"][0]["still"] == 0


def test_what_is_not_there_is_refused():
    with pytest.raises(ValueError, match="did you mean controller_lost"):
        kraftsim.explain("demo", what="controller_lots")
    with pytest.raises(ValueError, match="this run has no event of type 'records_lost'"):
        kraftsim.explain("demo", what="records_lost", coordination="kraft")
