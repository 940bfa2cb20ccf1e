"""`kraftsim swarm`, `materialise`, `shrink` and `replay`."""

from __future__ import annotations

import json
import re

from cli_process import FAILING, interrupt, kraftsim


def test_a_swarm_holds_whatever_the_number_of_jobs(tmp_path):
    xml = tmp_path / "swarm.xml"
    one, two = (json.loads(kraftsim("swarm", "--seeds", "5-24", "--jobs", jobs, "--format", "json", "--out", tmp_path,
                                    "--junit", xml).stdout) for jobs in ("1", "2"))
    assert (one["runs"], one["failed"], one["failures"]) == (20, 0, [])
    assert one | {"wall_ns": 0} == two | {"wall_ns": 0}
    assert '<testsuite name="swarm" tests="1" failures="0"' in xml.read_text()


def test_a_swarm_can_be_given_a_time():
    done = kraftsim("swarm", "--for", "1s", "--jobs", "1")
    assert done.returncode == 0 and re.search(r"^PASS  Seeds 1-\d+: ", done.stdout, re.M), done.stdout + done.stderr


def test_what_a_swarm_draws_is_a_scenario(tmp_path):
    path = tmp_path / "drawn.json"
    path.write_text(kraftsim("swarm", "--seeds", "9", "--print").stdout)
    assert kraftsim("check", path).returncode == 0
    swarm = json.loads(kraftsim("swarm", "--seeds", "9", "--format", "json").stdout)
    replay = kraftsim("replay", path)
    assert replay.returncode == 0 and swarm["runs"] == 1 and "seed 9, " in " ".join(replay.stdout.split())


def test_shrinking_and_replaying(write, tmp_path):
    path, small = write(FAILING), tmp_path / "small.json"
    done = kraftsim("shrink", path, "--out", small)
    assert done.returncode == 1 and "2 faults, 4 nodes -> 1 fault, " in done.stdout, done.stdout + done.stderr
    again = kraftsim("replay", small)
    assert again.returncode == 1 and "violates Expectation again, with the same digest" in again.stdout
    document = json.loads(small.read_text())
    assert kraftsim("replay", write(document | {"expect": []}, "held.json")).returncode == 0
    assert "it no longer violates Expectation" in kraftsim("replay", tmp_path / "held.json").stdout
    assert kraftsim("shrink", tmp_path / "held.json").stdout.endswith("passed; nothing to shrink\n")
    # What is shrunk can be compared, in the run that it was written for.
    same = kraftsim("diff", small)
    assert same.returncode == 0 and document["replay"]["digest"] in same.stdout
    assert f'seed {document["replay"]["seed"]}' in kraftsim("diff", path, "--against", small).stdout


def test_the_junit_file_of_an_interrupted_swarm_has_an_error(tmp_path):
    code, _, _ = interrupt(["swarm", "--for", "10m", "--jobs", "1", "--junit", str(tmp_path / "s.xml")], after=0.3)
    assert code == 130 and '<error message="the search was interrupted"' in (tmp_path / "s.xml").read_text()
