"""`make test` reuses the objects of `make demo`, and builds show their progress."""

import json
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def test_the_tests_compile_the_product_as_the_demo_does(tmp_path):
    def commands(preset):
        subprocess.run(["cmake", "--preset", preset, "-B", tmp_path], cwd=ROOT, check=True, capture_output=True)
        return {row["command"] for row in json.loads((tmp_path / "compile_commands.json").read_text())}

    demo = commands("release")
    assert demo < commands("ci")
    presets = {row["name"]: row for row in json.loads((ROOT / "CMakePresets.json").read_text())["configurePresets"]}
    assert presets["ci"]["binaryDir"] == presets["base"]["binaryDir"].replace("${presetName}", "release")


def test_a_silent_build_shows_progress_and_keeps_the_compiler_messages():
    command = [ROOT / "tools/progress", "build", "1"]
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    with subprocess.Popen(command, text=True, **pipes) as progress:
        progress.stdin.write("[3/14] Building CXX object a.o\na.cpp:1: warn")
        progress.stdin.flush()
        assert any(line.endswith("elapsed, 3 of 14 steps done\n") for line in progress.stderr)
        output, _ = progress.communicate("ing: unused\n  no line break")
    assert (progress.returncode, output) == (0, "a.cpp:1: warning: unused\n  no line break")
