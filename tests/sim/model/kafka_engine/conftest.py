"""The fixture that installs a release of the Kafka engine for the tests that need a JVM."""

from __future__ import annotations

import functools
import os
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from cli_process import ROOT, kraftsim


@functools.cache
def install(release: str) -> None:
    done = kraftsim("engine", "install", release)
    assert done.returncode == 0, done.stderr


@pytest.fixture(scope="session")
def kafka_engine() -> Iterator[Callable[[str], None]]:
    """`kafka_engine("4.4.0")` installs that release once, for the command and for the Python module.

    The cache is build/engines unless KRAFTSIM_ENGINE_DIR is set. In CI a skip is a failure (tests/conftest.py).
    """
    java_home = os.environ.get("JAVA_HOME")
    if not shutil.which(Path(java_home, "bin/javac") if java_home else "javac") or not shutil.which("mvn"):
        pytest.skip("the Kafka engine needs a JDK and Maven")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("KRAFTSIM_ENGINE_DIR", os.environ.get("KRAFTSIM_ENGINE_DIR") or str(ROOT / "build/engines"))
        yield install
