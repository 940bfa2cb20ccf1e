"""python/examples/property_tests, as its owner has it: in an environment with kraftsim, pytest and Hypothesis alone.

What pytest prints there is kept in python/examples/property_tests.txt, for the documentation; KRAFTSIM_REWRITE=1 writes
it anew.
"""
from __future__ import annotations

import os
import re
import shutil
import subprocess
import tomllib
import venv
from importlib import metadata
from pathlib import Path

import pytest

import kraftsim

INSTALLED = ["pytest", "pluggy", "iniconfig", "packaging", "attrs", "hypothesis", "sortedcontainers", "pygments"]
GOOD, BAD = 'timeout.ms": 2000', 'timeout.ms": 400'


@pytest.fixture(scope="module")
def project(tmp_path_factory, repository, command):
    """A copy of the example, and a function that runs a line there as its owner types it."""
    root = tmp_path_factory.mktemp("example")
    environment, folder = root / "environment", root / "property_tests"
    venv.create(environment, symlinks=True)
    install(next(environment.glob("lib/python*/site-packages")), repository)
    (environment / "bin/kraftsim").symlink_to(command)
    (environment / "bin/pytest").write_text(f"#!{environment}/bin/python\nimport pytest\nraise SystemExit(pytest.main())\n")
    (environment / "bin/pytest").chmod(0o755)
    shutil.copytree(repository / "python/examples/property_tests", folder)

    def shell(line: str, **variables: str) -> subprocess.CompletedProcess[str]:
        patient = {"PATH": f"{environment}/bin:{os.environ['PATH']}", "HOME": str(root), "COLUMNS": "100",
                   "PYTEST_ADDOPTS": "--kraftsim-shrink 600", "GIT_CEILING_DIRECTORIES": str(root)}
        return subprocess.run(line, shell=True, cwd=folder, env=patient | variables, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    return folder, shell


def install(site: Path, repository: Path) -> None:
    """What `pip install '.[test]'` does, without a network: from the distribution, and from the build tree."""
    for name in INSTALLED:
        distribution = metadata.distribution(name)
        listed = {file.parts[0] for file in distribution.files or () if file.suffix == ".py"}
        modules = (distribution.read_text("top_level.txt") or "").split() or listed or [name]
        for entry in [distribution._path, *(distribution._path.with_name(module) for module in modules)]:
            entry = entry if entry.exists() else entry.with_suffix(".py")
            (site / entry.name).symlink_to(entry)
    (site / "kraftsim").symlink_to(Path(kraftsim.__file__).parent)
    info = site / f"kraftsim-{kraftsim.__version__}.dist-info"
    info.mkdir()
    (info / "METADATA").write_text(f"Metadata-Version: 2.1\nName: kraftsim\nVersion: {kraftsim.__version__}\n")
    plugins = tomllib.loads((repository / "pyproject.toml").read_text())["project"]["entry-points"]["pytest11"]
    (info / "entry_points.txt").write_text("\n".join(["[pytest11]", *(f"{k} = {v}" for k, v in plugins.items()), ""]))


@pytest.mark.long
def test_it_holds_and_one_changed_line_breaks_it(project, repository):
    folder, shell = project
    session = []
    for line, code in [("pytest", 0), (f"sed -i 's/{GOOD}/{BAD}/' cluster.kraftsim.json", 0),
                       ("pytest cluster.kraftsim.json", 1)]:
        done = shell(line)
        assert done.returncode == code, done.stdout
        session.append(f"$ {line}\n{done.stdout}".replace(str(folder), "/home/you/property_tests"))
    kept = repository / "python/examples/property_tests.txt"
    if os.environ.get("KRAFTSIM_REWRITE"):
        kept.write_text("".join(session))
    assert without_versions("".join(session)) == without_versions(kept.read_text())

    again = re.search("kraftsim replay .*", session[-1])[0]
    assert shell(again).returncode == 1, "the smaller scenario fails as well"


def without_versions(text: str) -> str:
    """Without what another machine, or another day, prints differently."""
    text = re.sub(r"(?m)^=+(?= .* in [0-9.]+s)", "", text)  # the padding depends on the length of the duration
    return re.sub(r"(?m)^platform .*|^plugins: .*|^hypothesis profile .*|(?<= in )[0-9.]+s\b.*", "", text)
