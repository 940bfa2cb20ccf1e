"""`kraftsim init`."""

from __future__ import annotations

import re
import subprocess

from cli_process import BIN, ROOT, kraftsim


def test_init_writes_a_project_and_keeps_what_is_there(tmp_path):
    example = ROOT / "python/examples/property_tests"
    ours = tmp_path / "a b/test_cluster.py"
    ours.parent.mkdir()
    ours.write_text("# ours")
    done = kraftsim("init", ours.parent)
    assert done.returncode == 0 and f"kept   {ours}" in done.stdout and ours.read_text() == "# ours"
    for name in ("cluster.kraftsim.json", ".github/workflows/cluster.yml"):
        assert (ours.parent / name).read_text() == (example / name).read_text()
    assert not (ours.parent / ".gitlab-ci.yml").exists()
    assert kraftsim("init", tmp_path / "other", "--gitlab").returncode == 0
    assert (tmp_path / "other/.gitlab-ci.yml").exists() and not (tmp_path / "other/.github").exists()
    command = re.search(r"^  kraftsim (run .*?)   #", done.stdout, re.M)[1]
    assert subprocess.run(f"{BIN} {command} --quiet", shell=True, capture_output=True, timeout=300).returncode == 0
    assert kraftsim("init", ours).returncode == 74  # a file is no folder


def test_the_workflow_saves_the_examples_of_a_failed_job_under_a_new_key():
    steps = (ROOT / "python/examples/property_tests/.github/workflows/cluster.yml").read_text().split("      - ")
    [restore], [tests], [save] = ([step for step in steps if word in step] for word in ("cache/restore@", "pytest --", "cache/save@"))
    assert steps.index(restore) < steps.index(tests) < steps.index(save)
    assert "if: always()" in save and "github.run_attempt" in save  # a key cannot be overwritten
