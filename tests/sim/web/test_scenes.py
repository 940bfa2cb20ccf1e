"""The playground's guided scenes: what they tell is what the simulation shows."""
from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
SCENES = json.loads((ROOT / "sim/web/scenes.json").read_text())


@pytest.mark.parametrize("scene", SCENES, ids=lambda scene: scene["scenario"])
def test_a_scene_tells_what_the_simulation_shows(scene):
    run = subprocess.run([BIN, "run", scene["scenario"], "--seed", scene["seed"], "--coordination", scene["coordination"],
                          "--format", "json", "--quiet"], cwd=ROOT, capture_output=True, text=True, timeout=300)
    assert run.returncode == 0, run.stderr
    timeline = [{**entry, "at_s": round(entry["at_ns"] / 1e9, 1),
                 "duration_s": round((entry["duration_ns"] or 0) / 1e9, 1)}
                for entry in json.loads(run.stdout)["runs"][0]["timeline"]]
    for shown in scene["shows"]:
        assert any(shown.items() <= entry.items() for entry in timeline), (shown, timeline)
    times = [step["from_s"] for step in scene["steps"]]
    assert times[0] == 0 and times == sorted(set(times))
