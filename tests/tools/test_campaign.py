"""tools/validation/campaign: a failed run fails it and is printed with its command; every seed is asked for once."""
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

CAMPAIGN = Path(__file__).resolve().parents[2] / "tools/validation/campaign"

# Stands in for kraftsim: prints what a sweep of one coordination would, with seed 2500 failed, and notes its seeds.
FAKE = """#!/usr/bin/env python3
import json, sys
first, last = map(int, sys.argv[sys.argv.index("--seeds") + 1].split("-"))
open({log!r}, "a").write(f"{{sys.argv[2]}} {{first}} {{last}}\\n")
broken = {broken} and first <= 2500 <= last
failure = {{"seed": "2500", "verdict": "failed", "invariant": "VoteOnce", "detail": "n1 voted twice",
           "command": "kraftsim run x.json --seed 2500"}}
waiting = {{"seed": "1", "verdict": "inconclusive", "invariant": None, "detail": "", "command": ""}}
runs = last - first + 1
print(json.dumps({{"configurations": [{{"runs": runs, "events": 10 * runs, "passed": runs - broken, "inconclusive": 0,
                            "failures": [waiting] + [failure] * broken}}]}}))
sys.exit(1 if broken else 0)
"""


def campaign(tmp_path: Path, broken: bool, *arguments: str) -> tuple[subprocess.CompletedProcess, list[str]]:
    fake, log = tmp_path / "kraftsim", tmp_path / "log"
    fake.write_text(FAKE.format(log=str(log), broken=broken))
    fake.chmod(0o755)
    done = subprocess.run([sys.executable, str(CAMPAIGN), *arguments], env=os.environ | {"KRAFTSIM_BIN": str(fake)},
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return done, log.read_text().splitlines()


def test_all_passed(tmp_path):
    done, asked = campaign(tmp_path, False, "one", "two", "--seeds", "5000")
    assert done.returncode == 0, done.stderr
    assert asked == [f"scenarios/{name}.json {part}" for name in ("one", "two")
                     for part in ("1 2000", "2001 4000", "4001 5000")]
    assert "campaign: 10,000 runs, 100,000 events, 0 failed" in done.stdout


def test_one_failed(tmp_path):
    done, _ = campaign(tmp_path, True, "one", "--seeds", "5000")
    assert done.returncode == 1
    assert "FAILED VoteOnce: n1 voted twice\n  kraftsim run x.json --seed 2500\n" in done.stdout
    assert "5,000 runs, 50,000 events, 1 failed" in done.stdout
