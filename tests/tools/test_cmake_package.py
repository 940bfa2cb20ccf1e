"""Other projects can link kraftsim, and a missing prerequisite gives one message that names its package."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("KRAFTSIM_BIN", ROOT / "build/release/sim/cli/kraftsim")).resolve().parents[2]


def cmake(*arguments, **environment):
    command = ["cmake", *map(str, arguments)]
    return subprocess.run(command, capture_output=True, text=True, env=os.environ | environment)


def configure(source, build, *settings, **environment):
    return cmake("-S", source, "-B", build, "-G", "Ninja", *settings, **environment)


def succeeded(done):
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def without(*packages):
    return [f"-DCMAKE_DISABLE_FIND_PACKAGE_{package}=ON" for package in packages]


def missing_packages(done):
    assert done.returncode != 0
    assert done.stderr.count("CMake Error") == 1, done.stderr
    return set(re.search(r"apt-get install (.+)", done.stderr)[1].split())


@pytest.mark.long
def test_missing_libraries_are_named_together(tmp_path):
    done = configure(ROOT, tmp_path, "-DKRAFTSIM_TESTS=OFF", *without("fmt", "yaml-cpp", "mimalloc"))
    assert missing_packages(done) == {"libfmt-dev", "libyaml-cpp-dev"}


@pytest.mark.long
def test_a_missing_compiler_lists_what_the_setup_and_the_ci_templates_install(tmp_path):
    settings = ["-DKRAFTSIM_TESTS=OFF", "-DKRAFTSIM_MIMALLOC=ON", f"-DMBEDTLS_INCLUDE_DIR={tmp_path}-NOTFOUND"]
    hidden = [f"-DCMAKE_FIND_ROOT_PATH={tmp_path}", "-DCMAKE_FIND_ROOT_PATH_MODE_INCLUDE=ONLY"]
    packages = missing_packages(configure(ROOT, tmp_path, *settings, *hidden, CXX=str(tmp_path / "absent")))
    packages.remove("g++")  # both install a newer compiler than that of apt
    assert packages == set(re.search(r"^libraries=\(([^)]+)\)", (ROOT / "tools/setup").read_text(), re.M)[1].split())
    for template in (".github/workflows/cluster.yml", ".gitlab-ci.yml"):
        assert packages <= set((ROOT / "python/examples/property_tests" / template).read_text().split())


@pytest.mark.long
def test_a_project_that_includes_kraftsim_builds_only_what_it_links(tmp_path):
    (tmp_path / "main.cpp").write_text('#include "core/raft/replica.hpp"\nint main() {}\n')
    (tmp_path / "CMakeLists.txt").write_text(
        "cmake_minimum_required(VERSION 4.4)\nproject(mine CXX)\ninclude(FetchContent)\n"
        f'FetchContent_Declare(kraftsim SOURCE_DIR "{ROOT}")\nFetchContent_MakeAvailable(kraftsim)\n'
        "set(CMAKE_CXX_SCAN_FOR_MODULES OFF)\n"  # so that the compile command runs on its own
        "add_executable(mine main.cpp)\ntarget_link_libraries(mine PRIVATE kraftsim::core kraftsim_core_raft)\n"
    )
    build = tmp_path / "build"
    succeeded(configure(tmp_path, build, "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *without("yaml-cpp", "doctest")))
    steps = subprocess.check_output(["ninja", "-C", build, "-t", "commands", "all"], text=True)
    assert set(re.findall(r"kraftsim_group_(\w+)", steps)) == {"raft", "metadata"}
    assert "CMAKE_BUILD_TYPE:STRING=\n" in (build / "CMakeCache.txt").read_text()
    [entry] = [row for row in json.loads((build / "compile_commands.json").read_text()) if "mine.dir" in row["command"]]
    assert "-Wall" not in entry["command"]
    subprocess.run(entry["command"] + " -fsyntax-only", shell=True, cwd=entry["directory"], check=True)
    succeeded(cmake("--install", build, "--prefix", tmp_path / "prefix"))
    assert not (tmp_path / "prefix").exists()


@pytest.mark.long
def test_the_example_runs_against_a_moved_installation(tmp_path):
    succeeded(cmake("--install", BUILD, "--prefix", tmp_path / "staged"))
    prefix = (tmp_path / "staged").rename(tmp_path / "prefix")
    assert not [path for path in prefix.rglob("*.cmake") if str(ROOT) in path.read_text()]
    subprocess.run([prefix / "bin/kraftsim", "run", "demo"], cwd=tmp_path, check=True, capture_output=True)
    example = shutil.copytree(ROOT / "examples/cpp", tmp_path / "example")
    succeeded(configure(example, tmp_path / "build", f"-DCMAKE_PREFIX_PATH={prefix}"))
    succeeded(cmake("--build", tmp_path / "build"))
    assert "1 passed" in subprocess.check_output([tmp_path / "build/failover_test"], text=True)
