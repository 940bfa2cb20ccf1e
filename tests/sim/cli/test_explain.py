"""`kraftsim explain`."""

from __future__ import annotations

import json
import re

from cli_process import SMALL, kraftsim


def test_an_explanation_depends_on_no_number_of_jobs():
    told = [kraftsim("explain", SMALL, "--reruns", "6", "--jobs", jobs, "--format", "json").stdout for jobs in "13"]
    found, other = (json.loads(text) | {"wall_ns": 0} for text in told)
    assert found == other
    assert [one["finding"] for one in found["candidates"] if not one["is_default"]] == ["necessary"]
    assert found["baseline_reruns"]["runs"] == 6
    trace = kraftsim("run", SMALL, "--trace", "-", "--quiet").stdout
    assert all(re.search(rf" #{step['event']}<-", trace) for step in found["causal_chain"])


def test_what_the_slowest_have_in_common():
    found = json.loads(kraftsim("explain", "sweep", SMALL, "--seeds", "1-60", "--format", "json").stdout)
    assert (
        found["metric"] == "unavailable_controller_longest" and found["runs"] == 60 and len(found["worst_seeds"]) == 3
    )
    assert found["traits"][0]["worst"] == 3 > found["traits"][0]["others"] / 57 * 3


def test_seeds_that_cannot_be_those_of_the_reruns_are_an_error():
    for options, message in ((["--seeds", "7"], "use --seed"), (["--seeds", "1-9", "--reruns", "5"], "got both")):
        done = kraftsim("explain", SMALL, *options)
        assert done.returncode == 2 and message in done.stderr


def test_a_sweep_rejects_the_options_that_do_not_apply():
    done = kraftsim("explain", "sweep", SMALL, "--seeds", "1-6", "--event", "controller_lost")
    assert done.returncode == 2 and "--event does not apply" in done.stderr
