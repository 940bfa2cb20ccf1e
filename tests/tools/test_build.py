"""`make test` reuses the objects of `make demo`, and builds show their progress."""

import json
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def configure(folder, preset, *settings):
    """Returns the compile command of each translation unit."""
    command = ["cmake", "--preset", preset, "-B", folder, f"-DPython_EXECUTABLE={sys.executable}", *settings]
    subprocess.run(command, cwd=ROOT, check=True, capture_output=True)
    return {row["file"]: row["command"] for row in json.loads((folder / "compile_commands.json").read_text())}


def test_the_number_of_compilers_follows_the_memory(tmp_path):
    for mebibytes, expected in ((500, 1), (4095, 1), (4096, min(2, os.cpu_count()))):
        units = configure(tmp_path, "release", f"-DKRAFTSIM_BUILD_MEMORY={mebibytes}")
        assert f"pool kraftsim_compilers\n  depth = {expected}\n" in (tmp_path / "CMakeFiles/rules.ninja").read_text()
    assert (tmp_path / "build.ninja").read_text().count("pool = kraftsim_compilers") == len(units)
    assert len([unit for unit in units if "/Unity/" in unit]) >= 16


def test_an_edited_module_has_small_units_and_the_others_stay_as_they_are(tmp_path):
    whole = configure(tmp_path, "ci")
    units = configure(tmp_path, "module", "-DKRAFTSIM_EDITED_MODULE=sim/measure")
    assert {whole[unit] for unit in whole if "_group_measure." not in unit} < set(units.values())
    sources = [re.findall(r'/(sim/measure/\S+)"', Path(unit).read_text()) for unit in units if "_group_" in unit]
    assert max(map(len, sources)) <= 2
    assert sorted(ROOT / name for names in sources for name in names) == sorted((ROOT / "sim/measure").rglob("*.cpp"))


def test_the_tests_compile_the_product_as_the_demo_does(tmp_path):
    def commands(preset):
        return set(configure(tmp_path, preset).values())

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
