"""kraftsim is not on PyPI: nothing may install it by name, and `init` pins a source without its credentials."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
BIN = os.environ.get("KRAFTSIM_BIN", str(ROOT / "build/release/sim/cli/kraftsim"))
CI_FILES = {".github/workflows/cluster.yml": [], ".gitlab-ci.yml": ["--gitlab"]}
INSTALLER = r"\b(?:(?:pip[x3]?|uv|tool|poetry|pdm|conda|mamba)\s+(?:install|add|download)|pipx run|uvx)\b"
BY_NAME = re.compile(
    INSTALLER
    + r"""[^\n`&;|#]*? \\?['"]?kraftsim(?![\w/-]|\.\w|(?:\[[\w,]*\])? ?@)"""
    + r"""|pypi\.org/p\w*/kraftsim|kraftsim\[[a-z,]+\](?! ?@)"""
)


def output(*command: object, cwd: Path = ROOT) -> str:
    return subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=True).stdout


def test_the_pattern_tells_names_from_sources():
    for text in ("pip install kraftsim", "pip3 install -U x 'kraftsim==1'", "uvx kraftsim", "kraftsim[test]"):
        assert BY_NAME.search(text), text
    for text in ("pip install . && kraftsim run", "pip install kraftsim-1.whl", 'pip install "kraftsim[test] @ u"'):
        assert not BY_NAME.search(text), text


def test_no_file_installs_kraftsim_by_name():
    if not (ROOT / ".git").exists():
        pytest.skip("needs a checkout")
    found = []
    for name in output("git", "grep", "-Il", "kraftsim").splitlines():
        if ROOT / name != Path(__file__).resolve():
            text = (ROOT / name).read_text(errors="replace").replace("\\\n", " ")
            found += [f"{name}: {match}" for match in BY_NAME.findall(text)]
    assert not found, "\n".join(found)


@pytest.mark.parametrize("name", CI_FILES)
def test_ci_names_the_pinned_source_and_the_libraries(tmp_path, name):
    source = "git+https://example.invalid/kraftsim@0123abc"
    assert source in output(BIN, "init", tmp_path, "--source", source, *CI_FILES[name])
    text = (tmp_path / name).read_text()
    assert f'KRAFTSIM_SOURCE: "{source}"' in text
    libraries = re.search(r"libraries=\(([^)]*)", (ROOT / "tools/setup").read_text())[1]
    assert set(libraries.split()) <= set(text.split())


@pytest.mark.parametrize("name", CI_FILES)
def test_init_reports_a_source_that_it_did_not_apply(tmp_path, name):
    command = (BIN, "init", tmp_path, *CI_FILES[name], "--source")
    assert "not applied" not in output(*command, "https://example.invalid/first.whl")
    assert "--source was not applied" in output(*command, "https://example.invalid/second.whl")
    assert "first.whl" in (tmp_path / name).read_text()


def test_init_pins_its_own_source_or_says_what_to_fill_in(tmp_path):
    printed = output(BIN, "init", tmp_path, "--gitlab")
    source = re.search(r'KRAFTSIM_SOURCE: "(|git\+\S+@[0-9a-f]{40,})"', (tmp_path / ".gitlab-ci.yml").read_text())[1]
    assert (source or "Fill in KRAFTSIM_SOURCE") in printed


@pytest.mark.parametrize(
    "source", ["kraftsim", "git+https://hunter2@example.invalid/k", "https://example.invalid/k?t=hunter2"]
)
def test_init_refuses_names_and_credentials(tmp_path, source):
    with pytest.raises(subprocess.CalledProcessError) as refused:
        output(BIN, "init", tmp_path, "--source", source)
    assert "expected a URL" in refused.value.stderr and "hunter2" not in refused.value.stderr
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("origin", "pinned"),
    [
        ("https://example.invalid/a/k.git", "git+https://example.invalid/a/k.git"),
        ("https://me:hun@ter2@example.invalid:8443/k?token=hunter2", "git+https://example.invalid:8443/k"),
        ("git@example.invalid:a/k.git", "git+ssh://git@example.invalid/a/k.git"),
        ("ssh://git@example.invalid:22/k", "git+ssh://git@example.invalid:22/k"),
        ("https://me:12/hunter2@example.invalid/k", ""),
        ("ssh://me:hunter2@example.invalid/k", ""),
        ("/home/me/kraftsim", ""),
    ],
)
def test_the_build_records_only_a_published_commit(tmp_path, origin, pinned):
    def git(*arguments: str) -> str:
        return output("git", "-c", "user.name=t", "-c", "user.email=t@example.invalid", *arguments, cwd=tmp_path)

    def recorded() -> str:
        return output("cmake", "-P", script).removeprefix("--").strip()

    script = tmp_path / "print.cmake"
    script.write_text(
        f'include("{ROOT}/cmake/Source.cmake")\nkraftsim_pinned_source("{tmp_path}" url)\nmessage(STATUS "${{url}}")\n'
    )
    git("init")
    git("remote", "add", "origin", origin)
    git("commit", "--allow-empty", "-m", "first")
    assert recorded() == ""  # not pushed
    git("update-ref", "refs/remotes/origin/main", "HEAD")
    assert recorded() == (pinned and f"{pinned}@{git('rev-parse', 'HEAD').strip()}")
    git("add", script.name)
    assert recorded() == ""  # modified
