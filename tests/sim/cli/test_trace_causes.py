"""In a trace, the cause of a timer is the event that set its deadline.

A note under the timer names the faults on both ends of that message.
"""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from cli_process import kraftsim

CRASH = {"crash": {"node": "active_controller"}}
ISOLATION = {"partition": {"isolate": "active_controller"}}


class Event(NamedTuple):
    seconds: float
    cause: int
    node: str
    text: str
    notes: list[tuple[int, str]]  # each with its cause


def trace_of(folder: Path, fault: dict[str, Any], config: dict[str, int]) -> dict[int, Event]:
    """Also checks that tracing leaves the digest unchanged."""
    file, trace = folder / "scenario.json", folder / "trace.txt"
    scenario = {"version": 1, "description": "d", "duration": "10s", "faults": [{"at": "5s", **fault}]}
    file.write_text(json.dumps(scenario | {"cluster": {"controllers": {"count": 3, "config": config}}}))
    traced, plain = (kraftsim("run", file, "--format", "json", *more).stdout for more in (["--trace", trace], []))
    assert json.loads(traced)["runs"][0]["digest"] == json.loads(plain)["runs"][0]["digest"]
    events: dict[int, Event] = {}
    for seconds, number, cause, node, text in re.findall(r"^(\S+)s #(\d+)<-(\d+) (\S+) (.*)$", trace.read_text(), re.M):
        if text.startswith("note "):
            events[int(number)].notes.append((int(cause), text))
        else:
            events[int(number)] = Event(float(seconds), int(cause), node, text, [])
    return events


def timers(events: dict[int, Event], outcome: str) -> list[Event]:
    found = [e for e in events.values() if e.text == "timer due" and any(outcome in note for _, note in e.notes)]
    return [event for event in found if event.seconds > 5]


@pytest.mark.parametrize("fault", [CRASH, ISOLATION], ids=["crash", "isolation"])
@pytest.mark.parametrize("request_timeout_ms", [2000, 900], ids=["default", "hidden by the request timeout"])
def test_a_fetch_timeout_leads_to_the_last_fetch_and_the_fault(
    tmp_path: Path, fault: dict[str, Any], request_timeout_ms: int
) -> None:
    events = trace_of(tmp_path, fault, {"controller.quorum.request.timeout.ms": request_timeout_ms})
    timeouts = timers(events, "(fetch timeout)")
    assert timeouts
    for timer in timeouts:
        fetch = events[timer.cause]
        assert fetch.node == timer.node
        assert re.search(r"FetchResponse e1 leader=\d hw=", fetch.text)
        assert timer.seconds - fetch.seconds == pytest.approx(2, abs=0.002)
        [(cause, note)] = [each for each in timer.notes if "fault while the timer ran" in each[1]]
        assert next(iter(fault)) in note
        assert events[cause].seconds == 5


def test_a_leader_resigns_because_of_the_last_fetch_that_gave_it_a_majority(tmp_path: Path) -> None:
    events = trace_of(tmp_path, ISOLATION, {})
    [timer] = timers(events, "leader -> resigned")
    assert timer.seconds - events[timer.cause].seconds == pytest.approx(3, abs=0.002)
