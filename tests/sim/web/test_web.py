"""The simulator in WebAssembly: the same digests as the native program, and a page that works in a browser.

Of scenarios a sample, unless KRAFTSIM_WEB=all (`tools/web --test`). Skipped where there is no build/web, no Node, or no
browser: `make test` builds none of them.
"""
from __future__ import annotations

import base64
import json
import os
import shutil
import subprocess
import tarfile
import zlib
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
    wasm = subprocess.run(["node", "tests/sim/web/digests.mjs", SITE / "kraftsim.wasm", SEEDS, file], cwd=ROOT,
                          capture_output=True, text=True, timeout=900)
    assert wasm.returncode == 0, wasm.stderr
    native = []
    for seed in SEEDS.split(","):
        run = subprocess.run([BIN, "run", file, "--seed", seed, "--format", "json", "--quiet"], cwd=ROOT,
                             capture_output=True, text=True, timeout=900)
        native += [f"{scenario} {seed} {one['digest']}" for one in json.loads(run.stdout)["runs"]]
    assert wasm.stdout.splitlines() == native


def in_browser(script, browser, *arguments):
    path = shutil.which(browser)
    if path is None or not (ROOT / "build/web-tools/node_modules").exists():
        pytest.skip(f"there is no {browser}, or what drives it is missing: run tools/web --test")
    test = subprocess.run(["node", f"tests/sim/web/{script}.mjs", SITE, BIN, path, *arguments],
                          cwd=ROOT, capture_output=True, text=True, timeout=1500)
    assert test.returncode == 0, test.stdout + test.stderr


BROWSERS = [pytest.param("chromium", marks=pytest.mark.long), pytest.param("firefox-esr", marks=pytest.mark.nightly)]


@pytest.mark.parametrize("browser", BROWSERS)
def test_the_page_in_a_browser(browser):
    in_browser("browser", browser, ROOT / f"build/web-pictures/{browser}")


@pytest.mark.parametrize("browser", BROWSERS)
def test_random_actions_keep_the_page_consistent(browser, tmp_path):
    in_browser("actions", browser, tmp_path, "1-6" if ALL else "1-2")


@pytest.mark.long
def test_a_sweep_has_the_report_of_the_command(tmp_path):
    in_browser("sweeps", "chromium", tmp_path)


@pytest.mark.long
def test_links_of_earlier_releases_open(tmp_path):
    """A link is a compressed replay file. Release 0.1.0 had no playground, but its files are tried as well."""
    links = {"b66ebc8.link": (ROOT / "tests/compat/b66ebc8.link").read_text().strip()}
    with tarfile.open(ROOT / "tests/compat/released_scenarios.tar.xz") as archive:
        files = {member.name: archive.extractfile(member).read() for member in archive if member.name.endswith(".json")}
    releases = {name.split("/")[0] for name in files}
    for release in sorted(releases):
        replays = sorted(name for name, text in files.items()
                         if name.startswith(f"{release}/") and "/corpus/" in name and b'"engine"' not in text)
        for name in (f"{release}/scenarios/demo.json", replays[0], replays[-1]):
            packed = zlib.compress(files[name], wbits=-15)
            links[name] = "#run=" + base64.urlsafe_b64encode(packed).decode().rstrip("=")
    assert len(releases) >= 6
    (tmp_path / "links.json").write_text(json.dumps(links))
    in_browser("links", "chromium", tmp_path)
