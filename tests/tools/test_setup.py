"""tools/setup on simulated systems. PATH has only basic utilities and fake package managers, which log their calls."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
FAKE_CONDA = """mkdir -p "$4/conda-meta"; prefix=$4; shift 7
for package in "$@"; do : >"$prefix/conda-meta/${package%%[<>]*}-1.0-0.json"; done"""


class System:
    def __init__(self, folder):
        self.root, self.bin, self.log = folder / "a checkout", folder / "bin", folder / "log"
        (self.root / "tools").mkdir(parents=True)
        for name in ("environment.yml", "tools/setup", "tools/setup_conda", "tools/environment.sh"):
            shutil.copy(ROOT / name, self.root / name)
        self.bin.mkdir()
        for tool in ("bash", "dirname", "env", "grep", "head", "mkdir", "mktemp", "rm", "rmdir", "sort"):
            (self.bin / tool).symlink_to(shutil.which(tool))
        self.log.touch()

    def fake(self, name, script=""):
        (self.bin / name).write_text(f'#!/usr/bin/env bash\necho "{name} $*" >>{self.log}\n{script}\n')
        (self.bin / name).chmod(0o755)

    def with_apt(self, *, user, recent=True):
        self.fake("apt-get")
        self.fake("dpkg-query")
        self.fake("dpkg", "true" if recent else "false")
        self.fake("id", f"echo {user}")

    def setup(self, group, **variables):
        env = {"PATH": str(self.bin), "HOME": str(self.root), **variables}
        return subprocess.run(["tools/setup", group], cwd=self.root, env=env, capture_output=True, text=True)

    def calls(self, name):
        return [line.split() for line in self.log.read_text().splitlines() if line.startswith(name + " ")]


@pytest.fixture
def system(tmp_path):
    return System(tmp_path)


@pytest.mark.parametrize("manager", ["micromamba", "mamba", "conda"])
def test_without_apt_each_group_installs_only_what_is_missing(system, manager):
    system.fake(manager, FAKE_CONDA)
    assert [system.setup(group).returncode for group in ("build", "build", "test", "test")] == [0] * 4
    build, test = system.calls(manager)
    assert {"create", "gxx>=16", "--override-channels", "conda-forge"} <= set(build) and "doctest" not in build
    assert {"install", "doctest"} <= set(test) and "gxx>=16" not in test


def test_without_any_package_manager_one_command_is_printed(system):
    done = system.setup("build")
    assert done.returncode == 1
    [command] = [line for line in done.stderr.splitlines() if not line.startswith("setup:")]
    assert "micro.mamba.pm" in command


@pytest.mark.parametrize(
    ("user", "recent", "variables", "expected"),
    [
        (0, True, {}, "apt-get"),
        (1000, True, {}, "micromamba"),
        (0, False, {}, "micromamba"),
        (0, True, {"KRAFTSIM_CONDA": "elsewhere"}, "micromamba"),
    ],
)
def test_the_choice_between_apt_and_conda(system, user, recent, variables, expected):
    system.with_apt(user=user, recent=recent)
    system.fake("micromamba", FAKE_CONDA)
    assert system.setup("build", **variables).returncode == 0
    assert [name for name in ("apt-get", "micromamba") if system.calls(name)] == [expected]


@pytest.mark.parametrize("outdated", [None, "c++", "cmake", "python3", "node"])
def test_an_outdated_toolchain_comes_from_conda(system, outdated):
    system.with_apt(user=0)
    system.fake("micromamba", FAKE_CONDA)
    system.fake("dpkg", '[[ $2 == "" || $2 == 99* ]]')
    for tool in ("c++", "cmake", "python3", "node"):
        system.fake(tool, f"echo version {1 if tool == outdated else 99}.0")
    assert system.setup("test").returncode == 0
    assert bool(system.calls("micromamba")) == bool(outdated)


def test_a_tilde_names_the_home_directory(system):
    system.fake("conda", FAKE_CONDA)
    assert system.setup("build", KRAFTSIM_CONDA="~/env").returncode == 0
    assert (system.root / "env/conda-meta").is_dir()


def test_a_directory_with_other_files_does_not_become_an_environment(system):
    system.fake("conda", FAKE_CONDA)
    done = system.setup("build", KRAFTSIM_CONDA="tools")
    assert (done.returncode, system.calls("conda")) == (1, [])
    assert "found other files" in done.stderr


@pytest.mark.parametrize("target", ["demo", "try", "campaign", "trained", "figures", "docs"])
def test_a_quick_target_installs_no_browser_or_llvm(system, target):
    [group] = re.findall(r"tools/setup ?(\S*)", subprocess.check_output(["make", "-n", target], cwd=ROOT, text=True))
    system.with_apt(user=0)
    assert system.setup(group).returncode == 0
    packages = set(system.calls("apt-get")[-1])
    assert "ccache" in packages and not packages & {"chromium", "llvm-22"}
