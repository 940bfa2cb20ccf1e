"""The simulator in WebAssembly: the same digests as the native program, and a page that works in a browser.

Of scenarios a sample, unless KRAFTSIM_WEB=all (`tools/web --test`). Skipped where there is no build/web, no Node, or no
browser: `make test` builds none of them.
"""
from __future__ import annotations

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[3]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
SITE = ROOT / "build/web"
ALL = os.environ.get("KRAFTSIM_WEB") == "all"
SCENARIOS = sorted(path.stem for path in (ROOT / "scenarios").glob("*.json")) if ALL else [
    "election_leader_killed", "disk_fsync_stall_leader", "mistake_each_votes_alone", "demo", "clients_broker_paused",
    "migration_broker_old_settings"]
SEEDS = "1,2,3"

pytestmark = [pytest.mark.web,
              pytest.mark.skipif(not (SITE / "kraftsim.wasm").exists(), reason="there is no build/web: run tools/web"),
              pytest.mark.skipif(shutil.which("node") is None, reason="there is no Node")]


@pytest.mark.long
@pytest.mark.parametrize("scenario", SCENARIOS)
def test_digests_are_those_of_the_native_program(scenario):
    file = f"scenarios/{scenario}.json"
    wasm = subprocess.run(["node", "sim/web/digests.mjs", SITE / "kraftsim.wasm", SEEDS, file], cwd=ROOT,
                          capture_output=True, text=True, timeout=900)
    assert wasm.returncode == 0, wasm.stderr
    native = []
    for seed in SEEDS.split(","):
        run = subprocess.run([BIN, "run", file, "--seed", seed, "--format", "json", "--quiet"], cwd=ROOT,
                             capture_output=True, text=True, timeout=900)
        native += [f"{scenario} {seed} {one['coordination']} {one['digest']}" for one in json.loads(run.stdout)["runs"]]
    assert wasm.stdout.splitlines() == native


@pytest.mark.parametrize("browser", [pytest.param("chromium", marks=pytest.mark.long),
                                     pytest.param("firefox-esr", marks=pytest.mark.nightly)])
def test_the_page_in_a_browser(browser):
    path = shutil.which(browser)
    if path is None or not (ROOT / "build/web-tools/node_modules").exists():
        pytest.skip(f"there is no {browser}, or what drives it is missing: run tools/web --test")
    test = subprocess.run(["node", "tests/sim/web/browser.mjs", SITE, BIN, path, ROOT / f"build/web-pictures/{browser}"],
                          cwd=ROOT, capture_output=True, text=True, timeout=900)
    assert test.returncode == 0, test.stdout + test.stderr
