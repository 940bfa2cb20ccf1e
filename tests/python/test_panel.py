"""Simulation.show: what a notebook's buttons ask for happens, and the cell is told of it."""
from __future__ import annotations

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

import kraftsim

pytest.importorskip("anywidget")
ROOT = Path(__file__).resolve().parents[2]


def test_buttons(leader_killed):
    sim = kraftsim.Simulation(leader_killed | {"faults": []}, seed=7, coordination="kraft")
    panel = sim.show(height=500)
    assert panel.page.startswith("<!doctype html>") and panel.height == 500
    assert panel.told["time_ns"] == 0 and panel.told["nodes"]["controller 1"][0] == "up"

    panel.asked = {"do": "go", "to_s": 5, "number": 1}
    leader = panel.told["active"]
    assert panel.told["time_ns"] == sim.time_ns == 5_000_000_000 and leader == sim.active_controller
    panel.asked = {"do": "step", "number": 2}
    assert re.search(r"#\d+<-\d+", panel.told["said"])
    panel.asked = {"do": "crash", "node": leader, "for": "10s", "number": 3}
    assert panel.told["said"].startswith(f"{leader} is killed") and panel.told["active"] is None
    panel.asked = {"do": "crash", "node": leader, "for": "10s", "number": 4}  # who is down is started
    panel.asked = {"do": "go", "to_s": 9, "number": 4.5}
    assert panel.told["nodes"][leader][0] == "up"
    other = next(name for name in panel.told["nodes"] if name.startswith("broker"))
    for number, deed in enumerate(("pause", "partition"), 5):
        panel.asked = {"do": deed, "node": other, "for": "1s", "number": number}
        assert other in panel.told["said"]

    faults = sim.finish().scenario.to_dict()["faults"]
    assert [next(key for key in fault if key != "at") for fault in faults] == ["crash", "start", "pause", "partition"]
    assert panel.told["finished"]


def test_other_cells_and_mistakes_are_seen(leader_killed):
    sim = kraftsim.Simulation(leader_killed, coordination="zookeeper")
    panel = sim.show()
    sim.run_until("3s")
    assert panel.told["time_ns"] == 3_000_000_000
    assert panel.told["timeline"]["charts"][0]["ended_ns"] == 3_000_000_000
    json.dumps(panel.told)
    panel.asked = {"do": "pause", "node": "ZooKeeper server 1", "for": "soon"}
    assert "soon" in panel.told["said"] and sim.time_ns == 3_000_000_000
    copy = sim.fork()
    copy.run_until("4s")
    assert panel.told["time_ns"] == 3_000_000_000


@pytest.mark.long
def test_the_cell_in_a_browser(tmp_path, leader_killed):
    browser = shutil.which("chromium")
    if browser is None or not (ROOT / "build/web-tools/node_modules").exists():
        pytest.skip("there is no Chromium, or what drives it is missing: run tools/web --test")
    sim = kraftsim.Simulation(leader_killed, coordination="kraft")
    panel = sim.show()
    sim.run_until("5s")
    values = tmp_path / "values.json"
    values.write_text(json.dumps({name: getattr(panel, name) for name in ("page", "height", "deeds", "told", "asked")}))
    test = subprocess.run(["node", "tests/python/panel.mjs", values, browser, ROOT / "build/web-pictures/panel.png"], cwd=ROOT,
                          capture_output=True, text=True, timeout=120)
    assert test.returncode == 0, test.stdout + test.stderr
