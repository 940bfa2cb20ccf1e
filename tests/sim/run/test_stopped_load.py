"""A topic load that has stopped (`until`) cannot show that metadata operations were available."""

import json
import os
import subprocess

import pytest

PASSED, FAILED, INCONCLUSIVE = 0, 1, 4


@pytest.mark.parametrize("metric", ["unavailable_changes", "unavailable_changes_longest", "write_gap"])
@pytest.mark.parametrize(
    ("crashes", "untils", "limit", "status"),
    [
        (["12s"], ["8s"], "1s", INCONCLUSIVE),
        (["2s"], ["8s"], "1s", FAILED),
        (["2s"], ["8s"], "10s", PASSED),
        (["2s", "12s"], ["8s"], "1s", FAILED),
        (["2s", "12s"], ["8s"], "10s", INCONCLUSIVE),
        (["12s"], ["8s", "20s"], "10s", PASSED),
        ([], ["8s"], "1s", PASSED),
    ],
)
def test_a_fault_after_the_last_request_gives_a_lower_bound(tmp_path, metric, crashes, untils, limit, status):
    scenario = {
        "version": 1,
        "description": "The load stops early.",
        "duration": "25s",
        "cluster": {"controllers": {"count": 3}, "brokers": {"count": 3}},
        "workload": [{"create_topics": {"every": "200ms", "until": until}} for until in untils],
        "faults": [{"at": at, "crash": {"node": "active_controller", "restart_after": "4s"}} for at in crashes],
        "expect": [{"metric": metric, "max": {"below": limit}}],
    }
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    done = subprocess.run([os.environ["KRAFTSIM_BIN"], "run", tmp_path / "s.json"], capture_output=True, text=True)
    assert done.returncode == status, done.stdout + done.stderr
    assert ("create_topics.until" in done.stdout) == ("12s" in crashes and untils == ["8s"])
