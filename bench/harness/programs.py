"""Finds or builds the kraftsim programs to measure."""

from __future__ import annotations

import os
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from .output import notice
from .process import ROOT, WORK, BenchError, measure, require, run_visibly

RELEASE_PROGRAM = "build/release/sim/cli/kraftsim"


@dataclass(frozen=True)
class Program:
    label: str
    path: str
    version: str


def find(name: str, label: str) -> Program:
    """`name` is a path or a command in PATH. The program runs once, which also loads it into the page cache."""
    found = shutil.which(name)
    if found is None:
        raise BenchError(f"expected an executable kraftsim program, got '{name}'")
    path = os.path.abspath(found)
    return Program(label, path, measure([path, "version"]).stdout.partition("\n")[0])


def python_of(program: Program) -> str:
    """The interpreter of the virtual environment into which pip installed the program."""
    python = Path(program.path).with_name("python")
    if not python.is_file():
        raise BenchError(f"expected the command of a virtual environment, but {python} does not exist")
    return str(python)


def build_release(tree: Path, *arguments: str) -> None:
    run_visibly([str(tree / "tools/build"), "release", *arguments])


def of_checkout() -> Program:
    build_release(ROOT, "kraftsim")
    return find(str(ROOT / RELEASE_PROGRAM), "release")


def resolve_commit(name: str) -> str:
    command = [require("git", "git"), "rev-parse", "--quiet", "--verify", "--end-of-options", f"{name}^{{commit}}"]
    commit = measure(command, accept=(0, 1, 128)).stdout.strip()
    if not commit:
        raise BenchError(
            f"'{name}' is not a commit in this checkout; "
            "fetch it (git fetch --unshallow), name another with --base, or use --base-program"
        )
    return commit


def export(commit: str, tree: Path) -> None:
    """Creates `tree` atomically, so that an interrupted export is not mistaken for a complete one."""
    tree.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=tree.parent) as folder:
        archive, files = Path(folder, "archive.tar"), Path(folder, "files")
        files.mkdir()
        measure(["git", "archive", f"--output={archive}", commit])
        measure(["tar", "-xf", str(archive), "-C", str(files)])
        files.rename(tree)


def of_commit(name: str) -> Program:
    """Builds a commit with its own build script and `release` preset. An interrupted build is resumed."""
    commit = resolve_commit(name)
    tree = WORK / "commits" / commit[:12]
    marker = tree / "build/complete"
    if not marker.exists():
        if not tree.exists():
            export(commit, tree)
        if not (tree / "tools/build").exists():
            raise BenchError(f"commit {commit[:7]} has no tools/build; build it manually and use --base-program")
        notice(f"building commit {commit[:7]} in {tree.relative_to(ROOT)}; later runs reuse this build")
        build_release(tree, "kraftsim")
        marker.touch()
    return find(str(tree / RELEASE_PROGRAM), commit[:7])
